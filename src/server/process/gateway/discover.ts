import { resolveSrv } from 'node:dns/promises';
import { lookUpClientRecords } from '../../../base/etcd/client-records.ts';
import { inputLimits, type LogSink, messageOf, parseBool, readLimitedFile } from '../../../base/index.ts';
import { connectTls } from '../../../protocol/grpc/index.ts';
import { addressOf, type Endpoint } from './endpoints.ts';
import type { GatewayFlags } from './flags.ts';

interface Discovered extends Endpoint {
  readonly scheme: 'http' | 'https';
}

const urlOf = (endpoint: Discovered): string => `${endpoint.scheme}://${addressOf(endpoint)}`;

/** Endpoints that have not finished the TLS handshake within this time are rejected. */
const HANDSHAKE_TIMEOUT_MS = 5_000;

/**
 * Returns the endpoints in a domain's SRV records `_etcd-client-ssl._tcp` and `_etcd-client._tcp`. Without
 * --insecure-discovery, keeps only those with a valid certificate for the domain.
 * @throws Error if there are no records
 */
export async function discoverEndpoints(
  { 'discovery-srv': domain, 'discovery-srv-name': name, ...flags }: GatewayFlags,
  log: LogSink,
  lookUp = resolveSrv,
): Promise<Endpoint[]> {
  if (domain === '') return [];
  const lookups = await lookUpClientRecords(domain, name, lookUp);
  const found: Discovered[] = lookups.flatMap(({ scheme, records = [] }) =>
    records.map((record) => ({ ...record, scheme })),
  );
  const errors = lookups.flatMap(({ records, error }) => (records ? [] : messageOf(error)));
  if (errors.length === 2) throw new Error(`dns lookup errors: ${errors.join(' and ')}`);
  const fields = { 'srv-server': domain, endpoints: found.map(urlOf) };
  log({ level: 'info', message: 'discovered cluster from SRV', fields });
  if (parseBool(flags['insecure-discovery'])) return found;
  log({ level: 'info', message: 'validating discovered SRV endpoints', fields });
  const caFile = flags['trusted-ca-file'];
  const ca = caFile === '' ? undefined : readLimitedFile(caFile, inputLimits.tlsFile);
  const refusals = await Promise.all(found.map((endpoint) => refusalOf(endpoint, domain, ca)));
  const valid = found.filter((_, at) => refusals[at] === undefined);
  const error = refusals.filter((refusal) => refusal !== undefined).join(',');
  if (error !== '') {
    log({ level: 'warn', message: 'failed to validate discovered endpoints', fields: { ...fields, error } });
  } else {
    log({ level: 'info', message: 'using validated discovered SRV endpoints', fields });
  }
  return valid;
}

function refusalOf(endpoint: Discovered, servername: string, ca: Buffer | undefined): Promise<string | undefined> {
  const url = urlOf(endpoint);
  if (endpoint.scheme !== 'https') return Promise.resolve(`"${url}" is insecure`);
  return new Promise((resolve) => {
    const { host, port } = endpoint;
    const options = { serverName: servername, ...(ca !== undefined && { ca }) };
    const socket = connectTls({ host, port, ALPNProtocols: ['h2', 'http/1.1'] }, { kind: 'tcp', host, port }, options);
    socket.setTimeout(HANDSHAKE_TIMEOUT_MS);
    const end = (refusal: string | undefined): void => {
      socket.destroy();
      resolve(refusal);
    };
    // If the endpoint's certificate is not trusted, the socket is already destroyed here, and the `error` listener
    // reports the reason.
    socket.once('secureConnect', () => socket.destroyed || end(undefined));
    socket.once('timeout', () => end(`${url}: the TLS handshake takes too long`));
    socket.on('error', (error) => end(`${url}: ${error.message}`));
  });
}
