/**
 * The only way to download a snapshot. It guards the reserve of the disk and the digest, and fails if the snapshot may
 * lack committed writes.
 */
import { dirname } from 'node:path';
import type { TemporarySpace } from '../../base/files/temporary-space.ts';
import { attempt, etcdctl, type FileSystem, hint } from '../../base/index.ts';
import type { CallBounds } from '../../client/index.ts';
import { reachesSeveralMembers, type SourceMember } from '../cluster/index.ts';
import { type CurrentSnapshot, downloadCurrent } from './current-snapshot.ts';
import { type Disk, localDisk } from './disk.ts';
import { BackupError } from './errors.ts';
import { UNCONFIRMED_MARK } from './files.ts';
import { compressInto, encryptingKey, type Packing } from './gzip.ts';
import { PartFile } from './part-file.ts';
import { receiveInto, type ReceiveOptions } from './receive.ts';
import { requireReserve } from './reserve.ts';
import { UnpackedCopies } from './unpacked-copies.ts';

export type { OnProgress } from './receive.ts';

export interface DownloadDependencies extends Pick<ReceiveOptions, 'onProgress'> {
  readonly files: FileSystem;
  readonly disk?: Disk | undefined;
  readonly temporarySpace: TemporarySpace;
  /** Picks the member. It is called after a file is created, so that a wrong path is reported without a server. */
  readonly pick: () => Promise<SourceMember>;
  readonly pickAgain: () => Promise<SourceMember>;
  /** Is called when the member has been picked, because a deadline begins then. */
  readonly limits: () => Pick<ReceiveOptions, 'bounds' | 'stallMs'>;
  readonly signal: AbortSignal | undefined;
  /** The bounds of a short request. */
  readonly freshBounds: () => CallBounds;
}

interface FileDestination {
  /** The file. With `nameOf`, the path only names the partial file. */
  readonly path: string;
  /** Examines the finished partial file, and returns its final path, which no file may have. */
  readonly nameOf?: (snapshot: CurrentSnapshot, copies: UnpackedCopies, isUnconfirmed: boolean) => Promise<string>;
  /** Is called with each partial file, before its first byte is written. */
  readonly onPartFile?: (path: string) => void;
}

interface StreamDestination {
  readonly write: (bytes: Uint8Array) => Promise<void> | void;
  /** Set if the stream is redirected to a file. */
  readonly directory?: string | undefined;
}

export interface DownloadOptions extends Packing {
  /** Whether later runs take any file of this name for a finished backup, so that doubtful data must not get it. */
  readonly isNameFinal?: boolean | undefined;
  /** The space that must remain free beyond etcd's reserve, as a multiple of the file's size. 0 keeps no reserve. */
  readonly minFree?: number | undefined;
  readonly exemptions?: readonly Exemption[] | undefined;
}

/**
 * Each exemption lifts one guard. Nothing lifts the check of the digest.
 * - `no-reserve`: the file may fill its disk.
 * - `unconfirmed-succeeds`: a snapshot that may lack committed writes is no failure, if its file is new.
 * - `unconfirmed-replaces`: that snapshot is no failure either if it replaces a file, which may be newer.
 */
export type Exemption = 'no-reserve' | 'unconfirmed-succeeds' | 'unconfirmed-replaces';

const isExempt = ({ exemptions = [] }: DownloadOptions, exemption: Exemption): boolean =>
  exemptions.includes(exemption);

export interface Downloaded extends Pick<CurrentSnapshot, 'version' | 'source' | 'warnings'> {
  /** Undefined for a stream. */
  readonly path: string | undefined;
}

/** The snapshot was kept, but it is no backup of the cluster's present state. */
export class OutdatedSnapshotError extends BackupError {
  readonly downloaded: Downloaded;

  /** @param spared the existing file that the snapshot has not replaced */
  constructor(downloaded: Downloaded, spared?: string) {
    const kept = downloaded.path === undefined ? 'the snapshot was written' : `${downloaded.path} was kept`;
    const fix = hint`check the cluster: ${etcdctl`doctor`}`;
    super('outdated', `${kept}, but it may lack committed writes`, {
      details: spared === undefined ? [fix] : [`${spared} is unchanged, because it may be newer`, fix],
    });
    this.downloaded = downloaded;
  }
}

/** The reserve is checked again after this many bytes, because the size of a compressed file is not known in advance. */
const RESERVE_STEP_BYTES = 4 * 1024 * 1024;

const isOutdated = ({ source, doubt, lacksEntries }: CurrentSnapshot): boolean =>
  source.isUnconfirmed === true || (doubt !== undefined && lacksEntries);

/**
 * Downloads a snapshot to a file or a stream. A file gets its name only when it is complete and synced.
 * @throws OutdatedSnapshotError after the data was kept; BackupError, ClientError, PartFileError, OperationError
 * `stalled`, errors of the file system, the signal's reason
 */
export async function downloadSnapshot(
  dependencies: DownloadDependencies,
  destination: FileDestination | StreamDestination,
  options: DownloadOptions,
): Promise<Downloaded> {
  const { files, disk = localDisk } = dependencies;
  await encryptingKey(options)?.check();
  const directory = 'path' in destination ? dirname(destination.path) : measurable(disk, destination.directory);
  const hasReserve = directory !== undefined && options.minFree !== 0 && !isExempt(options, 'no-reserve');
  const reserve: Reserve = (size, writtenBytes) => {
    if (hasReserve) requireReserve({ files, disk, directory, minFree: options.minFree ?? 0 }, size, writtenBytes);
  };
  const pick = async (): Promise<SourceMember> => {
    const source = await dependencies.pick();
    reserve(options.compress ? 0 : Number(source.status?.dbSize ?? 0n), 0);
    return source;
  };
  const job = { ...dependencies, ...options, pick, reserve };
  return 'path' in destination ? toFile(job, destination) : toStream(job, destination);
}

