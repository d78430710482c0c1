/** The shape of the record that holds everything we know about one distribution. */
import { type Advice } from '../../base/index.ts';

export interface DistributionRecord {
  /** The name in messages. */
  readonly title: string;
  readonly signs: Signs;
  /** The distribution's own service, if it starts etcd. Undefined if etcd has a unit or static pod of its own. */
  readonly service?: Service;
  /** How to stop and start etcd, if neither a systemd unit nor a static pod of etcd controls it. */
  readonly controls?: { readonly stop: string; readonly start: string; readonly restart: string };
  /** Whether the distribution adds and removes members itself, so that doing it by hand would conflict with it. */
  readonly managesMembers: boolean;
  /** Whether a node runs several clusters, and a member's name shows its cluster, as `etcd-events-a` does. */
  readonly hasPurposeInName?: boolean;
  /** The variable in etcd's environment that lists the endpoints of all members. */
  readonly endpointsVariable?: string;
  /** Whether its image removes root's password from etcd's environment, so that only a shell in the container has it. */
  readonly hidesPassword?: boolean;
  /** Set if the distribution has an image that starts etcd through scripts, and is also used without Kubernetes. */
  readonly image?: ImageScripts;
  /** Undefined if no program generates the member's manifest, unit or configuration file. */
  readonly settings?: GeneratedSettings;
  readonly certificates?: Certificates;
  /** Undefined if `etcdctl snapshot restore` is the way to restore. */
  readonly restore?: OwnRestore;
  /** Where etcd's own log is, with the most likely place first. `--log-outputs` can name other places. */
  readonly log: readonly LogPlace[];
  /** The log of the distribution's service, if it is not the place of etcd's log. It tells why etcd never started. */
  readonly serviceLog?: readonly LogPlace[];
}

/** The signs by which a distribution is recognized. Any single sign is enough. */
export interface Signs {
  /** An environment variable of etcd's process. */
  readonly variable?: string;
  /** Matches the value of `--data-dir`. */
  readonly dataDir?: RegExp;
  /** Matches the value of `--cert-file`. */
  readonly certFile?: RegExp;
  /** Matches a line that its own programs log. In the journal, the line begins with the program's name. */
  readonly logLine?: RegExp;
  /** The file name of etcd's static pod. It counts only if the manifest's content shows no distribution. */
  readonly manifestName?: string;
  /** The files with etcd's settings, and the systemd units that read them. */
  readonly settingsFiles?: readonly { readonly unit: string; readonly path: string }[];
  /** Recognizes the data directory when only its path on the node is known. */
  readonly dataOnNode?: {
    /** The first capture group is the folder that `marker` is relative to. */
    readonly path: RegExp;
    /** A file that must also exist, for distributions whose data directory has a common name. */
    readonly marker?: string;
  };
}

export interface Service {
  /** The name of the systemd unit, without `.service`. */
  readonly unit: string;
  /** Whether etcd runs inside the service's process, so that the node has no etcd process. */
  readonly embedsEtcd?: boolean;
  /** The command that stops etcd, if etcd keeps running when the unit stops. It also stops the node's other pods. */
  readonly killAll?: (dataDir: string | undefined) => string;
}

/** Where to configure etcd in a distribution that regenerates the member's settings and so undoes manual edits. */
export interface GeneratedSettings {
  /** Where flags are configured. */
  readonly flags: string;
  /** Where environment variables are configured, if that differs from the place for flags. */
  readonly variables?: string;
  /** Where the etcd version is configured. Undefined if the distribution's own version determines it. */
  readonly release?: string;
  /**
   * When the definition is generated again. A manual edit works only if that happens at upgrades, and must then be made
   * in both places.
   */
  readonly regenerated: 'at-upgrades' | 'at-each-start';
  /** Whether it generates only a manifest. A systemd unit that uses its certificates was then written by hand. */
  readonly isOnlyManifest?: boolean;
  /** Writes a flag as the place for flags takes it. Undefined if it takes the same form as etcd's definition. */
  readonly spell?: (flag: string, value: string) => string;
  /** Matches the flags that the distribution sets itself, and that the place for flags cannot change. */
  readonly fixedFlags?: RegExp;
  /** Whether the configuration file is also rewritten while etcd keeps running, so that its time means nothing. */
  readonly rewritesWhileRunning?: boolean;
}

export interface Certificates {
  /** The client certificates near the server's certificate, relative to its folder and without their extension. */
  readonly clientNames?: readonly string[];
  /** Returns the names of a client's files in the same folder, if they follow from the name of the server's file. */
  readonly clientFilesOf?: (serverFile: string) => { readonly cert: string; readonly key: string };
  /** Where a client finds its files by default. The names have no extension. */
  readonly usual?: {
    /** The folders of different releases, with the current folder first. */
    readonly folders: readonly [string, ...string[]];
    readonly authority: string;
    readonly client: string;
    /** The client port, if it is not 2379. */
    readonly port?: number;
    /** Whether etcd's settings do not lead to these files, so that they are tried even if the settings are known. */
    readonly areApart?: boolean;
  };
  /**
   * Whether only the certificates remain of a stopped member: there is no process, and the manifest has been moved away
   * or never existed.
   */
  readonly areAllThatRemains?: boolean;
  readonly renewal?: Renewal;
}

