/** A `grpc-timeout` value has at most eight digits, so long timeouts are sent in a coarser unit. */
const MAX_VALUE = 99_999_999;

const units = [
  { suffix: 'u', perMs: 1000 },
  { suffix: 'm', perMs: 1 },
  { suffix: 'S', perMs: 1 / 1000 },
  { suffix: 'M', perMs: 1 / 60_000 },
] as const;

/**
 * Formats the remaining time (finite, at least 0) as a `grpc-timeout` value. It is rounded up, so that the server does
 * not time out before the client.
 */
export function formatTimeout(timeoutMs: number): string {
  for (const { suffix, perMs } of units) {
    const value = Math.ceil(timeoutMs * perMs);
    if (value <= MAX_VALUE) return `${value}${suffix}`;
  }
  return `${Math.min(Math.ceil(timeoutMs / 3_600_000), MAX_VALUE)}H`;
}

const TIMEOUT = /^(\d{1,8})([HMSmun])$/;

const msPerUnit: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };

/** Parses a `grpc-timeout` header to milliseconds; undefined if it is malformed. */
export function parseTimeout(text: string): number | undefined {
  const match = TIMEOUT.exec(text);
  const perUnit = msPerUnit[match?.[2] ?? ''];
  return perUnit === undefined ? undefined : Number(match?.[1]) * perUnit;
}
