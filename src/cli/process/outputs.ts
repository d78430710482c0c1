/**
 * stdout and stderr of this process. If a write of the command's result fails, the command fails. If a write of a report
 * about other work fails, that work goes on. Everything on stderr is such a report.
 */
import { fstatSync, realpathSync } from 'node:fs';
import { attempt, codeOf, fileError, FileError, messageOf, warning, whenAborted } from '../../base/index.ts';
import { SilentExit } from '../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../errors/exit-codes.ts';
import { wrappingWidth } from '../io/audience.ts';
import type { Output, OutputUse } from '../io/io.ts';
import type { QueuedOutputs } from './queued-outputs.ts';
import { isOwnShellJob } from './shell-job.ts';
import {
  canBlock,
  closeLostTerminals,
  IS_WINDOWS,
  isPipe,
  isTerminal,
  writeAll,
  writeAllAsync,
} from './standard-descriptors.ts';

const pipeClosedExitCode = 141; // 128 + SIGPIPE: what a shell reports for a Go program that writes to a closed pipe

/** Serial consoles, and container terminals that were not resized yet, report a width of 0. */
const columnsIfUnknown = 80;

/** The code that has to run before a write, such as the erasing of a status line. */
class WriteListeners {
  /** Runs before the next direct write to stdout, if a reader can block that write. */
  blockingWrite: (() => void) | undefined;
  /** Runs before each write to a terminal. */
  terminalWrite: (() => void) | undefined;
  /** Undefined once stdout has been written. */
  #firstData: (() => void)[] | undefined = [];

