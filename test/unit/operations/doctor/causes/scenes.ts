/** Situations that the tests of several causes share. Each function returns a scene for `describeCause`. */
import { ClientError } from '../../../../../src/client/index.ts';
import { parseMetrics, type PeerAnswer } from '../../../../../src/client/inspect/index.ts';
import type { MemberState } from '../../../../../src/operations/cluster/index.ts';
import type { ClusterGroup } from '../../../../../src/operations/cluster/index.ts';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import type { LocalNode } from '../../../../../src/host/machine/facts/local-node.ts';
import type { KnownMember } from '../../../../../src/operations/doctor/evidence/reach.ts';
import type { Member } from '../../../../../src/protocol/wire/index.ts';
import { down, factsOf, now, probesOf, up, withoutList } from '../facts.ts';
import { dataOf, nodeOf, three } from '../node-facts.ts';

export const clientUrl = (id: number): string => `https://10.0.0.${id}:2379`;
export const peerUrl = (id: number): string => `https://10.0.0.${id}:2380`;

export const cluster =
  (states?: readonly KnownMember[], changes: Partial<Facts> = {}) =>
  () =>
    factsOf(states, changes);

/** m1 and m2 are healthy, and m3 has the given state. */
export const withThird = (third: KnownMember, changes?: Partial<Facts>) => cluster([up(1), up(2), third], changes);

/** A member that has started once, and now gives no status. */
export const failing = (id: number, changes: Partial<Pick<KnownMember, 'problem' | 'error' | 'connection'>> = {}) =>
  ({ ...down(id, clientUrl(id)), ...changes }) as KnownMember;

export function viewOf(id: number): ClusterGroup[0] {
  const { endpoint, client, status, member } = up(id);
  return { endpoint, client, status, members: [member] };
}

export const grouped = (...groups: ClusterGroup[]) => cluster(undefined, { clusters: async () => groups });

export const neverStarted = (id: number, isLearner = false): MemberState =>
  down(id, undefined, { name: '', clientURLs: [], isLearner });

export const hangs: PeerAnswer = { kind: 'hangs', error: 'no answer in time' };
export const closed: PeerAnswer = { kind: 'closed', error: 'connection refused' };
export const locked: PeerAnswer = { kind: 'locked', error: 'bad certificate' };
export const etcdOf = (clusterId: bigint, members: readonly Member[] = three): PeerAnswer => ({
  kind: 'etcd',
  clusterId,
  members,
});

/** The answers by URL. A firewall drops the connections to all other URLs. */
export const ports = (answers: Readonly<Record<string, PeerAnswer>>): Partial<Facts> => ({
  peer: async (url) => answers[url] ?? { kind: 'unknown', error: 'no answer in time' },
});

/** The only endpoint is m1, which accepts connections and serves no clients. */
export const withoutService = (answers: Readonly<Record<string, PeerAnswer>>) => () =>
  withoutList({ endpoints: [clientUrl(1)], ...ports({ [clientUrl(1)]: hangs, ...answers }) });

export const failedWith = (cause: string, obstacle: 'connection' | 'certificate' = 'connection'): ClientError =>
  new ClientError('rpc', 'context deadline exceeded', { obstacle, explanations: [{ cause }] });

export const uptime = (hours: number): string => `process_start_time_seconds ${now.getTime() / 1000 - hours * 3600}`;

/** A healthy cluster in which m1 has the given metrics. */
export function metrics(lines: readonly string[], probes: Partial<Facts['probes']> = {}) {
  const found = { url: '', samples: parseMetrics(lines.join('\n')) };
  return cluster(undefined, { metrics: async () => [{ state: up(1), metrics: found }], probes: probesOf(probes) });
}

/** The node of m1, which serves clients. */
export const servingNode = (changes: Partial<LocalNode> = {}, states?: readonly MemberState[]) =>
  cluster(states, { node: nodeOf({ data: dataOf(0n), ...changes }) });

/** m2 and m3 answer at their peer URLs. */
export const peersList = (members: readonly Member[] = three, clusterId = 0n): Partial<LocalNode> => ({
  askPeer: async (url) => ([peerUrl(2), peerUrl(3)].includes(url) ? { clusterId, members } : undefined),
});

/** A distribution such as k3s adds and removes the members. */
export const managed: Partial<LocalNode> = {
  advice: { ...nodeOf({}).advice, installation: { distribution: 'k3s', dataDir: undefined } },
};

export const noPeerAnswers: Partial<LocalNode> = { askPeer: async () => undefined };

/** The node of m1, which serves no clients. Unless the changes say otherwise, m2 and m3 run. */
export const silentNode = (changes: Partial<LocalNode>) => () =>
  withoutList({ node: nodeOf({ data: dataOf(0n), ...peersList(), ...changes }) });

export const stoppedNode = (changes: Partial<LocalNode> = {}) => silentNode({ isStopped: true, ...changes });

export const emptyData = dataOf(0n, { read: () => ({ kind: 'empty' }) });

export const fails = (member?: string, values?: object) => finding('fail', member, values);
export const warns = (member?: string, values?: object) => finding('warn', member, values);
export const isUnknown = (member?: string) => finding('unknown', member, undefined);

const finding = (level: string, member: string | undefined, values: object | undefined) => ({
  level,
  ...(member !== undefined && { member }),
  ...(values && { values }),
});
