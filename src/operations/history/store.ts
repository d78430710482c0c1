import type { KeyRange, Warning } from '../../base/index.ts';
import type { CallBounds, Client } from '../../client/index.ts';
import { type PageSize, readPages, usualSize } from '../../client/pages/pages.ts';
import type { KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { ignoreDenial, type MemberStatus, readStatus } from '../cluster/index.ts';
import { KeyReader } from '../keys/index.ts';

/** A cluster's keys at the revision of one linearizable read. */
export interface Store {
  /**
   * Use this client only for writes and streams. For reads use `range`, which detects if a proxy has picked a member
   * that lacks data.
   */
  readonly client: Client;
  /** The header of the linearizable read that was made at the start. */
  readonly header: ResponseHeader | undefined;
  readonly revision: bigint;
  /** Returns a member's etcd version. It is known only for the member that sent its status. */
  readonly versionOf: (memberId: bigint) => string | undefined;
  /** The size of the member's database without its free pages. Undefined if the user may not read the status. */
  readonly usedBytes: number | undefined;
  readonly warnings: readonly Warning[];
  readonly requestTimeoutMs: number;
  readonly bounds: () => CallBounds;
  /** Reads from a member that has reached `revision`. */
  readonly range: KeyReader['range'];
  /** Yields the keys of a range at a revision, in pages of at most `maxKeys` keys. */
  readonly pagesAt: (range: KeyRange, revision: bigint, maxKeys?: number) => AsyncIterable<readonly KeyValue[]>;
  /** Returns the same cluster at its current revision. */
  readonly latest: () => Promise<Store>;
  /** Picks a member again, and returns its client. */
  readonly reconnect: () => Promise<Client>;
}

/** @throws ClientError without a quorum, or if the user may not read the range */
export async function connectCurrent(access: ClusterAccess, range: KeyRange, signal?: AbortSignal): Promise<Store> {
  const { key } = range;
  const warnings: Warning[] = [];
  const onWarning = (each: Warning): void => {
    if (!warnings.some(({ text }) => text === each.text)) warnings.push(each);
  };
  const reader = await KeyReader.open({ access, signal, onWarning }, key);
  const { status } = await reader.requireLinearizable(key);
  reader.source.warnings.forEach(onWarning);
  return { ...storeOf(reader, access, status, warnings), latest: () => connectCurrent(access, range, signal) };
}

/** Like `connectCurrent`, but opens no connection. It is for commands that run for days. */
export async function storeOn(
  client: Client,
  access: ClusterAccess,
  range: KeyRange,
  signal?: AbortSignal,
): Promise<Store> {
  const reader = await KeyReader.on(client, { access, signal, onWarning: () => undefined }, range.key);
  const status = await readStatus(client, reader.bounds()).catch(ignoreDenial);
  return { ...storeOf(reader, access, status, []), latest: () => storeOn(client, access, range, signal) };
}

export const pageSizeOf = (maxKeys = Infinity): PageSize => ({ ...usualSize, keys: Math.min(maxKeys, usualSize.keys) });

function storeOf(
  reader: KeyReader,
  access: ClusterAccess,
  status: MemberStatus | undefined,
  warnings: readonly Warning[],
): Omit<Store, 'latest'> {
  const { client, header } = reader.source;
  async function* pagesAt(range: KeyRange, revision: bigint, maxKeys?: number): AsyncGenerator<readonly KeyValue[]> {
    for await (const page of (await readPages(reader.range, { ...range, revision }, pageSizeOf(maxKeys))).pages)
      yield [...page];
  }
  return {
    client,
    header,
    revision: header?.revision ?? 0n,
    versionOf: (memberId) => (memberId === (status?.header?.member_id ?? 0n) ? status?.version : undefined),
    // etcd 3.3 sends only the size of the file.
    usedBytes: status && Number(status.dbSizeInUse ?? status.dbSize),
    warnings,
    requestTimeoutMs: access.requestTimeoutMs,
    bounds: () => reader.bounds(),
    range: reader.range,
    pagesAt,
    reconnect: () => reader.reconnect(),
  };
}
