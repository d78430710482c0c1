import { STRING, check } from './check.ts';
import { invalid } from './errors.ts';
import type { ConnectOptions } from './options.ts';

type Variables = NonNullable<ConnectOptions['env']>;

/** They select a cluster, so ignoring them would connect to another one than etcdctl does. */
const UNSUPPORTED = ['ETCDCTL_DISCOVERY_SRV', 'ETCDCTL_CONTEXT', 'ETCDCTL_KUBE_POD'];

/**
 * The options with what they lack taken from etcdctl's variables. An empty variable counts as unset, as in etcdctl.
 * @throws EtcdError
 */
export function withVariables(options: ConnectOptions<unknown>, env: Variables): ConnectOptions<unknown> {
  const read = (name: string): string | undefined => {
    if (env[name] !== undefined) check(name, env[name], STRING);
    return env[name] || undefined;
  };
  const endpoints = options.endpoints ?? read('ETCDCTL_ENDPOINTS');
  const unsupported = endpoints === undefined ? UNSUPPORTED.find(read) : undefined;
  if (unsupported) throw invalid(`${unsupported} is not supported by the library: set ETCDCTL_ENDPOINTS`);
  const [ca, cert, key] = ['ETCDCTL_CACERT', 'ETCDCTL_CERT', 'ETCDCTL_KEY'].map(read);
  const files = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  // etcdctl's default has no scheme, so it uses TLS if there are certificates.
  const urls = endpoints ?? '127.0.0.1:2379';
  const isPlaintext = String(urls)
    .split(',')
    .every((url) => /^\s*http:/i.test(url));
  const tls = Object.keys(files).length > 0 && !isPlaintext ? { ...files, ...options.tls } : options.tls;
  const hasLogin = options.user !== undefined || options.token !== undefined;
  return { ...options, endpoints: urls, ...(tls && { tls }), ...(!hasLogin && loginOf(read)) };
}

function loginOf(read: (name: string) => string | undefined): Pick<ConnectOptions, 'user' | 'token'> {
  const [token, user, password] = ['ETCDCTL_AUTH_JWT_TOKEN', 'ETCDCTL_USER', 'ETCDCTL_PASSWORD'].map(read);
  if (token !== undefined) return { token };
  if (user === undefined) return {};
  if (password !== undefined) return { user: { name: user, password } };
  const colon = user.indexOf(':');
  if (colon < 0) throw invalid('ETCDCTL_USER has no password: use NAME:PASSWORD, or set ETCDCTL_PASSWORD');
  return { user: { name: user.slice(0, colon), password: user.slice(colon + 1) } };
}
