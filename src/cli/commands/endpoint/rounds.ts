import { setTimeout as sleep } from 'node:timers/promises';
import { Deadline } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import type { Io } from '../../io/io.ts';
import { statusLine } from '../../io/status-line.ts';
import type { Finding } from './check-endpoint.ts';

/** The result of checking all endpoints once. */
export interface Round {
  readonly findings: readonly Finding[];
  readonly isHealthy: boolean;
  /** One line for each member that was not checked. */
  readonly missed: readonly string[];
  /** Human-readable lines that explain why the round is not healthy. */
  readonly details: readonly string[];
  /** Whether the given endpoints serve several clusters. */
  readonly hasSeveralClusters?: boolean;
  /** The errors of the given endpoints that were asked for their cluster in vain. */
  readonly failures?: ReadonlyMap<string, ClientError>;
}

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
export async function repeatRounds(io: Io, waitMs: number, check: (end: Deadline) => Promise<Round>): Promise<Round> {
  if (waitMs <= 0) return check(Deadline.never);
  const end = Deadline.after(waitMs);
  const line = statusLine(io);
  let previous: Round | undefined;
  try {
    for (;;) {
      const next = Deadline.after(everyMs);
      const isLast = (): boolean => end.remainingMs() <= next.remainingMs() + shortestRoundMs;
      try {
        const round = await check(end);
        // The end of the time may have cut off the answers that show the other cluster.
        if (previous?.hasSeveralClusters === true && end.remainingMs() < shortestRoundMs) return previous;
        previous = round;
        // Waiting cannot make an empty entry healthy.
        if (round.isHealthy || isLast() || round.findings.some(({ endpoint }) => endpoint === '')) return round;
        line.show(
          `waiting: ${round.missed[0] ?? round.details[0] ?? round.findings.find(({ error }) => error !== '')?.error ?? ''}`,
        );
      } catch (error) {
        // Fetching the member list may fail while the servers are still starting, so a failed request is retried until
        // the time is up.
        if (!(error instanceof ClientError) || error.kind !== 'rpc' || isLast()) throw error;
        line.show(`waiting: ${error.summary()}`);
      }
      await sleep(next.remainingMs());
    }
  } finally {
    line.clear();
  }
}
