import { createHash } from 'node:crypto';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { readFully } from '../../../base/files/read-write.ts';
import { advice, attempt, equalBytes, type File, type FileSystem } from '../../../base/index.ts';
import { type BucketVisitor, Checker, Database, type Page, Problems, runSteps } from '../../../storage/bbolt/index.ts';
import { SAVE_AND_SALVAGE } from '../../../storage/bbolt/errors.ts';
import { DIGEST_BYTES, hasDigest, SECTOR_BYTES } from '../source/digest.ts';
import { SnapshotError } from '../errors.ts';
import { refusePackedFile } from '../source/packed/refusal.ts';
import { checkEntry, ENTRY_CHECKS, isUnknownKey } from './entry-checks.ts';
import { readLeaseIds } from '../lease-ids.ts';
import { RecordAudit } from './record-audit.ts';
import { BUCKETS, CLUSTER, CLUSTER_BUCKET, KEY_BUCKET, META, META_BUCKET } from '../../../storage/schema/index.ts';
import { hasLiveKeys } from '../read/live-keys.ts';
import type { StatusOptions } from '../read/status.ts';
import { quoteStart } from '../quote-start.ts';
import { laterReleaseOf, laterReleaseText } from '../../../base/etcd/releases.ts';

/** A smaller file is hashed in less time than a thread needs to start. */
const THREAD_BYTES = 32 * 1024 * 1024;
const CHUNK_BYTES = 1024 * 1024;
const MAX_UNCHECKED = 5;

/** The result of a verification. */
export interface Verification {
  /** Whether there are no problems. A missing digest is not a problem, because a member's database has none. */
  readonly isSound: boolean;
  readonly digest: 'matches' | 'differs' | 'absent';
  readonly pages: number;
  /** Number of records in the history. */
  readonly records: number;
  readonly leases: number;
  /** Whether the database is sound, but no key exists at its latest revision. */
  readonly isEmpty: boolean;
  /** The number of buckets that every database of etcd v3 has, and this file lacks. Each is one of the problems. */
  readonly missingBuckets: number;
  readonly problemCount: number;
  /** The first thousand page problems, followed by the content problems, one per line. */
  readonly problems: readonly string[];
  /** The release that wrote the database, if we do not know it. */
  readonly laterRelease?: string | undefined;
  /** The first few buckets and keys that such a release has added. They were not checked. */
  readonly unchecked?: readonly string[];
  /** The problems may be changes of that release instead of damage, because the digest and all pages are sound. */
  readonly mayBeNewFormat?: boolean;
}

/** Says what is known about a database whose `mayBeNewFormat` is set. */
export const newFormatText = ({ laterRelease, problems }: Verification): string =>
  `its digest and pages are sound, but this program does not know etcd ${laterRelease}, and cannot check its records: ${problems[0]}`;

/** Returns the note for a sound database of a later release, or undefined for a release that we know. */
export function laterReleaseNote({ laterRelease, unchecked = [] }: Verification): string | undefined {
  const rest = unchecked.length > 0 ? `; not checked: ${unchecked.join(', ')}` : '';
  return laterRelease && laterReleaseText(laterRelease) + rest;
}

/**
 * Checks a snapshot or database file completely: its digest, every page, every record of the history, and the entries
 * of all buckets that etcd uses. Reads the file once for the digest and once for the other checks. Problems in the
 * content are returned. It throws only if the file cannot be opened as a database.
 * @throws SnapshotError `packed`, BboltError, FileError, the signal's reason
 */
