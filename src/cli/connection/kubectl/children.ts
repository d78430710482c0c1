/* oxlint-disable no-restricted-properties -- Io.interrupts would keep signals from ending the process */
import type { ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import process from 'node:process';
import { CliError } from '../../errors/errors.ts';
import { ignoresHangup, isFirstProcess, onRelease } from '../../../base/index.ts';

const ENDING_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;
const endingSignals = ENDING_SIGNALS.filter((signal) => signal !== 'SIGHUP' || !ignoresHangup());
const running = new Set<ChildProcess>();
let isWatching = false;

/** Kills a child process when this process exits or is killed by a signal. */
export function endWithProcess(child: ChildProcess): void {
  running.add(child);
  child.once('exit', () => running.delete(child));
  if (isWatching) return;
  isWatching = true;
  process.on('exit', endAll);
  // A signal never kills process 1, but makes it exit.
  if (isFirstProcess()) return;
  for (const signal of endingSignals) {
    const onSignal = (): void => {
      // If the command has its own handler for this signal, leave kubectl running. The command still needs the
      // connection, e.g. to release a lock.
      if (process.listenerCount(signal) > 1) return;
      endAll();
      process.off(signal, onSignal);
      process.kill(process.pid, signal);
    };
    process.on(signal, onSignal);
  }
}

function endAll(): void {
  for (const child of running) child.kill();
}

/**
 * Runs a task that must be able to clean up. While it runs, no signal ends the process. Instead, the first signal
 * aborts `signal` and rejects `interrupted`.
 * @throws {CliError} after a signal, with the exit code that a shell reports for it
 */
export async function deferSignals<T>(
  task: (signal: AbortSignal, interrupted: Promise<never>) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const { signal } = controller;
  const interrupted = new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  interrupted.catch(() => undefined);
  const listeners = endingSignals.map((name) => {
    const abort = (): void => controller.abort(new CliError(128 + constants.signals[name], `interrupted by ${name}`));
    return [name, abort] as const;
  });
  for (const [name, listener] of listeners) process.on(name, listener);
  using _listeners = onRelease(() => {
    for (const [name, listener] of listeners) process.off(name, listener);
  });
  const result = await task(signal, interrupted);
  signal.throwIfAborted();
  return result;
}

/**
 * Registers a synchronous step for when the process exits, for example because its output was closed. Returns a
 * function that unregisters the step.
 */
export function atExit(step: () => void): () => void {
  process.on('exit', step);
  return () => void process.off('exit', step);
}
