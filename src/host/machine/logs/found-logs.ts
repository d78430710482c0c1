/** Collects the logs that were found for a member, and the places that had none. */
import { createReadStream, fstatSync, readSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { attempt, closing, FileError, inputLimits, messageOf } from '../../../base/index.ts';
import type { MemberRecords, UnreadPlace } from '../facts/index.ts';
import { type EtcdLog, readLog } from '../../etcd-log/index.ts';
import type { NamedFiles } from '../files/named-files.ts';
import { isDenied, namesIn, statOf } from '../files/node-root.ts';

/** The number of lines that `journalctl` and `kubectl logs` are asked for. */
export const LAST_LINES = 5000;

export class FoundLogs {
  readonly #found: { readonly place: string; readonly bytes: Buffer }[] = [];
  readonly #unread: UnreadPlace[] = [];
  #reading: Promise<EtcdLog> | undefined;

  get isEmpty(): boolean {
    return this.#found.length === 0;
  }

  /** Add the oldest log first. A failure is recorded and not thrown, because doctor also works without a log. */
  async add(place: string, read: () => Buffer | Promise<Buffer>): Promise<void> {
    try {
      const bytes = await read();
      if (bytes.length === 0) this.miss(place);
      else this.#found.push({ place, bytes });
      this.#reading = undefined;
    } catch (error) {
      this.miss(place, error);
    }
  }

  miss(place: string, error?: unknown): void {
    const isMissing = error === undefined || (error instanceof FileError && error.code === 'ENOENT');
    this.#unread.push(isMissing ? { place } : { place, error: messageOf(error), isDenied: isDenied(error) });
  }

  async read(): Promise<Pick<MemberRecords, 'log' | 'otherErrors' | 'sources' | 'unread'>> {
    const log = await (this.#reading ??= readLog(this.#found.map(({ bytes }) => Readable.from([bytes]))));
    const places = this.#found.map(({ place }) => place);
    if (log.etcdLineCount > 0) return { log, sources: places, unread: this.#unread };
    return {
      log: undefined,
      otherErrors: log.otherErrors,
      sources: [],
      unread: [...places.map((place) => ({ place })), ...this.#unread],
    };
  }
}

/** Returns the last whole lines of a log file. @throws {FileError} */
export function readEnd(files: NamedFiles, path: string, maxBytes: number = inputLimits.logEnd.maxBytes): Buffer {
  const descriptor = files.open(path);
  using _file = closing(descriptor);
  const { size } = fstatSync(descriptor);
  const buffer = Buffer.allocUnsafe(Math.min(size, maxBytes));
  const end = buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, size - buffer.length));
  return size > buffer.length ? end.subarray(end.indexOf('\n') + 1) : end;
}

/** Like `readEnd`, for a gzip file. */
async function readCompressedEnd(files: NamedFiles, path: string, maxBytes: number): Promise<Buffer> {
  const file = createReadStream(path, { fd: files.open(path) });
  const chunks: AsyncIterable<Buffer> = file.compose(createGunzip());
  const kept: Buffer[] = [];
  let size = 0;
  for await (const chunk of chunks) {
    kept.push(chunk);
    size += chunk.length;
    while (size - (kept[0]?.length ?? 0) > maxBytes) size -= kept.shift()?.length ?? 0;
  }
  const end = Buffer.concat(kept).subarray(-maxBytes);
  return size > maxBytes ? end.subarray(end.indexOf('\n') + 1) : end;
}

/** Docker renames a full log to NAME.1, and the kubelet to NAME.DATE-TIME. */
const ROTATED = /^\.(1|\d{8}-\d{6})$/;
/** With `compress=true`, Docker then makes this file, and removes NAME.1 once it is complete. */
const COMPRESSED = '.1.gz';

/**
 * Returns the last whole lines of a container's log, including those from before its latest rotation. They are one
 * text, because a run goes on across a rotation.
 * @throws {FileError}
 */
export async function readRotatedEnd(files: NamedFiles, path: string): Promise<Buffer> {
  const [folder, name] = [dirname(path), basename(path)];
  const names = attempt(() => namesIn(folder)) ?? [];
  const rotated =
    names.findLast((each) => each.startsWith(name) && ROTATED.test(each.slice(name.length))) ??
    names.find((each) => each === name + COMPRESSED);
  if (rotated === undefined) return readEnd(files, path);
  // The new file is created only some time after the rename.
  const size = statOf(path)?.size;
  const newest = size === undefined ? Buffer.alloc(0) : readEnd(files, path);
  const room = inputLimits.logEnd.maxBytes - (size ?? 0);
  if (room <= 0) return newest;
  const earlier = rotated.endsWith(COMPRESSED)
    ? await readCompressedEnd(files, join(folder, rotated), room).catch(() => undefined)
    : attempt(() => readEnd(files, join(folder, rotated), room));
  return earlier === undefined ? newest : Buffer.concat([earlier, newest]);
}
