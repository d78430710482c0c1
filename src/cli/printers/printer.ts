import type { Shape } from './shapes/struct.ts';
import type { JsonObject } from '../../base/index.ts';
import type { Decoder } from '../../kubernetes/index.ts';
import type { AlarmResolution } from '../../operations/alarms/report.ts';
import type { DefragReport } from '../../operations/defrag/report.ts';
import type { ReplacementReport } from '../../operations/replace-member/index.ts';
import type {
  KeyChange,
  KeyGroup,
  KvHash,
  RestoredMember,
  SnapshotStatus,
  Verification,
} from '../../offline/snapshot/index.ts';
import type { ListedGroup } from './listed-group.ts';
import type * as pb from '../../protocol/wire/index.ts';
import type { WatchUpdate } from '../../client/index.ts';
import type { ContextEntry } from '../contexts/entry.ts';
import type { DoctorReport } from '../../operations/doctor/index.ts';
import type { EndpointHashKv, EndpointHealth, EndpointStatus } from './endpoints.ts';
import type { ImportReport } from './import-report.ts';
import type { KeptSnapshot, SavedSnapshot } from '../../operations/backup/index.ts';
import type { RollbackReport } from './rollback.ts';
import type { Rows } from './rows.ts';
import type { StatusColumn } from './status-columns.ts';
import type { Usage } from '../../operations/usage/index.ts';

/**
 * Has one method per response. A format implements the methods that it supports. Other responses
 * fail with `<format> not supported as output format` before any request is sent.
 */
export interface Printer {
  get(response: pb.RangeResponse, options?: GetPrintOptions): void;
  put(response: pb.PutResponse): void;
  del(response: pb.DeleteRangeResponse): void;
  txn(response: pb.TxnResponse): void;
  watch(update: WatchUpdate): void;
  /** `get` and `watch` with values as what they are. */
  decodedGet(response: pb.RangeResponse, decode: Decoder, options?: GetPrintOptions & DecodedOptions): void;
  decodedWatch(update: WatchUpdate, decode: Decoder, options?: DecodedOptions): void;
  /** Prints the lines of each value that changed, for people on a terminal. */
  decodedChanges(update: WatchUpdate, decode: Decoder, now: Date): void;
  /** `snapshotDiff` with the lines of each value that changed. */
  decodedDiff(changes: readonly KeyChange[], decode: Decoder): void;
  /** Prints objects as kubectl takes them. */
  decodedManifests(objects: readonly JsonObject[]): void;

  leaseGrant(response: pb.LeaseGrantResponse): void;
  leaseRevoke(id: bigint, response: pb.LeaseRevokeResponse): void;
  leaseTimeToLive(response: pb.LeaseTimeToLiveResponse, withKeys: boolean): void;
  leaseList(response: pb.LeaseLeasesResponse): void;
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
  /** Prints the selected columns only. */
  endpointColumns(list: readonly EndpointStatus[], columns: readonly StatusColumn[]): void;
  endpointHashKv(list: readonly EndpointHashKv[]): void;
  doctor(report: DoctorReport): void;
  moveLeader(leader: bigint, target: bigint, response: pb.MoveLeaderResponse): void;
  alarm(response: pb.AlarmResponse): void;
  downgradeValidate(response: pb.DowngradeResponse): void;
  downgradeEnable(response: pb.DowngradeResponse): void;
  downgradeCancel(response: pb.DowngradeResponse): void;

  contextList(list: readonly ContextEntry[]): void;
  contextShow(entry: ContextEntry): void;

  snapshotSaved(saved: SavedSnapshot): void;
  snapshotFiles(list: readonly KeptSnapshot[]): void;
  snapshotStatus(status: SnapshotStatus): void;
  snapshotVerify(verification: Verification): void;
  report(report: Report): void;
  /** `nextSteps` are lines for people, which tell what is left to do. */
  snapshotRestore(restored: RestoredMember, nextSteps: readonly string[]): void;
  /** May be called several times with parts of the result. `table` prints one table per call. */
  snapshotDiff(changes: readonly KeyChange[]): void;
  /** May be called several times with parts of the result. */
  snapshotList(groups: readonly ListedGroup[]): void;
  /** May be called several times with parts of the result. */
  snapshotUsage(groups: readonly KeyGroup[]): void;
  /** Prints the hash of a file's history. `endpointHashKv` prints the hashes of members. */
  offlineHashKv(hash: KvHash): void;
  /** Prints how much space keys take. */
  usage(usage: Usage): void;

  /**
   * What a command did, where Go's etcdctl prints text in every format: so do simple, json, fields and protobuf.
   * table and yaml print `facts` instead, and nothing if there are none.
   */
  outcome(text: string, facts?: Facts): void;
  /** A line of a job of several steps, when the step is done. json, yaml and table print only the end. */
  line(text: string): void;
  /** The end of a defragmentation. Formats that have printed its lines only print what `--dry-run` would have done. */
  defrag(report: DefragReport): void;
  /** The end of `member replace`. Formats that have printed its lines only print what `--dry-run` would have done. */
  replacement(report: ReplacementReport): void;
  /** The end of `alarm resolve`. The others have printed its lines by then. */
  alarmResolution(resolution: AlarmResolution): void;
  /** The end of `import`. */
  imported(report: ImportReport): void;
  /** The text formats print the plan and the result with `line` instead. */
  rollback(report: RollbackReport): void;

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

/** Values by their names in YAML, such as `compacted_revision`. */
export type Facts = Readonly<Record<string, string | bigint | number | boolean | readonly string[]>>;

export interface DecodedOptions {
  /** Writes IDs as the format does without decoding, not in hexadecimal. */
  readonly hasDecimalIds?: boolean;
}

export interface GetPrintOptions {
  readonly valueOnly?: boolean;
  /** The response has no values, so that a table needs no column for them. */
  readonly keysOnly?: boolean;
}

export type PrinterMethod = keyof Printer;

/** The values of `--write-out`. All except yaml are also etcdctl's. */
export const formats = ['fields', 'json', 'protobuf', 'simple', 'table', 'yaml'] as const;
export type Format = (typeof formats)[number];

/** The options of a format's printer. */
export interface PrinterOptions {
  readonly out: Writer;
  /** stderr. `simple` prints unhealthy endpoints there. */
  readonly err: Writer;
  /** Whether `--hex` is set. */
  readonly hex: boolean;
  /** Whether `fields` prints the lines of etcdctl 3.4 and 3.5. */
  readonly isOldLayout?: boolean;
  /** Also without what 3.4 added. */
  readonly isLayout33?: boolean;
  /** The maximum width of a table, if the output is a terminal. */
  readonly columns: number | undefined;
  /** Colours for healthy and unhealthy states. If undefined, the output is plain text. */
  readonly paint?: { readonly out: Paint; readonly err: Paint };
}

/** Colours a text as a good, a doubtful or a bad state. */
export interface Paint {
  good(text: string): string;
  doubtful(text: string): string;
  bad(text: string): string;
}

/** The output of a printer. The printer does not modify a chunk after passing it to `write`. */
export interface Writer {
  write(chunk: string | Uint8Array): void;
}

/** The export of each format's module. Returns the methods that the format supports. */
export type PrinterFactory = (options: PrinterOptions) => Partial<Printer>;

/** A result that brings its own text, tree and table, so that other commands do not load the code that formats it. */
export interface Report {
  lines(): readonly string[];
  shape(): Shape;
  table(): Rows;
}
