/** Compares the database that a restore has moved aside with the restored database. */
import { join } from 'node:path';
import { attempt, type FileSystem } from '../../../base/index.ts';
import { type Database, type Page, runSteps } from '../../../storage/bbolt/index.ts';
import { KEY_BUCKET, KeyValueReader, type RevisionKey, revisionLimit } from '../../../storage/schema/index.ts';
import { readCompactions } from '../read/compactions.ts';
import { KeyRecord } from '../read/key-records.ts';
import { withDatabase } from '../read/lineage.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';

const RECORDS_PER_STEP = 1024;
/** Comparing every record of a large database would take as long as the restore. */
const RECORDS_COMPARED_SINGLY = 10_000;

/** What the old member had, and the restored member lacks. */
export type GivenUp =
  /** The old member had reached at least this revision. */
  | { readonly kind: 'revisions'; readonly revision: bigint }
  | { readonly kind: 'keys'; readonly count: number; readonly example: Uint8Array };

export interface Replaced {
  /** The old data directory, or its `member` folder, at its new place. */
  readonly keptDir: string;
  readonly restoredDatabase: string;
  /** The latest revision of the snapshot. */
  readonly revision: bigint;
}

/**
 * Returns undefined if the readable part of the old database has nothing that the snapshot lacks. Reads both databases,
 * unless the old database is newer.
 * @throws SnapshotError, BboltError, FileError, the signal's reason
 */
export async function findGivenUp(
  files: FileSystem,
  { keptDir, restoredDatabase, revision }: Replaced,
  signal?: AbortSignal,
): Promise<GivenUp | undefined> {
  const path = [join(keptDir, 'member/snap/db'), join(keptDir, 'snap/db')].find((each) => files.stat(each));
  if (path === undefined) return undefined;
  return withDatabase(files, path, (old) => {
    const oldRevision = attempt(() => (endsWithBump(old) ? undefined : revisionBounds(old, 0n).revision));
    if (oldRevision !== undefined && oldRevision > revision) return { kind: 'revisions', revision: oldRevision };
    return withDatabase(files, restoredDatabase, (restored) =>
      // Such a compaction has removed the evidence that a key was deleted after the old member's last revision.
      oldRevision !== undefined && (readCompactions(restored).finished ?? 0n) > oldRevision
        ? undefined
        : runSteps(compareRecords(old, restored, revision), { signal }),
    );
  });
}

/** A restore raises the revision with a record that has an empty key. If that is the last record, nothing was written since. */
function endsWithBump(database: Database): boolean {
  const cursor = database.bucket(KEY_BUCKET)?.cursor();
  if (!cursor?.last()) return false;
  const pair = new KeyValueReader();
  pair.read(cursor.value, 0, cursor.value.length);
  return pair.keyEnd === pair.keyStart;
}

/** Goes through the readable records of a database in the order of their revisions. */
class Records {
  readonly record = new KeyRecord();
  isValid = true;
  readonly #leaves: Iterator<Page, void>;
  #leaf: Page | undefined;
  #index = 0;

  constructor(database: Database) {
    this.#leaves = database.bucket(KEY_BUCKET)?.readableLeaves() ?? [].values();
    this.next();
  }

  next(): void {
    for (;;) {
      if (this.#leaf === undefined || this.#index >= this.#leaf.count) {
        const { done, value } = this.#leaves.next();
        if (done) return void (this.isValid = false);
        this.#leaf = value;
        this.#index = 0;
      } else if (this.#take(this.#leaf, this.#index++)) return;
    }
  }

  /** Returns false for a record that is damaged, or that only raises the revision. */
  #take(leaf: Page, index: number): boolean {
    try {
      this.record.take(leaf, index);
      this.record.decode();
    } catch {
      return false;
    }
    return this.record.keyValue.keyEnd > this.record.keyValue.keyStart;
  }

  get key(): string {
    const { keyStart, keyEnd } = this.record.keyValue;
    return this.#leaf?.bytes.toString('latin1', keyStart, keyEnd) ?? '';
  }

  hasKeyOf(other: Records): boolean {
    const own = this.record.keyValue;
    const theirs = other.record.keyValue;
    const length = own.keyEnd - own.keyStart;
    if (!this.#leaf || !other.#leaf || length !== theirs.keyEnd - theirs.keyStart) return false;
    return haveSameBytes(this.#leaf, own.keyStart, other.#leaf, theirs.keyStart, length);
  }

  /**
   * Passes over the records up to the nearer end of the two leaves, if both have the same revision there. The records
   * in between then have the same number, and lie between the same revisions.
   */
  leapWith(other: Records): void {
    const own = this.#leaf;
    const theirs = other.#leaf;
    if (!own || !theirs) return;
    const distance = Math.min(own.count - this.#index, theirs.count - other.#index) - 1;
    if (distance <= 0) return;
    const start = own.keyStart(this.#index + distance);
    const length = own.keyEnd(this.#index + distance) - start;
    if (!haveSameBytes(own, start, theirs, theirs.keyStart(other.#index + distance), length)) return;
    this.#index += distance;
    other.#index += distance;
  }
}

function haveSameBytes(a: Page, aStart: number, b: Page, bStart: number, length: number): boolean {
  for (let i = 0; i < length; i++) if (a.bytes[aStart + i] !== b.bytes[bStart + i]) return false;
  return true;
}

const orderOf = (a: RevisionKey, b: RevisionKey): number =>
  a.mainHigh - b.mainHigh || a.mainLow - b.mainLow || a.subHigh - b.subHigh || a.subLow - b.subLow;

/**
 * Merges the two histories. Most records are in both, so only the other records take memory. A compaction has removed
 * a record only if a later record has the same key, and such a later record clears the suspicion.
 */
function* compareRecords(
  oldDatabase: Database,
  newDatabase: Database,
  revision: bigint,
): Generator<void, GivenUp | undefined> {
  const [old, restored] = [new Records(oldDatabase), new Records(newDatabase)];
  const limit = revisionLimit(revision);
  const onlyOld = new Set<string>();
  // A salvage may have repaired a key under an earlier revision than the key had.
  const onlyRestored = new Set<string>();
  for (let count = 1; old.isValid || (restored.isValid && onlyOld.size > 0); count++) {
    if (count % RECORDS_PER_STEP === 0) yield;
    const { revision: at } = old.record;
    if (old.isValid && at.isAfter(limit)) return { kind: 'revisions', revision: at.main };
    const order = old.isValid && restored.isValid ? orderOf(at, restored.record.revision) : old.isValid ? -1 : 1;
    if (order === 0 && old.hasKeyOf(restored)) {
      if (onlyOld.size > 0) onlyOld.delete(old.key);
      else if (count > RECORDS_COMPARED_SINGLY) old.leapWith(restored);
      old.next();
      restored.next();
    } else if (order <= 0) {
      if (at.isTombstone) onlyOld.delete(old.key);
      else if (!onlyRestored.has(old.key)) onlyOld.add(old.key);
      old.next();
    } else {
      onlyOld.delete(restored.key);
      if (restored.record.revision.isTombstone) onlyRestored.delete(restored.key);
      else onlyRestored.add(restored.key);
      restored.next();
    }
  }
  const [first] = onlyOld;
  return first === undefined ? undefined : { kind: 'keys', count: onlyOld.size, example: Buffer.from(first, 'latin1') };
}
