/** Members that look healthy or merely stopped, although they cannot serve their clients. */
import { describe, expect, it } from 'vitest';
import { refusedSettings } from '../../../../src/ecosystem/upgrade/index.ts';
import { adviceFor } from '../../../../src/host/machine/member/advice.ts';
import { ClientError } from '../../../../src/client/index.ts';
import type { PeerAnswer } from '../../../../src/client/inspect/index.ts';
import type { MemberState } from '../../../../src/operations/cluster/index.ts';
import type { LocalNode } from '../../../../src/host/machine/facts/local-node.ts';
import { down, examine, factsOf, memberOf, probesOf, up, withoutList } from './facts.ts';
import { dataOf, networkOf, nodeOf, settingsOf, three } from './node-facts.ts';

async function onNode(changes: Partial<LocalNode>, states: readonly MemberState[] = []) {
  return (await examine(factsOf(states, { node: nodeOf({ data: dataOf(0n), ...changes }) }), 'node')).findings;
}

const withPeers: Partial<LocalNode> = {
  askPeer: async (url) => (url.includes('10.0.0.1:') ? undefined : { clusterId: 0n, members: three }),
};

describe('a refused read', () => {
  const leaderFindings = async (refusing: bigint | undefined) => {
    const reads = async () => three.map((member) => ({ member, value: undefined }));
    const probes = probesOf({ refusesToken: async ({ member }) => member.ID === refusing });
    return (await examine(factsOf(undefined, { reads, probes }), 'leader')).findings;
  };

  it('doctor\'s "leader" check fails if a member refuses the client\'s auth token', async () => {
    expect(await leaderFindings(2n)).toMatchObject([
      { level: 'fail', code: 'token-refused', member: 'm2', fix: expect.stringMatching(/^restart etcd there/) },
    ]);
  });

  it('a user who only lacks the permission to read gets no finding', async () => {
    expect(await leaderFindings(undefined)).toEqual([]);
  });
});

describe('the client port', () => {
  it.each([
    ['https://10.0.0.1:2379', ['http://localhost:2379'], ['client-url-local']],
    ['10.0.0.1:2379', ['http://0.0.0.0:2379'], ['client-url-local']],
    ['https://127.0.0.1:2379', ['https://127.0.0.1:2379'], []],
    ['https://10.0.0.1:2379', ['https://127.0.0.1:2379', 'https://10.0.0.1:2379'], []],
  ])('a member that answers at %s and advertises %j gives the findings %j', async (endpoint, clientURLs, codes) => {
    const { findings } = await examine(factsOf([{ ...up(1, {}, { clientURLs }), endpoint }]), 'members');
    expect(findings.map(({ code }) => code)).toEqual(codes);
  });

  it('if a member advertises localhost but listens elsewhere, doctor suggests advertising the listening address', async () => {
    const settings = settingsOf({
      'listen-client-urls': 'https://10.0.0.1:2379',
      'advertise-client-urls': 'https://localhost:2379',
    });
    expect(await onNode({ settings }, [up(1), up(2), up(3)])).toMatchObject([
      { fix: 'set --advertise-client-urls=https://10.0.0.1:2379; then restart' },
    ]);
  });

  it('if TLS handshakes with a member fail with "internal error", doctor reports an unreadable certificate, not a stopped member', async () => {
    const explanations = [{ cause: 'the TLS handshake failed: tlsv1 alert internal error' }];
    const error = new ClientError('rpc', 'context deadline exceeded', { explanations });
    const third = { ...down(3, 'https://10.0.0.3:2379'), error } as MemberState;
    const { findings } = await examine(factsOf([up(1), up(2), third]), 'members');
    expect(findings).toMatchObject([{ code: 'certificate-unreadable', member: 'm3' }]);
  });
});

describe('a member that runs and serves no clients', () => {
  const running = { process: settingsOf() };

  it('doctor reports too many open files if the member is close to its file descriptor limit', async () => {
    const withOpen = (open: number) => onNode({ ...running, ...withPeers, openFiles: () => ({ open, limit: 1024 }) });
    expect(await withOpen(901)).toMatchObject([{ level: 'fail', code: 'many-open-files' }]);
    expect(await withOpen(60)).toEqual([]);
  });

  it("doctor blames DNS only if none of the peers' host names resolves", async () => {
    const members = [memberOf(1), ...[2, 3].map((id) => memberOf(id, { peerURLs: [`https://etcd-${id}:2380`] }))];
    const settings = settingsOf({ 'initial-cluster': undefined });
    const data = dataOf(0n, { readList: () => ({ kind: 'list', members, isRemoved: false, isBlank: false }) });
    const without = (names: RegExp) => {
      const network = networkOf({ resolve: async (host) => (names.test(host) ? [] : [host]) });
      return onNode({ settings, process: settings, data, network });
    };
    expect(await without(/^etcd-/)).toMatchObject([{ code: 'peer-name-unresolved' }]);
    expect(await without(/^etcd-3/)).toMatchObject([{ code: 'peers-unreachable' }]);
  });

  it('doctor reports a member that now uses TLS on its peer port while the member list still has http URLs', async () => {
    const members = [1, 2, 3].map((id) => memberOf(id, { peerURLs: [`http://10.0.0.${id}:2380`] }));
    const data = dataOf(0n, { readList: () => ({ kind: 'list', members, isRemoved: false, isBlank: false }) });
    const network = networkOf({ acceptsConnections: async () => true });
    expect(await onNode({ ...running, data, network })).toMatchObject([
      { code: 'peer-url-differs', fix: expect.stringContaining('restart all members with http://') },
    ]);
  });
});

