import type { Context } from './context.ts';

/**
 * Returns the client's callbacks for --debug. A line begins like the log lines of Go's etcdctl, so that a script's filter
 * for those lines keeps working. The time is in UTC.
 */
export function debugLog(context: Pick<Context, 'report'>): Record<'debug' | 'trace', (text: string) => void> {
  const log = (text: string): void => {
    const time = new Date().toISOString().replaceAll('-', '/').replace('T', ' ');
    context.report(`INFO: ${time} ${text.trim().replaceAll('\n', ' ')}`);
  };
  return { debug: log, trace: log };
}
