import { describe, expect, it } from 'vitest';
import { bare } from '../../../../src/base/index.ts';
import type { MemberState } from '../../../../src/operations/cluster/index.ts';
import type { LocalNode, Volume } from '../../../../src/host/machine/facts/local-node.ts';
import type { Member } from '../../../../src/protocol/wire/index.ts';
import { textOf } from '../../../support/advice.ts';
import { examine, factsOf, memberOf, up } from './facts.ts';
import { dataOf, type Flags, networkOf, nodeOf, settingsOf, three } from './node-facts.ts';

const CLUSTER = 7n;
const MB = 1_000_000;

const result = (changes: Partial<LocalNode>, states: readonly MemberState[] = [up(1), up(2), up(3)]) =>
  examine(factsOf(states, { clusterId: CLUSTER, node: nodeOf({ data: dataOf(CLUSTER), ...changes }) }), 'node');

const findings = async (...args: Parameters<typeof result>) => (await result(...args)).findings;

/** The findings for a member that does not run, while the given peers answer with the given list. */
const stopped = (changes: Partial<LocalNode>, members: readonly Member[] = three, answering = [2, 3]) =>
  findings(
    {
      isStopped: true,
      askPeer: async (url) =>
        answering.some((id) => url.includes(`10.0.0.${id}:`)) ? { clusterId: CLUSTER, members } : undefined,
      ...changes,
    },
    [],
  );

const empty = dataOf(CLUSTER, { read: () => ({ kind: 'empty' }) });

describe('a healthy member', () => {
  it.each<[string, Flags]>([
    ['the usual settings', {}],
    [
      'an --initial-cluster that is out of date',
      { 'initial-cluster': 'm1=https://10.0.0.1:2380,old=https://10.9.9.9:2380' },
    ],
    ['wildcard listeners', { 'listen-peer-urls': 'https://0.0.0.0:2380', 'listen-client-urls': 'https://[::]:2379' }],
    ['a host name for the address in the member list', { 'initial-advertise-peer-urls': 'https://m1.example:2380' }],
    [
      'an advertised peer URL that `member update` has outdated',
      { 'initial-advertise-peer-urls': 'https://10.0.0.9:2380' },
    ],
    ['no flags for the first start', { 'initial-advertise-peer-urls': undefined, 'initial-cluster': undefined }],
    ['--force-new-cluster=false', { 'force-new-cluster': 'false' }],
  ])('a healthy member with %s passes the node check without any request to a peer', async (_, flags) => {
    const askPeer = (): never => expect.unreachable();
    expect(await result({ settings: settingsOf(flags), askPeer })).toMatchObject({
      findings: [],
      skipped: [],
      measured: [{ member: 'm1', values: { member_id: '1', cluster_id: '7' } }],
    });
  });

  it("a member may advertise a router's address, as long as connections to that address succeed", async () => {
    const settings = settingsOf({ 'advertise-client-urls': 'https://203.0.113.5:2379' });
    expect(await findings({ settings, network: networkOf({ acceptsConnections: async () => true }) })).toEqual([]);
    expect(await findings({ settings })).toMatchObject([
      { code: 'address-not-on-node', fix: expect.stringContaining('--advertise-client-urls=https://10.0.0.1:2379') },
    ]);
  });

  it('the data directory is reported as skipped if the user cannot read it', async () => {
    const data = dataOf(CLUSTER, { read: () => ({ kind: 'denied', error: 'permission denied' }) });
    expect(await result({ data })).toMatchObject({
      findings: [],
      skipped: [{ fix: 'run doctor as root' }],
      measured: [],
    });
  });
});

