import { lookup, resolveSrv } from 'node:dns/promises';
import { type LogSink, messageOf } from '../../base/index.ts';
import { parseGoUrl } from '../../base/go/url.ts';
import { resolveSearched } from '../../base/search-domains.ts';
import { splitHostPort } from '../../base/etcd/peer-urls.ts';
import { SettingsError } from './check-settings.ts';
import type { ServerSettings } from './settings.ts';

/** The DNS lookups. Tests replace them. */
export interface Dns {
  readonly resolveSrv: (name: string) => Promise<readonly { readonly name: string; readonly port: number }[]>;
  readonly addressesOf: (host: string) => Promise<readonly string[]>;
}

const systemDns: Dns = {
  resolveSrv: (name) => resolveSearched(name, resolveSrv),
  addressesOf: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
};

/** The SRV services that list members, each with its URL scheme. */
const SERVICES = [
  ['https', 'etcd-server-ssl'],
  ['http', 'etcd-server'],
] as const;

/**
 * Builds the initial cluster from the SRV records of a domain (etcd's --discovery-srv). It looks up
 * `_etcd-server-ssl._tcp` and `_etcd-server._tcp`. With --discovery-srv-name, `-NAME` is appended to the service name.
 * The record that resolves to this member's peer URL gets this member's name, and the other records get numbers as
 * names.
 * @throws SettingsError if there are no records, or no record for this member
 */
export async function initialClusterBySrv(
  settings: ServerSettings,
  log: LogSink,
  dns: Dns = systemDns,
): Promise<string> {
  const { discoverySrv: domain, discoverySrvName, name } = settings;
  const own = new Set((await Promise.all(settings.advertisePeerUrls.map((url) => endpointsOf(url, dns)))).flat());
  const members: string[] = [];
  const errors: string[] = [];
  let unnamed = 0;
  for (const [scheme, kind] of SERVICES) {
    const service = discoverySrvName === '' ? kind : `${kind}-${discoverySrvName}`;
    const fields = { 'service-scheme': scheme, 'service-name': service, 'server-name': name, 'discovery-srv': domain };
    try {
      for (const record of await dns.resolveSrv(`_${service}._tcp.${domain}`)) {
        const url = `${scheme}://${record.name.replace(/\.$/, '')}:${record.port}`;
        const isOwn = (await endpointsOf(url, dns)).some((endpoint) => own.has(endpoint));
        members.push(`${isOwn ? name : String(unnamed++)}=${url}`);
        log({ level: 'info', message: 'got bootstrap from DNS', fields: { ...fields, url, 'is-local': isOwn } });
      }
    } catch (error) {
      errors.push(`error querying DNS SRV records for _${service}: ${messageOf(error)}`);
    }
  }
  if (members.length === 0) throw new SettingsError(errors.join('\n'));
  if (!members.some((member) => member.startsWith(`${name}=`))) {
    throw new SettingsError(`cannot find local etcd member "${name}" in SRV records`);
  }
  return members.join(',');
}

/** Returns address and port for each address of the URL's host, or an empty list if it cannot be resolved. */
async function endpointsOf(url: string, dns: Dns): Promise<string[]> {
  const { host = '', port = '' } = splitHostPort(parseGoUrl(url).host) ?? {};
  const addresses = await dns.addressesOf(host).catch(() => []);
  return addresses.map((address) => `${address} ${port}`);
}