export async function verifySnapshot(path: string, options: StatusOptions = {}): Promise<Verification> {
  const { files = nodeFiles, signal, onProgress } = options;
  refusePackedFile(files, path);
  return await withFile(files, path, async (file) => {
    const database = new Database(file);
    const totalBytes = file.size() + database.size;
    let doneBytes = 0;
    const onTurn = (): void => onProgress?.({ doneBytes, totalBytes });
    const digest = await runSteps(
      checkDigest(file, (bytes) => (doneBytes = bytes)),
      { signal, onTurn },
    );
    const pass = new Pass(database);
    const hashed = file.size();
    const contents = await runSteps(pass.run(), {
      signal,
      onTurn: () => {
        doneBytes = hashed + pass.doneBytes;
        onTurn();
      },
    });
    const isSound = contents.problemCount === 0 && digest !== 'differs';
    const isEmpty = isSound && !(await hasLiveKeys(database, signal));
    const { laterRelease, unchecked, hasSoundPages } = pass;
    const mayBeNewFormat = !isSound && hasSoundPages && digest === 'matches';
    return { isSound, isEmpty, digest, ...contents, ...(laterRelease && { laterRelease, unchecked, mayBeNewFormat }) };
  });
}

/**
 * Refuses a database on which etcd would not start. Records that only contradict each other pass, because etcd serves them.
 * @throws SnapshotError `invalid`, the signal's reason
 */
export async function requireDecodable(database: Database, name: string, signal?: AbortSignal): Promise<void> {
  const pass = new Pass(database);
  const { problems } = await runSteps(pass.run(), { signal });
  const problem = pass.hasSoundPages ? !pass.laterRelease && pass.undecodable : problems[0];
  if (!problem) return;
  throw new SnapshotError('invalid', `${name} is damaged, so no data directory was replaced: ${problem}`, {
    hint: advice`use another snapshot, or ${SAVE_AND_SALVAGE}`,
  });
}

/** Whether a file is an intact database that has no etcd v3 keys. A backup of the v2 store contains such a database. */
export const isOtherDatabase = ({ digest, missingBuckets, problemCount }: Verification): boolean =>
  digest === 'absent' && missingBuckets > 0 && missingBuckets === problemCount;

/** Compares the digest of an open file with its content. @throws FileError, the signal's reason */
const digestOf = (file: File, signal?: AbortSignal): Promise<Verification['digest']> =>
  runSteps(
    checkDigest(file, () => undefined),
    { signal },
  );

/**
 * Refuses a file that a restore refuses, except for a database that was copied without a digest.
 * @throws SnapshotError `digest-wrong`; FileError, the signal's reason
 */
export const requireOwnDigest = (files: FileSystem, path: string, signal?: AbortSignal): Promise<void> =>
  withFile(files, path, async (file) => {
    const size = file.size();
    if (size % SECTOR_BYTES === 0) return;
    if (size >= THREAD_BYTES && files === nodeFiles && hasDigest(size)) {
      const { matchesInThread } = await import('./digest-thread.ts');
      if (await matchesInThread(path, size - DIGEST_BYTES, signal)) return;
    }
    if ((await digestOf(file, signal)) === 'matches') return;
    throw new SnapshotError('digest-wrong', 'the snapshot does not end with the sha256 digest of its content');
  });

/** Whether a file ends with the digest of its content. @throws FileError, the signal's reason */
export const hasValidDigest = (files: FileSystem, path: string, signal?: AbortSignal): Promise<boolean> =>
  withFile(files, path, async (file) => (await digestOf(file, signal)) === 'matches');

async function withFile<T>(files: FileSystem, path: string, run: (file: File) => Promise<T>): Promise<T> {
  using file = files.open(path, 'read');
  return await run(file);
}

export function* checkDigest(file: File, onRead: (bytes: number) => void): Generator<void, Verification['digest']> {
  const size = file.size();
  if (!hasDigest(size)) return 'absent';
  const hash = createHash('sha256');
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  const end = size - DIGEST_BYTES;
  for (let position = 0; position < end;) {
    const got = readFully(file, chunk.subarray(0, Math.min(chunk.length, end - position)), position);
    if (got === 0) return 'differs';
    hash.update(chunk.subarray(0, got));
    position += got;
    onRead(position);
    yield;
  }
  const stored = chunk.subarray(0, DIGEST_BYTES);
  readFully(file, stored, end);
  return equalBytes(stored, hash.digest()) ? 'matches' : 'differs';
}

