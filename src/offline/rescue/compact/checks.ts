/** Checks that refuse an offline compaction when it is unsafe. Each check throws an `OperationError`. */
import { etcdutl, hint, type Message, printable } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { AlarmType } from '../../../protocol/wire/index.ts';
import { dataDirPaths } from '../../../storage/schema/index.ts';
import { resolveStep } from '../advice.ts';
import type { Remains } from '../database/remains.ts';
import { findProblems } from '../inspect/findings.ts';
import type { Subject } from '../inspect/subject.ts';
import { max } from '../ranges.ts';
import type { Replayed } from '../salvage/replay.ts';
import type { Steps } from '../workspace.ts';

/** The files of a member that has a database. */
export type Member = Subject & { readonly database: Remains };

function inspectHint({ paths: { dataDir, walDir } }: Subject): Message {
  const flags = { walDir: walDir === dataDirPaths(dataDir).walDir ? undefined : walDir };
  return hint`see how to recover the data: ${etcdutl`inspect ${dataDir} ${flags}`}`;
}

const defragHint = ({ paths }: Subject): Message =>
  hint`a defragmentation frees unused pages and changes no data: ${etcdutl`defrag --data-dir=${paths.dataDir}`}`;

/**
 * Refuses a damaged database, because rewriting it would hide the damage. The rewrite would also remove the history and
 * the free pages that a salvage needs for a repair.
 */
export function* refuseDamage(member: Member): Steps {
  const { paths, database, log } = member;
  const version = database.buckets.clusterVersion;
  const foreign = database.foreign[0];
  const problem = (yield* findProblems(member)).find(({ severity }) => severity !== 'notice');
  // A later release may store data that our rewrite would leave out.
  if (version !== undefined && (database.laterRelease !== undefined || !version.startsWith('3.'))) {
    const message = `${paths.database} was written by etcd ${printable(version)}, which this release does not know`;
    throw new OperationError('unknown-format', message, { details: [defragHint(member)] });
  }
  const { index } = database.buckets;
  const gap = log.reach(index) < log.lastIndex && `the log lacks the entries after the database's index ${index}`;
  const damage = problem ? `${problem.part}: ${printable(problem.message)}` : gap;
  if (damage)
    throw new OperationError('damaged', `cannot compact ${paths.dataDir}: ${damage}`, {
      details: [inspectHint(member)],
    });
  if (foreign !== undefined) {
    const message = `${paths.database} has a bucket that etcd does not use: ${printable(foreign)}`;
    throw new OperationError('unknown-format', message, { details: [defragHint(member)] });
  }
}

/**
 * Refuses the compaction if the cluster has another voting member, either as of the last committed log entry or after
 * any later entry. The compaction applies the uncommitted entries too, and only a sole voter is certain to commit them.
 */
export function refuseOtherVoters(member: Member, committed: bigint): void {
  const { log, database, v2, paths } = member;
  const own = log.owner?.memberId ?? 0n;
  const members = v2.members ?? database.buckets.members;
  const voters = new Set(members.flatMap(({ id, isLearner }) => (isLearner ? [] : id)));
  const known = v2.members ? committed : database.buckets.index;
  for (const { change, index } of log.entries(known + 1n, max(known, log.lastIndex))) {
    if (change?.type === 'ConfChangeAddNode') voters.add(change.nodeId);
    // A voter whose removal is not yet committed still counts, because committing the removal may need its vote.
    if (change?.type === 'ConfChangeRemoveNode' && (index <= committed || change.nodeId === own))
      voters.delete(change.nodeId);
  }
  if (voters.size === 1 && voters.has(own)) return;
  const role = voters.has(own) ? `one of ${voters.size} voters` : 'not a voter';
  const message = `member ${formatId(own)} in ${paths.dataDir} is ${role}: after an offline compaction, its data would differ from the other members' data`;
  throw new OperationError('several-voters', message, {
    details: [hint`${resolveStep(members.filter(({ id }) => voters.has(id)))}`, defragHint(member)],
  });
}

/** @param replayed the state after the last entry of the log */
export function refuseUncertain(member: Member, { doubts, buckets }: Replayed): void {
  const { paths } = member;
  if (doubts[0]) {
    const message = `cannot predict how etcd would apply the log in ${paths.walDir}: ${doubts[0].message}`;
    const details = [defragHint(member), hint`start etcd once, which applies the entries, then run this again`];
    throw new OperationError('uncertain', message, { details });
  }
  if (buckets.alarms.some(({ alarm }) => alarm === AlarmType.CORRUPT)) {
    const message = `${paths.dataDir} has a CORRUPT alarm: its data may be wrong, and a compaction would remove its history`;
    const details = [hint`restore a backup; or start etcd, check the data and disarm the alarm`, defragHint(member)];
    throw new OperationError('corrupt', message, { details });
  }
}