/** The shell has opened the file of a redirection, so this process may have no right to its folder, as under `sudo -u`. */
const measurable = (disk: Disk, directory: string | undefined): string | undefined =>
  directory !== undefined && attempt(() => disk.volumeOf(directory)) ? directory : undefined;

type Reserve = (size: number, writtenBytes: number) => void;
type Job = DownloadDependencies & DownloadOptions & { readonly reserve: Reserve };

/** Returns a function to call before each write to one file. */
function reserveWhileWriting({ reserve }: Job): (bytes: Uint8Array) => void {
  let [writtenBytes, checkedBytes] = [0, 0];
  return ({ length }) => {
    if (writtenBytes + length > checkedBytes) {
      reserve(writtenBytes + length, writtenBytes);
      checkedBytes = writtenBytes + RESERVE_STEP_BYTES;
    }
    writtenBytes += length;
  };
}

async function toFile(job: Job, { path, nameOf, onPartFile }: FileDestination): Promise<Downloaded> {
  const { files, compress, temporarySpace, signal } = job;
  const unused = [PartFile.create(files, path)];
  function createPart(): PartFile {
    const part = unused.pop() ?? PartFile.create(files, path);
    onPartFile?.(`${path}.part`);
    return part;
  }
  const copies = new UnpackedCopies(files, temporarySpace, signal, job.identity);
  let snapshot: CurrentSnapshot | undefined;
  try {
    const source = await job.pick();
    // Reading the revision of a compressed file takes a temporary copy.
    const readsRevision = !compress || nameOf !== undefined || (await reachesSeveralMembers(source, job.freshBounds()));
    const compressed = compress ? { copies, readsRevision } : undefined;
    const guardWrites = () => reserveWhileWriting(job);
    snapshot = await downloadCurrent({ ...job, ...job.limits(), createPart, compressed, guardWrites }, source);
    if (compress) job.reserve(snapshot.part.size, snapshot.part.size);
    // Without room to unpack the file, nothing shows which member has sent it.
    const isUnchecked = compress === true && nameOf === undefined && snapshot.doubt !== undefined;
    const exists = files.stat(path)?.kind === 'file';
    const isMarked =
      fateOf(job, { isConfirmed: !isOutdated(snapshot) && !isUnchecked, exists }) === 'marked-and-failed';
    const name = await (nameOf?.(snapshot, copies, isMarked) ?? (isMarked ? nameBeside(files, path) : path));
    snapshot.part.rename(name);
    if (isMarked) throw new OutdatedSnapshotError({ ...snapshot, path: name }, exists ? path : undefined);
    return { ...snapshot, path: name };
  } finally {
    copies.keepOnly([]);
    await (snapshot?.part ?? unused.pop())?.discard();
  }
}

/** A file whose save fails is always marked in its name, so that no later check takes it for a current backup. */
function fateOf(job: Job, file: { isConfirmed: boolean; exists: boolean }): 'saved' | 'marked-and-failed' {
  if (file.isConfirmed) return 'saved';
  if (job.isNameFinal === true) return 'marked-and-failed';
  return isExempt(job, file.exists ? 'unconfirmed-replaces' : 'unconfirmed-succeeds') ? 'saved' : 'marked-and-failed';
}

async function nameBeside(files: FileSystem, path: string): Promise<string> {
  const { unusedPath } = await import('../../offline/snapshot/index.ts');
  const extension = /(\.db)?(\.gz(?=\.age$))?(\.[a-z]+)?$/i.exec(path)?.[0] ?? '';
  return unusedPath(files, `${path.slice(0, path.length - extension.length)}${UNCONFIRMED_MARK}`, extension);
}

/**
 * Data written to a stream cannot be taken back. If an endpoint leads to several members, as a load balancer does, the
 * snapshot could come from an outdated member. It is then checked in a temporary file before it is written.
 */
async function toStream(job: Job, destination: StreamDestination): Promise<Downloaded> {
  const source = await job.pick();
  const guard = reserveWhileWriting(job);
  const write: StreamDestination['write'] = (bytes) => {
    guard(bytes);
    return destination.write(bytes);
  };
  if (await reachesSeveralMembers(source, job.freshBounds())) {
    const snapshot = await throughTemporaryFile(job, source, write);
    if (isOutdated(snapshot)) throw new OutdatedSnapshotError({ ...snapshot, path: undefined });
    return { ...snapshot, path: undefined };
  }
  const { version } = await receiveInto(write, source.client, { ...job, ...job.limits() });
  const downloaded = { path: undefined, version, source, warnings: source.warnings };
  if (source.isUnconfirmed) throw new OutdatedSnapshotError(downloaded);
  return downloaded;
}

async function throughTemporaryFile(
  job: Job,
  source: SourceMember,
  write: StreamDestination['write'],
): Promise<CurrentSnapshot> {
  const { chunksOf, temporaryCopies } = await import('../../offline/snapshot/index.ts');
  const { path, files } = temporaryCopies(job.files, job.temporarySpace);
  const createPart = (): PartFile => PartFile.create(files, path);
  const snapshot = await downloadCurrent({ ...job, ...job.limits(), files, createPart, encrypt: false }, source);
  await using _part = snapshot.part;
  using file = files.open(snapshot.partPath, 'read');
  if (job.compress) await compressInto(write, chunksOf(file), encryptingKey(job));
  else for await (const chunk of chunksOf(file)) await write(chunk);
  return snapshot;
}
