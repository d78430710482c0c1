import { chmodSync, chownSync, lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { ContextStore } from '../../../../src/cli/connection/contexts/store.ts';
import { cacheVariables, callerFiles } from '../../../../src/cli/process/sudo.ts';
import { runCli } from '../../../support/cli.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';

const [UID, GID] = [64321, 64322];

beforeEach(({ skip }) => skip(process.geteuid?.() !== 0, 'only root can act for another user'));

/** Returns the environment that a command gets from `sudo -E`. */
function sudoSession() {
  const root = new NodeRoot();
  chmodSync(root.path, 0o755);
  for (const folder of ['/home', '/elsewhere']) {
    mkdirSync(root.at(folder));
    chownSync(root.at(folder), UID, GID);
  }
  return { root, userId: 0, env: { HOME: root.at('/home'), SUDO_UID: String(UID), SUDO_GID: String(GID) } };
}

const ownerOf = (path: string): string => `${lstatSync(path).uid}:${lstatSync(path).gid}`;

describe('under sudo', () => {
  it("under sudo, contexts and fetched certificates in the caller's home belong to the caller", async () => {
    const session = sudoSession();
    for (const line of ['context add prod --endpoints=127.0.0.1:1', 'context use prod'])
      expect(await runCli(line.split(' '), undefined, session)).toMatchObject({ code: 0 });
    new ContextStore(session).writeCertificates('prod', { key: 'text' });
    const names = readdirSync(session.env.HOME, { recursive: true, encoding: 'utf8' });
    expect(names).toHaveLength(7);
    expect(new Set(names.map((name) => ownerOf(join(session.env.HOME, name))))).toEqual(new Set([`${UID}:${GID}`]));
  });

  it("under sudo, files outside the caller's home or in root's folders belong to root", () => {
    const session = sudoSession();
    const { root } = session;
    mkdirSync(root.at('/home/of-root'));
    root.link('/home/link', root.path);
    for (const path of ['/elsewhere/a', '/home/of-root/a', '/home/link/a']) {
      callerFiles(session).open(root.at(path), 'create').close();
      expect(ownerOf(root.at(path))).toBe('0:0');
    }
  });

  it("under sudo, kubectl's cache stays out of the caller's home", () => {
    const session = sudoSession();
    expect(cacheVariables(session).KUBECACHEDIR).toMatch(/root\/\.kube\/cache$/);
    expect(cacheVariables({ ...session, env: { ...session.env, HOME: session.root.path } })).toEqual({});
  });
});
