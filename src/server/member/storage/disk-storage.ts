import { type Backend, type Capture, DiskBackend, type DiskBackendOptions } from '../../backend/index.ts';
import type { Metrics } from '../../metrics/index.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { discardTree, makeDirectoriesDurably } from '../../../base/files/directories.ts';
import type { Clock, FileSystem, LogSink } from '../../../base/index.ts';
import { notLocked, tryLockFile } from '../../../base/files/file-lock.ts';
import { EMPTY_CONF_STATE } from '../../raft/index.ts';
import { type DataDirPaths, dataDirPaths } from '../../../storage/schema/index.ts';
import { logExists } from '../../../storage/wal/index.ts';
import { createLogAfter, createLogStore, type MemberIds, reopenLogStore } from '../consensus/open-log-store.ts';
import type { LogPlace } from '../consensus/log-place.ts';
import type { LogStore } from '../consensus/log-store.ts';
import type { Bootstrap } from '../bootstrap/bootstrap.ts';
import type { StoredMember } from '../bootstrap/restored-members.ts';
import { MemberStartError } from '../errors.ts';
import { DiskImages } from './disk-images.ts';
import { MemberLogLock } from './log-lock.ts';
import type { MemberStorage, Image } from './storage.ts';
import { membershipJson } from '../membership/store-json.ts';
import { metaRecords, readMeta } from './meta-records.ts';
import type { DirectoryOptions } from '../options.ts';
import { continueAlone, hasData, refuseSeveralInitialMembers, setAside } from './orphaned-database.ts';
import { purgeFiles } from './purge.ts';
import { removeLeftovers, removeOrphanedImages } from './clean-snap-dir.ts';

export interface DiskStorageOptions {
  readonly storage: DirectoryOptions;
  readonly clock: Clock;
  readonly log: LogSink;
  readonly metrics: Metrics;
  readonly maxSnapFiles: number;
  readonly maxWalFiles: number;
  readonly failed: (error: unknown) => void;
}

/** The data directory of a member, in etcd's layout: etcd can start from a directory of this server, and vice versa. */
export class DiskStorage implements MemberStorage {
  readonly ids: MemberIds;
  readonly logStore: LogStore;
  readonly #options: DiskStorageOptions;
  readonly #files: FileSystem;
  readonly #paths: DataDirPaths;
  readonly #images: DiskImages;
  readonly #logLock: MemberLogLock | undefined;
  #backend: DiskBackend;

  private constructor(
    options: DiskStorageOptions,
    place: LogPlace,
    ids: MemberIds,
    logStore: LogStore,
    backend: DiskBackend,
  ) {
    this.#options = options;
    this.#files = place.files;
    this.#paths = place.paths;
    this.#logLock = place.lock;
    this.#images = new DiskImages(this.#files, this.#paths.snapDir, options.clock);
    this.ids = ids;
    this.logStore = logStore;
    this.#backend = backend;
  }

  /** Whether the directory already contains the log of a member. */
  static exists(options: DiskStorageOptions): boolean {
    return logExists(filesOf(options), pathsOf(options).walDir);
  }

  /**
   * Creates the data directory of a new member. If the directory has a database but no log, that data is kept (see
   * `orphaned-database.ts`). `isContinued` is true if the member starts with the data of that database.
   * @throws FileError, WalError, BboltError, MemberStartError
   */
  static async create(
    options: DiskStorageOptions,
    bootstrap: Bootstrap,
  ): Promise<{ storage: DiskStorage; isContinued: boolean }> {
    const place = logPlaceOf(options);
    const { files, paths } = place;
    makeDirectoriesDurably(files, paths.snapDir);
    if (isMissing(files, paths.database)) DiskBackend.create(files, paths.database);
    let backend = openBackend(options);
    try {
      removeLeftovers(files, paths.snapDir, options.log);
      if (hasData(backend)) {
        refuseSeveralInitialMembers(bootstrap, paths);
        if (bootstrap.initialMembers.length === 0) {
          const { index } = backend.position;
          await backend.abandon();
          setAside(files, paths, index, options.log);
          DiskBackend.create(files, paths.database);
          backend = openBackend(options);
        } else if (backend.position.index > 0n) {
          return { storage: await DiskStorage.#continue(options, place, bootstrap, backend), isContinued: true };
        }
      }
      const logStore = createLogStore(place, bootstrap);
      return { storage: new DiskStorage(options, place, bootstrap, logStore, backend), isContinued: false };
    } catch (error) {
      void backend.abandon();
      place.lock?.release();
      throw error;
    }
  }

  /** Creates a log that begins at the position of the database. */
  static async #continue(
    options: DiskStorageOptions,
    place: LogPlace,
    bootstrap: Bootstrap,
    backend: DiskBackend,
  ): Promise<DiskStorage> {
    const { roster, start } = await continueAlone(backend, bootstrap);
    const confState = { ...EMPTY_CONF_STATE, voters: [bootstrap.memberId] };
    createLogAfter(place, bootstrap, { ...start, confState, data: membershipJson(roster) });
    const { logStore, ids } = reopenLogStore(place, { position: start, hasImage: () => false });
    const fields = { path: place.paths.database, 'wal-dir': place.paths.walDir, 'consistent-index': start.index };
    options.log({ level: 'warn', message: 'found a database without a log; a new log continues it', fields });
    return new DiskStorage(options, place, ids, logStore, backend);
  }

