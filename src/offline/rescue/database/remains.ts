import { maxInt64 } from '../../../base/index.ts';
import { DamagedFile, type Page, PageSet, type TreePart } from '../../../storage/bbolt/index.ts';
import { RevisionKey } from '../../../storage/schema/index.ts';
import { hasDigest } from '../../snapshot/source/digest.ts';
import { checkDigest } from '../../snapshot/verify/verify.ts';
import type { SurvivingLog } from '../log/surviving-log.ts';
import { readV2Store } from '../log/v2-store.ts';
import { isInRanges, max, mergeRanges, type RevisionRange } from '../ranges.ts';
import { Flag, type Records, type Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { guessBucket } from './buckets.ts';
import { LeafReader } from './leaf-reader.ts';
import { findMigratedRevision } from './migration.ts';
import { findRoot, openedRoot, type Root } from './roots.ts';

const ALL_REVISIONS: RevisionRange = { from: 1n, to: maxInt64 };

/** The parts of a possibly damaged database that could be read. */
export interface Remains extends Root {
  readonly path: string;
  readonly history: readonly Row[];
  readonly revision: bigint;
  /**
   * The revision after the last applied log entry (`buckets.index`). Undefined if the last pages of the bucket `key`
   * are lost.
   */
  readonly treeRevision: bigint | undefined;
  /**
   * The revision ranges in which the B+tree of the bucket `key` is damaged. In these ranges, `history` holds records
   * from pages that the tree does not refer to, and may be incomplete.
   */
  readonly holes: readonly RevisionRange[];
  /**
   * Whether some records were written by log entries after `buckets.index`. Only a comparison with the log reveals
   * this.
   */
  readonly isAhead: boolean;
  /** Whether the history starts with keys that were migrated from the v2 store. No log entry has written them. */
  readonly isMigrated: boolean;
  readonly validMetaPages: number;
  readonly digest: 'matches' | 'differs' | 'absent';
}

/** Whether no damage was found. If the file has no digest, values may still be damaged without any sign of it. */
export const isIntact = ({ origin, digest, holes, damaged, isAhead }: Remains): boolean =>
  origin === 'newest' && !isAhead && digest !== 'differs' && holes.length + damaged.size === 0;

/** What other files reveal about a database, and which commit to read. */
export interface DatabaseContext {
  /** Revisions that the B+tree is known to lack, although it may look complete. */
  readonly lost?: readonly RevisionRange[];
  /** The files that hold the member's v2 store. */
  readonly log?: SurvivingLog;
  readonly snapDir?: string | undefined;
  /** Whether to read the commit that etcd opens, instead of searching for the last commit. */
  readonly asEtcdOpens?: boolean;
}

/**
 * Reads what is left of a database by following its B+tree. Pages that the tree does not refer to are used only for the
 * revisions at which the tree is damaged.
 */
export function* readRemains(work: Workspace, path: string, context: DatabaseContext = {}): Steps<Remains> {
  const { lost = [], log, snapDir } = context;
  const { records } = work;
  const input = work.open(path);
  const file = new DamagedFile(input.file, input.cache);
  const root = context.asEtcdOpens ? openedRoot(file) : yield* findRoot(work, file);
  const leaves = new LeafReader(records, input, file.pageSize, root.laterRelease !== undefined);
  const reached = new PageSet(file.pageCount);
  let history: Row[] = [];
  let holes = root.keyTree ? [] : [ALL_REVISIONS];
  work.begin('reading pages', file.pageCount);
  for (const part of root.keyTree ? file.walk(root.keyTree, reached) : []) {
    if (work.step()) yield;
    const before = history.at(-1);
    if (part.leaf && leaves.read(part.leaf, history)) continue;
    // Start the damaged revision range at the last record that was read. The parent page also says where this leaf
    // starts, but that information may itself be damaged.
    holes.push({ from: before === undefined ? 1n : records.main(before), to: endOf(part) });
  }
  holes = mergeRanges([...holes, ...lost]);
  const { compactRevision } = root.buckets;
  const lastInTree = max(records.revisionOf(history), compactRevision);
  const treeRevision = holes.at(-1)?.to === maxInt64 ? undefined : lastInTree;
  const gaps = [...missingRevisions(records, history, compactRevision)];
  const v2 = log && gaps.length > 0 ? yield* readV2Store(work, log, snapDir, log.lastIndex) : undefined;
  const migrated = gaps.length > 0 ? findMigratedRevision(records, history, compactRevision, v2?.keys ?? []) : 0n;
  holes = mergeRanges([...holes, ...gaps.filter(({ to }) => to > migrated)]);

  if (root.origin !== 'newest' || holes.length > 0 || root.damaged.size > 0) {
    const unlinked: Row[] = [];
    work.begin('reading unlinked pages', file.pageCount - reached.size);
    for (const page of file.scan(reached)) {
      if (work.step()) yield;
      if (page?.isLeaf && !page.hasBuckets && !leaves.read(page, unlinked, Flag.UNLINKED)) refillBuckets(root, page);
    }
    const hasNewer = unlinked.some((row) => records.main(row) > lastInTree);
    if (root.origin !== 'newest' && hasNewer) holes = mergeRanges([...holes, { from: lastInTree + 1n, to: maxInt64 }]);
    // A root page that was found by scanning may be from an old commit, and the pages of its tree may have been reused
    // since. Any record may then be missing from that tree, so treat all revisions as damaged.
    if (root.origin === 'scan' && (holes.length > 0 || file.metas.length === 2)) holes = [ALL_REVISIONS];
    history = fillHoles(records, history, unlinked, holes);
  }

  work.begin('checking the digest', input.size / 2 ** 20);
  const isKnownToDiffer = root.origin === 'scan' && hasDigest(input.size);
  const digest = isKnownToDiffer ? 'differs' : yield* checkDigest(input.file, () => work.step());
  const revision = max(records.revisionOf(history), compactRevision);
  return {
    ...root,
    path,
    history,
    revision,
    treeRevision,
    holes,
    isAhead: false,
    isMigrated: gaps.some(({ to }) => to <= migrated),
    validMetaPages: file.metas.length,
    digest,
  };
}

function endOf({ to }: TreePart): bigint {
  const revision = new RevisionKey();
  return to && revision.read(to, 0, to.length) === undefined ? revision.main : maxInt64;
}

/**
 * Finds gaps in the history. Every revision after the compaction revision must have records, with sub revisions that
 * count up from 0.
 */
function* missingRevisions(records: Records, history: readonly Row[], compacted: bigint): Generator<RevisionRange> {
  const start = max(compacted, 1n);
  let previous: Row | undefined;
  const older = records.countUpTo(history, compacted);
  for (const row of history.slice(older)) {
    const isNext =
      previous === undefined
        ? records.main(row) === start + 1n && records.sub(row) === 0
        : records.follows(row, previous);
    // If the first revisions after the compaction are missing, the same damage may have destroyed earlier revisions. So
    // the gap starts at the last surviving record, even if that is before the compaction.
    const before = previous ?? history[older - 1];
    if (!isNext) yield { from: before === undefined ? 1n : records.main(before), to: records.main(row) };
    previous = row;
  }
}

function refillBuckets({ buckets, damaged }: Root, leaf: Page): void {
  for (let i = 0; i < leaf.count && damaged.size > 0; i++) {
    const bucket = guessBucket(leaf.key(i), leaf.value(i));
    if (!bucket || !damaged.has(bucket)) return;
    if (!buckets.get(bucket, leaf.key(i))) buckets.put(bucket, leaf.key(i), leaf.value(i));
  }
}

/**
 * Fills the damaged revision ranges of a history with records from pages that the B+tree does not refer to. Skips
 * records that a compaction is known to have removed. etcd appends records in revision order, so a record was removed
 * if some page has an earlier and a later record next to each other without it. All earlier records of the same key
 * were then removed too.
 */
export function fillHoles(
  records: Records,
  history: readonly Row[],
  unlinked: readonly Row[],
  holes: readonly RevisionRange[],
): Row[] {
  if (holes.length === 0) return [...history];
  const penalty = (row: Row): number =>
    2 * Number(records.is(row, Flag.ZEROED)) + Number(records.is(row, Flag.UNLINKED));
  const newestFirst = history.concat(unlinked).sort((a, b) => records.compare(b, a) || penalty(a) - penalty(b));
  const isRemoved = new Uint8Array(records.keyLimit);
  const kept: Row[] = [];
  let gapStart: Row | undefined;
  let previous: Row | undefined;
  for (const row of newestFirst) {
    const isCopy = previous !== undefined && records.compare(row, previous) === 0;
    const isLinked = !records.is(row, Flag.UNLINKED);
    if (isCopy) {
      const last = kept.at(-1);
      if (isLinked && (last === undefined || records.compare(row, last) !== 0)) kept.push(row);
    } else {
      const isInGap = gapStart !== undefined && records.compare(row, gapStart) > 0;
      const isInHole = isInRanges(holes, records.main(row));
      if (!isLinked && (isInGap || !isInHole)) isRemoved[records.keyId(row)] = 1;
      // In a damaged range, keep a tombstone even if a compaction removed it. The history may come from an older commit
      // that still contains the deleted key.
      if (isLinked || !isRemoved[records.keyId(row)] || (isInHole && records.is(row, Flag.TOMBSTONE))) kept.push(row);
    }
    const extendsGap =
      records.is(row, Flag.ADJACENT) && (gapStart === undefined || records.compare(row - 1, gapStart) < 0);
    if (extendsGap) gapStart = row - 1;
    previous = row;
  }
  return kept.reverse();
}