/** Checks the pages and their records in a single read of the file. */
class Pass {
  readonly laterRelease: string | undefined;
  readonly unchecked: string[] = [];
  hasSoundPages = false;
  readonly #database: Database;
  readonly #checker: Checker;
  readonly #problems = new Problems();
  readonly #leases;
  readonly #audit: RecordAudit;

  constructor(database: Database) {
    this.#database = database;
    this.#checker = new Checker(database);
    const stored = (bucket: string, key: string) => attempt(() => database.bucket(bucket)?.get(key)?.toString());
    this.laterRelease = laterReleaseOf(
      stored(CLUSTER_BUCKET, CLUSTER.version),
      stored(META_BUCKET, META.storageVersion),
    );
    this.#leases = readLeaseIds(database);
    this.#audit = new RecordAudit(this.#problems, this.#leases);
  }

  get undecodable(): string | undefined {
    return this.#audit.undecodable;
  }

  get doneBytes(): number {
    return this.#checker.pagesSeen * this.#database.meta.pageSize;
  }

  *run(): Generator<void, Omit<Verification, 'isSound' | 'isEmpty' | 'digest'>> {
    const pages = yield* this.#checker.run(this.#visitRoot());
    this.hasSoundPages = pages.count === 0;
    this.#audit.finish();
    const missing = pages.count === 0 ? [KEY_BUCKET, META_BUCKET].filter((name) => !this.#database.bucket(name)) : [];
    if (pages.count === 0) this.#checkSize();
    for (const name of missing) this.#problems.add(`not a database of etcd: it has no bucket "${name}"`);
    return {
      pages: this.#database.meta.pageCount,
      records: this.#audit.records,
      leases: this.#leases?.count ?? 0,
      missingBuckets: missing.length,
      problemCount: pages.count + this.#problems.count,
      problems: [...pages.messages, ...this.#problems.messages],
    };
  }

  /** A restore refuses a file of an odd size, although all its pages are valid. */
  #checkSize(): void {
    const size = this.#database.file.size();
    if (size % SECTOR_BYTES !== 0 && !hasDigest(size))
      this.#problems.add('the file is truncated or has trailing bytes');
  }

  #visitRoot(): BucketVisitor {
    return {
      leaf: (page) => this.#checkNames(page),
      bucket: (name) => ({ leaf: this.#checkOf(name.toString()) }),
    };
  }

  #checkNames(page: Page): void {
    for (let i = 0; i < page.count; i++) {
      if (!page.isBucket(i)) this.#problems.add(`${quoteStart(page.key(i))} is a key in place of a bucket`);
    }
  }

  #leaveUnchecked(what: string): void {
    if (this.unchecked.length < MAX_UNCHECKED) this.unchecked.push(what);
  }

  #checkOf(name: string): (page: Page) => void {
    if (name === KEY_BUCKET) return (page) => this.#audit.add(page);
    const check = Object.hasOwn(ENTRY_CHECKS, name) ? ENTRY_CHECKS[name] : undefined;
    if (!BUCKETS.some((known) => known === name)) this.#leaveUnchecked(`the bucket ${quoteStart(Buffer.from(name))}`);
    return (page) => {
      for (let i = 0; i < page.count; i++) {
        const isNew = this.laterRelease !== undefined && isUnknownKey(name, page.key(i));
        if (isNew) this.#leaveUnchecked(`${quoteStart(page.key(i))} in the bucket ${name}`);
        const problem = !isNew && check && checkEntry(check, page.key(i), page.value(i));
        if (problem) this.#audit.reportUndecodable(`bucket ${name}, key ${quoteStart(page.key(i))}: ${problem}`);
      }
    };
  }
}
