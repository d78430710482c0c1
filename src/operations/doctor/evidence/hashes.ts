/** Compares the hashes of the members' data at the latest revision that all of them have. */
import { groupBy } from '../../../base/collections/group-by.ts';
import { sleep } from '../../../base/index.ts';
import { hasReason } from '../../../client/index.ts';
import { followsLeader } from '../../cluster/index.ts';
import { answeringStates, answeringVoters, derived, type Facts } from './facts.ts';
import { revisionGaps, revisionOf } from './progress.ts';

const MAX_ATTEMPTS = 4;
/** Long enough for a running compaction to delete and commit another batch of revisions. */
const RETRY_MS = 500;

type Reading = Awaited<ReturnType<typeof readHashes>>;
type MemberHash = Reading['hashes'][number];

/** Members that have twice given the same hashes, which differ. The largest group of equal hashes comes first. */
export interface HashDifference {
  readonly kind: 'hashes-differ';
  readonly groups: readonly (readonly [MemberHash, ...MemberHash[]])[];
}

/** Undefined if the endpoints belong to separate clusters. */
export const memberHashes = derived(async (facts): Promise<(Reading & { difference?: HashDifference }) | undefined> => {
  if ((await facts.clusters()).length > 1) return undefined;
  // Waiting for the members that are behind makes the common revision more recent.
  const gaps = await revisionGaps(facts);
  const hasSameLog = gaps.length > 0 && gaps.every(({ kind }) => kind === 'same-log');
  for (let attempt = 1; ; attempt++) {
    // Every second attempt hashes each member's latest revision instead of a common revision. The common revision may
    // be the revision of the last compaction, for which a member returns a cached hash of an older range until it
    // restarts. And members with the same log but different revisions may agree up to the common revision.
    const read = await readHashes(facts, attempt % 2 === 0 ? 0n : await commonRevision(facts));
    const ranges = hasSameLog && (await isUnchanged(facts, read)) ? [read.hashes] : read.ranges;
    const groups = ranges.map(groupsOf).find(({ length }) => length > 1);
    if (groups === undefined && read.ranges.length < 2 && !hasSameLog) return read;
    await sleep(RETRY_MS);
    if (groups && (await isRepeated(facts, read))) return { ...read, difference: { kind: 'hashes-differ', groups } };
    if (attempt === MAX_ATTEMPTS) return read;
  }
});

const groupsOf = (hashes: readonly MemberHash[]): HashDifference['groups'] =>
  [...groupBy(hashes, ({ hash, revision }) => `${hash} ${revision}`).values()].toSorted((a, b) => b.length - a.length);

/**
 * Whether no member has applied a write since it gave its status. The compactions may differ, because a member that is at
 * a lower revision refuses a compaction that the other members accept.
 */
async function isUnchanged(facts: Facts, { hashes }: Reading): Promise<boolean> {
  const revisions = new Map(
    (await answeringStates(facts)).map(({ member, status }) => [member.ID, revisionOf(status)]),
  );
  return hashes.every((each) => each.revision === revisions.get(each.member.ID));
}

const textOf = (all: readonly MemberHash[]): string => all.map(({ member, hash }) => `${member.ID} ${hash}`).join();

/** If a store has no live keys, its hash includes the revisions that a running compaction has yet to delete. */
async function isRepeated(facts: Facts, { hashes, asked }: Reading): Promise<boolean> {
  const again = await readHashes(facts, asked);
  return textOf(again.hashes) === textOf(hashes);
}

/** Ignores members that are cut off, because their old revision would hide later differences between the other members. */
async function commonRevision(facts: Facts): Promise<bigint> {
  const voters = answeringVoters(await facts.states()).filter(followsLeader);
  const current = await Promise.all(voters.map((state) => facts.statusOf(state)));
  return current.map(revisionOf).toSorted((a, b) => Number(a - b))[0] ?? 0n;
}

/**
 * A hash covers the revisions since the last compaction, so only the hashes within one of the `ranges` can be compared.
 * @param revision 0 means each member's latest revision
 */
async function readHashes(facts: Facts, revision: bigint) {
  const first = await facts.hashes(revision);
  // Older releases refuse to hash at exactly the compacted revision.
  const asked = first.some(({ error }) => hasReason(error ?? '', 'compacted')) ? 0n : revision;
  const answers = asked === revision ? first : await facts.hashes(asked);
  const hashes = answers.flatMap(({ member, value }) => {
    if (value === undefined) return [];
    const { hash, header, compact_revision: compacted } = value;
    return [{ member, hash, compacted, revision: asked || (header?.revision ?? 0n) }];
  });
  const ranges = [...groupBy(hashes, (each) => `${each.compacted} ${each.revision}`).values()];
  const missing = answers.flatMap(({ member, error }) => (error === undefined ? [] : { member, error }));
  return { asked, hashes, ranges, missing };
}
