/** Reads from the cluster. All other evidence is derived from these facts, so a test can replace them with plain data. */
import { storedRelease } from '../../objects/index.ts';
import { type PrintAdvice } from '../fix.ts';
import { isError, messageOf } from '../../../base/index.ts';
import { type Client, ClientError } from '../../../client/index.ts';
import type { ClockOffset, PeerAnswer, ServedCertificate } from '../../../client/inspect/index.ts';
import type { EncryptionConfig, KubernetesRelease } from '../../../ecosystem/kubernetes/index.ts';
import type { StoredHistory } from '../../../offline/snapshot/index.ts';
import type { HashKVResponse, Member } from '../../../protocol/wire/index.ts';
import { v2KeysWarnings } from '../../backup/v2-keys.ts';
import {
  type AnsweringMember,
  connectTo,
  connectToAny,
  type FileCertificate,
  followsLeader,
  hasNoLeader,
  type Inspector,
  isAnswering,
  type ClusterGroup,
  groupByCluster,
  isProxy,
  majorityOf,
  type MemberDirectory,
  type MemberState,
  type MemberStatus,
  readDebugVars,
  readLinearizable,
  readStatus,
  requestFailure,
  surveyMembers,
  unlistedEndpoints,
  withAlarms,
} from '../../cluster/index.ts';
import type { ClusterAccess } from '../../cluster-access.ts';
import { type Containment, measureContainment } from '../../history/index.ts';
import { countKeys } from '../../growth/index.ts';
import { flatMapAsync } from '../lists.ts';
import { memoize } from '../memoize.ts';
import { findDetour } from './detour.ts';
import { isDefragmenting, type MemberMetrics, readLeaderGauges, readMetricsOfEach } from './metrics.ts';
import type { LocalNode, MemberRecords } from '../../../host/machine/facts/index.ts';
import { readObjects, type Survey } from './objects.ts';
import { createProbes, type Probes } from './probes.ts';
import { findHiddenPeers, type HiddenPeer, surveyBehindProxy } from './proxy.ts';
import { type KnownMember, withConnections, withDefragmentations } from './reach.ts';

/**
 * A short timeout, because a firewall may drop connections to peer ports and that must not delay a healthy cluster's
 * report.
 */
const PEER_TIMEOUT_MS = 1000;

/** Where the API server of the node looks for etcd. */
export interface ApiServerTargets {
  readonly servers: readonly string[];
  acceptsConnections(url: string): Promise<boolean>;
  /** Says why no connection with the API server's own files succeeds. Undefined if it succeeds, or cannot be tried. */
  refusal?(url: string): Promise<string | undefined>;
}

/** What is known about the host of `--local`, even if it has no definition of a member. */
export interface LocalHost {
  /** Whether a URL or an endpoint has an address of this host. */
  has(url: string): boolean;
  /** Set if the host has kubeadm's certificates of etcd, but neither its manifest nor its process. */
  readonly missingManifest?: { readonly path: string; readonly movedTo: string | undefined } | undefined;
}

export interface DoctorDependencies {
  readonly print: PrintAdvice;
  readonly access: ClusterAccess;
  readonly inspector: Inspector;
  /** The node that doctor runs on. Set only with `--local`. */
  readonly node?: LocalNode | undefined;
  /** These two are set only with `--local`, also on a node without a member. */
  readonly host?: LocalHost | undefined;
  readonly apiServer?: ApiServerTargets | undefined;
  /** Reads the logs, and what the supervisors have recorded. Set with `--local` and `--kube-pod`. */
  readonly records?: (() => Promise<readonly MemberRecords[]>) | undefined;
  /** The API server's encryption keys, for the `objects` check. */
  readonly encryption?: EncryptionConfig | undefined;
}

/** A member's answer to a request, or the reason why the member did not answer. */
export type Answer<Value> = { readonly member: Member } & (
  | { readonly value: Value; readonly error?: undefined }
  | { readonly value?: undefined; readonly error: string }
);