describe('a cluster in which no endpoint serves clients', () => {
  const diagnose = async (
    answers: Record<string, PeerAnswer>,
    others: PeerAnswer = { kind: 'unknown', error: 'socket hang up' },
  ) => {
    const all: Record<string, PeerAnswer> = { 'http://10.0.0.1:2379': { kind: 'hangs', error: '' }, ...answers };
    const facts = withoutList({ endpoints: ['http://10.0.0.1:2379'], peer: async (url) => all[url] ?? others });
    return (await examine(facts, 'members')).findings.filter(({ code }) => code !== 'no-answer');
  };
  const listedAt = (prefix: string): PeerAnswer => ({
    kind: 'etcd',
    clusterId: 0n,
    members: [1, 2, 3].map((id) => memberOf(id, { peerURLs: [`${prefix}${id}:2380`] })),
  });

  it('doctor names a member that is listed with http but answers with https', async () => {
    expect(await diagnose({ 'https://10.0.0.1:2380': listedAt('http://10.0.0.') })).toMatchObject([
      { code: 'peer-url-differs', member: 'm1' },
    ]);
  });

  it('doctor suggests running "doctor --local" on a member\'s node if the member\'s peer port refuses this client', async () => {
    expect(await diagnose({ 'https://10.0.0.1:2380': { kind: 'locked', error: '' } })).toMatchObject([
      { code: 'member-not-serving', fix: expect.stringContaining('doctor --local') },
    ]);
  });

  it("if peer host names cannot be resolved, doctor's fix starts by listing those names", async () => {
    expect(
      await diagnose(
        { 'http://10.0.0.1:2380': listedAt('http://etcd-') },
        { kind: 'unknown', error: 'getaddrinfo ENOTFOUND', reason: 'unresolved' },
      ),
    ).toMatchObject([{ fix: expect.stringMatching(/^check that the members can resolve etcd-1, etcd-2, etcd-3/) }]);
  });
});

describe('a stopped member with a setting that a newer release refuses', () => {
  const settings = [
    { kind: 'flag', name: '--name', flag: 'name', value: 'm1', file: 'etcd.service' },
    { kind: 'variable', name: 'ETCD_NAME', flag: 'name', value: 'm1', file: 'etcd.service' },
    { kind: 'flag', name: '--enable-v2', flag: 'enable-v2', value: 'true', file: 'etcd.service' },
  ] as const;
  const definition = { kind: 'unit', source: 'etcd.service', settings, configFile: undefined, gaps: [] } as const;
  const refused = refusedSettings(definition, adviceFor(undefined, definition));
  const withDataOf = (version: string) =>
    onNode({ ...withPeers, refusedSettings: refused, data: dataOf(0n, { clusterVersion: () => version }) });

  it("for a stopped member, doctor reports the settings that are refused by the etcd release that wrote the member's data", async () => {
    const shadowed = 'give ETCD_NAME the value of --name, and remove that flag';
    expect(await withDataOf('3.5.0')).toMatchObject([{ code: 'setting-refused', fix: `${shadowed}; then start` }]);
    expect(await withDataOf('3.7.0')).toMatchObject([
      { code: 'setting-refused', fix: `${shadowed}; then remove --enable-v2; then start` },
    ]);
  });

  it("if the etcd release that wrote a stopped member's data accepts a setting that later releases refuse, doctor mentions the setting only as a possible cause", async () => {
    const [finding, ...others] = await withDataOf('3.3.0');
    expect(others).toEqual([]);
    expect(finding).toMatchObject({ code: 'member-stopped' });
    expect(finding?.fix).toMatch(/^if its program is etcd 3\.4 or later, give ETCD_NAME .* install etcd 3\.3,/);
    expect(finding?.fix).not.toContain('--enable-v2');
  });
});
