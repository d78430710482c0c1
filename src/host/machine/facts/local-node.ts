/**
 * The types for the information that `doctor --local` reads on a member's node. Nothing here changes the node.
 */
import { type Advice, type ShellCommand } from '../../../base/index.ts';
import type { AccessProblem, StoredHistory } from '../../../offline/snapshot/index.ts';
import type { RenewalRequest } from '../../../ecosystem/distributions/index.ts';
import type { ConnectFailure, Reception } from '../../../client/inspect/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import type { DefinitionAdvice, RefusedSetting, Setting } from '../../../ecosystem/upgrade/index.ts';
import type { Difference } from './differences.ts';
import type { MemberSettings, PairFiles } from './settings.ts';
import type { Edits } from './edits.ts';

export interface ApiServer {
  /** The API server's `--etcd-servers`. */
  readonly servers: readonly string[];
  readonly pair: PairFiles | undefined;
  readonly caFile: string | undefined;
  /** Undefined if the API server is not running. */
  readonly startedAt: Date | undefined;
}

/** The client certificate that the kubelet's kubeconfig embeds or names. */
export interface KubeletCertificate {
  /** The path on the node of the file that has the certificate. */
  readonly path: string;
  readonly pem: Uint8Array;
  /** The newest certificate that the kubelet has obtained by rotation. */
  readonly rotatedPem: Uint8Array | undefined;
  /** The URL of the API server. */
  readonly server: string;
  /** When the kubeconfig was last written. */
  readonly changedMs: number;
  /** When the kubelet's process has started. Undefined if no such process is visible. */
  readonly startMs: number | undefined;
}

/** The cluster as one member knows it. */
export interface ClusterList {
  readonly clusterId: bigint;
  readonly members: readonly Member[];
}

export interface StoredMember {
  readonly kind: 'member';
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** When `snapshot restore` wrote the directory. Undefined if the files do not show a restore, or no longer do. */
  readonly restoredAt: Date | undefined;
}

export interface StoredList {
  readonly kind: 'list';
  readonly members: readonly Member[];
  /** Whether the member has learned of its own removal. */
  readonly isRemoved: boolean;
  /** Whether its log has its removal. A member often stops before it learns that this entry is committed. */
  readonly holdsRemoval?: boolean;
  /** The IDs of all members of whose removal it has learned, in hexadecimal. */
  readonly removedIds?: readonly string[];
  /** Whether the member's log and database have only the bootstrap entries of a new cluster. */
  readonly isBlank: boolean;
  /** The index of the last entry in the write-ahead log. */
  readonly lastIndex?: bigint;
}

export interface UnreadData {
  readonly kind: 'damaged' | 'denied';
  readonly error: string;
}

/**
 * `empty` means that there is no write-ahead log, so etcd would follow its `--initial-*` flags. With `hasRemains`, the
 * folder `member/wal` has other files, which etcd 3.3 takes for a log that it cannot open.
 */
export type StoredData = StoredMember | UnreadData | { readonly kind: 'empty'; readonly hasRemains?: true };

/** Files that take space, and that the member does not need. */
export interface SpaceUser {
  readonly kind: 'copy' | 'leftover' | 'output';
  readonly path: string;
  readonly bytes: number;
}

/** A file system with the member's database, its write-ahead log, or both. */
export interface Volume {
  readonly path: string;
  readonly totalBytes: number;
  /** The free space that is available to the member's user. */
  readonly freeBytes: number;
  readonly hasFreeInodes: boolean;
  /** Whether the file system is a tmpfs or a ramfs. */
  readonly isInMemory: boolean;
  /** 0 if the database is on another file system. */
  readonly databaseBytes: number;
  /** 0 if the write-ahead log is on another file system. */
  readonly walBytes: number;
  /** The files that the member does not need, the largest first. */
  spaceUsers(): readonly SpaceUser[];
}

