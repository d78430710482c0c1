import { asMessage, Deadline, sleep } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import type { Run } from '../../io/run.ts';
import { statusLine } from '../../io/status-line.ts';
import type { Verdict } from './verdict.ts';

const everyMs = 1000;
/**
 * If `--wait` has less time left than this, the endpoints are not checked again. The new check would only time out, and
 * its timeout error would replace the real cause.
 */
const shortestRoundMs = 100;

/**
 * Checks once a second until a round is healthy or the time is up, and returns the last round. On a terminal it shows
 * the current problem while waiting.
 * @param waitMs 0 for one round without a time limit
 */
export async function repeatRounds(
  run: Run,
  waitMs: number,
  check: (end: Deadline) => Promise<Verdict>,
): Promise<Verdict> {
  if (waitMs <= 0) return check(Deadline.never);
  const end = Deadline.after(waitMs, 'wait');
  using line = statusLine(run);
  let previous: Verdict | undefined;
  // The end of the time may cut off the answers that show the other cluster.
  const isCutOff = (): boolean => end.remainingMs() < shortestRoundMs;
  for (;;) {
    const next = Deadline.after(everyMs);
    const isLast = (): boolean => end.remainingMs() <= next.remainingMs() + shortestRoundMs;
    try {
      const round = await check(end);
      if (previous?.state === 'split' && isCutOff()) return previous;
      previous = round;
      // Waiting cannot make an empty entry healthy.
      if (round.state === 'healthy' || isLast() || round.findings.some(({ endpoint }) => endpoint === '')) return round;
      const reason = round.missed[0] ?? round.details[0] ?? round.findings.find(({ error }) => error !== '')?.error;
      line.show(`waiting: ${run.adviser.messageText(asMessage(reason ?? ''))}`);
    } catch (error) {
      // Fetching the member list may fail while the servers are still starting, so a failed request is retried until
      // the time is up.
      if (!(error instanceof ClientError) || error.kind !== 'rpc') throw error;
      if (previous?.state === 'split' && isCutOff()) return previous;
      if (isLast()) throw error;
      line.show(`waiting: ${error.summary()}`);
    }
    await sleep(next.remainingMs());
  }
}
