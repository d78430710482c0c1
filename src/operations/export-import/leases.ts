/** The guards for keys that are written back with the ID of the lease that they once had. */
import { quote, type Warning, warning } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { forEachParallel } from '../keys/index.ts';
import { type Entry, invalidInput, isLockKey, mayBeRounded } from './format.ts';
import { type Connection, Tally } from '../guarded-writer/index.ts';

const LEASE_REQUESTS_IN_FLIGHT = 64;

/** Returns the IDs of the leases that the cluster does not have. */
export async function expiredLeases(
  {
    client,
    bounds,
    onLeases,
  }: Connection & { readonly onLeases?: ((done: number, total: number) => void) | undefined },
  ...lists: readonly Iterable<{ readonly lease?: bigint | undefined }>[]
): Promise<Set<bigint>> {
  const ids = new Set<bigint>();
  for (const keys of lists) for (const { lease = 0n } of keys) ids.add(lease);
  ids.delete(0n);
  const expired = new Set<bigint>();
  let done = 0;
  await forEachParallel(ids, LEASE_REQUESTS_IN_FLIGHT, async (ID) => {
    if ((await client.lease.leaseTimeToLive({ ID }, bounds())).TTL < 0n) expired.add(ID);
    onLeases?.(++done, ids.size);
  });
  return expired;
}

export interface LeaseOptions {
  /** What to do with a key whose lease is gone. `fail` leaves the key out, like `skip`, and fails at the end. */
  readonly expiredLeases: 'fail' | 'skip' | 'permanent';
  /** Write the keys of locks and elections too. */
  readonly includeLocks: boolean;
}

interface GuardedEntries {
  /** The entries to import. Each `lease` among them exists in the cluster. */
  readonly entries: List<Entry>;
  /** The number of keys that are left out because their lease is gone. */
  readonly expired: number;
  readonly warnings: readonly Warning[];
}

/** Leaves out the keys of locks and the keys whose lease is gone, unless the options allow them. */
export async function guardLeases(store: Connection, all: List<Entry>, options: LeaseOptions): Promise<GuardedEntries> {
  const isLock = ({ key, lease = 0n, isLock: isMarked }: Entry): boolean =>
    !options.includeLocks && (isMarked === true || isLockKey(key, lease));
  const others = all.filter((entry) => !isLock(entry));
  const gone = await expiredLeases(store, others);
  const isExpired = ({ lease = 0n }: Entry): boolean => gone.has(lease);
  const expired = others.filter(isExpired);
  if (options.expiredLeases === 'fail') refuseRoundedIds(others, expired);
  const isPermanent = options.expiredLeases === 'permanent';
  return {
    entries: isPermanent
      ? others.map((entry) => (isExpired(entry) ? { ...entry, lease: undefined } : entry))
      : others.filter((entry) => !isExpired(entry)),
    expired: isPermanent ? 0 : expired.length,
    warnings: [
      ...listed('keys of locks or elections are left out (see --include-locks)', all.filter(isLock)),
      ...listed(`keys whose lease is gone ${isPermanent ? 'become permanent' : 'are left out'}`, expired),
    ],
  };
}

const isLarge = ({ lease = 0n }: Entry): boolean => !Number.isSafeInteger(Number(lease));

/**
 * jq before 1.7 and JavaScript round a lease ID to floating point. About one in 500 real IDs looks rounded, so a single
 * exact ID shows that the input was not rounded.
 */
function refuseRoundedIds(entries: List<Entry>, expired: List<Entry>): void {
  const [first] = expired.filter(isLarge);
  if (first === undefined) return;
  for (const entry of entries) if (isLarge(entry) && !mayBeRounded(entry.lease ?? 0n)) return;
  throw invalidInput(
    `the lease ID of ${quote(first.key)} seems to be rounded, as by jq before 1.7, so its lease cannot be found`,
    'use export, or a dump with exact IDs. If the lease is really gone, give --expired-leases=skip or permanent',
  );
}

function listed(heading: string, entries: List<Entry>): Warning[] {
  if (entries.length === 0) return [];
  const lines = new Tally(entries.map(({ key }) => key)).lines(heading);
  return [warning`${lines.join('\n')}`];
}
