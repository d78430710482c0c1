import type { TakeLock } from '../../base/files/file-lock.ts';
import type { FileSystem } from '../../base/index.ts';
import { runSteps } from '../../storage/bbolt/index.ts';
import { Input } from './input.ts';
import { Records } from './records.ts';

export interface RescueDependencies {
  readonly files: FileSystem;
  /** Takes a shared lock on a database. This fails while a server is running on it. */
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

  /** Counts one processed item for the progress report. Returns true if the calling generator should now yield. */
  step(): boolean {
    return ++this.#progress.done % ITEMS_PER_STEP === 0;
  }

  run<Result>(steps: Steps<Result>): Promise<Result> {
    return runSteps(steps, { signal: this.#dependencies.signal, onTurn: () => this.report() });
  }

  /** Reports the progress. `run` calls this automatically. @throws the signal's reason */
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

  [Symbol.dispose](): void {
    this.close();
  }
}
