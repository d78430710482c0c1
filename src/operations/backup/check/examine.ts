/** Decides what one file is, and verifies the snapshots in it. */
import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { bugBehind } from '../../../base/bugs.ts';
import { FileError, InputLimitError, messageOf, workError } from '../../../base/index.ts';
import { TemporaryFileError } from '../../../base/files/temporary-space.ts';
import {
  type Content,
  checkedSnapshotStream,
  contentsOf,
  type Database,
  type DatabaseSource,
  entryName,
  formatOf,
  formatOfFile,
  hasPages,
  type Identity,
  identityOf,
  isMemberDatabase,
  isOtherDatabase,
  lacksKey,
  laterReleaseNote,
  newFormatText,
  openSource,
  readAlarmTypes,
  seriesOf,
  SnapshotError,
  type SourceOptions,
  spool,
  type UnpackOptions,
  verifySnapshot,
  withDatabase,
} from '../../../offline/snapshot/index.ts';
import { AlarmType } from '../../../protocol/wire/index.ts';
import type { OnProgress } from '../download.ts';
import { bugText } from '../errors.ts';
import { mayHoldSnapshot } from './encrypted.ts';
import { isDownload, mentionsBackup, namesEncryptedFile, namesPackedFile, namesSnapshot } from './names.ts';

export interface ExamineOptions extends UnpackOptions, Pick<SourceOptions, 'lockTimeoutMs' | 'lock'> {
  /** Called with the progress of each snapshot. */
  readonly onProgress?: OnProgress | undefined;
}

interface Described {
  /** Empty for a sound snapshot with a digest, unless a later release of etcd has written it. */
  readonly detail: string;
  /** The file's name inside the archive. */
  readonly entry?: string | undefined;
  /** The file's mtime as recorded in the archive. */
  readonly archivedMs?: number | undefined;
}

interface Sound extends Described {
  readonly state: 'sound';
  readonly revision: bigint;
  readonly identity: Identity;
  /** Copies of the same database have the same fingerprint. */
  readonly fingerprint: string;
  /** Whether the database has no keys. */
  readonly isEmpty: boolean;
  readonly hasCorruptAlarm: boolean;
  /** How the database ends, if that shows whether it was saved as a snapshot. */
  readonly end?: 'digest' | 'last page';
}

/** Declares fields as absent, so that they can be read from a backup in any state. */
type Without<Field extends keyof Sound> = Partial<Readonly<Record<Field, undefined>>>;

interface Damaged extends Described, Without<'identity' | 'fingerprint'> {
  readonly state: 'damaged';
  /** Known if the database has only lost its digest, or differs from its checksum file. */
  readonly revision?: bigint | undefined;
}

/** The file is encrypted, or has an unsupported format. */
interface Unchecked extends Described, Without<'identity' | 'revision'> {
  readonly state: 'unchecked';
  readonly isEncrypted?: boolean;
  /** Whether `--identity` can open the format. */
  readonly takesIdentity?: boolean | undefined;
  /** Copies of the same encrypted file have the same fingerprint. */
  readonly fingerprint?: string | undefined;
}

/** The check itself failed, for example for lack of permission or of temporary space, or because of a bug of ours. */
interface Unreadable extends Described, Without<'identity' | 'fingerprint' | 'revision'> {
  readonly state: 'unreadable';
  /** Whether the check failed because of the temporary directory. */
  readonly needsTemporaryFile?: boolean;
  readonly isBug?: boolean;
}

interface NoBackup extends Described {
  /**
   * `other` means that the file holds no snapshot, which counts as damage only if it is named like a backup. `ignored`
   * means that the file is certainly not a backup.
   */
  readonly state: 'other' | 'ignored';
}

export type ExaminedBackup = Sound | Damaged | Unchecked | Unreadable;
export type Examined = ExaminedBackup | NoBackup;
export type BackupState = ExaminedBackup['state'];

