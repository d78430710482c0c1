import { Deadline, isAggregateError } from '../../base/index.ts';
import { withoutScheme } from '../../base/etcd/member-urls.ts';
import { GrpcError, type Metadata, TransportFailure } from '../../protocol/grpc/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import { maintenance } from '../../protocol/wire/services/maintenance.ts';
import type { Reach } from '../config.ts';
import type { Endpoint } from '../endpoints/endpoints.ts';
import { httpGet } from '../inspect/http.ts';
import type { Sample } from '../inspect/index.ts';
import type { Node } from '../endpoints/node.ts';
import { readMetrics } from '../inspect/metrics.ts';
import { isTimedOut, lacksAgreement } from '../retry.ts';
import type { Quorum, Voter } from './situation.ts';

/** The timeout for the diagnostic requests. It is short, because they delay the report of the original error. */
const PATIENCE_MS = 1000;

/** How to ask the members of a cluster about themselves. */
export interface MemberAccess {
  /** The configured endpoints. */
  readonly nodes: readonly Node[];
  /** Returns the number of the client's calls that have succeeded. */
  successes(): number;
  /** Returns the gRPC metadata for requests to the configured endpoints. */
  metadata(): Metadata;
  /** Returns the answer of `/health` at an endpoint. */
  health(endpoint: Endpoint): Promise<string>;
  /** Returns the metrics at an endpoint. */
  metrics(endpoint: Endpoint): Promise<readonly Sample[]>;
  /**
   * Creates a connection object (a Node) for each client URL of a member. The caller must close each of them with
   * `drop`.
   */
  reach(clientUrls: readonly string[]): Promise<readonly Node[]>;
}

/** Whether a call may have failed because the cluster has no quorum. */
export const mayLackQuorum = (error: GrpcError): boolean => isTimedOut(error) || lacksAgreement(error);

/**
 * If a connected endpoint reports that it has no leader, finds out which voting members answer. That endpoint can list
 * the members even without a quorum. Returns undefined if there is a leader, or no endpoint to ask.
 */
export async function askQuorum(access: MemberAccess): Promise<Quorum | undefined> {
  const connected = access.nodes.filter(({ isConnected }) => isConnected);
  if (connected.length === 0) return undefined;
  const deadline = Deadline.after(PATIENCE_MS);
  const witnesses = connected.map((node) => askWitness(node, access, deadline));
  try {
    const witness = await Promise.any(witnesses);
    if (witness.leader !== 0n) return undefined;
    // etcd's gRPC proxy answers MemberList with only its own address and no member ID, so the real members are unknown.
    if (witness.members.every(({ ID }) => ID === 0n)) return { witness: witness.endpoint.text, isIndirect: true };
    return await askVoters(witness, witnesses, access, deadline);
  } catch (error) {
    // Do not throw, because the caller reports the original error. If authentication blocked the request, ask /health,
    // which needs no login and also reveals a missing leader.
    const isRefused = isAggregateError(error) && error.errors.some(isRefusal);
    return isRefused ? askHealth(connected, access) : undefined;
  }
}

/**
 * @param witnesses the responses of all configured endpoints. A member that answered at a configured endpoint counts as
 * running, even if its advertised URLs are unreachable.
 */
async function askVoters(
  witness: Witness,
  witnesses: readonly Promise<Witness>[],
  access: MemberAccess,
  deadline: Deadline,
): Promise<Quorum> {
  const members = witness.members
    .filter(({ isLearner }) => !isLearner)
    .sort((a, b) => nameOf(a).localeCompare(nameOf(b), 'en', { numeric: true }));
  const ownUrls = (member: Member): string[] =>
    member.clientURLs.filter((url) => !members.some((other) => other !== member && other.clientURLs.includes(url)));
  const isKnown = (member: Member): boolean =>
    member.ID === witness.id &&
    ownUrls(member).some((url) => withoutScheme(url) === withoutScheme(witness.endpoint.text));
  const [direct, others, samples] = await Promise.all([
    Promise.all(
      members.map(async (member) =>
        isKnown(member) ? { name: nameOf(member), leader: 0n } : askVoter(member, access, deadline),
      ),
    ),
    Promise.all(witnesses.map((each) => each.catch(() => undefined))),
    members.some(isKnown) ? [] : access.metrics(witness.endpoint).catch(() => []),
  ]);
  const voters = members.map((member, at): Voter => {
    const name = nameOf(member);
    const other = others.find((each) => each?.id === member.ID);
    if (other !== undefined) return { name, leader: other.leader };
    return { name, ...direct[at], isConnected: connectionTo(member.ID, witness.id, samples) };
  });
  const isIndirect = !members.some((member, at) => direct[at]?.leader !== undefined && ownUrls(member).length > 0);
  return { witness: witness.endpoint.text, voters, isIndirect };
}

