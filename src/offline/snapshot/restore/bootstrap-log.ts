import { type FileSystem, utf8Encode } from '../../../base/index.ts';
import { encodeMemberIds, type Entry, type HardState, LogWriter, writeSnapFile } from '../../../storage/wal/index.ts';
import { ConfChange, ConfChangeType, type ConfState, EntryType } from '../../../protocol/wire/disk.ts';
import { memberStoreJson } from '../member-store.ts';
import { encodeMemberRecord, type MemberRecord } from '../../../storage/schema/index.ts';
import type { Membership } from '../membership.ts';

const FIRST_TERM = 1n;

/** The position in the log after all members have been added. */
export interface BootstrapPoint {
  readonly index: bigint;
  readonly term: bigint;
}

/**
 * Writes the initial log and .snap file of a member in a new cluster: one committed entry per member, followed by a
 * snapshot. The content is the same for all members, except for the member's own id.
 */
export async function writeInitialLog(
  files: FileSystem,
  paths: { readonly walDir: string; readonly snapDir: string },
  membership: Membership,
  localId: bigint,
): Promise<BootstrapPoint> {
  const { members, clusterId } = membership;
  const voters = members.map(({ id }) => id);
  const confState: ConfState = { voters, learners: [], voters_outgoing: [], learners_next: [] };
  const index = BigInt(members.length);
  const point = { index, term: FIRST_TERM };
  const hardState: HardState = { term: FIRST_TERM, vote: voters[0] ?? 0n, commit: index };

  {
    await using writer = LogWriter.create(files, paths.walDir, encodeMemberIds({ memberId: localId, clusterId }));
    await writer.save(hardState, members.map(additionOf));
    // The log may only refer to a snapshot whose file already exists.
    writeSnapFile(files, paths.snapDir, { ...point, confState, data: utf8Encode(memberStoreJson(members)) });
    await writer.saveSnapshot({ ...point, confState });
  }
  return point;
}

function additionOf(member: MemberRecord, i: number): Entry {
  const context = encodeMemberRecord(member);
  const data = ConfChange.encode({ type: ConfChangeType.ADD_NODE, node_id: member.id, context }).finish();
  return { type: EntryType.CONF_CHANGE, term: FIRST_TERM, index: BigInt(i + 1), data };
}