  /** Calls the listener before the first write to stdout, or at once if that write has happened. */
  onData(listener: () => void): void {
    if (this.#firstData === undefined) listener();
    else this.#firstData.push(listener);
  }

  announce(descriptor: 1 | 2, isQueued: boolean): void {
    if (this.terminalWrite && isTerminal(descriptor)) this.terminalWrite();
    if (descriptor === 2) return;
    for (const listener of this.#firstData ?? []) listener();
    this.#firstData = undefined;
    if (this.blockingWrite && !isQueued && canBlock(1)) this.blockingWrite();
    this.blockingWrite = undefined;
  }
}

/** Writes directly or through a queue, as the running command needs, and decides what a failed write means. */
class Outputs {
  readonly listeners = new WriteListeners();
  readonly #failed = Promise.withResolvers<number>();
  #use: OutputUse = { isReport: false, runsLong: false };
  #queued: QueuedOutputs | undefined;
  #hasLostReport = false;
  /** The error of a queued write of the result. */
  #lateFailure: unknown;

  /** Resolves with an exit code when a queued write fails. A command that waits for events might never write again. */
  get failed(): Promise<number> {
    return this.#failed.promise;
  }

  get queued(): QueuedOutputs | undefined {
    return this.#queued;
  }

  async use(use: OutputUse): Promise<void> {
    this.#use = use;
    this.#queued = undefined;
    if (!use.runsLong || !(canBlock(1) || canBlock(2))) return;
    const { QueuedOutputs } = await import('./queued-outputs.ts');
    this.#queued = new QueuedOutputs({
      canBlock,
      isReport: use.isReport,
      onFailure: (descriptor, error) => {
        this.#lateFailure ??= this.#fatalError(descriptor, error);
        if (this.#lateFailure !== undefined) this.#failed.resolve(ExitCode.Error);
      },
    });
  }

  write(descriptor: 1 | 2, chunk: string | Uint8Array): void {
    this.listeners.announce(descriptor, this.#queued !== undefined);
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    // No output may follow the gap. `finish` reports the failure.
    if (descriptor === 1 && this.#lateFailure !== undefined) throw new SilentExit(ExitCode.Error);
    try {
      if (this.#queued?.write(descriptor, bytes) !== true) writeAll(descriptor, bytes);
    } catch (error) {
      this.#throwIfFatal(descriptor, error);
    }
  }

  async writeAsync(descriptor: 1 | 2, bytes: Uint8Array): Promise<void> {
    this.listeners.announce(descriptor, this.#queued !== undefined);
    await writeAllAsync(descriptor, bytes).catch((error: unknown) => this.#throwIfFatal(descriptor, error));
  }

  /** Waits for the queued output, and returns the final exit code. */
  async finish(exitCode: number, interrupted?: AbortSignal): Promise<number> {
    const queued = this.#queued;
    if (queued === undefined) return exitCode;
    const signal = interrupted ?? new AbortController().signal;
    const isComplete = await queued.finish(exitCode !== ExitCode.Success, whenAborted(signal));
    const { isReport, reporter } = this.#use;
    if (this.#lateFailure === undefined)
      return isComplete || isReport ? exitCode : exitCode || interruptExitCode(signal);
    reporter?.reportFailure(`Error: ${messageOf(this.#lateFailure)}`, []);
    await queued.catchUp();
    return exitCode || ExitCode.Error;
  }

  /** Exits even if a write is stuck. @param signal the signal that has asked for the exit */
  exit(exitCode: number, signal?: string): never {
    // This listener may end the process, so it has to come after the listeners that clean up.
    if (process.versions['bun'] === undefined) {
      process.once('exit', () => {
        if (this.#use.runsLong) closeLostTerminals();
        this.#queued?.leaveStuckWrite(signal);
      });
    }
    return process.exit(exitCode);
  }

  /** Handles a failed write. Returns the error that ends the command, or undefined if the command goes on. */
  #fatalError(descriptor: 1 | 2, error: unknown): unknown {
    const code = codeOf(error);
    // With EBADF, the descriptor was already closed at the start. Even a closed pipe at stderr ends nothing, because we
    // write warnings where Go's tools are silent.
    if (descriptor === 2 || code === 'EBADF') return undefined;
    if (code === 'EPIPE' || code === 'EOF') this.exit(pipeClosedExitCode);
    // The queue reports here too if it cannot read its temporary file.
    const failure = error instanceof FileError ? error : fileError('write', '/dev/stdout', error);
    if (!this.#use.isReport) return failure;
    if (!this.#hasLostReport) this.#use.reporter?.report(warning`the output is incomplete: ${failure.message}`);
    this.#hasLostReport = true;
    return undefined;
  }

  #throwIfFatal(descriptor: 1 | 2, error: unknown): void {
    const failure = this.#fatalError(descriptor, error);
    if (failure !== undefined) throw failure;
  }
}

/** A process has only one stdout and one stderr. */
export const outputs = new Outputs();

/**
 * A short command writes directly to the descriptor. The write is then complete when the call returns, and the command
 * need not load Node's stream classes.
 */
export function descriptorOutput(descriptor: 1 | 2): Output {
  let isTty: boolean | undefined;
  return {
    get isTty(): boolean {
      return (isTty ??= isTerminal(descriptor));
    },
    get columns(): number | undefined {
      if (!this.isTty) return undefined;
      return (descriptor === 1 ? process.stdout : process.stderr).columns || columnsIfUnknown;
    },
    get lacksSize(): boolean {
      return this.isTty && !(descriptor === 1 ? process.stdout : process.stderr).columns;
    },
    get writeAsync() {
      return !outputs.queued && canBlock(descriptor)
        ? (bytes: Uint8Array) => outputs.writeAsync(descriptor, bytes)
        : undefined;
    },
    onPipedData(listener) {
      if (isPipe(descriptor)) outputs.listeners.onData(listener);
    },
    beforeTerminalWrite(listener) {
      outputs.listeners.terminalWrite = listener;
    },
    redirectedTo: () =>
      attempt(() => (fstatSync(descriptor).isFile() ? realpathSync(`/proc/self/fd/${descriptor}`) : undefined)),
    pending: () => outputs.queued?.queues[descriptor],
    // A script may read stderr through a terminal too, and must get each hint on one line.
    hintWidth() {
      return this.isTty && isOwnShellJob() ? wrappingWidth(this) : undefined;
    },
    write(chunk) {
      if (!IS_WINDOWS || !this.isTty) return outputs.write(descriptor, chunk);
      outputs.listeners.terminalWrite?.();
      // A Windows console reads bytes in its code page. Node's stream converts them from UTF-8, and is synchronous there.
      (descriptor === 1 ? process.stdout : process.stderr).write(chunk);
    },
  };
}
