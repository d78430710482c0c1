import { type EtcdError, etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import type { WatchCreateRequest } from '../../../protocol/wire/index.ts';
import type { Watcher } from './watcher.ts';

const RANGE_IS_EMPTY = 'mvcc: watcher range is empty';
const ID_IS_TAKEN = 'mvcc: duplicate watch ID provided on the WatchStream';

/** The names of the gRPC status codes with which auth rejects a watch. */
const CODE_NAMES: ReadonlyMap<number, string> = new Map([
  [3, 'InvalidArgument'],
  [7, 'PermissionDenied'],
  [16, 'Unauthenticated'],
]);

export interface WatchCheck {
  /** Whether another watcher of the stream has this id. */
  readonly isTaken: boolean;
  denial(): EtcdError | undefined;
}

/** Returns etcd's message if a watcher must be rejected, or undefined. Only the first problem is reported. */
export function watchRefusal(watcher: Watcher, request: WatchCreateRequest, check: WatchCheck): string | undefined {
  if (request.start_revision < 0n) return etcdErrors.compacted().message;
  const denial = check.denial();
  if (denial !== undefined) return denialText(denial);
  if (watcher.isEmpty) return RANGE_IS_EMPTY;
  return check.isTaken ? ID_IS_TAKEN : undefined;
}

/** Formats an error as Go prints a gRPC error. Any other status code is reported as a missing permission. */
function denialText(denial: EtcdError): string {
  const { code, message } = CODE_NAMES.has(denial.code) ? denial : etcdErrors.permissionDenied();
  return `rpc error: code = ${CODE_NAMES.get(code)} desc = ${message}`;
}