/**
 * Whether the member `local` is connected to a peer. Undefined if the metrics belong to another member, or come from
 * etcd 3.3, which lacks this metric.
 */
function connectionTo(peer: bigint, local: bigint, samples: readonly Sample[]): boolean | undefined {
  const peers = samples.filter(
    ({ name, labels }) => name === 'etcd_network_active_peers' && labels.get('Local') === local.toString(16),
  );
  if (peers.length === 0) return undefined;
  return peers.some(({ labels, value }) => labels.get('Remote') === peer.toString(16) && value === 1);
}

async function askHealth(nodes: readonly Node[], access: MemberAccess): Promise<Quorum | undefined> {
  const answers = await Promise.all(nodes.map(({ endpoint }) => access.health(endpoint).catch(() => '')));
  // A healthy member has served a linearizable read, so there is a quorum.
  if (answers.some((answer) => answer.includes('"health":"true"'))) return undefined;
  const witness = nodes.find((_, at) => answers[at]?.includes('NO LEADER'));
  return witness && { witness: witness.endpoint.text };
}

/** The answers that a member gives over HTTP without authentication. */
export const overHttp = (reach: Reach): Pick<MemberAccess, 'health' | 'metrics'> => ({
  async health(endpoint) {
    const { text } = await httpGet(endpoint, reach, { path: '/health', timeoutMs: PATIENCE_MS / 2, maxBytes: 1000 });
    return text;
  },
  metrics: (endpoint) => readMetrics(endpoint.text, reach, PATIENCE_MS / 2),
});

interface Witness {
  readonly endpoint: Endpoint;
  readonly id: bigint;
  readonly leader: bigint;
  readonly members: readonly Member[];
}

async function askWitness(node: Node, access: MemberAccess, deadline: Deadline): Promise<Witness> {
  const [{ maintenance }, { cluster }] = await Promise.all([
    import('../../protocol/wire/services/maintenance.ts'),
    import('../../protocol/wire/services/cluster.ts'),
  ]);
  const options = { deadline, metadata: access.metadata() };
  const [{ header, leader }, { members }] = await Promise.all([
    node.link.unary(maintenance.status, {}, options),
    node.link.unary(cluster.memberList, { linearizable: false }, options),
  ]);
  return { endpoint: node.endpoint, id: header?.member_id ?? 0n, leader, members };
}

const nameOf = ({ ID: id, name }: Member): string => (name === '' ? id.toString(16) : name);

/** Asks a member through all its client URLs at the same time. */
async function askVoter(member: Member, access: MemberAccess, deadline: Deadline): Promise<Voter> {
  const name = nameOf(member);
  const [url] = member.clientURLs;
  if (url === undefined) return { name, failure: new Error('never started') };
  const nodes = await access.reach(member.clientURLs);
  try {
    return { name, leader: await Promise.any(nodes.map((node) => askLeader(node, member.ID, deadline))) };
  } catch (error) {
    const failure: unknown = isAggregateError(error) ? error.errors[0] : error;
    return { name, endpoint: nodes[0]?.endpoint, failure };
  } finally {
    for (const node of nodes) node.drop();
  }
}

/** Returns the leader that a member reports. Returns 0 if it has no leader or refuses the request. */
async function askLeader({ link }: Node, id: bigint, deadline: Deadline): Promise<bigint> {
  try {
    const { header, leader } = await link.unary(maintenance.status, {}, { deadline });
    if (header?.member_id === id) return leader;
  } catch (error) {
    // A refusal still shows that the member is running. It is expected if authentication is enabled: the request has no
    // token, because tokens are sent only to URLs that the user configured.
    if (isRefusal(error)) return 0n;
    throw error;
  }
  // The response has the wrong member ID. That happens if all members advertise localhost URLs and one of them runs on
  // this machine.
  throw new Error('another member answers there');
}

const isRefusal = (error: unknown): boolean =>
  error instanceof GrpcError && !isTimedOut(error) && !(error.cause instanceof TransportFailure);
