import { NO_BYTES } from '../../../base/index.ts';
import { type Condition, requireCondition, writeIf } from '../../../operations/key-edits/index.ts';
import type { Init, KeyValue, PutRequest, PutResponse } from '../../../protocol/wire/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { orConditionFalse } from '../../command-parts/conditions.ts';
import { showUndo, wordsFor } from '../../command-parts/undo-hint.ts';
import { commandError } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';
import { putWithTtl } from './with-ttl.ts';

interface Options {
  /** Undefined only for a dry run. */
  readonly condition: Condition | undefined;
  /** The command line gives the key no other lease. */
  readonly keepsLease: boolean;
  readonly ttlSeconds: number;
  readonly dryRun: boolean;
}

/** Runs a put that has to read its key first: a put with a condition, or a dry run. */
export async function putAfterReading(context: Context, request: Init<PutRequest>, options: Options): Promise<void> {
  const { condition = {}, keepsLease, ttlSeconds } = options;
  const { key = NO_BYTES, value = NO_BYTES, lease = 0n } = request;
  const access = clusterAccess(context);
  const responseOf = ({ header, kv }: Awaited<ReturnType<typeof writeIf>>): PutResponse => ({
    header,
    prev_kv: request.prev_kv ? kv : undefined,
  });
  const contentFor = (current: KeyValue | undefined, newLease?: bigint) => {
    // etcd gives the same answer to a put without a condition.
    if (current === undefined && (request.ignore_value || request.ignore_lease))
      throw commandError('etcdserver: key not found');
    return {
      value: current && request.ignore_value ? current.value : value,
      lease: newLease ?? (current && keepsLease ? current.lease : lease),
    };
  };
  if (options.dryRun) {
    const read = await orConditionFalse(requireCondition(access, key, condition));
    contentFor(read.kv);
    context.print.put(responseOf(read));
    return context.inform('nothing was written (--dry-run)');
  }
  const put = async (newLease?: bigint): Promise<PutResponse> => {
    const change = { key, contentFor: (kv?: KeyValue) => contentFor(kv, newLease), hasOwnLease: ttlSeconds > 0 };
    return responseOf(await orConditionFalse(writeIf(access, change, condition)));
  };
  const response = await (ttlSeconds > 0 ? putWithTtl(context, ttlSeconds, put, { isGuarded: true }) : put());
  if (ttlSeconds === 0) context.print.put(response);
  if (response.header) showUndo(context, [response.header.revision], wordsFor(key, false));
}
