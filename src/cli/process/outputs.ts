/**
 * stdout and stderr of this process. If a write of the command's result fails, the command fails. If a write of a report
 * about other work fails, that work goes on. Everything on stderr is such a report.
 */
import { closeSync, fstatSync, realpathSync, write, writeSync } from 'node:fs';
import { attempt, builtins, codeOf, fileError, FileError, messageOf, warning } from '../../base/index.ts';
import { SilentExit } from '../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../errors/exit-codes.ts';
import { wrappingWidth } from '../io/audience.ts';
import { isOwnShellJob } from './shell-job.ts';
import type { Output, OutputUse } from '../io/io.ts';
import type { QueuedOutputs } from './queued-outputs.ts';

const pipeClosedExitCode = 141; // 128 + SIGPIPE: what a shell reports for a Go program that writes to a closed pipe

const IS_WINDOWS = process.platform === 'win32';

let isReport = false;
let runsLong = false;
let reporter: OutputUse['reporter'];
let hasLostReport = false;
/** Undefined once stdout has been written. */
let beforeFirstData: (() => void)[] | undefined = [];
let queued: QueuedOutputs | undefined;
/** The error of a queued write of the result. */
let lateFailure: unknown;
let endCommand: (exitCode: number) => void;
/** Resolves with an exit code when such a write fails. A command that waits for events might never write again. */
export const outputFailed = new Promise<number>((resolve) => (endCommand = resolve));
let onBlockingWrite: (() => void) | undefined;
let onTerminalWrite: (() => void) | undefined;

/** Sets the one listener that runs before the next direct write to stdout, if a reader can block that write. */
export function beforeBlockingWrite(listener: (() => void) | undefined): void {
  onBlockingWrite = listener;
}

export async function useOutput(use: OutputUse): Promise<void> {
  ({ isReport, runsLong, reporter } = use);
  queued = undefined;
  if (!runsLong || !(canBlock(1) || canBlock(2))) return;
  const { QueuedOutputs } = await import('./queued-outputs.ts');
  queued = new QueuedOutputs({
    canBlock,
    isReport,
    onFailure(descriptor, error) {
      lateFailure ??= fatalError(descriptor, error);
      if (lateFailure !== undefined) endCommand(ExitCode.Error);
    },
  });
}

/** Lets our queued output come before the output of a child. */
export const outputCaughtUp = (): Promise<void> | undefined => queued?.catchUp();

/** Waits for the queued output, and returns the final exit code. */
export async function finishOutput(exitCode: number, interrupted = new AbortController().signal): Promise<number> {
  if (queued === undefined) return exitCode;
  const signalled = new Promise((resolve) => {
    if (interrupted.aborted) resolve(undefined);
    interrupted.addEventListener('abort', resolve);
  });
  const isComplete = await queued.finish(exitCode !== ExitCode.Success, signalled);
  if (lateFailure === undefined) return isComplete || isReport ? exitCode : exitCode || interruptExitCode(interrupted);
  reporter?.reportFailure(`Error: ${messageOf(lateFailure)}`, []);
  await queued.catchUp();
  return exitCode || ExitCode.Error;
}

/** Exits even if a write is stuck. @param signal the signal that has asked for the exit */
export function exitProcess(exitCode: number, signal?: string): never {
  // This listener may end the process, so it has to come after the listeners that clean up.
  if (process.versions['bun'] === undefined) {
    process.once('exit', () => {
      closeLostTerminals();
      queued?.leaveStuckWrite(signal);
    });
  }
  return process.exit(exitCode);
}

/** Node.js restores its terminals when it exits, and aborts if a terminal has hung up. It skips a closed descriptor. */
function closeLostTerminals(): void {
  if (IS_WINDOWS || !runsLong) return;
  for (const descriptor of [0, 1, 2] as const)
    attempt(() => fstatSync(descriptor).isCharacterDevice() && !isTerminal(descriptor) && closeSync(descriptor));
}

/**
 * Returns the same result as `isatty`. Loading `isatty` takes a millisecond, so it is loaded only if the descriptor is
 * a character device.
 */
export function isTerminal(descriptor: 0 | 1 | 2): boolean {
  try {
    return (IS_WINDOWS || fstatSync(descriptor).isCharacterDevice()) && builtins.tty.isatty(descriptor);
  } catch {
    return false; // the descriptor is closed
  }
}

