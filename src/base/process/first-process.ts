/**
 * The kernel drops a signal to the first process of a container unless that process has a handler for it. Go's runtime
 * always has handlers, and our runtimes have none.
 */
import { ignoresHangup } from './hangup.ts';

/** The exit codes that a shell reports for a process that a signal has ended. */
const EXIT_CODES = { SIGHUP: 129, SIGINT: 130, SIGQUIT: 131, SIGTERM: 143 };

export const isFirstProcess = (): boolean => process.pid === 1;

/** Lets a signal end process 1 whenever it would end any other process. Call it before any other listener is added. */
export function endFirstProcessOnSignals(): void {
  if (!isFirstProcess()) return;
  for (const [signal, exitCode] of Object.entries(EXIT_CODES)) {
    if (signal === 'SIGHUP' && ignoresHangup()) continue;
    process.on(signal, () => {
      // A command with its own listener cleans up, and chooses its exit code.
      if (process.listenerCount(signal) === 1) process.exit(exitCode);
    });
  }
}
