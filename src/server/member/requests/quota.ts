import { DEFAULT_QUOTA_BYTES } from '../../../base/etcd/default-quota.ts';
import type { PutRequest, RequestOp, TxnRequest } from '../../../protocol/wire/index.ts';

/** etcd's estimates for the size of a lease and of a key's metadata. */
const LEASE_BYTES = 64;
const KEY_OVERHEAD_BYTES = 256;

/**
 * A rough upper bound on the bytes that a request adds to the database. The cost of a transaction includes its nested
 * transactions.
 */
export const putCost = ({ key, value }: PutRequest): number => KEY_OVERHEAD_BYTES + key.length + value.length;

export const leaseCost = LEASE_BYTES;

export function txnCost({ success, failure }: TxnRequest): number {
  return Math.max(opsCost(success), opsCost(failure));
}

function opsCost(ops: readonly RequestOp[]): number {
  let cost = 0;
  for (const { request_put, request_txn } of ops) {
    if (request_put) cost += putCost(request_put);
    else if (request_txn) cost += txnCost(request_txn);
  }
  return cost;
}

/** The limit on the size of the database. */
export class Quota {
  /** 0 if there is no limit. */
  readonly limitBytes: number;
  readonly #sizeBytes: () => number;

  /** @param configuredBytes 0 means the default, a negative value means no limit */
  constructor(configuredBytes: number, sizeBytes: () => number) {
    this.limitBytes = configuredBytes < 0 ? 0 : configuredBytes || DEFAULT_QUOTA_BYTES;
    this.#sizeBytes = sizeBytes;
  }

  /** Whether the database may grow by `cost` bytes. A cost of 0 is always allowed. */
  allows(cost: number): boolean {
    return cost === 0 || this.limitBytes === 0 || this.#sizeBytes() + cost < this.limitBytes;
  }
}