export interface DataDirectory {
  readonly path: string;
  readonly walDir: string | undefined;
  read(): StoredData;
  /** Reads the member list from the whole log, which can take seconds. Asking a running member is faster. */
  readList(): StoredList | UnreadData;
  /**
   * If the database is too old to match the write-ahead log, returns its consistent index and the index at which the log
   * starts. Returns undefined if the two match or cannot be read. Reads the whole log.
   */
  databaseGap(): { readonly index: bigint | undefined; readonly start: bigint } | undefined;
  /**
   * If the database is ahead of the write-ahead log, returns its consistent index and the last index of the log.
   * @param reached an index that the log is known to have
   */
  databaseLead(reached: bigint): { readonly index: bigint; readonly lastIndex: bigint } | undefined;
  /** Reads the whole database and the whole log. Rejects if the files may not be read, or change meanwhile. */
  openHistory(): Promise<StoredHistory>;
  /** The files of the write-ahead log that the running member still needs, and that are not in their folder. */
  missingLogFiles?(): readonly string[];
  /** The cluster version in the database; undefined if it has none, or cannot be read. Reads the whole log. */
  clusterVersion(): string | undefined;
  /**
   * Returns the process that holds the file lock on the database, unless it is the member's own process or cannot be
   * seen.
   */
  lockHolder(): { readonly pid: number; readonly name: string } | undefined;
  /**
   * Returns the path of the `db.tmp` that a killed defragmentation has left, if there is such a file.
   * @throws FileError if an I/O error hides whether there is one
   */
  staleDefragCopy(): string | undefined;
  /** The file systems of the data. The list is empty if they cannot be examined. */
  volumes(): readonly Volume[];
  /** Undefined if the directory cannot be examined. */
  contents?(): DataContents | 'missing' | undefined;
  /** The alarms in the database, such as `NOSPACE`. Undefined if the database cannot be read. */
  alarms?(): readonly string[] | undefined;
  /** When the store was created from nothing. Undefined after a restore or a join, or if the log no longer shows it. */
  createdAt?(): Date | undefined;
  /** Undefined if the store cannot be read. */
  hasKeys?(): Promise<boolean | undefined>;
}

/** A store with keys that the member's next start does not use, and that belongs to no other member. */
export interface OtherStore {
  /** A data directory, or a folder `member` that was renamed. */
  readonly path: string;
  readonly memberDir: string;
  /** The path on the node, if the folder can serve as a data directory where it lies. */
  readonly dataDir: string | undefined;
  /** The size of the database, and when it was last written. */
  readonly bytes: number;
  readonly changedAt: Date;
  /** The `--wal-dir` that leads to its log. Undefined if `memberDir` has the log, or if the log was not found. */
  readonly walDir?: string | undefined;
  readonly isLogLost?: boolean;
  readonly memberId?: bigint | undefined;
  /** Whether etcd last ran on it, and has since returned to a store that was put in place earlier. */
  readonly isNewer?: boolean;
  /** The command that lets etcd's user write its files, if that user cannot. */
  readonly accessCommand?: ShellCommand | undefined;
}

/** `snapshot restore --replace` and doctor's own steps give this suffix to the data that they set aside. */
export const isSetAside = ({ path }: { readonly path: string }): boolean => /\.old-\d{8}T\d{6}Z$/.test(path);

/** The directories of a run, as etcd saw them. */
export type RunDirectories = Readonly<Record<'dataDir' | 'walDir', string | undefined>>;

/** `database` leads to the file that etcd uses now. Without `mountPoint`, that is not the file in the directory `path`. */
export type DiskFault = Readonly<{ path: string; database: string; mountPoint?: string; isManual?: boolean }>;

/** A socket that listens at one of the member's ports. */
export interface PortHolder {
  readonly host: string;
  readonly port: string;
  /** Undefined if this user cannot see the process. */
  readonly process:
    | {
        readonly pid: number;
        readonly name: string;
        readonly service: string | undefined;
        /** Whether the process runs the member, even if somebody has started it by hand. */
        readonly isMember: boolean;
        /** Whether the member's supervisor has started the process. */
        readonly isSupervised: boolean;
      }
    | undefined;
}

