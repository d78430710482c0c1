/**
 * Proves that a snapshot is current by checking the revision inside it. This is needed because a proxy may have passed
 * the request to any member.
 */
import { TemporaryFileError } from '../../base/files/temporary-space.ts';
import { FileError, type FileSystem, messageOf, type Warning, warning, workError } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { type DatabasePosition, positionOf, withDatabase } from '../../offline/snapshot/read/position.ts';
import { isTransient, requestFailure, type SourceMember } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { damagedSnapshot } from './errors.ts';
import type { PartFile } from './part-file.ts';
import type { Packing } from './gzip.ts';
import { type Received, receiveInto, type ReceiveOptions } from './receive.ts';
import type { UnpackedCopies } from './unpacked-copies.ts';

export const MAX_DOWNLOADS = 6;
/** After this many downloads over one connection, the member to download from is chosen again. */
export const DOWNLOADS_PER_PICK = 3;

/** How far a snapshot is behind the state that the member had when it was chosen for the download. */
export interface Lag {
  /** Why the snapshot may lack keys. Undefined if no such doubt was found. */
  readonly doubt: string | undefined;
  /** Whether the snapshot lacks Raft log entries. Some entries, such as those for leases and users, change no key. */
  readonly lacksEntries: boolean;
}

const NO_LAG: Lag = { doubt: undefined, lacksEntries: false };

export function lagOf(position: DatabasePosition, { isCurrent, header, status }: SourceMember): Lag {
  const { revision, index, precision } = position;
  if (!isCurrent || header === undefined) return NO_LAG;
  if (revision < header.revision)
    return { doubt: `it has revision ${revision}, but the cluster had ${header.revision}`, lacksEntries: true };
  return { doubt: undefined, lacksEntries: precision === 'exact' && index < (status?.raftAppliedIndex ?? 0n) };
}

/** `bounds` applies to all downloads together. With `stallMs`, a download that breaks off is repeated once. */
interface DownloadDependencies extends ReceiveOptions, Packing {
  readonly files: FileSystem;
  readonly createPart: () => PartFile;
  readonly pickAgain: () => Promise<SourceMember>;
  /** If set, the file is compressed, and is read back through `copies`. */
  readonly compressed?: { readonly copies: UnpackedCopies; readonly readsRevision: boolean } | undefined;
  /** Returns a function that is called before each write to one file, and may refuse that write. */
  readonly guardWrites?: () => (bytes: Uint8Array) => void;
}

/** A downloaded snapshot. The caller has to rename or discard its temporary file, `part`. */
export interface CurrentSnapshot extends Lag, Received {
  readonly part: PartFile;
  readonly partPath: string;
  /** The member that was picked last. */
  readonly source: SourceMember;
  /** The warnings of `source`, followed by a warning for `doubt` if that is set. */
  readonly warnings: readonly Warning[];
}

/**
 * Repeats the download until a snapshot has all the data that the member `first` had. If no attempt succeeds, returns
 * the last snapshot and how far it is behind.
 * @throws ClientError, OperationError `stalled`, errors of the file system
 */
export async function downloadCurrent(
  dependencies: DownloadDependencies,
  first: SourceMember,
): Promise<CurrentSnapshot> {
  let source = first;
  let mayFail = dependencies.stallMs !== undefined;
  for (let attempt = 1; ; attempt++) {
    const part = dependencies.createPart();
    const isLast = attempt >= MAX_DOWNLOADS;
    try {
      const snapshot = await downloadTo(part, dependencies, source);
      if (!snapshot.lacksEntries || isLast) return snapshot;
    } catch (error) {
      await part.discard();
      const isBroken = isTransient(error) || (error instanceof OperationError && error.reason === 'stalled');
      if (!mayFail || !isBroken || dependencies.bounds.deadline?.hasPassed) throw error;
      mayFail = false;
      source = await nextSource(dependencies, source).then((next) => next ?? Promise.reject(error));
      continue;
    }
    await part.discard();
    if (attempt % DOWNLOADS_PER_PICK === 0) source = (await nextSource(dependencies, source)) ?? source;
  }
}

/**
 * Chooses the member to download from again. Returns the new member only if it is up to date, belongs to the same
 * cluster, and is not behind the previous member.
 */
async function nextSource({ pickAgain }: DownloadDependencies, last: SourceMember): Promise<SourceMember | undefined> {
  const next = await pickAgain().catch(requestFailure);
  if (next instanceof ClientError || !next.isCurrent) return undefined;
  const isSameCluster = next.header?.cluster_id === last.header?.cluster_id;
  return isSameCluster && (next.header?.revision ?? 0n) >= (last.header?.revision ?? 0n) ? next : undefined;
}

async function downloadTo(
  part: PartFile,
  dependencies: DownloadDependencies,
  source: SourceMember,
): Promise<CurrentSnapshot> {
  const { compressed } = dependencies;
  const guard = dependencies.guardWrites?.();
  const write = (bytes: Uint8Array): void => {
    guard?.(bytes);
    part.write(bytes);
  };
  compressed?.copies.clear();
  const received = await receiveInto(write, source.client, { ...dependencies, compress: compressed !== undefined });
  const partPath = await part.finish();
  const lag = await lagOfFile(dependencies, partPath, source);
  if (compressed && !(await compressed.copies.isIntact(partPath)))
    throw damagedSnapshot('the compressed file does not match its digest');
  const doubts = lag.doubt === undefined ? [] : [warning`the snapshot may lack recent writes: ${lag.doubt}`];
  const warnings = [...source.warnings, ...doubts];
  return { ...lag, ...received, part, partPath, source, warnings };
}

async function lagOfFile(
  { files, compressed, bounds }: DownloadDependencies,
  path: string,
  source: SourceMember,
): Promise<Lag> {
  if (!source.isCurrent || source.header === undefined || compressed?.readsRevision === false) return NO_LAG;
  try {
    const plain = (await compressed?.copies.open(path)) ?? { files, path };
    return lagOf(await withDatabase(plain.files, plain.path, positionOf), source);
  } catch (thrown) {
    const error = workError(thrown);
    bounds.signal?.throwIfAborted();
    if (error instanceof FileError && !(error instanceof TemporaryFileError)) throw error;
    // Keep the snapshot, because even a copy of a damaged database may be useful to the user.
    return { doubt: `its revision cannot be read: ${messageOf(error)}`, lacksEntries: false };
  }
}