describe('a member that serves clients', () => {
  it('the node check fails if the data directory was emptied or replaced while the member runs', async () => {
    expect(await findings({ process: settingsOf(), data: empty })).toMatchObject([
      { level: 'fail', code: 'data-lost' },
    ]);
    expect(await findings({ data: dataOf(8n) })).toMatchObject([{ level: 'fail', code: 'foreign-data' }]);
  });

  it('the node check fails if a member of a multi-member cluster has --force-new-cluster in its settings, unless those settings are generated', async () => {
    const settings = settingsOf({ 'force-new-cluster': 'true' });
    expect(await findings({ settings })).toMatchObject([{ level: 'fail', fix: 'remove --force-new-cluster' }]);
    expect(await findings({ settings, isGenerated: true })).toEqual([]);
    expect(await findings({ process: settings })).toEqual([]);
  });

  it('the node check fails if a member runs as its own cluster while the peers in its --initial-cluster still list it', async () => {
    const askPeer = async () => ({ clusterId: 8n, members: three });
    expect(await findings({ askPeer }, [up(1)])).toMatchObject([
      { level: 'fail', code: 'separate-clusters', fix: expect.stringContaining('choose the side to keep') },
    ]);
  });

  it('the node check passes for the only remaining member of a cluster', async () => {
    expect(await findings({}, [up(1)])).toEqual([]);
  });
});

describe('a member that does not run', () => {
  const added = [memberOf(1, { name: '', clientURLs: [] }), ...three.slice(1)];

  it('doctor suggests --initial-cluster-state=existing for a newly added member that has not started yet', async () => {
    expect(await stopped({ data: empty }, added)).toMatchObject([
      { code: 'cluster-state-new', fix: 'set --initial-cluster-state=existing; then start' },
    ]);
  });

  it('doctor does not object to --initial-cluster-state=new on an initial member that has not started yet', async () => {
    const founding = [memberOf(1, { clientURLs: [] }), ...three.slice(1)];
    expect(await stopped({ data: empty }, founding)).toMatchObject([{ code: 'member-stopped', fix: 'start' }]);
  });

  it("--initial-cluster may give a member's host name instead of its address", async () => {
    const list = 'm1=https://10.0.0.1:2380,m2=https://m2.example:2380,m3=https://10.0.0.3:2380';
    const settings = settingsOf({ 'initial-cluster': list, 'initial-cluster-state': 'existing' });
    expect(await stopped({ data: empty, settings }, added)).toMatchObject([{ code: 'member-stopped' }]);
  });

  it('the fix has the whole member list if --initial-cluster lacks a member', async () => {
    const list = 'm1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380';
    const settings = settingsOf({ 'initial-cluster': list, 'initial-cluster-state': 'existing' });
    expect(await stopped({ data: empty, settings }, added)).toMatchObject([
      {
        text: 'its --initial-cluster differs from the member list: it lacks m3=https://10.0.0.3:2380',
        fix: expect.stringContaining('m3=https://10.0.0.3:2380,m1=https://10.0.0.1:2380; then start'),
      },
    ]);
  });

  it('doctor reports a stopped member whose own name is not in --initial-cluster', async () => {
    expect(await stopped({ data: empty, settings: settingsOf({ name: 'node1' }) }, three, [])).toMatchObject([
      { code: 'initial-cluster-differs', text: 'its --initial-cluster lacks its name node1' },
    ]);
  });

  it('doctor does not suggest a membership change while the other members have no quorum', async () => {
    const [finding] = await stopped({ data: empty }, three, [2]);
    expect(finding).toMatchObject({ code: 'data-lost', fix: expect.stringContaining('have no quorum') });
    expect(finding?.fix).not.toContain('member replace');
  });

  it('a stopped member is not reported as removed while another member still lists it', async () => {
    const askPeer = async (url: string) =>
      url.includes('10.0.0.1')
        ? undefined
        : { clusterId: CLUSTER, members: url.includes('.2:') ? three.slice(1) : three };
    expect(await stopped({ askPeer })).toMatchObject([{ code: 'member-stopped' }]);
  });

  it("doctor reports that another program uses a stopped member's port", async () => {
    const network = networkOf({ acceptsConnections: async (url) => url.endsWith(':2380') });
    expect(await stopped({ network })).toMatchObject([{ code: 'port-in-use' }]);
  });

  it('doctor prints the chown command if a stopped member cannot write its files', async () => {
    const writeProblem = () => ({
      path: 'db',
      message: 'user etcd cannot write db',
      command: bare('chown -R etcd: /var/lib/etcd'),
    });
    expect(await stopped({ writeProblem })).toMatchObject([
      { code: 'data-not-writable', fix: `run \`${textOf(writeProblem().command)}\`; then start` },
    ]);
  });

  it("doctor suggests etcdutl inspect if a stopped member's log is damaged, and no other member answers", async () => {
    const data = dataOf(CLUSTER, { readList: () => ({ kind: 'damaged', error: 'crc mismatch' }) });
    expect(await stopped({ data, askPeer: async () => undefined })).toMatchObject([
      { code: 'data-unreadable', fix: expect.stringMatching(/^keep its files, .*: etcdutl inspect \/var\/lib\/etcd$/) },
    ]);
  });
});

