import { compareBytes, equalBytes } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import type { CallBounds, Client } from '../../client/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { type Connection, isNoSpace, MAX_TXN_OPS, readKeys, sendInBatches } from '../guarded-writer/index.ts';
import type { Entry } from './format.ts';
import { EXPIRED_TTL, LeaseTtls } from './lease-ttls.ts';
import type { KeepValue, Replacing } from './replaced-values.ts';

/** How an exported key compares with the store. It also differs if its TTL differs, or if only one side has a lease. */
export type Finding = { readonly kind: 'equal' } | Difference;

interface Difference extends Replacing {
  readonly kind: 'new' | 'differs';
  readonly modRevision: bigint;
  /**
   * The key's existing lease, if that lease has the TTL in the export, or the input names a lease. The import keeps the lease, because its
   * owner may be renewing it.
   */
  readonly lease?: bigint | undefined;
}

interface PreviewOptions {
  /** Whether the keys may be read in transactions, which is faster. */
  readonly usesTxns: boolean;
  /** Gets each stored key that differs. */
  readonly keep: KeepValue;
  readonly onCompared: (done: number) => void;
}

// These findings are shared objects to save memory, because an export can have millions of keys.
const isNew: Finding = { kind: 'new', modRevision: 0n };
const isEqual: Finding = { kind: 'equal' };

/** Compares all keys with the store. Returns a finding for each, in the order of the export. */
export async function preview(
  store: Connection,
  entries: List<Entry>,
  { usesTxns, keep, onCompared }: PreviewOptions,
): Promise<Finding[]> {
  const { bounds } = store;
  const { kv, lease } = store.client;
  if (entries.length > MAX_TXN_OPS && (await isRangeEmpty(kv, bounds, entries))) {
    onCompared(entries.length);
    return Array.from({ length: entries.length }, () => isNew);
  }
  const findings: Finding[] = [];
  const ttls = new LeaseTtls((ID) => lease.leaseTimeToLive({ ID }, bounds()));
  const readTogether = (batch: readonly Entry[]): Promise<(KeyValue | undefined)[]> =>
    kv.txn({ success: batch.map(({ key }) => ({ request_range: { key } })) }, bounds()).then(
      ({ responses }) => responses.map((response) => response.response_range?.kvs[0]),
      // A full etcd 3.3 refuses even a transaction that only reads.
      (error: unknown) => (isNoSpace(error) ? readKeys(store, batch) : Promise.reject(error)),
    );
  await sendInBatches(entries, {
    sizeOf: ({ key, value }) => key.length + value.length,
    send: async (batch) => {
      const stored = await (usesTxns ? readTogether(batch) : readKeys(store, batch));
      await ttls.load(stored.map((pair) => pair?.lease ?? 0n));
      findings.push(...batch.map((entry, at) => findingOf(entry, stored[at], ttls, keep)));
      onCompared(findings.length);
    },
  });
  return findings;
}

/**
 * Whether the store is known to have no key from the lowest to the highest key of the export. That is the usual case,
 * and one read then replaces a read of each key.
 */
async function isRangeEmpty(kv: Client['kv'], bounds: () => CallBounds, entries: Iterable<Entry>): Promise<boolean> {
  let lowest: Uint8Array | undefined;
  let highest: Uint8Array = new Uint8Array(0);
  for (const { key } of entries) {
    if (lowest === undefined || compareBytes(key, lowest) < 0) lowest = key;
    if (compareBytes(key, highest) > 0) highest = key;
  }
  const request = { key: lowest ?? highest, range_end: Buffer.concat([highest, Uint8Array.of(0)]), count_only: true };
  // The user may be allowed to read each key, but not the whole range. The reads of the keys report any other error.
  return kv.range(request, bounds()).then(
    ({ count }) => count === 0n,
    () => false,
  );
}

function findingOf(
  { value, ttl, lease: wanted }: Entry,
  stored: KeyValue | undefined,
  ttls: LeaseTtls,
  keep: KeepValue,
): Finding {
  if (stored === undefined) return isNew;
  const { lease, mod_revision: modRevision } = stored;
  const differs = (keptLease?: bigint): Finding => ({
    kind: 'differs',
    modRevision,
    lease: keptLease,
    readCurrent: keep(stored),
  });
  if (wanted !== undefined) return lease === wanted && equalBytes(stored.value, value) ? isEqual : differs(lease);
  // A key whose lease expired during the export has EXPIRED_TTL, which matches any lease. No real lease has so short a
  // TTL, because the server raises short TTLs to its minimum.
  const hasSameTtl = lease === 0n ? ttl === undefined : ttl === EXPIRED_TTL || ttl === (ttls.of(lease) ?? 0n);
  if (!hasSameTtl) return differs();
  return equalBytes(stored.value, value) ? isEqual : differs(lease);
}
