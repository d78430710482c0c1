import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { refusedAddresses } from '../../support/environment/confine.ts';
import { createEnvironment } from '../../support/environment/create.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function variablesFor(caller: Record<string, string>) {
  const { variables, remove } = createEnvironment(caller);
  onTestFinished(remove);
  return variables;
}

it('a test has an odd time zone, an empty home folder, and a space and an accent in its folders', () => {
  expect(new Date().getTimezoneOffset() % 60).toBe(-45);
  expect(readdirSync(homedir())).toEqual([]);
  for (const folder of [homedir(), tmpdir()]) expect(folder).toMatch(/é.* /);
});

it("the caller's cluster, locale and terminal do not reach a test, but the caller's seed does", () => {
  const names = [
    'ETCDCTL_ENDPOINTS',
    'ETCD_DATA_DIR',
    'KUBECONFIG',
    'XDG_CONFIG_HOME',
    'LC_ALL',
    'FORCE_COLOR',
    'TERM',
    'SEED',
  ];
  const variables = variablesFor(Object.fromEntries(names.map((name) => [name, '1'])));
  expect(names.filter((name) => name in variables)).toEqual(['SEED']);
});

it("the PATH of a test has the caller's programs, except for the tools of etcd and kubectl", () => {
  const folder = temporaryFolder('bin-');
  const names = ['etcdctl', 'kubectl', 'some-utility'];
  for (const name of names) writeFileSync(join(folder, name), '');
  const path = variablesFor({ PATH: folder })['PATH']!.split(':');
  expect(names.filter((name) => path.some((directory) => existsSync(join(directory, name))))).toEqual(['some-utility']);
});

it('a child with variables of its own still gets the folders of the test, unless the test removes them', async () => {
  const args = ['-c', 'echo "$HOME,$TEST_ETCD_HOST_ROOT,$TZ"'];
  const options = { env: { TZ: undefined }, encoding: 'utf8' } as const;
  const expected = `${homedir()},${join(tmpdir(), '../root')},\n`;
  expect(spawnSync('/bin/sh', args, options).stdout).toBe(expected);
  expect((await promisify(execFile)('/bin/sh', args, options)).stdout).toBe(expected);
});

it("a connection to one of etcd's default ports is refused and recorded", async () => {
  await expect(once(connect(4001, '127.0.0.9'), 'connect')).rejects.toThrow('a test must not connect');
  expect(refusedAddresses.splice(0)).toEqual(['127.0.0.9:4001']);
});
