/** TTLs, which etcd counts in whole seconds. */
import { type Detail, hint, parseDuration } from '../../base/index.ts';
import { type FlagSpec, int } from './spec.ts';

const SECOND_NS = 1_000_000_000n;
const DAY_SECONDS = 86_400n;

/** A flag that takes a number of seconds, or a time with a unit, such as `10m` or `7d`. */
export function ttlFlag(usage: string): FlagSpec<number> {
  const inSeconds = int(0, usage);
  const parse = (text: string): number => {
    try {
      return inSeconds.parse(String(secondsOf(text) ?? text));
    } catch (cause) {
      throw new Error('expected whole seconds, as in 600, 10m, 1h30m or 7d', { cause });
    }
  };
  return { ...inSeconds, typeName: 'time', parse };
}

/** Go's commands take only a number. Returns a hint for a TTL that was written with a unit, such as `10m`. */
export function secondsHint(text: string): Detail[] {
  if (!/^\d[\d.]* ?[a-z]/i.test(text)) return [];
  const seconds = secondsOf(text);
  const example = seconds === undefined ? 'such as 600' : `so write ${seconds} for ${text}`;
  return [hint`the TTL is a whole number of seconds, ${example}`];
}

function secondsOf(text: string): bigint | undefined {
  if (/^\d+d$/.test(text)) return BigInt(text.slice(0, -1)) * DAY_SECONDS;
  try {
    const nanoseconds = parseDuration(text);
    return nanoseconds % SECOND_NS === 0n ? nanoseconds / SECOND_NS : undefined;
  } catch {
    return undefined;
  }
}
