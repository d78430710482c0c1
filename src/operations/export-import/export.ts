import { hint, prefixRange } from '../../base/index.ts';
import type { SpoolOptions } from '../../base/files/spool.ts';
import { isCompacted, readPages } from '../../client/pages/pages.ts';
import { readAhead } from '../../client/pages/read-ahead.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { KeyValueReader } from '../../protocol/wire/key-value-reader.ts';
import type { PackedKeyValues } from '../../protocol/wire/packed-range.ts';
import { OperationError } from '../../base/operation-error.ts';
import { openKeyReader, type ReadDependencies } from '../keys/index.ts';
import { endLine, entryLines, headerLine, type TtlOf } from './format.ts';
import { EXPIRED_TTL, LeaseTtls } from './lease-ttls.ts';

/** Formats a page with decoded values. */
export type DecodedLines = (kvs: readonly KeyValue[], ttlOf: TtlOf) => Promise<string>;

interface ExportDependencies extends ReadDependencies {
  readonly write: (chunk: string | Uint8Array) => void;
  /** Resolves when `write` has room for more. */
  readonly ready?: () => Promise<void>;
  /** Holds the pages that arrive while leases are read. */
  readonly spool: SpoolOptions;
  /** Default: values as they are stored. */
  readonly decodedLines?: DecodedLines | undefined;
}

export interface ExportOptions {
  readonly prefix: Uint8Array;
  /** 0 means the latest. */
  readonly revision: bigint;
  /** Whether to export anyway, with a warning, if no member is proved to be up to date. */
  readonly allowStale?: boolean;
}

/**
 * Writes the keys of a prefix at one revision. If the export fails, the file's closing line is missing, so `import`
 * refuses the file.
 * @throws OperationError `not-current`, `compacted`, `stale-answer`; ClientError
 */
export const exportKeys = (dependencies: ExportDependencies, options: ExportOptions): Promise<void> =>
  writeKeys(dependencies, options).catch(explainCompaction);

export function explainCompaction(cause: unknown): never {
  if (!isCompacted(cause)) throw cause;
  throw new OperationError('compacted', 'the revision to export has been compacted', {
    details: [hint`the output is incomplete; export again, without --rev or with a later revision`],
    cause,
  });
}

async function writeKeys(
  dependencies: ExportDependencies,
  { prefix, revision, allowStale }: ExportOptions,
): Promise<void> {
  const { write, ready, spool, decodedLines, onProgress } = dependencies;
  const range = prefixRange(prefix);
  const reader = await openKeyReader(dependencies, range.key, allowStale);
  const read = await readPages(reader.range, { ...range, revision });
  const ttls = new LeaseTtls((ID) => reader.call(({ lease }, bounds) => lease.leaseTimeToLive({ ID }, bounds)));
  // If a key's lease expired during the export, give the key a short TTL so that it does not live forever. If the user
  // asked for a revision, the key gets no TTL, because users export old revisions to recover expired keys. The line
  // then has the ID of the lease, so that `import` does not make the key permanent by accident.
  const ttlOf: TtlOf = (lease) =>
    lease === 0n ? undefined : (ttls.of(lease) ?? (revision > 0n ? undefined : EXPIRED_TTL));
  const clusterId = read.header?.cluster_id ?? 0n;
  write(headerLine({ clusterId, revision: read.revision, keys: read.count, isDecoded: decodedLines !== undefined }));
  let done = 0;
  // While the output waits for its reader, further pages would only fill the memory.
  async function* pages(): AsyncGenerator<PackedKeyValues, undefined> {
    for await (const page of read.pages) {
      yield page;
      await ready?.();
    }
  }
  for await (const kvs of readAhead(pages(), spool)) {
    await ttls.load(leasesOf(kvs));
    if (decodedLines !== undefined) write(await decodedLines([...kvs], ttlOf));
    else for (const chunk of entryLines(kvs, ttlOf)) write(chunk);
    done += kvs.length;
    onProgress?.(done, Number(read.count));
    await ready?.();
  }
  write(endLine(BigInt(done)));
}

function leasesOf(kvs: PackedKeyValues): bigint[] {
  const pair = new KeyValueReader();
  const leases: bigint[] = [];
  for (let index = 0; index < kvs.length; index++) {
    kvs.read(index, pair);
    if (pair.hasLease) leases.push(pair.lease);
  }
  return leases;
}