export interface Renewal {
  /** Recognizes the distribution's certificates by their content, which also works from another machine. */
  readonly isIssuer: (input: RenewalInput) => boolean;
  /** Whether the distribution renews a certificate only when someone restarts it, however short the lifetime is. */
  readonly isOnlyAtRestart?: boolean;
  /** The fix that gives a certificate new dates, a new key and the signature of the node's authority. */
  readonly renew: (input: RenewalInput) => Advice;
  /** The fix that renews all certificates of a node, if `renew` covers only one certificate. */
  readonly renewAll?: (input: RenewalInput) => Advice;
  /** The fix that gives a certificate other names or key usages, if the distribution has one. */
  readonly reissue?: (input: RenewalInput) => Advice;
}

export interface RenewalInput {
  /** The names as Node.js formats them, with one attribute in each line. An empty subject is undefined. */
  readonly certificate: {
    readonly issuer: string;
    readonly subject: string | undefined;
    readonly subjectAltName: string | undefined;
  };
  /** kubeadm's name for a member's certificate. The content does not show whether it is the server's or the peer's. */
  readonly memberPart: 'etcd-server' | 'etcd-peer' | undefined;
  /** A host name or address that the new certificate needs as a further subjectAltName. */
  readonly missingName?: string | undefined;
  /** Whether kubeadm is known to be older than 1.20. */
  readonly isOldKubeadm?: boolean;
  /** Whether kubeadm's release is unknown, and may be older than 1.20. */
  readonly mayBeOldKubeadm: boolean;
  /** The release of Kubernetes as kubeadm takes it, such as `v1.16.0`, if it is known. */
  readonly kubernetesVersion?: string | undefined;
  /** The version of kubeadm's configuration, such as `v1beta2`, if the release is known. */
  readonly configVersion?: string | undefined;
  /** The node's address, from the member's settings or the member list. */
  readonly address?: string | undefined;
  /** Undefined if the kubelet's certificate has not been read. */
  readonly kubelet?:
    | {
        /** With `rotated-file`, kubelet.conf embeds a certificate although the kubelet has obtained a newer certificate. */
        readonly need: 'nothing' | 'rotated-file' | 'new-kubeconfig';
        readonly node: string;
        /** The URL of the API server. */
        readonly server: string;
      }
    | undefined;
  /** etcd's data directory on the node, if it is known. */
  readonly dataDir: string | undefined;
}

/** The procedure of a distribution that keeps state beside etcd's data, or starts etcd itself. */
export interface OwnRestore {
  /** The steps before the command, as clauses. The last step says where to run the command. */
  readonly before: (restore: RestoreInput) => readonly string[];
  readonly command: (restore: RestoreInput) => string;
  readonly after: readonly string[];
}

export interface RestoreInput {
  /** The absolute path of a plain snapshot file, quoted for the shell. */
  readonly file: string;
  /** etcd's data directory on the node, if it is known. It shows whether the distribution's own folder was moved. */
  readonly dataDir: string | undefined;
}

export type LogPlace =
  /** The kubelet's files `/var/log/pods/NAMESPACE_POD_UID/CONTAINER/N.log`, where N counts the restarts. */
  | { readonly kind: 'pod'; readonly namespace: string; readonly container: string }
  /** The journal of a systemd unit. The unit of the member that was found takes precedence over this usual name. */
  | { readonly kind: 'journal'; readonly unit: string }
  /** A file. `purpose` names the secondary cluster that writes it, such as `events`. */
  | { readonly kind: 'file'; readonly path: string; readonly purpose?: string }
  /** Only this command prints the log. Words in capitals are for the user to replace. */
  | { readonly kind: 'command'; readonly command: string };

/** What the scripts of an image do to etcd's settings. */
export interface ImageScripts {
  /** The folder that has the scripts. */
  readonly folder: string;
  /** The variables that the scripts set, even if the container has them already. */
  readonly fixed: Readonly<Record<string, string>>;
  /** The variables that the scripts set if the container lacks them, or has them empty. */
  readonly defaults: Readonly<Record<string, string>>;
  /** The script that gives etcd this configuration file, if the file exists. */
  readonly config: {
    readonly script: string;
    readonly file: string;
    /** Returns the flag for a variable that the scripts write into the file, and undefined for other variables. */
    flagOf(variable: string): string | undefined;
  };
}
