import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../src/cli/main.ts';
import { findReleases } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../support/servers/etcd-server.ts';
import { fakeIo } from '../../support/fakes/fake-io.ts';
import { run } from '../../support/processes/run.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const commands = ['endpoint status', 'endpoint hashkv', 'member list', 'snapshot status FILE'];
const lines = commands.flatMap((command) =>
  ['simple', 'table', 'fields', 'json'].map((format) => `${command} -w ${format}`),
);
const releases = findReleases().filter(({ series }) => series === '3.4' || series === '3.5');

/** Debian builds 3.5 with a newer table library than etcd's releases have. */
const withAsciiBorders = (text: string): string =>
  text.replaceAll('─', '-').replaceAll('│', '|').replaceAll(/[┌-┼]/g, '+');

describeReleases(releases, 'ETCDCTL_REPLACES prints the bytes of etcdctl', (release) => {
  let cluster: EtcdCluster;
  let folder: string;
  const argv = (line: string): string[] => [
    `--endpoints=${cluster.endpoints[0]}`,
    ...line.split(' ').map((word) => (word === 'FILE' ? join(folder, 's.db') : word)),
  ];
  const theirs = async (line: string): Promise<string> =>
    String((await run({ argv: [release.etcdctl, ...argv(line)] })).stdout);
  const ours = async (line: string) => {
    const io = fakeIo({ env: { ETCDCTL_REPLACES: release.series } });
    return { code: await main(etcdctlTree, argv(line), io), out: io.out() };
  };

  beforeAll(async () => {
    folder = temporaryFolder('layout-');
    cluster = await startCluster({ release });
    for (const line of ['put a 1', 'put a 2', 'snapshot save FILE']) await theirs(line);
  });
  afterAll(() => cluster.stop());

  it.each(lines)('with ETCDCTL_REPLACES, %s prints the same as the old etcdctl', async (line) => {
    expect(await ours(line)).toEqual({ code: 0, out: withAsciiBorders(await theirs(line)) });
  });

  it('with ETCDCTL_REPLACES, member add --learner prints the old message', async () => {
    const { out } = await ours('member add m --learner --peer-urls=http://127.0.0.1:1');
    expect(out).toMatch(/^Member +\w+ added to cluster /);
  });
});
