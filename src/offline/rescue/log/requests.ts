import { decodeRequest, isStoreRequest } from '../../../server/member/offline.ts';
import { type ConfChangeV1, decodeConfChange } from '../../../server/raft/index.ts';
import type { Entry } from '../../../storage/wal/index.ts';
import { EntryType, type InternalRaftRequest, StoreRequest } from '../../../protocol/wire/disk.ts';
import type { Compare, DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from '../../../protocol/wire/index.ts';

/** A decoded entry of the log. */
export interface LogEntry {
  readonly index: bigint;
  readonly term: bigint;
  /** The field of the request, such as `put` or `lease_grant`; or `conf_change`, `noop`, `v2`, `unknown`. */
  readonly kind: string;
  readonly request?: InternalRaftRequest;
  /** The bytes that `request` was decoded from, unless they are in the form of the v2 API. */
  readonly data?: Uint8Array | undefined;
  readonly change?: ConfChangeV1;
  readonly v2?: StoreRequest;
}

/**
 * The first byte of a request for the v2 store: the protobuf tag of its ID field. A v3 request usually starts with the
 * tag of a different field.
 */
const V2_ID_TAG = 0x08;

export function decodeLogEntry({ type, index, term, data }: Entry): LogEntry {
  if (data.length === 0) return { index, term, kind: 'noop' };
  try {
    if (type !== EntryType.NORMAL) {
      const change = decodeConfChange({ type: 'EntryConfChange', data });
      return change && 'nodeId' in change
        ? { index, term, kind: 'conf_change', change }
        : { index, term, kind: 'unknown' };
    }
    const request = decodeRequest(data);
    const kind = kindOf(request);
    const isV3 = request.header !== undefined || data[0] !== V2_ID_TAG || kind?.startsWith('cluster_');
    if (kind !== undefined && isV3)
      return { index, term, kind, request, data: isStoreRequest(data) ? undefined : data };
  } catch {
    // The entry's checksum is correct, so the entry is not damaged. It has a format that our decoders do not know.
  }
  if (type !== EntryType.NORMAL || data[0] !== V2_ID_TAG) return { index, term, kind: 'unknown' };
  try {
    return { index, term, kind: 'v2', v2: StoreRequest.decode(data) };
  } catch {
    return { index, term, kind: 'v2' };
  }
}

function kindOf(request: InternalRaftRequest): string | undefined {
  if (request.put) return 'put';
  if (request.txn) return 'txn';
  return Object.entries(request).find(([field, content]) => typeof content === 'object' && field !== 'header')?.[0];
}

/** The key operations of a request, from both branches of all its transactions. */
export interface Operations {
  readonly puts: PutRequest[];
  readonly deletes: DeleteRangeRequest[];
  readonly compares: Compare[];
}

export function operationsOf({ request }: LogEntry): Operations {
  const found: Operations = { puts: [], deletes: [], compares: [] };
  const add = (put?: PutRequest, deletion?: DeleteRangeRequest, txn?: TxnRequest): void => {
    if (put) found.puts.push(put);
    if (deletion) found.deletes.push(deletion);
    if (!txn) return;
    for (const compare of txn.compare) found.compares.push(compare);
    for (const op of txn.success.concat(txn.failure)) add(op.request_put, op.request_delete_range, op.request_txn);
  };
  add(request?.put, request?.delete_range, request?.txn);
  return found;
}

/** The keys that an entry writes, and the first key of each range that it deletes. */
export function keysOf(entry: LogEntry): Uint8Array[] {
  const { puts, deletes } = operationsOf(entry);
  return [...puts, ...deletes].map(({ key }) => Buffer.from(key));
}

/** Whether an entry can change keys, leases, users, roles or members. */
export function changesData(entry: LogEntry): boolean {
  const { puts, deletes } = operationsOf(entry);
  if (puts.length + deletes.length > 0) return true;
  return (
    /^(lease_(grant|revoke)|conf_change|unknown|auth_)/.test(entry.kind) && !/_(get|list|status)$/.test(entry.kind)
  );
}

/** Converts an entry's put, deletion or transaction to a list of transaction operations. */
export const requestOps = ({ request }: LogEntry): RequestOp[] => [
  { request_put: request?.put, request_delete_range: request?.delete_range, request_txn: request?.txn },
];
