import { type CancelSignal, sleep } from '../../../base/index.ts';
import { EtcdError, etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import type { Core } from '../core.ts';
import type { PeerService } from '../network.ts';

export interface LeaderCallOptions {
  readonly retryMs: number;
  readonly signal: CancelSignal | undefined;
  /** Whether an error is the final result, so that the call is not retried. */
  readonly isFinal: (error: unknown) => boolean;
}

/**
 * Calls the leader. If the call fails, retries after a delay or a change of the leader, until the request timeout has
 * passed.
 * @throws EtcdError timeout, noLeader, canceled, stopped; the error of the call if it is final
 */
export async function askLeader<T>(
  core: Core,
  { retryMs, signal, isFinal }: LeaderCallOptions,
  call: (leader: PeerService) => Promise<T>,
): Promise<T> {
  const startMs = core.clock.nowMs();
  let noLeader = false;
  for (;;) {
    if (core.isStopped) throw etcdErrors.stopped();
    if (signal?.aborted) throw etcdErrors.canceled();
    if (core.clock.nowMs() - startMs >= core.limits.requestTimeoutMs)
      throw noLeader ? etcdErrors.noLeader() : etcdErrors.timeout();
    const { lead } = core.leadership;
    const { term } = core.state;
    const hasChanged = (): boolean => core.leadership.lead !== lead || core.state.term !== term;
    noLeader = core.state.roster.member(lead) === undefined;
    if (noLeader) await pauseUntil(core, hasChanged, core.limits.electionMs, signal);
    else {
      try {
        // This member may have been elected since the call began.
        return await call(core.leadership.isSelf ? core.service() : core.link.ask(lead));
      } catch (error) {
        // Do not retry errors such as a missing permission, because another leader would return the same error.
        if (isFinal(error) || (error instanceof EtcdError && isRefusal(error))) throw error;
        await pauseUntil(core, hasChanged, retryMs, signal);
      }
    }
  }
}

/** Errors caused by the caller's identity or permissions. */
const REFUSALS: ReadonlySet<string> = new Set(
  [
    etcdErrors.permissionDenied(),
    etcdErrors.userEmpty(),
    etcdErrors.authOldRevision(),
    etcdErrors.invalidAuthToken(),
  ].map(({ message }) => message),
);

const isRefusal = ({ message }: EtcdError): boolean => REFUSALS.has(message);

/**
 * Like `sleep`, but also resolves when the member stops, or as soon as `condition` holds. The condition is checked when
 * a leader is found or lost, and when entries are applied, which includes the first entry of each new leader.
 */
export async function pauseUntil(
  core: Core,
  condition: () => boolean,
  delayMs: number,
  signal?: CancelSignal,
): Promise<void> {
  if (condition() || signal?.aborted) return;
  const over = new AbortController();
  const end = (): void => over.abort();
  const check = (): void => (condition() ? end() : undefined);
  const followLog = async (): Promise<void> => {
    while (!over.signal.aborted) {
      await core.appliedWaits.until(core.applied + 1n, over.signal);
      check();
    }
  };
  const unsubscribe = core.leadership.onPresence(check);
  signal?.addEventListener('abort', end, { once: true });
  followLog().catch(end);
  await sleep(delayMs, over.signal, core.clock);
  end();
  unsubscribe();
  signal?.removeEventListener('abort', end);
}
