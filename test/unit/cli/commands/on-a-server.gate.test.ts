/** The everyday commands on an embedded cluster. Each test shows the effect of a decision that a command passes down. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import type { ClusterOptions } from '../../../../src/embed/index.ts';
import { runOffline, runPatiently } from '../../../support/cli.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';
import { setUp } from '../../../support/library.ts';

const AS_3_3 = { ETCDCTL_REPLACES: '3.3', ETCDCTL_API: '3' };

const at =
  (endpoints: readonly string[]) =>
  (line: string, env: Record<string, string> = {}) =>
    runPatiently([`--endpoints=${endpoints.join()}`, ...wordsOf(line)], openClient, { env });

async function start(options: ClusterOptions = {}) {
  const { cluster } = await setUp(options);
  return { cluster, etcdctl: at(cluster.endpoints) };
}

/** Starts three members, cuts a follower off, and then writes the key `late`. */
async function withCutOffMember() {
  const { cluster } = await start({ size: 3, data: { early: '1' } });
  const leader = await cluster.waitForLeader();
  const alone = cluster.members.find((member) => member !== leader)!;
  const others = cluster.members.filter((member) => member !== alone);
  await at([alone.clientUrl!])('get early');
  cluster.network.partition(
    [alone.name],
    others.map(({ name }) => name),
  );
  await at([leader.clientUrl!])('put late 1');
  return { alone: alone.clientUrl!, leader: leader.clientUrl! };
}

const newFile = (name: string): string => join(temporaryFolder('on-a-server-'), name);

it('at a member without a quorum, only the reads that accept old data succeed', async () => {
  const { alone } = await withCutOffMember();
  const codeOf = async (line: string, env = {}) => (await at([alone])(line, env)).code;
  const failing = ['get early', 'member list', 'endpoint health'].map((line) => codeOf(`${line} --command-timeout=1s`));
  failing.push(codeOf('endpoint health --command-timeout=1s', AS_3_3));
  expect(await Promise.all(failing)).toEqual([1, 1, 1, 1]);
  const passing = [
    codeOf('get early --consistency=s'),
    codeOf('member list --consistency=s'),
    codeOf('member list', AS_3_3),
  ];
  expect(await Promise.all(passing)).toEqual([0, 0, 0]);
});

it('endpoint health judges each endpoint by its own member, and --cluster and --quorum find the other members', async () => {
  const { alone, leader } = await withCutOffMember();
  const [both, whole, quorum] = await Promise.all([
    at([leader, alone])('endpoint health --command-timeout=3s'),
    at([leader])('endpoint health --command-timeout=3s --cluster'),
    at([leader, alone])('endpoint health --command-timeout=3s --quorum'),
  ]);
  for (const failed of [both, whole])
    expect(failed).toMatchObject({ code: 1, err: expect.stringContaining(`${alone} is unhealthy`) });
  expect(quorum.code).toBe(0);
});

it('snapshot save takes a single endpoint even if its member is cut off, and otherwise takes a current member', async () => {
  const { alone, leader } = await withCutOffMember();
  const keysFrom = async (...endpoints: string[]): Promise<string> => {
    const file = newFile('saved.db');
    expect(await at(endpoints)(`snapshot save ${file} --command-timeout=10s`)).toMatchObject({ code: 0 });
    return (await runOffline('etcdctl', ['snapshot', 'get', file, '', '--prefix', '--keys-only'])).out;
  };
  const [old, current] = ['early\n\n', 'early\n\nlate\n\n'];
  const saved = [keysFrom(alone), keysFrom(alone, leader), keysFrom(alone, 'http://127.0.0.1:1')];
  expect(await Promise.all(saved)).toEqual([old, current, current]);
});

it('get prints all keys of a range that is larger than the part that it holds back', async () => {
  const data = Object.fromEntries(Array.from({ length: 2000 }, (_, n) => [`k${n}`, 'v'.repeat(5000)]));
  const { code, out } = await (await start({ data })).etcdctl('get k --prefix');
  expect([code, out.match(/^k/gm)?.length]).toEqual([0, 2000]);
});

it('put --ttl gives the key a lease, a conditional put keeps that lease, and --dry-run writes nothing', async () => {
  const { etcdctl } = await start();
  const stored = async () => JSON.parse((await etcdctl('get k -w json')).out).kvs[0];
  await etcdctl('put k 1 --ttl=600');
  const { lease } = await stored();
  expect(lease).toBeDefined();
  await etcdctl('put k 2 --if-value=1');
  await etcdctl('put k 3 --dry-run');
  expect(await stored()).toMatchObject({ lease, value: btoa('2') });
});

it('del --save-first leaves a snapshot that has the deleted keys', async () => {
  const { cluster, etcdctl } = await start({ data: { 'a/1': 'kept' } });
  const file = newFile('before.db');
  expect(await etcdctl(`del a/ --prefix --save-first=${file}`)).toMatchObject({ code: 0 });
  expect(await cluster.dump()).toEqual({});
  expect((await runOffline('etcdctl', ['snapshot', 'get', file, 'a/1'])).out).toBe('a/1\nkept\n');
});

it('member update stores all the given peer URLs', async () => {
  const { cluster, etcdctl } = await start();
  const urls = ['http://127.0.0.1:1', 'http://127.0.0.1:2'];
  await etcdctl(`member update ${cluster.members[0]!.name} --peer-urls=${urls.join()}`);
  expect(JSON.parse((await etcdctl('member list -w json')).out).members[0].peerURLs).toEqual(urls);
});

it('snapshot restore writes the log to --wal-dir, and derives the IDs from --initial-cluster-token', async () => {
  const file = newFile('saved.db');
  await (await start()).etcdctl(`snapshot save ${file}`);
  const clusterIdOf = async (token: string): Promise<string | undefined> => {
    const [data, wal] = [newFile('data'), newFile('wal')];
    const flags = [`--data-dir=${data}`, `--wal-dir=${wal}`, `--initial-cluster-token=${token}`];
    const { err } = await runOffline('etcdutl', ['snapshot', 'restore', file, ...flags]);
    expect([existsSync(wal), existsSync(join(data, 'member/wal'))]).toEqual([true, false]);
    return /"cluster-id": ?"(\w+)"/.exec(err)?.[1];
  };
  expect(await clusterIdOf('first')).not.toBe(await clusterIdOf('second'));
});

it.each([
  ['--bump-revision=100 --mark-compacted', 103],
  ['--as=MEMBER', 1_000_000_003],
])('snapshot restore %s continues at revision %d, without the earlier history', async (flags, revision) => {
  const { cluster, etcdctl } = await start();
  const [file, data] = [newFile('saved.db'), newFile('data')];
  for (const line of ['put k 1', 'put k 2', `snapshot save ${file}`]) await etcdctl(line);
  const words = flags.replace('MEMBER', cluster.members[0]!.name).split(' ');
  await runOffline('etcdutl', ['snapshot', 'restore', file, `--data-dir=${data}`, ...words]);
  const read = (...more: string[]) =>
    runOffline('etcdutl', ['snapshot', 'get', join(data, 'member/snap/db'), 'k', '-w', 'json', ...more]);
  expect(JSON.parse((await read()).out).header.revision).toBe(revision);
  expect((await read('--rev=2')).err).toContain('compacted');
});