it('a member without a quorum is not reported as wiped just because its data directory is not visible', async () => {
  const askPeer = async () => ({ clusterId: CLUSTER, members: three });
  expect(await result({ data: empty, askPeer }, [])).toMatchObject({
    findings: [],
    skipped: [{ code: 'out-of-reach' }],
  });
});

describe('the free space', () => {
  const withVolume = (changes: Partial<Volume>, inUse = 900_000n) => {
    const volume: Volume = {
      path: '/var/lib/etcd',
      totalBytes: 10_000 * MB,
      freeBytes: 5000 * MB,
      hasFreeInodes: true,
      isInMemory: false,
      databaseBytes: 1000 * MB,
      walBytes: 320 * MB,
      spaceUsers: () => [],
      ...changes,
    };
    return findings({ data: dataOf(CLUSTER, { volumes: () => [volume] }) }, [up(1, { dbSizeInUse: inUse }), up(2)]);
  };

  it.each<[string, Partial<Volume>, object[]]>([
    ['half of the disk', {}, []],
    ['2% of a very large disk', { totalBytes: 1_000_000 * MB, freeBytes: 20_000 * MB }, []],
    ['4% of the disk', { freeBytes: 400 * MB }, [{ level: 'warn', code: 'disk-nearly-full' }]],
    ['less than one file of the log', { freeBytes: 60 * MB }, [{ level: 'fail', code: 'disk-nearly-full' }]],
    ['no inode', { hasFreeInodes: false }, [{ level: 'fail', text: expect.stringContaining('no free inodes') }]],
  ])('doctor judges the free disk space correctly if %s is free', async (_, volume, expected) => {
    expect(await withVolume(volume)).toMatchObject(expected);
  });

  it('doctor warns of a data directory on a file system in memory', async () => {
    expect(await withVolume({ isInMemory: true })).toMatchObject([{ level: 'warn', code: 'data-in-memory' }]);
  });

  it('doctor reports too little disk space for a defragmentation based on the size in use, not the size of the database file', async () => {
    expect(await withVolume({ freeBytes: 800 * MB })).toEqual([]);
    expect(await withVolume({ freeBytes: 800 * MB }, 900_000_000n)).toMatchObject([{ code: 'no-room-for-defrag' }]);
  });

  it('doctor suggests freeing disk space by moving an old copy, never by deleting write-ahead log files', async () => {
    const spaceUsers = () => [{ kind: 'copy', path: '/var/lib/etcd old', bytes: 900 * MB } as const];
    const [finding] = await withVolume({ freeBytes: 0, walBytes: 3000 * MB, spaceUsers });
    expect(finding?.fix).toMatch(
      /^move an old copy .*`mv '\/var\/lib\/etcd old' FOLDER`.*its files must never be deleted by hand/,
    );
  });
});
