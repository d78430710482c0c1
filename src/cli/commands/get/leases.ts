/** etcd 3.7 answers a keys-only request from its index, which has no leases. This file reads the missing leases. */
import { compareBytes, type KeyRange, singleKey } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import { eachKey, keyAfter, readPages } from '../../../client/pages/pages.ts';
import { requestFailure } from '../../../operations/cluster/index.ts';
import type { Init, KeyValue, RangeRequest, RangeResponse } from '../../../protocol/wire/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import type { Context } from '../../program/context.ts';

export { ttlsForTable } from '../../command-parts/remaining-ttls.ts';

/** Up to this many keys are read one by one, because `--limit` or `--kind` may have picked them from a large range. */
const FEW_KEYS = 100;

const idOf = ({ key }: KeyValue): string => Buffer.from(key).toString('latin1');

/** Returns the response to a keys-only request with the lease of each key, as of the same revision. */
export async function withLeases(
  context: Context,
  request: Init<RangeRequest>,
  response: RangeResponse,
): Promise<RangeResponse> {
  const { header, kvs } = response;
  if (kvs.length === 0 || !(await mayLackLeases(context, response))) return response;
  const { kv } = await context.client();
  const at = { revision: request.revision || (header?.revision ?? 0n), serializable: request.serializable ?? false };
  const leases = new Map<string, bigint>();
  for (const range of rangesOf(kvs)) {
    const { pages } = await readPages((page) => kv.packedRange(page, context.freshBounds()), { ...range, ...at });
    for await (const pair of eachKey(pages)) if (pair.lease !== 0n) leases.set(idOf(pair), pair.lease);
  }
  return { ...response, kvs: kvs.map((pair) => ({ ...pair, lease: leases.get(idOf(pair)) ?? 0n })) };
}

async function mayLackLeases(context: Context, { header, kvs }: RangeResponse): Promise<boolean> {
  if (kvs.some(({ lease }) => lease !== 0n)) return false;
  const { maintenance } = await context.client();
  const status = await maintenance.status(context.freshBounds()).catch(requestFailure);
  if (status instanceof ClientError) return true;
  const isSameMember = status.header?.member_id === header?.member_id;
  return supports(status.version, isSameMember ? 'keysOnlyWithoutLeases' : 'peersWithKeysOnlyWithoutLeases');
}

function rangesOf(kvs: readonly KeyValue[]): KeyRange[] {
  const keys = kvs.map(({ key }) => key).sort(compareBytes);
  const [first, last] = [keys[0], keys.at(-1)];
  return first && last && keys.length > FEW_KEYS
    ? [{ key: first, range_end: keyAfter(last) }]
    : keys.map((key) => singleKey(key));
}
