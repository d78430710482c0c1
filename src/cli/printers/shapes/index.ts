/**
 * shapes/: converts each response to the tree that json and yaml print (see Struct). Most responses
 * are printed as received. The others have the structure of etcd's Go client, which scripts depend
 * on.
 */
import type { Printer } from '../printer.ts';
import { hashKvListShape, healthListShape, statusListShape } from './endpoint.ts';
import { txnShape, watchShape } from './kv.ts';
import { grantShape, keepAliveShape, leasesShape, timeToLiveShape } from './lease.ts';
import { hexMembersShape, type MembersResponse } from './member.ts';
import { type Shape, structOf } from './struct.ts';

/** Responses that are not printed as trees, or not by both formats. */
type Special = 'endpointColumns' | 'outcome' | `decoded${string}`;

export { isZero, type Shape, Struct } from './struct.ts';

/**
 * Creates a printer that passes each response to `emit` as a tree.
 * @param hexMembers whether to format the IDs in member responses as hexadecimal strings
 */
export function shapePrinter(emit: (shape: Shape) => void, hexMembers: boolean): Omit<Printer, Special> {
  const members = (response: MembersResponse): void => emit(hexMembers ? hexMembersShape(response) : response);
  // Only the `simple` format uses the arguments before the response.
  const second = (_name: unknown, response: object): void => emit(response);
  const third = (_name: unknown, _other: unknown, response: object): void => emit(response);
  return {
    get: (response) => emit(response),
    put: emit,
    del: emit,
    txn: (response) => emit(txnShape(response)),
    watch: (update) => emit(watchShape(update)),
    leaseGrant: (response) => emit(grantShape(response)),
    leaseRevoke: second,
    leaseTimeToLive: (response) => emit(timeToLiveShape(response)),
    leaseList: (response) => emit(leasesShape(response)),
    leaseKeepAlive: (response) => emit(keepAliveShape(response)),
    memberAdd: (response) => members(response),
    memberRemove: (_id, response) => members(response),
    memberUpdate: (_id, response) => members(response),
    memberPromote: (_id, response) => members(response),
    memberList: (response) => members(response),
    endpointHealth: (list) => emit(healthListShape(list)),
    endpointStatus: (list) => emit(statusListShape(list)),
    endpointHashKv: (list) => emit(hashKvListShape(list)),
    snapshotStatus: ({ hash, revision, liveKeys, totalSize, version }) =>
      emit(structOf({ hash, revision, totalKey: liveKeys, totalSize, version })),
    offlineHashKv: ({ hash, hashRevision, compactRevision }) => emit(structOf({ hash, hashRevision, compactRevision })),
    report: (report) => {
      const shape = report.shape();
      for (const document of isIterator(shape) ? shape : [shape]) emit(document);
    },
    line: () => undefined,
    moveLeader: third,
    alarm: emit,
    downgradeValidate: emit,
    downgradeEnable: emit,
    downgradeCancel: emit,
    authStatus: emit,
    userAdd: second,
    userGet: second,
    userList: emit,
    userDelete: second,
    userChangePassword: emit,
    userGrantRole: third,
    userRevokeRole: third,
    roleAdd: second,
    roleGet: second,
    roleList: emit,
    roleDelete: second,
    roleGrantPermission: second,
    roleRevokePermission: (_role, _key, _rangeEnd, response) => emit(response),
  };
}

const isIterator = (shape: Shape): shape is IterableIterator<Shape> =>
  typeof shape === 'object' && shape !== null && 'next' in shape && Symbol.iterator in shape;