export interface DataContents {
  /** The largest part first. Files of one kind count together, as `member/snap/tmp*`. */
  readonly parts: readonly { readonly path: string; readonly bytes: number }[];
  /** The name or the ID of the directory's owner. */
  readonly owner: string;
  /** In octal digits. */
  readonly mode: string;
}

/** The network as the member sees it. */
export interface NodeNetwork {
  /** Returns the addresses of a host, or an empty list if it cannot be resolved. */
  resolve(host: string): Promise<readonly string[]>;
  /** Whether a program can listen at the address. */
  hasAddress(address: string): Promise<boolean>;
  /** The addresses of the node's interfaces, without loopback. */
  addresses(): readonly string[];
  /** The local address that connections to a host come from. */
  sourceAddress(host: string): Promise<string | undefined>;
  acceptsConnections(url: string): Promise<boolean>;
}

/** A step of a fix that stops or starts etcd. */
export interface ControlStep {
  readonly kind: 'stop' | 'start' | 'restart';
  readonly text: Advice;
}

/** A step of a fix that edits the member's definition. */
export interface EditStep {
  readonly kind: 'edit';
  readonly edits: Edits;
  /** A word in the new values, such as FILE, that the user has to replace. */
  readonly placeholder?: string;
  /** The instruction, or the heading of `list`. It is empty if nothing changes. */
  readonly text: Advice;
  /** The instructions for the single edits, if there are several. */
  readonly list?: readonly string[];
}

/**
 * Instructions for the user that fit the way in which the member is configured and started, such as by kubeadm or
 * systemd.
 */
export interface NodeAdvice {
  change(edits: Edits): EditStep;
  /** Returns undefined for a flag that etcd does not have. */
  readonly locate?: DefinitionAdvice['locate'];
  readonly stop: ControlStep;
  readonly start: ControlStep;
  readonly restart: ControlStep;
  /** The step that makes the supervisor read an edited definition, if it needs such a step. */
  readonly reload?: Advice;
  /** The member's distribution and data directory, for the advice on rejoining and on renewing certificates. */
  readonly installation?: RenewalRequest['local'];
}

/** The member's user, by name or ID, cannot open a file of the data or cannot create the data directory. */
export type WriteProblem = AccessProblem | { readonly user: string; readonly missingDir: string };

/** A setting in the member's manifest, unit or configuration file that no etcd release takes as it was meant. */
export type SettingMistake =
  /** `meant` is the flag with the most similar name. */
  | { readonly kind: 'unknown'; readonly setting: Setting; readonly meant: string | undefined }
  | { readonly kind: 'invalid'; readonly setting: Setting; readonly type: 'integer' | 'duration' | 'switch' | 'urls' }
  /** A TLS key outside its section of the configuration file. It is not among the member's `flags`. */
  | { readonly kind: 'misplaced'; readonly setting: Setting }
  | { readonly kind: 'second-command'; readonly file: string }
  /** The unit's working directory `folder` is missing at `path`. */
  | {
      readonly kind: 'missing-folder';
      readonly folder: string;
      readonly path: string;
      readonly owner: string | undefined;
    };

/** A limit of a cgroup that holds etcd's process back for much of the time. */
export type Throttling = {
  readonly cgroup: string;
  /** A number of CPUs, or of bytes. */
  readonly limit: number;
  /** The share of the periods in which the quota ran out, or of the last minute that was spent waiting for memory. */
  readonly percent: number;
} & ({ readonly kind: 'cpu' } | { readonly kind: 'memory' });

export interface ContainerAdvice {
  /** Says how a folder of the node is mounted into such a container. */
  readonly howToMount: string;
  /** Returns the command that copies a path of the container to the node, even while the container is stopped. */
  copyCommand(path: string, copy: string): ShellCommand;
}