/** The data that the checks are based on. Each fact is fetched once, when the first check needs it. */
export interface Facts extends Pick<DoctorDependencies, 'print' | 'node' | 'host' | 'apiServer'> {
  readonly now: Date;
  /** Whether doctor has a way to get logs. */
  readonly hasRecords?: boolean;
  records(): Promise<readonly MemberRecords[]>;
  readonly endpoints: readonly string[];
  /** The reason why no endpoint has returned the member list. */
  readonly listError?: Error | undefined;
  /** 0 if no endpoint has returned the member list. */
  readonly clusterId: bigint;
  /** Empty if no endpoint has returned the member list. */
  readonly members: readonly Member[];
  /** Whether the endpoint is a gRPC proxy. If so, `members` has only the members that have answered. */
  readonly isBehindProxy: boolean;
  /** Behind a proxy, the members that have not answered. Undefined if no metrics list them. */
  hiddenPeers(): Promise<readonly HiddenPeer[] | undefined>;
  states(): Promise<readonly KnownMember[]>;
  /** Makes a linearizable read at each voter that has a leader. Any successful read proves the quorum. */
  reads(): Promise<readonly Answer<unknown>[]>;
  /** The given endpoints that no member advertises, each with its status or the reason why it has none. */
  unlisted(): Promise<readonly { readonly endpoint: string; readonly answer: MemberStatus | ClientError }[]>;
  /** The status of whichever server answers at an endpoint. */
  statusAt?(endpoint: string): Promise<MemberStatus | ClientError>;
  /** Whether the server at an endpoint has v2 keys, or may have them. Neither its revision nor its snapshot shows them. */
  mayHaveV2Keys?(endpoint: string, version: string | undefined): Promise<boolean>;
  /** Compares a member's files with the cluster at these endpoints. Rejects unless that cluster can be read. */
  containment(endpoints: readonly string[], history: StoredHistory): Promise<Containment>;
  /** Undefined if the keys at the endpoint cannot be counted. */
  keyCount(endpoint: string, dbSize: bigint | undefined): Promise<number | undefined>;
  /** The endpoints and members that answer, grouped by the cluster that they belong to. */
  clusters(): Promise<readonly ClusterGroup[]>;
  /** Finds out which server answers at a peer URL. */
  peer(url: string): Promise<PeerAnswer>;
  peerClock(url: string): Promise<ClockOffset | undefined>;
  /** The metrics of the members that answer. */
  metrics(): Promise<readonly MemberMetrics[]>;
  /** By member ID in hexadecimal, whether the metrics show a leader. This needs no member list. */
  leaderGauges(): Promise<ReadonlyMap<string, boolean>>;
  /** Whether the member at an endpoint is being defragmented. This needs no member list either. */
  isDefragmenting(endpoint: string): Promise<boolean>;
  readonly probes: Probes;
  /** The statuses of the members that answer. For etcd 3.3, whose status has no alarms, the alarms are added. */
  statusesWithAlarms(): Promise<readonly MemberStatus[]>;
  /** Returns undefined for a URL without TLS. */
  certificate(url: string, use: 'client' | 'peer'): Promise<ServedCertificate | undefined>;
  /** Whether a member refuses a connection to its peer URL that has no certificate. */
  requiresCertificate(peerUrl: string): Promise<boolean>;
  /** The command line of a member, or an empty list if it does not publish it. It may contain secrets. */
  commandLine(state: AnsweringMember): Promise<readonly string[]>;
  /** If the member at a client URL is the leader, the last log index that the given member has acknowledged to it. */
  acknowledged(clientUrl: string, id: bigint): Promise<bigint | undefined>;
  files(): Promise<readonly FileCertificate[]>;
  /** Requests the status of one member again. */
  statusOf(state: AnsweringMember): Promise<MemberStatus>;
  /** Asks one voter at a time, because a member of etcd 3.3 applies no write while it hashes. A learner refuses to hash. */
  hashes(revision: bigint): Promise<readonly Answer<HashKVResponse>[]>;
  /** Reads all of Kubernetes' objects. Returns undefined if there are none, and the error if the user may not read them. */
  objects(): Promise<Survey | ClientError | undefined>;
  /** The release of Kubernetes, from the node or else from the store. This needs no quorum. */
  kubernetesRelease?(): Promise<KubernetesRelease | undefined>;
}

export type Evidence<Value> = (facts: Facts) => Promise<Value>;

