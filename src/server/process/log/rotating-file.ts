import {
  closeSync,
  createReadStream,
  createWriteStream,
  fstatSync,
  mkdirSync,
  openSync,
  renameSync,
  writeSync,
} from 'node:fs';
import { readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, extname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { attempt } from '../../../base/index.ts';
import type { Rotation } from './rotation.ts';

/** A log file that is renamed when it reaches its maximum size and replaced by a new one. */
export class RotatingFile {
  readonly #path: string;
  readonly #rotation: Rotation;
  readonly #wallMs: () => number;
  /** Undefined if the file could not be opened again. The next line tries once more. */
  #descriptor: number | undefined;
  #sizeBytes = 0;
  #cleaned: Promise<void> = Promise.resolve();

  /** @throws if the file cannot be opened */
  constructor(path: string, rotation: Rotation, wallMs: () => number) {
    this.#path = path;
    this.#rotation = rotation;
    this.#wallMs = wallMs;
    this.#open();
  }

  /** Resolves when old log files have been compressed or removed. */
  get cleaned(): Promise<void> {
    return this.#cleaned;
  }

  write(line: string): void {
    const sizeBytes = Buffer.byteLength(line);
    if (this.#sizeBytes > 0 && this.#sizeBytes + sizeBytes > this.#rotation.maxBytes) this.#rotate();
    writeSync(this.#descriptor ?? this.#open(), line);
    this.#sizeBytes += sizeBytes;
  }

  close(): void {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined) closeSync(descriptor);
  }

  #open(): number {
    mkdirSync(dirname(this.#path), { recursive: true });
    this.#descriptor = openSync(this.#path, 'a', 0o600);
    this.#sizeBytes = fstatSync(this.#descriptor).size;
    return this.#descriptor;
  }

  #rotate(): void {
    this.close();
    // If the file was moved away, a new file begins. If it cannot be renamed, it grows until the rename succeeds.
    attempt(() => renameSync(this.#path, backupName(this.#path, this.#wallMs(), this.#rotation.isLocalTime)));
    this.#sizeBytes = 0;
    // If the cleanup fails, the next rotation tries again. Logging continues.
    this.#cleaned = this.#cleaned.then(() => this.#clean()).catch(() => undefined);
  }

  async #clean(): Promise<void> {
    const { maxBackups, maxAgeMs, isCompressed } = this.#rotation;
    const backups = await backupsOf(this.#path);
    const oldestMs = maxAgeMs === 0 ? Number.NEGATIVE_INFINITY : this.#wallMs() - maxAgeMs;
    const least = maxBackups === 0 ? 0 : Math.max(0, backups.length - maxBackups);
    for (const [i, { path, atMs }] of backups.entries()) {
      if (i < least || atMs < oldestMs) await rm(path, { force: true });
      else if (isCompressed && !path.endsWith('.gz')) await compress(path);
    }
  }
}

/** Returns the name of a rotated file: `etcd.log` becomes `etcd-2024-01-02T03-04-05.006.log`. */
export function backupName(path: string, wallMs: number, isLocalTime: boolean): string {
  const extension = extname(path);
  const shownMs = isLocalTime ? wallMs - new Date(wallMs).getTimezoneOffset() * 60_000 : wallMs;
  const time = new Date(shownMs).toISOString().replace('Z', '').replaceAll(':', '-');
  return join(dirname(path), `${basename(path, extension)}-${time}${extension}`);
}

interface Backup {
  readonly path: string;
  readonly atMs: number;
}

/** Returns the rotated files, oldest first. */
async function backupsOf(path: string): Promise<Backup[]> {
  const extension = extname(path);
  const prefix = `${basename(path, extension)}-`;
  const found: Backup[] = [];
  for (const name of await readdir(dirname(path))) {
    const whole = name.endsWith('.gz') ? name.slice(0, -3) : name;
    if (!whole.startsWith(prefix) || !whole.endsWith(extension)) continue;
    const time = whole.slice(prefix.length, whole.length - extension.length);
    const [, date, h, m, s] = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3})$/.exec(time) ?? [];
    if (date !== undefined)
      found.push({ path: join(dirname(path), name), atMs: Date.parse(`${date}T${h}:${m}:${s}Z`) });
  }
  return found.toSorted((a, b) => a.atMs - b.atMs);
}

async function compress(path: string): Promise<void> {
  const temporary = `${path}.gz.tmp`;
  try {
    await pipeline(createReadStream(path), createGzip(), createWriteStream(temporary, { mode: 0o600 }));
    await rename(temporary, `${path}.gz`);
    await rm(path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}