export interface LocalNode {
  /**
   * The settings for the member's next start. They come from its manifest, unit or configuration file, or else from its
   * running process.
   */
  readonly settings: MemberSettings;
  /** The settings of the member's running process. Undefined if no process was found. */
  readonly process: MemberSettings | undefined;
  /** True if doctor can see the node's processes, and none of them is the member. */
  readonly isStopped: boolean;
  /**
   * Whether a program regenerates the settings at each start. The current settings then say little about the next
   * start.
   */
  readonly isGenerated: boolean;
  /** The URL at which the member listens for clients, if this process can reach it. */
  readonly clientUrl: string | undefined;
  readonly differences: readonly Difference[];
  /** The reason why the manifest, unit or configuration file of a running member cannot be read. */
  readonly definitionError: string | undefined;
  readonly refusedSettings: readonly RefusedSetting[];
  mistakes(): readonly SettingMistake[];
  /**
   * The data directory in the member's container, if it is outside every volume. Unless `isInUse`, that holds only for
   * the next start.
   */
  readonly unmountedData?: { readonly path: string; readonly isInUse: boolean } | undefined;
  /** Not set for a pod. */
  readonly container?: ContainerAdvice | undefined;
  /** The path of the running program, if another file has taken its place since the start. */
  readonly replacedProgram?: string | undefined;
  /** Further manifests of the member that the kubelet reads too. */
  readonly duplicates: readonly string[];
  /** Undefined if the settings do not show where the data directory is. */
  readonly data: DataDirectory | undefined;
  /** The data directory of the next start, if the member runs with other settings than its definition has. */
  readonly nextData?: DataDirectory | undefined;
  /** The likeliest store comes first. */
  otherStores?(lastRun: RunDirectories | undefined): Promise<readonly OtherStore[]>;
  diskFault?(): Promise<DiskFault | undefined>;
  /** The time of the node's oldest file that only a working API server can have caused. */
  kubernetesWorkedAt?(): Date | undefined;
  /** Undefined if this process is in another network than the member. */
  readonly network: NodeNetwork | undefined;
  /** Whether the member has a network of its own, as in a container. */
  readonly isIsolated?: boolean;
  /** Whether the member's container publishes one of its ports on the node. */
  isPublished?(port: string): boolean;
  readonly apiServer: ApiServer | undefined;
  /** The minor release of the node's API server, such as 16. */
  kubernetesRelease?(): number | undefined;
  /** Undefined unless kubeadm has set up the node, and the kubelet's files can be read. */
  kubeletCertificate?(): KubeletCertificate | undefined;
  /** The client certificates with which the distribution's own tools connect. */
  readonly toolPairs: readonly PairFiles[];
  readonly advice: NodeAdvice;
  /** The open file descriptors of the process, and their limit. Undefined if they cannot be seen. */
  openFiles(): { readonly open: number; readonly limit: number } | undefined;
  throttling?(): readonly Throttling[];
  /** Undefined if the sockets of the member's network cannot be seen. */
  portHolders?(ports: readonly string[]): readonly PortHolder[] | undefined;
  /** The image or the program that the definition runs. */
  readonly program?: string | undefined;
  /** The name or the ID of the user that runs etcd. */
  readonly user?: string | undefined;
  /** Returns the name of the variable that makes the member's process reach a peer URL through a proxy. */
  proxyVariable(url: string): string | undefined;
  /** @throws FileError */
  readFile(path: string): Uint8Array;
  /** The time at which the member's process started, if a file has been written since then. */
  startBeforeChange?(path: string): Date | undefined;
  /** Returns the name or ID of the member's user, if that user cannot read a file. */
  deniedReader(path: string): string | undefined;
  writeProblem(): WriteProblem | undefined;
  tryCertificate(url: string, pair: PairFiles): Promise<Reception>;
  /**
   * Requests the member list from a peer URL, using the member's peer certificate. Returns `locked` if a TLS server
   * listens there but the request fails with that certificate, and otherwise the reason why no connection was made, if it is known.
   */
  askPeer(url: string): Promise<ClusterList | 'locked' | ConnectFailure | undefined>;
}
