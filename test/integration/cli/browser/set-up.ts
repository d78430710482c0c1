/** A cluster with a few keys, and the browser on it in a pseudo-terminal of 80x24. */
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type ClusterOptions, startCluster } from '../../../../src/embed/index.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { builtFile, subject } from '../../../support/processes/subject.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

export const [ENTER, ESC, DOWN, LEFT] = ['\r', '\x1b', '\x1b[B', '\x1b[D'];
export const SECRET = 'hunter2';

const data = {
  '/app/config': { name: '東京', port: 8080 },
  '/app/db/password': SECRET,
  '/app/db/url': 'db:5432',
  '/big/value': 'x'.repeat(20_000),
  '/odd/\x1b]0;title\x07': 'a\x1b[2Jb\rc\u009b',
  '/registry/secrets/default/a': { apiVersion: 'v1', kind: 'Secret', data: { a: btoa(SECRET) } },
  [`/${'東京'.repeat(30)}/a`]: 'wide',
};

export function temporaryFile(name: string): string {
  const directory = temporaryFolder('browse-');
  return join(directory, name);
}

/** The command in the footer, which is wrapped at 79 columns, also at a space. */
export function commandOn(text: string): string {
  const rows = /^\$ ([^]*)\n.*q quit/m.exec(text)![1]!.split('\n');
  return rows.map((row, at) => row.padEnd(at === 0 ? 77 : 79)).join('');
}

export const builds = [
  ['Node', subject('etcdctl')],
  ['standalone', builtFile()],
] as const;

export const setUpFor =
  (etcdctl: string) =>
  async (options: ClusterOptions = {}) => {
    const cluster = await startCluster({ data, ...options });
    onTestFinished(() => cluster.stop());
    const env = { ETCDCTL_ENDPOINTS: cluster.endpoints.join(), ETCDCTL_DIAL_TIMEOUT: '20s' };
    const open = (args: string[], more = {}) => {
      const screen = new Screen([etcdctl, ...args], { ...env, ...more });
      onTestFinished(() => screen.close());
      return screen;
    };
    return { cluster, client: cluster.client(), env, open };
  };
