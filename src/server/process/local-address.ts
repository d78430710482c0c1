import { isIP } from 'node:net';
import type { LogEvent } from '../../base/index.ts';
import type { ServerSettings } from './settings.ts';
import { hostOf } from '../../base/etcd/member-urls.ts';

export interface LocalAddress {
  /** Undefined if the operating system chooses the address. */
  readonly address: string | undefined;
  readonly notes: readonly LogEvent[];
}

/**
 * Returns the source address for connections to other members. With the feature gate SetMemberLocalAddr, this is the
 * first address in the member's own peer URLs that other machines can reach. The source address then matches the
 * member's certificate.
 */
export function localAddressOf({ gates, advertisePeerUrls }: ServerSettings): LocalAddress {
  if (!gates.SetMemberLocalAddr) return { address: undefined, notes: [] };
  const fields = { 'advertise-peer-urls': [...advertisePeerUrls] };
  const search = 'searching for a suitable member local address in AdvertisePeerURLs';
  const notes: LogEvent[] = [{ level: 'info', message: search, fields }];
  const address = advertisePeerUrls.map(hostOf).find((host) => isIP(host) !== 0 && !isLocalOnly(host));
  if (address === undefined) {
    const message = 'unable to set a member local address due to lack of suitable local addresses';
    notes.push({ level: 'warn', message, fields });
  } else {
    notes.push({ level: 'info', message: 'setting member local address', fields: { LocalAddr: address } });
  }
  return { address, notes };
}

/**
 * Whether an IP address is a loopback address or the wildcard address. Matching the text is enough, because the URL
 * parser has normalized its spelling.
 */
const isLocalOnly = (address: string): boolean =>
  /^127\.|^0\.0\.0\.0$|^::1?$|^::ffff:(7f[0-9a-f]{2}:|0:0$)/.test(address);
