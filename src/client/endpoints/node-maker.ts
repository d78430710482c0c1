import { Channel, type ChannelOptions, type Proxy, type TlsOptions } from '../../protocol/grpc/index.ts';
import type { ClientConfig, Reach } from '../config.ts';
import type { BadEndpoint, Endpoint } from './endpoints.ts';
import { ClientError } from '../errors.ts';
import { Node } from './node.ts';

const DEFAULT_MAX_REQUEST_BYTES = 2 * 1024 * 1024;
const DEFAULT_MAX_RECEIVE_BYTES = 2 ** 31 - 1;
/**
 * The minimum interval between keepalive pings, the same as in grpc-go. Servers close connections that ping too often.
 */
const SHORTEST_KEEP_ALIVE_MS = 10_000;

/** Creates a Node for each endpoint without connecting it. Skips endpoints that could not be parsed. */
export type MakeNodes = (endpoints: readonly (Endpoint | BadEndpoint)[]) => Promise<Node[]>;

interface Hooks extends Pick<ChannelOptions, 'connect' | 'onConnectivity'> {
  readonly trace?: ((text: string) => void) | undefined;
}

type ProxyOf = (endpoint: Endpoint) => ChannelOptions['proxy'];

/**
 * Returns a function that creates nodes with the settings of a client. It rejects with ClientError when there is no
 * usable endpoint, or the message size limits contradict each other.
 */
export function nodeMaker(config: ClientConfig, tls: TlsOptions, { trace, ...hooks }: Hooks): MakeNodes {
  return async (endpoints) => {
    const usable = endpoints.filter(isUsable);
    if (usable.length === 0) throw noEndpoints(endpoints);
    const common = { ...commonOptions(config), ...hooks };
    const { SSL_CERT_FILE: file, SSL_CERT_DIR: directories } = config.variables ?? {};
    const proxyOf = await chooseProxy(usable, config);
    const makeLink = (endpoint: Endpoint, onConnectivity = hooks.onConnectivity): Channel => {
      const { address, secure, serverName, authority } = endpoint;
      return new Channel(address, {
        ...common,
        onConnectivity,
        proxy: proxyOf?.(endpoint),
        ...(authority !== undefined && { authority }),
        ...(secure && {
          tls: { serverName, systemAuthorities: { file, directories, withRuntime: config.trustsRuntime }, ...tls },
        }),
      });
    };
    if (trace === undefined) return usable.map((endpoint) => new Node(endpoint, makeLink));
    const { tracing } = await import('./traced-link.ts');
    const traced = tracing(makeLink, hooks.onConnectivity, trace);
    return usable.map((endpoint) => new Node(endpoint, traced));
  };
}

const isUsable = (endpoint: Endpoint | BadEndpoint): endpoint is Endpoint => !('problem' in endpoint);

/**
 * Returns a function that selects the proxy or tunnel for an endpoint, or undefined if all endpoints are reached
 * directly.
 */
export async function chooseProxy(
  endpoints: readonly Endpoint[],
  { variables = {}, tunnel, redirects }: Reach,
): Promise<ProxyOf | undefined> {
  if (tunnel !== undefined) return () => tunnel;
  let proxyOf: ((endpoint: Endpoint) => Proxy | undefined) | undefined;
  if ((variables['HTTPS_PROXY'] ?? variables['https_proxy']) !== undefined) {
    const { chooseProxies } = await import('./proxies.ts');
    proxyOf = chooseProxies(endpoints, variables);
  }
  if (redirects === undefined) return proxyOf;
  const { withRedirects } = await import('./redirects.ts');
  return withRedirects(redirects, proxyOf);
}

function commonOptions(config: ClientConfig): ChannelOptions {
  const { maxRequestBytes: send, maxReceiveBytes: receive } = config;
  if (receive > 0 && send > receive) {
    const text = `gRPC message recv limit (${receive} bytes) must be greater than send limit (${send} bytes)`;
    const hint = 'raise --max-recv-bytes=BYTES, or lower --max-request-bytes=BYTES';
    throw new ClientError('construction', text, {
      explanations: [{ cause: 'the two limits contradict each other', hint }],
    });
  }
  return {
    maxSendBytes: send > 0 ? send : DEFAULT_MAX_REQUEST_BYTES,
    maxReceiveBytes: receive > 0 ? receive : DEFAULT_MAX_RECEIVE_BYTES,
    ...(config.keepAliveTimeMs > 0 && {
      keepAliveTimeMs: Math.max(config.keepAliveTimeMs, SHORTEST_KEEP_ALIVE_MS),
      // As in Go's gRPC, 0 selects the default. Otherwise no ping could be answered in time.
      ...(config.keepAliveTimeoutMs > 0 && { keepAliveTimeoutMs: config.keepAliveTimeoutMs }),
    }),
  };
}

function noEndpoints(endpoints: readonly (Endpoint | BadEndpoint)[]): ClientError {
  const hint = 'list valid endpoints in --endpoints (ETCDCTL_ENDPOINTS)';
  const explanations = endpoints.flatMap((bad) =>
    'problem' in bad ? [{ endpoint: bad.text, cause: bad.problem, hint }] : [],
  );
  return new ClientError('construction', 'etcdclient: no available endpoints', {
    explanations: explanations.length > 0 ? explanations : [{ cause: 'the list of endpoints is empty', hint }],
  });
}