export const LOST_DIGEST = { state: 'damaged', detail: 'its digest is missing' } as const;

/** The magic bytes of SQLite, which k3s and k0s can use instead of etcd, and of Windows' Thumbs.db. */
const OTHER_DATABASES = /^(53514c69746520666f726d6174|d0cf11e0)/;

/** Returns one result for a plain file, and one result for each snapshot in an archive. @throws the signal's reason */
export async function examine(path: string, options: ExamineOptions): Promise<Examined[]> {
  try {
    const isPacked = formatOfFile(options.files, path, options.identity)?.reader !== undefined;
    const databases: Examined[] = [];
    const others: (Examined & { readonly entry: string })[] = [];
    for await (const content of contentsOf(path, options)) {
      const entry = entryName(content.names) || undefined;
      const where = { entry, archivedMs: content.modifiedMs };
      if (content.isDatabase) databases.push({ ...(await verify(isPacked ? content : path, path, options)), ...where });
      else if (entry === undefined) return [describeOther(basename(path), content.head, isPacked)];
      else if (!/(^|\/)(\.[^/.]|member\/snap\/.*\.snap$)/.test(entry))
        others.push({ ...describeOther(basename(entry), content.head, true), ...where, entry });
    }
    const found = databases.filter((each) => each.state !== 'ignored' && !isUnfinished(each));
    const series = new Set(found.map(({ entry = '' }) => seriesOf(entry)));
    // Whether a file in an archive is expected to be a snapshot. It is expected only if its name resembles the name of
    // a snapshot found in the same archive. The extension is not enough, because the archive of a whole node contains
    // unrelated .db files.
    const isExpected = (entry: string): boolean =>
      found.length > 0 ? series.has(seriesOf(entry)) : namesSnapshot(basename(entry));
    const failed = others
      .filter((each) => each.state !== 'ignored' && !isUnfinished(each) && isExpected(each.entry))
      .map((each): Examined => (each.state === 'other' && found.length > 0 ? { ...each, state: 'damaged' } : each));
    const none: Examined = databases.find(({ state }) => state === 'ignored') ?? {
      state: 'other',
      detail: 'an archive without a snapshot',
    };
    return found.length + failed.length > 0 ? [...found, ...failed] : [none];
  } catch (error) {
    options.signal?.throwIfAborted();
    const cause = workError(error);
    if (!lacksKey(cause)) return [failure(error)];
    // Without its key, the file is still judged by its size and its fingerprint.
    const unopened = await examine(path, { ...options, identity: undefined });
    return unopened.map((each) => (each.state === 'unchecked' ? { ...each, detail: cause.message } : each));
  }
}

/** An archive of a folder may have caught a download in progress. */
const isUnfinished = ({ state, entry = '' }: Examined): boolean => state !== 'sound' && isDownload(entry);

function failure(thrown: unknown): Examined {
  const error = workError(thrown);
  const bug = bugBehind(error);
  if (bug) return { state: 'unreadable', detail: bugText(bug), isBug: true };
  const detail = messageOf(error);
  if (error instanceof FileError && error.code === 'EWOULDBLOCK')
    return { state: 'ignored', detail: 'the database of a running member' };
  if (error instanceof FileError || error instanceof InputLimitError)
    return { state: 'unreadable', detail, needsTemporaryFile: error instanceof TemporaryFileError };
  if (!(error instanceof SnapshotError && error.fault === 'packed')) return { state: 'damaged', detail };
  return { state: 'unchecked', detail, isEncrypted: error.reason === 'encrypted' };
}

