import type { CallBounds, Client } from '../../client/index.ts';
import { readPages } from '../../client/pages.ts';
import type { KeyValue, ResponseHeader } from '../../wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { pickCurrentMember } from '../cluster/index.ts';

export interface KeyRange {
  readonly key: Uint8Array;
  readonly range_end: Uint8Array;
}

/** One current member. All requests go to it, so that its revisions and its version apply to them. */
export interface Store {
  readonly client: Client;
  /** Of a linearizable read at the start. */
  readonly header: ResponseHeader | undefined;
  readonly revision: bigint;
  /** Undefined if the user may not read the member's status. */
  readonly version: string | undefined;
  readonly warnings: readonly string[];
  readonly bounds: () => CallBounds;
  /** Yields the keys of a range at a revision, in pages. */
  readonly pagesAt: (range: KeyRange, revision: bigint) => AsyncIterable<readonly KeyValue[]>;
}

/** @throws ClientError without a quorum, or if the user may not read the range */
export async function connectCurrent(access: ClusterAccess, { key }: KeyRange, signal?: AbortSignal): Promise<Store> {
  const { endpoint, status, warnings } = await pickCurrentMember(access, { signal, key });
  const client = await access.connect({ endpoints: [endpoint] });
  const bounds = (): CallBounds => ({ ...access.freshBounds(), ...(signal && { signal }) });
  const { header } = await client.kv.range({ key, count_only: true }, bounds());
  async function* pagesAt(range: KeyRange, revision: bigint): AsyncGenerator<readonly KeyValue[]> {
    yield* (await readPages((request) => client.kv.range(request, bounds()), { ...range, revision })).pages;
  }
  return { client, header, revision: header?.revision ?? 0n, version: status?.version, warnings, bounds, pagesAt };
}
