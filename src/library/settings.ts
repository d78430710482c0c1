import { sharedSignal } from '../base/index.ts';
import { type Client, type ClientConfig, type ClientDeps, type Explanation, openClient } from '../client/index.ts';
import { ANY, CALL, check, checkFields, CODEC, COUNT, FUNCTION, type Rules, STRING, TEXT_OR_BYTES } from './check.ts';
import { causesOf, EtcdError, invalid, reportError } from './errors.ts';
import type { ConnectOptions, Login } from './options.ts';
import { namesOf, tlsOptionsOf } from './tls.ts';
import { publish } from './tracing.ts';

type Variables = NonNullable<ConnectOptions['env']>;

/**
 * etcdctl can select a cluster with these variables, but the library cannot. They cause an error, because ignoring them
 * would connect the library to a different cluster than etcdctl.
 */
const UNSUPPORTED = ['ETCDCTL_DISCOVERY_SRV', 'ETCDCTL_CONTEXT', 'ETCDCTL_KUBE_POD'];

/**
 * Fills in missing options from etcdctl's environment variables. An empty variable counts as unset, as in etcdctl.
 * @throws EtcdError
 */
function withVariables(options: ConnectOptions<unknown, Login>, env: Variables): ConnectOptions<unknown, Login> {
  const read = (name: string): string | undefined => {
    if (env[name] !== undefined) check(name, env[name], STRING);
    return env[name] || undefined;
  };
  const endpoints = options.endpoints ?? read('ETCDCTL_ENDPOINTS');
  const unsupported = endpoints === undefined ? UNSUPPORTED.find(read) : undefined;
  if (unsupported) throw invalid(`${unsupported} is not supported by the library: set ETCDCTL_ENDPOINTS`);
  const [ca, cert, key] = ['ETCDCTL_CACERT', 'ETCDCTL_CERT', 'ETCDCTL_KEY'].map(read);
  const own = options.tls;
  const files = { ca: own?.ca ?? ca, cert: own?.cert ?? cert, key: own?.key ?? key };
  // Use etcdctl's default endpoint. It has no scheme, so the client uses TLS if certificates are configured.
  const urls = endpoints ?? '127.0.0.1:2379';
  const isPlaintext = String(urls)
    .split(',')
    .every((url) => /^\s*http:/i.test(url));
  const tls = (ca ?? cert ?? key) !== undefined && !isPlaintext ? { ...own, ...files } : own;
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

const KEEP_ALIVE_TIME_MS = 10_000;
const KEEP_ALIVE_TIMEOUT_MS = 5000;
const TIMEOUT_MS = 5000;
/**
 * How many times the client reconnects if its only endpoint keeps leading to a learner. The number is high, because a
 * load balancer that also serves other clients may pick the learner many times in a row.
 */
const LEARNER_ATTEMPTS = 30;
const DIAGNOSIS_TIMEOUT_MS = 25;

const CONNECT: Rules = {
  ...CALL,
  endpoints: ['a string or an array of strings', (value) => [value].flat().every(STRING[1])],
  env: ['an object', (value) => typeof value === 'object' && value !== null],
  syncEndpointsMs: COUNT,
  onConnection: FUNCTION,
  user: ANY,
  token: ['a token without white space', (value) => typeof value === 'string' && /^[!-~]+$/.test(value)],
  tls: ANY,
  values: CODEC,
  maxRequestBytes: COUNT,
  maxResponseBytes: COUNT,
};

export interface Settings {
  readonly config: ClientConfig;
  readonly timeoutMs: number;
  /** @throws ClientError */
  open(hooks: Pick<ClientDeps, 'connect' | 'onConnectivity'>): Promise<Client>;
}

/** Checks the options of `connect`. @throws EtcdError */
export function readSettings(given: ConnectOptions<unknown, Login>): Settings {
  checkFields('options', given, CONNECT);
  const options = given.env ? withVariables(given, given.env) : given;
  checkFields('options', options, CONNECT);
  const { endpoints = 'http://127.0.0.1:2379', token, timeoutMs = TIMEOUT_MS, signal } = options;
  signal?.throwIfAborted();
  const user = options.user ? checkedUser(options.user) : undefined;
  if (user && token) throw invalid('user and token cannot be used together');
  const urls = typeof endpoints === 'string' ? endpoints.split(',').map((endpoint) => endpoint.trim()) : endpoints;
  if (options.tls) checkTls(options.tls, urls);
  const config = {
    // Remove user info from the URLs: etcd ignores it, and it would appear in traces.
    endpoints: urls.map((url) => url.replace(/^(\s*https?:\/\/)[^/?#]*@/i, '$1')),
    // Use at least 1 ms, because a dial timeout of 0 would mean no limit.
    dialTimeoutMs: Math.max(timeoutMs, 1),
    keepAliveTimeMs: KEEP_ALIVE_TIME_MS,
    keepAliveTimeoutMs: KEEP_ALIVE_TIMEOUT_MS,
    maxRequestBytes: options.maxRequestBytes ?? 0,
    maxReceiveBytes: options.maxResponseBytes ?? 0,
    trustsRuntime: true,
    ...(user && { user }),
    ...(token && { jwt: token }),
    ...(options.tls && { tls: { ...namesOf(options.tls), loaded: tlsOptionsOf(options.tls) } }),
  };
  const deps = {
    ...sharedSignal(signal),
    shareStreams: true,
    learnerAttempts: LEARNER_ATTEMPTS,
    diagnosisTimeoutMs: DIAGNOSIS_TIMEOUT_MS,
    debug: (message: string) => publish({ type: 'attempt-failed', message }),
    onLongWait: (explanations: readonly Explanation[]) =>
      reportError(new EtcdError('unavailable', 'still waiting for etcd', causesOf(explanations))),
    onRenewal: (lease: bigint) => publish({ type: 'lease-renewed', lease }),
  };
  return { config, timeoutMs, open: (hooks) => openClient(config, { ...deps, ...hooks }) };
}

function checkedUser(given: Login): NonNullable<ConnectOptions['user']> {
  checkFields('user', given, { [Object.hasOwn(given, 'username') ? 'username' : 'name']: ANY, password: ANY });
  const user = { name: 'username' in given ? given.username : given.name, password: given.password };
  check('user.name', user.name, STRING);
  check('user.password', user.password, STRING);
  // With only a name or only a password, calls would silently run anonymously or as the certificate's user.
  if ((user.name === '') !== (user.password === '')) throw invalid('user needs both a name and a password');
  return user;
}

function checkTls(tls: NonNullable<ConnectOptions['tls']>, urls: readonly string[]): void {
  checkFields('tls', tls, { ca: TEXT_OR_BYTES, cert: TEXT_OR_BYTES, key: TEXT_OR_BYTES, serverName: STRING });
  if (Object.values(tls).some(Boolean) && urls.length > 0 && urls.every((url) => /^http:/i.test(url))) {
    throw invalid('tls has no effect on http:// endpoints: use https://');
  }
}
