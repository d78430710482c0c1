import { Resolver } from 'node:dns/promises';
import type { SrvRecord } from 'node:dns';
import { lookUpClientRecords, type RecordLookup } from '../../base/etcd/client-records.ts';
import { codeOf, messageOf } from '../../base/index.ts';
import { resolveSearched } from '../../base/search-domains.ts';
import { ClientError } from '../errors.ts';

/** The functions of node:dns that discovery uses. */
export interface SrvResolver {
  resolveSrv(name: string): Promise<SrvRecord[]>;
  getServers(): string[];
}

export interface DiscoveryOptions {
  /** The domain whose SRV records list the cluster's endpoints (`--discovery-srv`). */
  readonly domain: string;
  /** Suffix of the service name (`--discovery-srv-name`); empty for none. */
  readonly serviceName: string;
  /** Whether to use endpoints without TLS (`--insecure-discovery`). */
  readonly acceptInsecure: boolean;
  /** Receives a warning for each endpoint that is ignored. The text is one sentence without a newline. */
  readonly warn: (text: string) => void;
  readonly resolver?: SrvResolver;
}

/**
 * Returns the endpoints in a domain's SRV records, with the https endpoints first. The result is empty if only
 * http endpoints are found and `acceptInsecure` is false.
 * @throws ClientError of kind `discovery` when both lookups fail
 */
export async function discoverEndpoints(options: DiscoveryOptions): Promise<string[]> {
  const resolver = options.resolver ?? systemResolver();
  const lookups = await lookUpClientRecords(options.domain, options.serviceName, (name) => resolver.resolveSrv(name));
  const [secure, insecure] = [endpointsOf(resolver, lookups[0]), endpointsOf(resolver, lookups[1])];
  if (secure instanceof LookupFailure && insecure instanceof LookupFailure)
    throw nothingFound(secure, insecure, options);
  const found = [secure, insecure].flatMap((outcome) => (outcome instanceof LookupFailure ? [] : outcome));
  return found.filter((endpoint) => {
    const isDropped = !options.acceptInsecure && endpoint.startsWith('http://');
    if (isDropped) options.warn(`ignoring discovered insecure endpoint ${JSON.stringify(endpoint)}`);
    return !isDropped;
  });
}

/** A failed DNS lookup, with the message of Go's resolver. */
class LookupFailure extends Error {
  override readonly name = 'LookupFailure';
}

function systemResolver(): SrvResolver {
  const resolver = new Resolver();
  return {
    getServers: () => resolver.getServers(),
    resolveSrv: (name) => resolveSearched(name, (candidate) => resolver.resolveSrv(candidate)),
  };
}

function endpointsOf(
  resolver: SrvResolver,
  { name, scheme, records, error: cause }: RecordLookup,
): string[] | LookupFailure {
  if (records) return inOrder(records).map(({ host, port }) => `${scheme}://${host}:${port}`);
  const server = resolver.getServers()[0];
  return new LookupFailure(`lookup ${name}${server === undefined ? '' : ` on ${withPort(server)}`}: ${reason(cause)}`, {
    cause,
  });
}

/**
 * Sorts by priority, then by descending weight. RFC 2782 asks for a weighted random choice, but a client that fails
 * over to the next endpoint does not need it.
 */
function inOrder<Found extends SrvRecord>(records: readonly Found[]): Found[] {
  return [...records].sort((a, b) => a.priority - b.priority || b.weight - a.weight);
}

const withPort = (server: string): string =>
  /^\[.*\]:\d+$|^[^:]+:\d+$/.test(server) ? server : server.includes(':') ? `[${server}]:53` : `${server}:53`;

const reasons: Readonly<Record<string, string>> = {
  ENOTFOUND: 'no such host',
  ENODATA: 'no such host',
  ETIMEOUT: 'i/o timeout',
  ECONNREFUSED: 'connection refused',
  ESERVFAIL: 'server misbehaving',
  EREFUSED: 'server misbehaving',
};

function reason(cause: unknown): string {
  const code = codeOf(cause) ?? '';
  return reasons[code] ?? messageOf(cause);
}

function nothingFound(secure: LookupFailure, insecure: LookupFailure, { domain }: DiscoveryOptions): ClientError {
  return new ClientError('discovery', `dns lookup errors: ${secure.message} and ${insecure.message}`, {
    explanations: [
      {
        cause: `DNS has no etcd client SRV records for ${domain}`,
        hint: 'check --discovery-srv (ETCDCTL_DISCOVERY_SRV) and --discovery-srv-name, or use --endpoints=URLS',
      },
    ],
    cause: secure,
  });
}
