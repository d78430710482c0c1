import { basename, dirname, join } from 'node:path';
import type { TakeLock } from '../base/file-lock.ts';
import { FileError, type FileSystem } from '../base/index.ts';
import { runSteps } from '../bbolt/index.ts';
import { OperationError } from '../operations/index.ts';
import { type DataDirPaths, dataDirPaths } from '../schema/index.ts';
import { logExists } from '../wal/index.ts';
import { Input } from './input.ts';
import { Records } from './records.ts';

export interface RescueDependencies {
  readonly files: FileSystem;
  /** Takes a shared lock on a database, which a running server prevents. */
  readonly lock: TakeLock;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((phase: string, done: number, total: number) => void) | undefined;
}

/** Long work, which yields regularly so that it can be interrupted. */
export type Steps<Result = void> = Generator<void, Result>;

const ITEMS_PER_STEP = 64;

/** The open files, the records found in them, and the progress of one run. */
export class Workspace {
  readonly files: FileSystem;
  readonly records = new Records();
  readonly #dependencies: RescueDependencies;
  readonly #cleanups: (() => void)[] = [];
  #progress = { phase: '', done: 0, total: 0 };

  constructor(dependencies: RescueDependencies) {
    this.#dependencies = dependencies;
    this.files = dependencies.files;
  }

  open(path: string): Input {
    const file = this.files.open(path, 'read');
    this.onClose(() => file.close());
    return new Input(file);
  }

  /** Locks a database if it exists. */
  async lock(path: string, timeoutMs: number): Promise<void> {
    if (!this.files.stat(path)) return;
    const lock = await this.#dependencies.lock(path, timeoutMs, this.#dependencies.signal);
    this.onClose(() => lock.release());
  }

  begin(phase: string, total: number): void {
    this.#progress = { phase, done: 0, total };
  }

  /** Counts one item of the phase. Returns whether to yield. */
  step(): boolean {
    return ++this.#progress.done % ITEMS_PER_STEP === 0;
  }

  run<Result>(steps: Steps<Result>): Promise<Result> {
    return runSteps(steps, { signal: this.#dependencies.signal, onTurn: () => this.report() });
  }

  /** Reports the progress. `run` does that by itself. @throws the signal's reason */
  report(): void {
    const { signal, onProgress } = this.#dependencies;
    onProgress?.(this.#progress.phase, this.#progress.done, this.#progress.total);
    signal?.throwIfAborted();
  }

  onClose(cleanup: () => void): void {
    this.#cleanups.push(cleanup);
  }

  close(): void {
    for (const cleanup of this.#cleanups.splice(0).reverse()) cleanup();
  }
}

/** The paths in a data directory, which may also be named by its `member` directory. */
export function findDataDir(files: FileSystem, path: string, walDir: string | undefined): DataDirPaths {
  const info = files.stat(path);
  if (!info) throw new FileError('stat', path, 'ENOENT', 'no such file or directory');
  if (info.kind !== 'directory') {
    throw new OperationError('no-data-dir', `${path} is not a directory`, {
      details: ['hint: check a snapshot or database file with `etcdutl snapshot verify`'],
    });
  }
  requireLog(files, walDir);
  const isMemberDir = basename(path) === 'member' && !files.stat(join(path, 'member'));
  const paths = dataDirPaths(isMemberDir ? dirname(path) : path, walDir);
  if (files.stat(paths.memberDir) || walDir !== undefined) return paths;
  throw new OperationError('no-data-dir', `${path} is not a data directory: it has no member directory`);
}

/** A mistyped `--wal-dir` must not look like a lost log. */
export function requireLog(files: FileSystem, walDir: string | undefined): void {
  if (walDir === undefined || logExists(files, walDir)) return;
  throw new OperationError('no-log', `no write-ahead log in ${walDir}`, {
    details: ['hint: --wal-dir names the directory with the .wal files, as it does for etcd'],
  });
}
