/** Downloads snapshots into private, unlinked files, so that the past can be read without etcd's help. */
import { nodeFiles } from '../../base/files/node-files.ts';
import { type Clock, formatSize, hint } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Client } from '../../client/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { TemporaryFileError, type TemporarySpace } from '../../base/files/temporary-space.ts';
import { streamSnapshot } from '../backup/stream.ts';

interface Options {
  readonly space: TemporarySpace;
  /** Reports the bytes of a download. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
  readonly clock?: Clock;
}

interface Download {
  readonly client: Client;
  /** The download fails if no data arrives for this long. */
  readonly stallMs: number;
  readonly signal?: AbortSignal | undefined;
}

export class NoRoomError extends OperationError<'no-room'> {
  readonly directory: string;
  readonly neededBytes: number;

  constructor(directory: string, neededBytes: number) {
    super('no-room', `cannot write a temporary snapshot of ${formatSize(neededBytes)} in ${directory}`, {
      details: [hint`set TMPDIR to a writable directory with room for the snapshot`],
    });
    this.directory = directory;
    this.neededBytes = neededBytes;
  }
}

/** The snapshots of one command. They can be read until `close` is called. */
export class TemporarySnapshots {
  readonly #options: Options;
  readonly #releases = new Map<Database, () => void>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** The snapshot that was downloaded last, unless it has been discarded. */
  get latest(): Database | undefined {
    return [...this.#releases.keys()].at(-1);
  }

  /** @throws ClientError, NoRoomError; OperationError `stalled`, `corrupt`; the signal's reason */
  async download({ client, stallMs, signal }: Download): Promise<Database> {
    const { hasRoomForCopy, openDatabase, spool } = await import('../../offline/snapshot/index.ts');
    const { space, clock } = this.#options;
    let noRoom: NoRoomError | undefined;
    const onProgress = ({ doneBytes, totalBytes }: { doneBytes: number; totalBytes: number }): void => {
      // Only the first response says how large the snapshot is.
      if (noRoom === undefined) {
        noRoom = new NoRoomError(space.directoryFor(totalBytes), totalBytes);
        if (!hasRoomForCopy(space, totalBytes)) throw noRoom;
      }
      this.#options.onProgress?.(doneBytes, totalBytes);
    };
    const chunks = streamSnapshot(
      client,
      { bounds: signal ? { signal } : {}, stallMs, clock, onProgress },
      'temporary-copy',
    );
    const file = await spool(nodeFiles, chunks, { temporarySpace: space }).catch((error: unknown) => {
      throw error instanceof TemporaryFileError ? noRoom : error;
    });
    try {
      const database = openDatabase(file.path, file.files);
      this.#releases.set(database, () => file.remove());
      return database;
    } catch (error) {
      file.remove();
      throw error;
    }
  }

  discard(database: Database): void {
    database.close();
    this.#releases.get(database)?.();
    this.#releases.delete(database);
  }

  close(): void {
    for (const database of this.#releases.keys()) this.discard(database);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
