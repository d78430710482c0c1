/** A protected context lets a command through if it declares `mutatesCluster: false`. This test checks that claim. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { openClient } from '../../../../src/client/index.ts';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { type CliRun, runCli } from '../../../support/cli.ts';
import { unlistedExamples } from '../../../support/command-tree.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

/** The examples of these commands need a terminal, a signal, a lease or an old revision. */
const NOT_TRIED = ['browse', 'export', 'watch', 'lease keep-alive', 'lease timetolive'];

const readers = await unlistedExamples(
  etcdctlTree,
  (name, { mutatesCluster }) => mutatesCluster !== false || NOT_TRIED.includes(name),
);

const folder = temporaryFolder('readers-');
let cluster: Cluster;

const etcdctl = (line: string): Promise<CliRun> => {
  const words = line.split(' ').map((word) => (word === 'backup.db' ? join(folder, word) : word));
  return runCli([`--endpoints=${cluster.endpoints.join()}`, '--command-timeout=30s', ...words], openClient);
};

/** The keys with the revision, and everything else that commands change. */
async function contents(): Promise<string[]> {
  const lines = [
    'get / --prefix -w json',
    'lease list',
    'member list',
    'user list',
    'role list',
    'auth status',
    'alarm list',
  ];
  return (await Promise.all(lines.map(etcdctl))).map(({ out }) => out);
}

beforeAll(async () => {
  cluster = await startCluster();
  for (const line of ['put /app/config on', 'role add app', 'user add alice:secret']) await etcdctl(line);
});

afterAll(() => cluster.stop());

it.each(readers.map(({ line }) => line))('"%s" succeeds and leaves the cluster as it was', async (line) => {
  const before = await contents();
  expect(before[0]).toContain('"count":1');
  expect(await etcdctl(line)).toMatchObject({ code: 0 });
  expect(await contents()).toEqual(before);
});