function describeOther(name: string, head: Buffer, isUnpacked: boolean): Examined {
  const format = formatOf(head);
  const isCipher = !format && namesEncryptedFile(name) && !isUtf8(head);
  if (format?.kind === 'encrypted' || isCipher) return describeEncrypted(name, head, format?.name ?? 'encrypted');
  if (format) return { state: mentionsBackup(name) ? 'unchecked' : 'other', detail: format.name };
  if (OTHER_DATABASES.test(head.toString('hex', 0, 16)))
    return { state: 'ignored', detail: 'another kind of database' };
  if (hasPages(head)) return { state: 'damaged', detail: 'its meta pages are invalid' };
  const isExpected = namesSnapshot(name) || (!isUnpacked && namesPackedFile(name));
  return { state: isExpected ? 'damaged' : 'other', detail: head.length === 0 ? 'empty' : 'not a snapshot' };
}

function describeEncrypted(name: string, head: Buffer, detail: string): Examined {
  if (!mayHoldSnapshot(head, formatOf(head) !== undefined))
    return { state: namesSnapshot(name) ? 'damaged' : 'other', detail: `${detail}, and too small for a snapshot` };
  // A file without a header gets no fingerprint: its cipher may have no salt, so different snapshots could begin with
  // the same bytes.
  const fingerprint = formatOf(head) && createHash('sha256').update(head).digest('hex');
  return { state: 'unchecked', detail, isEncrypted: true, takesIdentity: formatOf(head)?.takesIdentity, fingerprint };
}

/** @param source the content of a packed file, or the path of an unpacked file */
async function verify(source: Content | string, path: string, options: ExamineOptions): Promise<Examined> {
  const { files } = options;
  if (typeof source === 'string') {
    using opened = await openSource(source, options);
    return await verifyFile(opened, path, options);
  }
  using stored = await spool(files, checkedSnapshotStream(source.chunks), options);
  return await verifyFile(stored, entryName(source.names), options);
}

async function verifyFile(
  { path, files }: Pick<DatabaseSource, 'path' | 'files'>,
  name: string,
  options: ExamineOptions,
): Promise<Examined> {
  try {
    const verification = await verifySnapshot(path, { ...options, files });
    if (isOtherDatabase(verification)) return { state: 'ignored', detail: 'a database without the keys of etcd v3' };
    const { isSound, isEmpty, digest, problems } = verification;
    if (verification.mayBeNewFormat) return { state: 'unchecked', detail: newFormatText(verification) };
    if (!isSound) return { state: 'damaged', detail: problems[0] ?? 'its digest differs' };
    return await withDatabase(files, path, async (database): Promise<Examined> => {
      const identity = identityOf(database);
      const { revision, fingerprint } = identity;
      const sound = (detail: string): Sound => ({
        state: 'sound',
        detail,
        revision,
        isEmpty,
        hasCorruptAlarm: readAlarmTypes(database).includes(AlarmType.CORRUPT),
        identity,
        fingerprint,
      });
      if (digest === 'matches') return { ...sound(laterReleaseNote(verification) ?? ''), end: 'digest' };
      if (isMemberDatabase(name)) return sound('a data directory: it has no digest, and its log was not read');
      const copy = sound("a copy of a member's database: it has no digest");
      // After the last page, a snapshot has its digest. A member's file may have unused space there, or nothing.
      return database.file.size() === database.size ? { ...copy, end: 'last page' } : copy;
    });
  } catch (error) {
    options.signal?.throwIfAborted();
    return failure(error);
  }
}

/** Opens the database of a sound backup again, for the duration of `work`. @throws if the file has changed since */
export async function withBackup<T>(
  { path, entry = '' }: { readonly path: string; readonly entry?: string | undefined },
  options: ExamineOptions,
  work: (database: Database) => Promise<T>,
): Promise<T> {
  const { files } = options;
  if (formatOfFile(files, path) === undefined) {
    using opened = await openSource(path, options);
    return await withDatabase(opened.files, opened.path, work);
  }
  for await (const { names, chunks } of contentsOf(path, options)) {
    if (entryName(names) !== entry) continue;
    using stored = await spool(files, checkedSnapshotStream(chunks), options);
    return await withDatabase(stored.files, stored.path, work);
  }
  throw new Error(`${path} has changed`);
}
