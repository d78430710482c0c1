/**
 * shapes/: converts each response to the tree that json and yaml print (see Struct). Most responses
 * are printed as received. The others have the structure of etcd's Go client, which scripts depend
 * on.
 */
import type { Printer } from '../printer.ts';
import { alarmResolutionShape } from './alarm.ts';
import { defragShape } from './defrag.ts';
import { contextListShape, contextShape } from './context.ts';
import { doctorShape } from './doctor.ts';
import { hashKvListShape, healthListShape, statusListShape } from './endpoint.ts';
import { txnShape, watchShape } from './kv.ts';
import { importShape } from './import.ts';
import { grantShape, keepAliveShape, leasesShape, timeToLiveShape } from './lease.ts';
import { hexMembersShape, type MembersResponse } from './member.ts';
import { keptShape, savedShape } from './saved-snapshot.ts';
import {
  changeShape,
  groupShape,
  offlineHashShape,
  restoredShape,
  snapshotShape,
  verificationShape,
} from './snapshot.ts';
import { replacementShape } from './replacement.ts';
import { type Shape, Struct } from './struct.ts';
import { usageShape } from './usage.ts';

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
    snapshotSaved: (saved) => emit(savedShape(saved)),
    snapshotFiles: (list) => emit(keptShape(list)),
    snapshotStatus: (status) => emit(snapshotShape(status)),
    snapshotVerify: (verification) => emit(verificationShape(verification)),
    snapshotRestore: (restored) => emit(restoredShape(restored)),
    // Prints each item as its own line or document, because there can be any number of items.
    snapshotDiff: (changes) => changes.forEach((change) => emit(changeShape(change))),
    snapshotList: (groups) => groups.forEach((group) => emit(groupShape(group))),
    snapshotUsage: (groups) => groups.forEach((group) => emit(groupShape(group))),
    offlineHashKv: (hash) => emit(offlineHashShape(hash)),
    report: (report) => emit(report.shape()),
    line: () => undefined,
    defrag: (report) => emit(defragShape(report)),
    replacement: (report) => emit(replacementShape(report)),
    usage: (usage) => emit(usageShape(usage)),
    contextList: (list) => emit(contextListShape(list)),
    contextShow: (entry) => emit(contextShape(entry)),
    doctor: (report) => emit(doctorShape(report)),
    moveLeader: third,
    alarmResolution: (resolution) => emit(alarmResolutionShape(resolution)),
    rollback: (report) => emit(new Struct(Object.entries(report))),
    imported: (report) => emit(importShape(report)),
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