/** Serial consoles, and container terminals that were not resized yet, report a width of 0. */
const columnsIfUnknown = 80;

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
      return !queued && canBlock(descriptor) ? (bytes: Uint8Array) => writeAllAsync(descriptor, bytes) : undefined;
    },
    onPipedData(listener) {
      if (!isPipe(descriptor)) return;
      if (beforeFirstData === undefined) listener();
      else beforeFirstData.push(listener);
    },
    beforeTerminalWrite(listener) {
      onTerminalWrite = listener;
    },
    redirectedTo: () =>
      attempt(() => (fstatSync(descriptor).isFile() ? realpathSync(`/proc/self/fd/${descriptor}`) : undefined)),
    pending: () => queued?.queues[descriptor],
    // A script may read stderr through a terminal too, and must get each hint on one line.
    hintWidth() {
      return this.isTty && isOwnShellJob() ? wrappingWidth(this) : undefined;
    },
    write(chunk) {
      if (onTerminalWrite && isTerminal(descriptor)) onTerminalWrite();
      // A Windows console reads bytes in its code page. Node's stream converts them from UTF-8, and is synchronous there.
      if (IS_WINDOWS && this.isTty) (descriptor === 1 ? process.stdout : process.stderr).write(chunk);
      else writeChunk(descriptor, chunk);
    },
  };
}

function announceData(): void {
  for (const listener of beforeFirstData ?? []) listener();
  beforeFirstData = undefined;
  if (onBlockingWrite && !queued && canBlock(1)) onBlockingWrite();
  onBlockingWrite = undefined;
}

function writeChunk(descriptor: 1 | 2, chunk: string | Uint8Array): void {
  if (descriptor === 1) announceData();
  const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
  // No output may follow the gap. `finishOutput` reports the failure.
  if (descriptor === 1 && lateFailure !== undefined) throw new SilentExit(ExitCode.Error);
  try {
    if (queued?.write(descriptor, bytes) !== true) writeAll(descriptor, bytes);
  } catch (error) {
    throwIfFatal(descriptor, error);
  }
}

function writeAll(descriptor: number, bytes: Uint8Array): void {
  let offset = 0;
  while (offset < bytes.length) {
    try {
      offset += writeSync(descriptor, bytes, offset);
    } catch (error) {
      // A non-blocking pipe has a slow reader.
      if (codeOf(error) !== 'EAGAIN') throw error;
      waitBriefly();
    }
  }
}

async function writeAllAsync(descriptor: 1 | 2, bytes: Uint8Array): Promise<void> {
  if (onTerminalWrite && isTerminal(descriptor)) onTerminalWrite();
  if (descriptor === 1) announceData();
  const writeFrom = (offset: number): Promise<number> =>
    new Promise((resolve, reject) => {
      write(descriptor, bytes.subarray(offset), (error, written) => (error ? reject(error) : resolve(written)));
    });
  for (let offset = 0; offset < bytes.length;) {
    try {
      offset += await writeFrom(offset);
    } catch (error) {
      if (codeOf(error) !== 'EAGAIN') return throwIfFatal(descriptor, error);
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  }
}

/** Handles a failed write. Returns the error that ends the command, or undefined if the command goes on. */
function fatalError(descriptor: 1 | 2, error: unknown): unknown {
  const code = codeOf(error);
  // With EBADF, the descriptor was already closed at the start. Even a closed pipe at stderr ends nothing, because we
  // write warnings where Go's tools are silent.
  if (descriptor === 2 || code === 'EBADF') return undefined;
  if (code === 'EPIPE' || code === 'EOF') exitProcess(pipeClosedExitCode);
  // The queue reports here too if it cannot read its temporary file.
  const failure = error instanceof FileError ? error : fileError('write', '/dev/stdout', error);
  if (!isReport) return failure;
  if (!hasLostReport) reporter?.report(warning`the output is incomplete: ${failure.message}`);
  hasLostReport = true;
  return undefined;
}

function throwIfFatal(descriptor: 1 | 2, error: unknown): void {
  const failure = fatalError(descriptor, error);
  if (failure !== undefined) throw failure;
}

const canBlock = (descriptor: 1 | 2): boolean => (isTerminal(descriptor) ? !IS_WINDOWS : isPipe(descriptor));

function isPipe(descriptor: number): boolean {
  try {
    const stats = fstatSync(descriptor);
    return !stats.isFile() && !stats.isCharacterDevice();
  } catch {
    return false; // the descriptor is closed
  }
}

const sleeper = new Int32Array(new SharedArrayBuffer(4));
const waitBriefly = (): void => void Atomics.wait(sleeper, 0, 0, 2);
