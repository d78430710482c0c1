/** Go's etcdctl writes a dump, we import it, and Go's etcdctl reads the keys again. */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { runCli } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';

const releases = [findRelease('3.3') ?? [], findReleases()].flat();
const allBytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
const pairs = [
  ['/text', 'grün "x"\r\n<&>'],
  ['/empty', ''],
  [Buffer.concat([Buffer.from('/'), allBytes]), allBytes],
  ['/large', Buffer.alloc(700_000, allBytes)],
].map((pair) => pair.map((part) => Buffer.from(part).toString('base64')));

describeReleases(releases, 'a dump of etcdctl', (release) => {
  let cluster: EtcdCluster;
  beforeAll(async () => {
    cluster = await startCluster({ release });
    for (const [key, value] of pairs) await cluster.gateway.call('kv/put', { key, value });
  });
  afterAll(() => cluster.stop());

  const endpoints = (): string => `--endpoints=${cluster.endpoints[0]}`;
  const theirs = (...args: string[]): Buffer =>
    execFileSync(release.etcdctl, [endpoints(), ...args], { env: { ETCDCTL_API: '3' }, maxBuffer: 2 ** 24 });
  const dump = (...flags: string[]): string => String(theirs('get', '/', '--prefix', '-w=json', ...flags));
  const importing = (stdin: string) => runCli(['import', endpoints()], (config) => openClient(config), { stdin });

  it("Go's etcdctl reads the same keys and bytes after its dump was imported", async () => {
    const [before, file] = [theirs('get', '/', '--prefix'), dump()];
    theirs('del', '/', '--prefix');
    expect(await importing(file)).toMatchObject({ code: 0, out: '+ 4 ~ 0 = 0\n', err: '' });
    expect(theirs('get', '/', '--prefix').equals(before)).toBe(true);
  });

  it.each([
    ['--limit=2', '"more":true'],
    ['--keys-only', 'no key of the dump has a value'],
  ])("import refuses the dump that Go's etcdctl writes with %s", async (flag, cause) => {
    expect(await importing(dump(flag))).toMatchObject({ code: 1, err: expect.stringContaining(cause) });
  });
});
