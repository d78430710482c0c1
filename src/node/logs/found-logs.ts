/** Collects the logs that were found for a member, and the places that had none. */
import { closeSync, fstatSync, readSync } from 'node:fs';
import { Readable } from 'node:stream';
import { FileError, inputLimits, messageOf } from '../../base/index.ts';
import type { MemberRecords, UnreadPlace } from '../facts/index.ts';
import { type EtcdLog, readLog } from '../../etcd-log/index.ts';
import type { NamedFiles } from '../files/named-files.ts';
import { isDenied } from '../files/node-root.ts';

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

  async read(): Promise<Pick<MemberRecords, 'log' | 'sources' | 'unread'>> {
    const log = await (this.#reading ??= readLog(this.#found.map(({ bytes }) => Readable.from([bytes]))));
    const places = this.#found.map(({ place }) => place);
    if (log.etcdLineCount > 0) return { log, sources: places, unread: this.#unread };
    return { log: undefined, sources: [], unread: [...places.map((place) => ({ place })), ...this.#unread] };
  }
}

/** Returns the last whole lines of a log file. @throws {FileError} */
export function readEnd(files: NamedFiles, path: string): Buffer {
  const descriptor = files.open(path);
  try {
    const { size } = fstatSync(descriptor);
    const buffer = Buffer.allocUnsafe(Math.min(size, inputLimits.logEnd.maxBytes));
    const end = buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, size - buffer.length));
    return size > buffer.length ? end.subarray(end.indexOf('\n') + 1) : end;
  } finally {
    closeSync(descriptor);
  }
}
