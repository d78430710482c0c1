import { type LockRequest, type LockResponse } from '../../../protocol/wire/index.ts';
import { GrpcError, StatusCode } from '../../../protocol/grpc/index.ts';
import type { Caller, MemberApi } from '../../member/index.ts';
import { lock } from '../../../protocol/wire/services/lock.ts';
import type { Registrar } from '../registrar.ts';
import { afterwards } from '../rpc-caller.ts';
import { asUnknown, WaitQueue } from './wait-queue.ts';
import { deleteOp, ifCreatedAt, putOp, rangeOf, rangeOp } from './requests.ts';

/**
 * The lock service. It uses etcd's key format: NAME/LEASE, with the lease id in hexadecimal. Its locks are therefore
 * compatible with the locks that clients implement themselves.
 */
export function serveLock(routes: Registrar, member: MemberApi): void {
  routes.unary(lock.lock, (request, caller) => acquire(member, caller, request));
  routes.unary(lock.unlock, async ({ key }, caller) => {
    const { header } = await asUnknown(
      member.kv.deleteRange({ key, range_end: new Uint8Array(), prev_kv: false }, caller),
    );
    return { header };
  });
}

async function acquire(member: MemberApi, caller: Caller, wanted: LockRequest): Promise<LockResponse> {
  const queue = WaitQueue.of(member, caller, wanted.name);
  const lease = await queue.leaseOr(wanted.lease);
  const key = queue.keyOf(lease);
  const { header, succeeded, responses } = await queue.txn(
    ifCreatedAt(key, 0n, {
      success: [putOp(key, new Uint8Array(), lease), rangeOp(queue.oldest())],
      failure: [rangeOp(rangeOf(key)), rangeOp(queue.oldest())],
    }),
  );
  const createdAt = succeeded ? header?.revision : responses[0]?.response_range?.kvs[0]?.create_revision;
  const revision = createdAt ?? 0n;
  const owner = responses[1]?.response_range?.kvs[0];
  if (owner === undefined || owner.create_revision === revision) return { header, key };
  try {
    await queue.waitForOlder(revision - 1n);
    const mine = await queue.range(rangeOf(key));
    // The caller's lock key is missing if its lease expired while the caller was waiting for the lock.
    if (mine.kvs.length === 0) throw expired();
    return { header: mine.header, key };
  } catch (error) {
    await withdraw(member, afterwards(caller), key, revision);
    throw error;
  }
}

/**
 * Deletes the key of a failed attempt to lock, because the key would block later attempts. Errors of the deletion are
 * ignored, so that the client gets the error that made the attempt fail.
 */
async function withdraw(member: MemberApi, caller: Caller, key: Uint8Array, revision: bigint): Promise<void> {
  const request = ifCreatedAt(key, revision, { success: [deleteOp(key)] });
  await member.kv.txn(request, caller).catch(() => undefined);
}

const expired = (): GrpcError => new GrpcError(StatusCode.Unknown, 'mutex: session is expired');
