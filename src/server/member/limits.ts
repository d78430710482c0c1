import type { MemberOptions } from './options.ts';
import { SERVER_VERSION } from './versions.ts';

export const DEFAULT_MAX_REQUEST_BYTES: number = 1.5 * 1024 * 1024;

const REQUEST_TIMEOUT_MS = 5000;

/** The options with all defaults filled in, and the values derived from them. */
export type Limits = ReturnType<typeof limitsOf>;

export function limitsOf(options: MemberOptions) {
  const heartbeatMs = options.heartbeatMs ?? 100;
  const electionTicks = options.electionTicks ?? 10;
  const electionMs = heartbeatMs * electionTicks;
  return {
    version: options.version ?? SERVER_VERSION,
    heartbeatMs,
    electionTicks,
    electionMs,
    /** The timeout is long enough for a slow disk and two elections. */
    requestTimeoutMs: REQUEST_TIMEOUT_MS + 2 * electionMs,
    /** The minimum lease TTL is 1.5 election timeouts, because a shorter lease could expire during an election. */
    minTtlSeconds: BigInt(Math.ceil((Math.trunc((3 * electionTicks) / 2) * heartbeatMs) / 1000)),
    snapshotCount: BigInt(options.snapshotCount || 10_000),
    snapshotCatchUpEntries: BigInt(options.snapshotCatchUpEntries || 5000),
    quotaBytes: options.quotaBytes ?? 0,
    maxRequestBytes: options.maxRequestBytes ?? DEFAULT_MAX_REQUEST_BYTES,
    maxTxnOps: options.maxTxnOps ?? 128,
    maxLearners: options.maxLearners ?? 1,
    strictReconfigCheck: options.strictReconfigCheck ?? true,
    watchProgressIntervalMs: options.watchProgressIntervalMs ?? 600_000,
    watchQueueResponses: options.watchQueueResponses,
    unsavedPassword: options.unsavedPassword,
    clientCertAuth: options.clientCertAuth ?? false,
    slowApplyMs: options.slowApplyMs ?? 100,
    corruptCheckMs: options.corruptCheckMs ?? 0,
    compactHashCheckMs: options.compactHashCheckMs ?? 0,
    checkpointIntervalMs: options.leaseCheckpointIntervalMs ?? 0,
  };
}
