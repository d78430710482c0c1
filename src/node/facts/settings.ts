/** Reads a member's settings with etcd's defaults. */
import { addressOf, isWildcard } from '../../base/member-urls.ts';
import type { MemberSettings, PairFiles } from './local-node.ts';

const DEFAULTS: Readonly<Record<string, string>> = {
  name: 'default',
  'listen-client-urls': 'http://localhost:2379',
  'advertise-client-urls': 'http://localhost:2379',
  'listen-peer-urls': 'http://localhost:2380',
  'initial-advertise-peer-urls': 'http://localhost:2380',
  'initial-cluster-state': 'new',
};

/** Returns undefined if the flag is empty, or if its value is not known. */
export const valueOf = ({ flags, isComplete }: MemberSettings, flag: string): string | undefined =>
  (flags.has(flag) || !isComplete ? flags.get(flag) : DEFAULTS[flag]) || undefined;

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
