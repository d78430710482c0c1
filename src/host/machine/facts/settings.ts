/** The model of a member's settings: their values, where each value comes from, and etcd's defaults. */
import { addressOf, isWildcard } from '../../../base/etcd/member-urls.ts';
import type { Setting } from '../../../ecosystem/upgrade/index.ts';

/** Its `flag` need not be a flag that etcd knows. Its `value` may be a secret, and is undefined if it is not known yet. */
export interface MemberSetting extends Setting {
  readonly file: string;
}

/** The settings with which a member runs, or will next be started. */
export interface MemberSettings {
  /** The form of the source. `workload` is a manifest that contains a pod template, such as a StatefulSet. */
  readonly kind: 'pod' | 'workload' | 'container' | 'unit' | 'environment-file' | 'config-file' | 'process';
  /** The manifest, unit, environment file or configuration file, `/proc/PID`, or `the container NAME`. */
  readonly source: string;
  /** With a configuration file, etcd ignores the values of flags and variables, but still rejects unknown flags. */
  readonly settings: readonly MemberSetting[];
  readonly configFile: string | undefined;
  /** The reasons why `settings` may be incomplete. */
  readonly gaps: readonly string[];
  /** Translates a path from the member's view of the file system to this process's view. */
  pathOf(path: string): string;
}

/** The paths of a certificate and its private key. */
export interface PairFiles {
  readonly cert: string;
  readonly key: string;
}

type Written = Pick<MemberSettings, 'settings' | 'configFile'>;

/** These defaults are the same in etcd 3.3 to 3.7. */
export const DEFAULTS = {
  name: 'default',
  'listen-client-urls': 'http://localhost:2379',
  'advertise-client-urls': 'http://localhost:2379',
  'listen-peer-urls': 'http://localhost:2380',
  'initial-advertise-peer-urls': 'http://localhost:2380',
  'initial-cluster-state': 'new',
  'heartbeat-interval': '100',
  'election-timeout': '1000',
} as const;

export const defaultOf = (flag: string): string | undefined => new Map(Object.entries(DEFAULTS)).get(flag);

/** Returns the setting in effect. A flag overrides a variable, and a configuration file overrides both. */
export function settingOf({ settings, configFile }: Written, flag: string): MemberSetting | undefined {
  const last = (kind: MemberSetting['kind']) => settings.findLast((each) => each.kind === kind && each.flag === flag);
  return configFile === undefined ? (last('flag') ?? last('variable')) : last('key');
}

export const isSet = (settings: Written, flag: string): boolean => settingOf(settings, flag) !== undefined;

/** Whether a flag that is not set is known to have its default value. */
export const isComplete = ({ gaps }: Pick<MemberSettings, 'gaps'>): boolean => gaps.length === 0;

/** Returns the value that somebody has written. Undefined if the flag is not set or empty, or if its value is not known. */
export const givenValueOf = (settings: Written, flag: string): string | undefined =>
  settingOf(settings, flag)?.value || undefined;

/** Returns the value that etcd uses, which may be its default. Undefined if the value is empty or not known. */
export const valueOf = (settings: MemberSettings, flag: string): string | undefined =>
  isSet(settings, flag) || !isComplete(settings) ? givenValueOf(settings, flag) : defaultOf(flag);

/** Says that the data or log directory is not known, if its setting gets a value only when etcd starts. */
export function folderDoubt(settings: Written): string | undefined {
  const open = ['data-dir', 'wal-dir']
    .map((flag) => settingOf(settings, flag))
    .find((each) => each && each.value === undefined);
  return open && `the value of ${open.name} in ${open.file} is known only when etcd starts`;
}

export const LISTEN_FLAGS = ['peer', 'client', 'client-http', 'metrics'].map((use) => `listen-${use}-urls`);

export const isOn = (settings: MemberSettings, flag: string): boolean =>
  /^(1|t|true|yes|on)$/i.test(valueOf(settings, flag) ?? '');

export const listOf = (settings: MemberSettings, flag: string): string[] =>
  (valueOf(settings, flag) ?? '').split(',').flatMap((item) => item.trim() || []);

export function fileOf(settings: MemberSettings, flag: string): string | undefined {
  const path = valueOf(settings, flag);
  return path && settings.pathOf(path);
}

/** @param prefix the prefix of the flags `cert-file` and `key-file`, such as `peer-` */
export function pairOf(settings: MemberSettings, prefix: string): PairFiles | undefined {
  const [cert, key] = [fileOf(settings, `${prefix}cert-file`), fileOf(settings, `${prefix}key-file`)];
  return cert && key ? { cert, key } : undefined;
}

/** The certificate with which the member connects to its peers. */
export const dialingPair = (settings: MemberSettings): PairFiles | undefined =>
  pairOf(settings, 'peer-client-') ?? pairOf(settings, 'peer-');

interface InitialMember {
  readonly name: string;
  readonly url: string;
}

/** The entries of `--initial-cluster`. A member with several peer URLs has several entries. */
export const initialCluster = (settings: MemberSettings): InitialMember[] =>
  listOf(settings, 'initial-cluster').map((entry) => {
    const at = entry.indexOf('=');
    return { name: entry.slice(0, Math.max(at, 0)), url: entry.slice(at + 1) };
  });

/** The hosts of the URLs that use TLS. */
export const tlsHosts = (urls: readonly string[]): string[] => [
  ...new Set(
    urls.flatMap((url) => {
      const address = addressOf(url);
      return address?.scheme === 'https' && !isWildcard(address.host) ? address.host : [];
    }),
  ),
];
