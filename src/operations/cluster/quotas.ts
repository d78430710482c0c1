/** Compares the members' databases with their quotas. */
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import { isDenied, requestFailure } from './failures.ts';
import type { MetricsDependencies } from './member-metrics.ts';
import { type MemberStatus, readStatus, withSizes } from './status.ts';
import { isAnswering, viewCluster } from './view.ts';

export interface Connection {
  readonly client: Client;
  readonly bounds: () => CallBounds;
  /** Set by `surveyingOnce`. */
  readonly survey?: () => Promise<Survey>;
}

interface Survey {
  readonly statuses: readonly MemberStatus[];
  readonly reachesAll: boolean;
}

/**
 * Returns a connection that asks all members at most once, because each survey waits for a frozen member until the
 * timeout. It is for a dry run, which changes no member's size.
 */
export function surveyingOnce<Store extends Connection>(deps: MetricsDependencies, store: Store): Store {
  let survey: Promise<Survey> | undefined;
  return { ...store, survey: () => (survey ??= readStatuses(deps, store, true)) };
}

/**
 * Whether a read or a dry run may send a transaction. Past its quota, an old member raises NOSPACE even for a transaction
 * that writes nothing, so such a member must be known to have room.
 * @param deps without them, the quota is unknown
 */
export async function takesReadingTxns(deps: MetricsDependencies | undefined, store: Connection): Promise<boolean> {
  const status = await store.client.maintenance.status(store.bounds()).catch(requestFailure);
  // Only later releases ask for a permission.
  if (status instanceof ClientError ? isDenied(status) : supports(status.version, 'readingTxnsPastQuota')) return true;
  if (deps === undefined) return false;
  const { statuses } = await readStatuses(deps, store, true);
  return statuses.length > 0 && statuses.every(hasRoom);
}

/** A negative quota disables the limit. */
const hasRoom = ({ dbSize, dbSizeQuota = 0n }: MemberStatus): boolean => dbSizeQuota < 0n || dbSize < dbSizeQuota;

/**
 * Returns the status of each member that this user can query, because sizes differ and any member can raise the alarm.
 */
export async function readStatuses(deps: MetricsDependencies, store: Connection, isThorough: boolean): Promise<Survey> {
  if (isThorough && store.survey) return store.survey();
  const status = await readStatus(store.client, store.bounds()).catch(requestFailure);
  if (status instanceof ClientError) return { statuses: [], reachesAll: false };
  if (!isThorough) return { statuses: [status], reachesAll: false };
  const view = await viewCluster(deps.access).catch(requestFailure);
  const answering = view instanceof ClientError ? [] : view.states.filter(isAnswering);
  const members = answering.length > 0 ? answering : [{ endpoint: store.client.endpoints[0] ?? '', status }];
  const statuses = await Promise.all(members.map((member) => withSizes(deps, member)));
  // Assume that all members have the same quota. They usually do, and often only one member's metrics are reachable.
  const quota = statuses.find(({ dbSizeQuota }) => dbSizeQuota !== undefined)?.dbSizeQuota;
  return {
    statuses: statuses.map((each) => ({ ...each, dbSizeQuota: each.dbSizeQuota ?? quota })),
    reachesAll: !(view instanceof ClientError) && view.states.every((state) => isAnswering(state) && !state.isBalanced),
  };
}