  /** Opens the data directory of a restarted member. @throws FileError, WalError, BboltError, MemberStartError */
  static reopen(options: DiskStorageOptions): DiskStorage {
    const place = logPlaceOf(options);
    const { files, paths } = place;
    const isRebuilt = isMissing(files, paths.database);
    if (isRebuilt) {
      makeDirectoriesDurably(files, paths.snapDir);
      DiskBackend.create(files, paths.database);
    }
    const backend = openBackend(options);
    try {
      removeLeftovers(files, paths.snapDir, options.log);
      const images = new DiskImages(files, paths.snapDir, options.clock);
      const reader = { position: backend.position, hasImage: (index: bigint) => images.has(index) };
      const { logStore, ids } = reopenLogStore(place, reader);
      const storage = new DiskStorage(options, place, ids, logStore, backend);
      storage.#catchUpWithLog();
      removeOrphanedImages(files, paths.snapDir, storage.#backend.position.index, options.log);
      return storage;
    } catch (error) {
      void backend.abandon();
      place.lock?.release();
      // The start has failed. If this call created the database, remove it again, because it is still empty.
      if (isRebuilt) discardTree(files, paths.database);
      throw error;
    }
  }

  get backend(): Backend {
    return this.#backend;
  }

  /**
   * The member's database, log and snapshot directory. At a restart, `correctRestoredMembers` uses them to check the
   * member list.
   */
  get stored(): StoredMember {
    const { snapDir } = this.#paths;
    const { backend, logStore, ids } = this;
    return { memberId: ids.memberId, backend, log: logStore.storage, files: this.#files, snapDir };
  }

  makeImage(captures: readonly Capture[]): Promise<Image> {
    return this.#images.make(captures);
  }

  receiveImage(index: bigint, pieces: AsyncIterable<Uint8Array>): Promise<number> {
    return this.#images.receive(index, pieces);
  }

  installSnapshot(index: bigint): Backend {
    if (!this.#images.has(index)) throw new Error(`no database was received for the snapshot at ${index}`);
    void this.#backend.abandon();
    this.#images.moveTo(this.#paths.database, index);
    this.#backend = openBackend(this.#options);
    return this.#backend;
  }

  purge(index: bigint): void {
    const { maxSnapFiles, maxWalFiles, log } = this.#options;
    purgeFiles(this.#files, this.#paths, { index, maxSnapFiles, maxWalFiles, log });
  }

  async close(): Promise<void> {
    await this.#backend.close();
    await this.#closeLog();
  }

  async abandon(): Promise<void> {
    await this.#backend.abandon();
    await this.#closeLog();
  }

  async #closeLog(): Promise<void> {
    using _lock = this.#logLock;
    await this.logStore.close();
  }

  /**
   * Installs a pending snapshot. After a crash, the log may contain a snapshot whose database file was received but has
   * not replaced the database yet.
   */
  #catchUpWithLog(): void {
    const start = this.logStore.storage.firstIndex() - 1n;
    if (this.#backend.position.index < start) this.installSnapshot(start);
  }
}

/** Like bbolt, treats an empty file as a missing database. */
const isMissing = (files: FileSystem, path: string): boolean => (files.stat(path)?.size ?? 0) === 0;

const filesOf = ({ storage }: DiskStorageOptions): FileSystem => storage.files ?? nodeFiles;

const pathsOf = ({ storage }: DiskStorageOptions): DataDirPaths => dataDirPaths(storage.dataDir, storage.walDir);

const isOnDisk = (options: DiskStorageOptions): boolean =>
  filesOf(options) === nodeFiles || options.storage.isOnDisk === true;

function logPlaceOf(options: DiskStorageOptions): LogPlace {
  const { segmentBytes } = options.storage;
  const lock = isOnDisk(options) ? new MemberLogLock() : undefined;
  const writer = {
    ...(segmentBytes !== undefined && { segmentBytes }),
    onNewSegment: (path: string) => lock?.take(path),
  };
  return { files: filesOf(options), paths: pathsOf(options), log: options.log, lock, writer };
}

function openBackend(options: DiskStorageOptions): DiskBackend {
  const files = filesOf(options);
  const backendOptions: DiskBackendOptions = {
    files,
    clock: options.clock,
    metrics: options.metrics,
    lock: (path) => (isOnDisk(options) ? lockDatabase(path, options.log) : () => undefined),
    positionRecords: (position) => metaRecords({ position, confState: undefined, storageVersion: '' }),
    failed: options.failed,
  };
  return new DiskBackend(
    pathsOf(options).database,
    (buckets) => readMeta(buckets.records('meta')).position,
    backendOptions,
  );
}

/** Locks the file as etcd does, so that etcd and this server cannot use the same data directory at the same time. */
function lockDatabase(path: string, log: LogSink): () => void {
  const lock = tryLockFile(path, 'exclusive');
  if (!lock) throw new MemberStartError(`'${path}' is in use: another member runs on this data directory`);
  if (!lock.held) {
    const message = notLocked('the database', 'etcdutl or a second member may change it while this member runs').text;
    log({ level: 'warn', message, fields: { path } });
  }
  return () => lock.release();
}