/** Defines evidence that is computed from the facts. It is computed once, however many detectors ask for it. */
export function derived<Value>(compute: Evidence<Value>): Evidence<Value> {
  const values = new WeakMap<Facts, Promise<Value>>();
  return (facts) => values.getOrInsertComputed(facts, compute);
}

/** Defines evidence that has an item for each outcome that `classify` finds in an item of other evidence. */
export const classified = <Item, Outcome>(
  evidence: Evidence<readonly Item[]>,
  classify: (item: Item, facts: Facts) => Promise<readonly Outcome[]> | readonly Outcome[],
): Evidence<(Item & Outcome)[]> =>
  derived(async (facts) =>
    flatMapAsync(await evidence(facts), async (item) =>
      (await classify(item, facts)).map((outcome) => ({ ...item, ...outcome })),
    ),
  );

export type MemberItem = KnownMember & { readonly subject: Member };

export const memberStates = classified(
  (facts) => facts.states(),
  ({ member }) => [{ subject: member }],
);
export const voterStates = async (facts: Facts) =>
  (await memberStates(facts)).filter(({ member }) => !member.isLearner);
export const learnerStates = async (facts: Facts) =>
  (await memberStates(facts)).filter(({ member }) => member.isLearner);
export const answeringStates = async (facts: Facts) =>
  (await memberStates(facts)).flatMap((state) => (isAnswering(state) ? state : []));

/** Never rejects. If no endpoint returns the member list, the facts have no members, and `listError` says why. */
export async function gatherFacts(deps: DoctorDependencies): Promise<Facts> {
  try {
    const listed = await knownMembers(deps.access);
    if (!isProxy(listed)) return collectFacts(deps, listed);
    const { directory, states } = await surveyBehindProxy(deps.access);
    return collectFacts(deps, directory, states);
  } catch (error) {
    const access = await findDetour(deps, error);
    const listed = access && (await knownMembers(access).catch(() => undefined));
    if (access && listed) return collectFacts({ ...deps, access }, listed);
    const listError = isError(error) ? error : new Error(messageOf(error));
    return { ...factsWithoutCluster(deps), listError };
  }
}

/** Facts that have no members, and that make no request. */
export const factsWithoutCluster = (deps: DoctorDependencies): Facts => ({
  ...collectFacts(deps, { clusterId: 0n, members: [], isConfirmed: false }),
  unlisted: async () => [],
  clusters: async () => [],
  objects: async () => undefined,
});

/** Uses a serializable request, because a member returns its own list even without a leader. */
async function knownMembers(access: ClusterAccess): Promise<MemberDirectory> {
  const { cluster } = await connectToAny(access).catch((error: unknown) => loginElsewhere(access, error));
  const { header, members } = await cluster.memberList({ linearizable: false }, access.freshBounds());
  const sorted = members.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return { clusterId: header?.cluster_id ?? 0n, members: sorted, isConfirmed: false };
}

/**
 * Retries a failed login on other connections. A load balancer may have passed the login to a member that is cut off,
 * and other connections may lead to other members.
 */
async function loginElsewhere(access: ClusterAccess, error: unknown): Promise<Client> {
  if (!hasNoLeader(requestFailure(error))) throw error;
  const logins = access.endpoints.flatMap((endpoint) =>
    [1, 2, 3].map((connection) => connectTo(access, endpoint, connection)),
  );
  return Promise.any(logins).catch(() => Promise.reject(error));
}

