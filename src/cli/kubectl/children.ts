/* oxlint-disable no-restricted-properties -- Io.interrupts would keep signals from ending the process */
import type { ChildProcess } from 'node:child_process';
import process from 'node:process';

const running = new Set<ChildProcess>();
let isWatching = false;

/** Ends a child when this process exits or is ended by a signal. */
export function endWithProcess(child: ChildProcess): void {
  running.add(child);
  child.once('close', () => running.delete(child));
  if (isWatching) return;
  isWatching = true;
  process.on('exit', endAll);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) {
    const onSignal = (): void => {
      // A command that handles the signal still needs its connection, e.g. to release a lock.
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
