import type {
  LeaseGrantResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from '../../../protocol/wire/index.ts';
import { EtcdError, etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import type { Caller, MemberApi } from '../api.ts';
import type { Core } from '../core.ts';
import { leaseCost } from '../requests/quota.ts';
import type { RpcContext } from './context.ts';
import { refuseIfFull } from './kv.ts';
import { askLeader } from './leader-call.ts';

/** Delay before a failed call to the leader is retried. */
const RETRY_MS = 50;
const MAX_INT64 = (1n << 63n) - 1n;
const LEASE_NOT_FOUND = etcdErrors.leaseNotFound().message;

export function leaseApi(context: RpcContext): MemberApi['lease'] {
  const { core } = context;
  return {
    async grant(request, caller) {
      context.refuseLearner();
      await refuseIfFull(context, leaseCost, caller);
      await context.checkNamed(caller);
      const ID = request.ID === 0n ? nextLeaseId(context) : request.ID;
      return context.propose<LeaseGrantResponse>({ lease_grant: { ...request, ID } }, caller);
    },

    async revoke(request, caller) {
      context.refuseLearner();
      await context.checkNamed(caller);
      return context.propose<LeaseRevokeResponse>({ lease_revoke: request }, caller);
    },

    async keepAlive(id, caller) {
      context.refuseLearner();
      // Take the header's revision before the renewal. The lease could be revoked right after the renewal, and a header
      // taken then would report the lease as alive at a revision at which it was already revoked.
      const header = context.state.header();
      const TTL = await orIfNotFound(renew(context, id, caller), 0n);
      return { header, ID: id, TTL };
    },

    async timeToLive(request, caller) {
      context.refuseLearner();
      const unknown = { header: undefined, ID: request.ID, TTL: -1n, grantedTTL: 0n, keys: [] };
      const response = await orIfNotFound(timeToLive(context, request, caller), unknown);
      return { ...response, header: core.state.header() };
    },

    async leases(caller) {
      context.refuseLearner();
      const identity = await context.identify(caller);
      const { lessor, auth } = context.state;
      const leases = lessor.leases();
      auth.access.checkLeaseLeases(identity, leases);
      return { header: context.state.header(), leases: leases.map(({ id }) => ({ ID: id })) };
    },
  };
}

/** Generated ids are positive, because clients treat lease ids as signed numbers. */
function nextLeaseId({ core }: RpcContext): bigint {
  for (;;) {
    const id = core.ids.next() & MAX_INT64;
    if (id !== 0n) return id;
  }
}

async function orIfNotFound<T>(answer: Promise<T>, otherwise: T): Promise<T> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof EtcdError && error.message === LEASE_NOT_FOUND) return otherwise;
    throw error;
  }
}

/** Renewals do not go through the log, because leases have an expiry only on the leader. */
async function renew(context: RpcContext, id: bigint, caller: Caller): Promise<bigint> {
  const { core } = context;
  if (core.leadership.isSelf) {
    const ttl = await renewHere(context, id, async () => {
      const identity = await context.identify(caller);
      context.state.auth.access.checkLeaseRenew(identity, id);
    });
    if (ttl !== undefined) return ttl;
  }
  return askLeader(core, { retryMs: RETRY_MS, signal: caller.signal, isFinal: isNotFound }, async (leader) => {
    const identity = await context.identify(caller);
    context.state.auth.access.checkLeaseRenew(identity, id);
    return leader.leaseRenew(id);
  });
}

/** A renewal that clears a checkpoint makes a proposal, which is dropped with `notLeader` after a change of leader. */
const LEADERSHIP_LOST = [etcdErrors.notPrimary().message, etcdErrors.notLeader().message];

/**
 * Renews a lease on the leader. Returns undefined if leadership was lost during the renewal.
 * @throws EtcdError leaseNotFound, notPrimary
 */
export async function renewHere(
  context: RpcContext,
  id: bigint,
  check: () => Promise<void> = () => Promise.resolve(),
): Promise<bigint | undefined> {
  const { core } = context;
  if (!(await mayAnswerFor(core, id))) throw etcdErrors.notPrimary();
  await check();
  try {
    return await core.state.lessor.renew(id);
  } catch (error) {
    if (error instanceof EtcdError && LEADERSHIP_LOST.includes(error.message)) return undefined;
    throw error;
  }
}

async function timeToLive(
  context: RpcContext,
  request: LeaseTimeToLiveRequest,
  caller: Caller,
): Promise<LeaseTimeToLiveResponse> {
  const { core } = context;
  const { access } = context.state.auth;
  const identity = await context.checkNamed(caller);
  const { revision } = context.state.auth;
  access.checkLeaseTimeToLive(identity, request);
  const response = core.leadership.isSelf
    ? await timeToLiveHere(context, request)
    : await askLeader(core, { retryMs: RETRY_MS, signal: caller.signal, isFinal: isNotFound }, (leader) =>
        leader.leaseTimeToLive(request),
      );
  const { auth } = context.state;
  if (request.keys && auth.enabled && auth.revision !== revision) throw etcdErrors.authOldRevision();
  return response;
}

/**
 * Returns the remaining TTL of a lease. Works only on the leader, because only the leader tracks expiry.
 * @throws EtcdError leaseNotFound, leaderChanged
 */
export async function timeToLiveHere(
  { core }: RpcContext,
  { ID, keys }: LeaseTimeToLiveRequest,
): Promise<LeaseTimeToLiveResponse> {
  await core.untilCommittedIsApplied();
  if (!(await mayAnswerFor(core, ID))) throw etcdErrors.leaderChanged();
  const { lessor } = core.state;
  const lease = lessor.lookup(ID);
  if (!lease) throw etcdErrors.leaseNotFound();
  const TTL = lessor.remainingSeconds(ID);
  if (TTL === undefined) throw etcdErrors.leaderChanged();
  return { header: undefined, ID, TTL, grantedTTL: lease.ttlSeconds, keys: keys ? lessor.keysOf(ID) : [] };
}

/**
 * Whether this member is the leader, and so knows the state of a lease. A client gives up its lease, and any lock, when
 * it hears that the lease does not exist. A deposed leader does not know the leases of its successor, so that answer
 * needs the confirmation of a quorum.
 */
async function mayAnswerFor(core: Core, id: bigint): Promise<boolean> {
  if (!(await core.ensureLeadership())) return false;
  // The entry that grants the lease may be committed but not yet applied.
  if (!core.state.lessor.exists(id)) await core.untilCommittedIsApplied();
  return core.state.lessor.exists(id) || core.confirmLeadership();
}

const isNotFound = (error: unknown): boolean => error instanceof EtcdError && error.message === LEASE_NOT_FOUND;