/** @param proxied the states of the members, if they were found behind a proxy */
function collectFacts(deps: DoctorDependencies, directory: MemberDirectory, proxied?: readonly MemberState[]): Facts {
  const { access, inspector } = deps;
  const survey = memoize(async (): Promise<readonly MemberState[]> => proxied ?? surveyMembers(access, directory));
  const answering = async (): Promise<AnsweringMember[]> => (await survey()).filter(isAnswering);
  const metrics = memoize(async () => readMetricsOfEach(deps, await answering()));
  const peerTimeoutMs = Math.min(access.requestTimeoutMs, PEER_TIMEOUT_MS);
  return {
    now: new Date(),
    print: deps.print,
    node: deps.node,
    host: deps.host,
    apiServer: deps.apiServer,
    hasRecords: deps.records !== undefined,
    records: memoize(async () => deps.records?.() ?? []),
    endpoints: access.endpoints,
    clusterId: directory.clusterId,
    members: directory.members,
    isBehindProxy: proxied !== undefined,
    hiddenPeers: memoize(async () =>
      proxied === undefined ? [] : findHiddenPeers(deps, directory.members, await metrics()),
    ),
    states: memoize(async () => withDefragmentations(deps, await withConnections(deps, await survey(), metrics))),
    reads: memoize(async () => {
      const voters = answeringVoters(await survey()).filter(followsLeader);
      return Promise.all(
        voters.map(({ member, client }) => answerOf(member, readLinearizable(client, access.freshBounds()))),
      );
    }),
    unlisted: memoize(async () =>
      Promise.all(unlistedEndpoints(access, directory).map((each) => statusAt(access, each))),
    ),
    statusAt: async (endpoint) => (await statusAt(access, endpoint)).answer,
    mayHaveV2Keys: async (endpoint, version) =>
      (await v2KeysWarnings({ inspector, endpoint, version, timeoutMs: access.requestTimeoutMs })).length > 0,
    containment: (endpoints, history) => measureContainment(access, endpoints, history),
    keyCount: (endpoint, dbSize) => countKeys(deps, endpoint, dbSize).catch(() => undefined),
    clusters: memoize(() => groupByCluster(deps, survey(), unlistedEndpoints(access, directory))),
    peer: memoize((url: string) => inspector.peer(url, peerTimeoutMs)),
    peerClock: (url) => inspector.peerClock(url, peerTimeoutMs),
    metrics,
    leaderGauges: () => readLeaderGauges(deps),
    isDefragmenting: (endpoint) => isDefragmenting(deps, endpoint),
    probes: createProbes(deps),
    statusesWithAlarms: memoize(async () =>
      Promise.all((await answering()).map((state) => withAlarms(state, access.freshBounds()))),
    ),
    certificate: (url, use) => inspector.certificate(url, use, access.requestTimeoutMs),
    requiresCertificate: (url) => inspector.requiresCertificate(url, access.requestTimeoutMs),
    commandLine: async ({ endpoint }) => (await readDebugVars(deps, endpoint)).commandLine,
    acknowledged: async (url, id) => (await readDebugVars(deps, url)).acknowledged(id),
    files: memoize(() => inspector.certificateFiles()),
    statusOf: ({ client }) => readStatus(client, access.freshBounds()),
    async hashes(revision) {
      const answers: Answer<HashKVResponse>[] = [];
      for (const { member, client } of answeringVoters(await survey()))
        answers.push(await answerOf(member, client.maintenance.hashKV({ revision }, access.freshBounds())));
      return answers;
    },
    objects: memoize(() => readObjects(access, deps.encryption)),
    kubernetesRelease: memoize(async () => deps.node?.kubernetesRelease?.() ?? releaseAt(deps, await answering())),
  };
}

async function releaseAt({ access, encryption }: DoctorDependencies, [member]: readonly AnsweringMember[]) {
  if (member === undefined) return undefined;
  return storedRelease(async (range, limit) => {
    const request = { ...range, limit: BigInt(limit), serializable: true };
    return (await member.client.kv.range(request, access.freshBounds())).kvs;
  }, encryption);
}

async function statusAt(access: ClusterAccess, endpoint: string) {
  const asked = connectTo(access, endpoint).then((client) => readStatus(client, access.freshBounds()));
  return { endpoint, answer: await asked.catch(requestFailure) };
}

/** Whether the cluster has a quorum, so that the member list can be changed. */
export async function hasQuorumIn(facts: Facts): Promise<boolean> {
  const voters = await voterStates(facts);
  if (voters.filter(followsLeader).length >= majorityOf(voters.length)) return true;
  return (await facts.reads()).some(({ error }) => error === undefined);
}

/** The voting members that answer. */
export const answeringVoters = (states: readonly MemberState[]): AnsweringMember[] =>
  states.filter(isAnswering).filter(({ member }) => !member.isLearner);

export const answerOf = <Value>(member: Member, asked: Promise<Value>): Promise<Answer<Value>> =>
  asked.then(
    (value) => ({ member, value }),
    (error: unknown) => ({ member, error: messageOf(error) }),
  );
