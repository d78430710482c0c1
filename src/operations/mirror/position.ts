import { hint } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import { ignoreDenial, type MemberStatus, readAlarms, readStatus, requestFailure } from '../cluster/index.ts';
import { type Side, SideError } from './side.ts';

/** Two numbers that describe a cluster's progress. They never decrease, unless the cluster is restored or wiped. */
export interface Position {
  readonly revision: bigint;
  /**
   * A lower bound for (Raft index - revision). Each revision takes a log entry, and a restore begins a new log. So a
   * drop in this number reveals a restore, even if the revision was bumped or has passed its old value again.
   */
  readonly indexLead: bigint;
}

export interface Observation extends Position {
  readonly clusterId: bigint;
  /** An upper bound for (Raft index - revision), or undefined if it is not known. */
  readonly maxIndexLead: bigint | undefined;
}

/** Reads a cluster's position. If it seems to be behind an earlier position, makes sure that the Raft index is current. */
export async function observe(side: Side, earlier?: Position): Promise<Observation> {
  const { mayBeOld, ...now } = await readPosition(side);
  if (!mayBeOld || earlier === undefined || setback(earlier, now) === undefined) return now;
  await applyAnEntry(side);
  return observe(side);
}

/**
 * A member of etcd 3.3 that has caught up by a snapshot reports its old index until it applies the next entry. Listing the
 * alarms makes an entry, and changes nothing. If that member was far behind, it refuses the request, so another member has to take it.
 * @throws SideError if no entry could be made
 */
async function applyAnEntry(side: Side): Promise<void> {
  if ((await side.call(readAlarms)) !== undefined) return;
  const { header, members } = await side.call(({ cluster }, bounds) => cluster.memberList({}, bounds));
  const endpoints = members.filter(({ ID }) => ID !== header?.member_id).flatMap(({ clientURLs }) => clientURLs);
  const other = await side.access.connect({ endpoints }).catch(requestFailure);
  if (!(other instanceof ClientError)) await readAlarms(other, side.access.freshBounds());
  await side.header();
  await side.call(({ maintenance }, bounds) => maintenance.alarm({}, bounds));
}

/** The Raft index and the revision cannot be read atomically, so the index is read both before and after the revision. */
async function readPosition(side: Side): Promise<Observation & { readonly mayBeOld: boolean }> {
  const before = await statusOf(side);
  const { cluster_id: clusterId = 0n, member_id: member, revision = 0n } = (await side.header()) ?? {};
  const index = await raftIndexOf(side, member);
  const mayBeOld = before !== undefined && !supports(before.version, 'statusAppliedIndex');
  return { clusterId, ...positionOf(before, revision), maxIndexLead: index ? index - revision : undefined, mayBeOld };
}

/** @param revision from a linearizable read that was sent after the status was received */
export const positionOf = (status: MemberStatus | undefined, revision: bigint): Position => ({
  revision,
  indexLead: (status?.raftAppliedIndex ?? 0n) - revision,
});

/** Returns undefined unless that member answers, because another member may lag. A client asks its endpoints in turn. */
async function raftIndexOf(side: Side, member: bigint | undefined): Promise<bigint | undefined> {
  for (const _ of side.client.endpoints) {
    const status = await statusOf(side);
    if (status === undefined || status.header?.member_id !== member) continue;
    // etcd 3.3 reports the applied index, and raises it only after a read can see the revision of that entry.
    return supports(status.version, 'statusAppliedIndex') ? status.raftIndex : status.raftIndex + 1n;
  }
  return undefined;
}

/** Returns undefined if the user may not read the status. */
export const statusOf = (side: Side): Promise<MemberStatus | undefined> =>
  side.call((client, bounds) => readStatus(client, bounds).catch(ignoreDenial));

/** Returns undefined after any failure, because Go's etcdctl copies from a source that gives no status. */
export const optionalStatusOf = (side: Side): Promise<MemberStatus | undefined> =>
  statusOf(side).catch((error: unknown) => (error instanceof SideError ? undefined : Promise.reject(error)));

/**
 * Returns the evidence that the cluster was restored or wiped since the earlier position, or undefined if there is
 * none.
 */
export function setback(earlier: Position | undefined, { revision, maxIndexLead }: Observation): string | undefined {
  if (earlier === undefined) return undefined;
  if (revision < earlier.revision) return `went back from revision ${earlier.revision} to ${revision}`;
  return (maxIndexLead ?? earlier.indexLead) < earlier.indexLead ? 'has begun a new raft log' : undefined;
}

/** The error of a mirror without a checkpoint whose source is no longer the cluster that it has copied. */
export const sourceRestored = (message: string): OperationError =>
  new OperationError('history-changed', message, {
    details: [
      'the error comes from the source',
      hint`export the keys of the destination before you start the mirror again`,
    ],
  });
