/** Downloads snapshots into private, unlinked files, so that the past can be read without etcd's help. */
import { nodeFiles } from '../../base/files/node-files.ts';
import { childController, type Clock, equalBytes, formatMs, formatSize, hint, systemClock } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Client } from '../../client/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { TemporaryFileError, type TemporarySpace } from '../../base/files/temporary-space.ts';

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

  /** @throws ClientError, NoRoomError; OperationError `stalled`, `damaged-snapshot`; the signal's reason */
  async download(source: Download): Promise<Database> {
    const { hasRoomForCopy, openDatabase, spool } = await import('../../offline/snapshot/index.ts');
    const { space } = this.#options;
    const parts = this.#receive(source);
    try {
      // Only the first response says how large the snapshot is.
      const { value: first = { blob: new Uint8Array(0), totalBytes: 0 } } = await parts.next();
      const noRoom = new NoRoomError(space.directoryFor(first.totalBytes), first.totalBytes);
      if (!hasRoomForCopy(space, first.totalBytes)) throw noRoom;
      const file = await spool(nodeFiles, verified(first, parts), { temporarySpace: space }).catch((error: unknown) => {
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
    } finally {
      await parts.return(undefined);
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

  /** Cancels the call when the iteration ends, so that the member stops sending. */
  async *#receive({ client, stallMs, signal }: Download): AsyncGenerator<Part, undefined> {
    const { clock = systemClock, onProgress } = this.#options;
    const stop = childController(signal);
    const startTimer = (): (() => void) => clock.after(stallMs, () => stop.abort());
    let stopTimer = startTimer();
    let doneBytes = 0;
    try {
      for await (const { blob, remaining_bytes: left } of client.maintenance.snapshot({ signal: stop.signal })) {
        stopTimer();
        doneBytes += blob.length;
        yield { blob, totalBytes: doneBytes + Number(left) };
        onProgress?.(doneBytes, doneBytes + Number(left));
        stopTimer = startTimer();
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (!stop.signal.aborted) throw error;
      throw new OperationError('stalled', `the member sent no data for ${formatMs(stallMs)}`);
    } finally {
      stopTimer();
      stop.abort();
    }
  }
}

interface Part {
  readonly blob: Uint8Array;
  readonly totalBytes: number;
}

/** Yields the bytes of a snapshot, and then checks its digest, because `rollback` writes its values into the cluster. */
async function* verified(first: Part, rest: AsyncIterable<Part>): AsyncGenerator<Uint8Array, undefined> {
  const { TrailingDigest } = await import('../../offline/snapshot/source/digest.ts');
  const digest = new TrailingDigest();
  digest.update(first.blob);
  yield first.blob;
  for await (const { blob } of rest) {
    digest.update(blob);
    yield blob;
  }
  const { expected, actual } = digest.finish();
  if (!equalBytes(expected, actual))
    throw new OperationError('damaged-snapshot', 'the snapshot that the member sent does not match its digest');
}
