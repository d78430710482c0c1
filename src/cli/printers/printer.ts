import type { PrinterOptions } from './options.ts';
import type { Facts, Report } from './report.ts';
import type { Decoder } from '../../ecosystem/kubernetes/index.ts';
import type { KeyChange, KvHash, SnapshotStatus } from '../../offline/snapshot/index.ts';
import type * as pb from '../../protocol/wire/index.ts';
import type { WatchUpdate } from '../../client/index.ts';
import type { EndpointHashKv, EndpointHealth, EndpointStatus } from './endpoints.ts';
import type { Sequence } from './sequence.ts';
import type { StatusColumn } from './status-columns.ts';

/** An update of a watch. `history` prints a whole history as one update, whose events it reads from a temporary file. */
export type PrintedUpdate = Omit<WatchUpdate, 'events'> & { readonly events: Sequence<PrintedEvent> };

/** `history` adds the field manager that has changed a Kubernetes object. */
export type PrintedEvent = pb.Event & { readonly manager?: string | undefined };

/** The seconds that leases have left, by their IDs. An expired lease has -1. */
export type RemainingTtls = ReadonlyMap<bigint, bigint>;

/**
 * Has one method per response that Go's tools print. A format implements the methods that it supports. Other responses
 * fail with `<format> not supported as output format` before any request is sent.
 */
export interface Printer {
  get(response: pb.RangeResponse, options?: GetPrintOptions): void;
  put(response: pb.PutResponse): void;
  del(response: pb.DeleteRangeResponse): void;
  txn(response: pb.TxnResponse): void;
  watch(update: PrintedUpdate): void;
  /** Like `get` and `watch`, but with decoded values. */
  decodedGet(response: pb.RangeResponse, decode: Decoder, options?: GetPrintOptions & DecodedOptions): void;
  decodedWatch(update: PrintedUpdate, decode: Decoder, options?: DecodedOptions): void;
  /** Prints the changed lines of each value, for a terminal. */
  decodedChanges(update: WatchUpdate, decode: Decoder, now: Date, isFromRead?: boolean): void;
  /** `snapshot diff` with the lines of each value that changed. */
  decodedDiff(changes: readonly KeyChange[], decode: Decoder): void;
  /** Prints Kubernetes objects as manifests for kubectl. `manifestText` makes the text of each. */
  decodedManifests(objects: Iterable<Uint8Array>): void;

  leaseGrant(response: pb.LeaseGrantResponse): void;
  leaseRevoke(id: bigint, response: pb.LeaseRevokeResponse): void;
  leaseTimeToLive(response: pb.LeaseTimeToLiveResponse, withKeys: boolean): void;
  leaseList(response: pb.LeaseLeasesResponse, ttls?: RemainingTtls): void;
  leaseKeepAlive(response: pb.LeaseKeepAliveResponse): void;

  /**
   * `peerUrls` is the value of `--peer-urls`, which `simple` prints as typed. If undefined, it
   * prints the member's URLs.
   */
  memberAdd(response: pb.MemberAddResponse, name: string, peerUrls?: string): void;
  memberRemove(id: bigint, response: pb.MemberRemoveResponse): void;
  memberUpdate(id: bigint, response: pb.MemberUpdateResponse): void;
  memberPromote(id: bigint, response: pb.MemberPromoteResponse): void;
  memberList(response: pb.MemberListResponse): void;

  endpointHealth(list: readonly EndpointHealth[]): void;
  endpointStatus(list: readonly EndpointStatus[]): void;
  /** Prints the short table for a person. Only the format `table` has it. */
  shortStatus(list: readonly EndpointStatus[]): void;
  /** Prints the selected columns only. */
  endpointColumns(list: readonly EndpointStatus[], columns: readonly StatusColumn[]): void;
  endpointHashKv(list: readonly EndpointHashKv[]): void;
  moveLeader(leader: bigint, target: bigint, response: pb.MoveLeaderResponse): void;
  alarm(response: pb.AlarmResponse): void;
  downgradeValidate(response: pb.DowngradeResponse): void;
  downgradeEnable(response: pb.DowngradeResponse): void;
  downgradeCancel(response: pb.DowngradeResponse): void;

  snapshotStatus(status: SnapshotStatus): void;
  /** Prints the hash of a file's history. `endpointHashKv` prints the hashes of members. */
  offlineHashKv(hash: KvHash): void;

  /**
   * Prints a result that Go's etcdctl prints as plain text in every format. Our `simple`, `json`, `fields` and
   * `protobuf` formats also print `text`. `table` and `yaml` print `facts` instead, or nothing if there are no facts.
   */
  outcome(text: string, facts?: Facts): void;
  /**
   * Prints a progress line when one step of a multi-step command is done. json, yaml and table print only the final
   * report.
   */
  line(text: string): void;
  /** The result of a command that Go's tools lack. */
  report(report: Report): void;

  authStatus(response: pb.AuthStatusResponse): void;
  userAdd(user: string, response: pb.AuthUserAddResponse): void;
  userGet(user: string, response: pb.AuthUserGetResponse): void;
  userList(response: pb.AuthUserListResponse): void;
  userDelete(user: string, response: pb.AuthUserDeleteResponse): void;
  userChangePassword(response: pb.AuthUserChangePasswordResponse): void;
  userGrantRole(user: string, role: string, response: pb.AuthUserGrantRoleResponse): void;
  userRevokeRole(user: string, role: string, response: pb.AuthUserRevokeRoleResponse): void;
  roleAdd(role: string, response: pb.AuthRoleAddResponse): void;
  roleGet(role: string, response: pb.AuthRoleGetResponse): void;
  roleList(response: pb.AuthRoleListResponse): void;
  roleDelete(role: string, response: pb.AuthRoleDeleteResponse): void;
  roleGrantPermission(role: string, response: pb.AuthRoleGrantPermissionResponse): void;
  /**
   * `key` and `rangeEnd` are encoded with `rawText`, because a prefix's range end may not be valid
   * UTF-8, e.g. for `¿`.
   */
  roleRevokePermission(
    role: string,
    key: string,
    rangeEnd: string,
    response: pb.AuthRoleRevokePermissionResponse,
  ): void;
}

export interface DecodedOptions {
  /**
   * True if the response is decoded without `--decode`, because it contains a Kubernetes object. Its header, IDs and
   * binary data are then written as in any other response.
   */
  readonly isImplicit?: boolean;
}

export interface GetPrintOptions {
  readonly valueOnly?: boolean;
  /** The response has no values, so that a table needs no column for them. */
  readonly keysOnly?: boolean;
  /** The response has only the number of keys. */
  readonly countOnly?: boolean;
  /** If set, a table has a column with the time that each key has left. */
  readonly ttls?: RemainingTtls | undefined;
}

/**
 * A printer method or feature that a command needs. A command that lists `report` supports the formats simple, json,
 * yaml and table. If it also lists `fields`, it supports the fields format. If it also lists `line`, the fields and
 * protobuf formats print the report's text. If it lists `colours`, the report receives `paint` and its output is not
 * escaped.
 */
export type PrinterMethod = keyof Printer | 'fields' | 'colours';

/** The values of `--write-out`. All except yaml are also etcdctl's. */
export const formats = ['fields', 'json', 'protobuf', 'simple', 'table', 'yaml'] as const;

/** Only the commands that define `metrics` have this format, so the messages and the help of Go's commands omit it. */
export const METRICS_FORMAT = 'prometheus';

export type Format = (typeof formats)[number] | typeof METRICS_FORMAT;

/** The export of each format's module. Returns the methods that the format supports. */
export type PrinterFactory = (options: PrinterOptions) => Partial<Printer>;
