import { quote } from '../../../base/index.ts';
import { hostOf, isLoopback } from '../../../base/etcd/member-urls.ts';
import { failure, type HttpAnswer } from './answer.ts';

/** Origins and hosts that may send HTTP requests (etcd's --cors and --host-whitelist). Empty or `*` allows all. */
export interface AccessRules {
  readonly cors: readonly string[];
  readonly hostWhitelist: readonly string[];
  /** Refuses the requests of web pages from other hosts. `cors` alone only keeps them from reading the answers. */
  readonly needsLocalOrigin?: boolean;
  /**
   * Whether the common name of a client certificate identifies the user. If so, the JSON gateway rejects clients that
   * present a common name, because it cannot forward the name to the services.
   */
  readonly areNamesUsers?: (() => boolean) | undefined;
}

export const OPEN_ACCESS: AccessRules = { cors: [], hostWhitelist: [] };

/** The parts of a request that decide whether it is admitted. */
export interface RequestInfo {
  readonly method: string;
  /** The `Host` header, or `:authority` in HTTP/2. */
  readonly host: string;
  readonly origin: string;
  readonly isSecure: boolean;
  /** The common name of the client certificate, for requests to the JSON gateway. */
  readonly gatewayName?: string | undefined;
}

export interface Admission {
  /** Headers to add to every response. */
  readonly headers: Readonly<Record<string, string>>;
  /** The complete response, if the request needs no further handling. */
  readonly answer?: HttpAnswer;
}

const isOpen = (names: readonly string[]): boolean => names.length === 0 || names.includes('*');

/**
 * Decides whether a request is admitted. Without TLS, the Host header must be on the whitelist, if one is configured.
 * This blocks a web page that points its own host name at this server (DNS rebinding, CVE-2018-5702). With TLS, the
 * browser's check of the server certificate already blocks such a page.
 */
export function admit(
  { method, host, origin, isSecure, gatewayName = '' }: RequestInfo,
  { cors, hostWhitelist, needsLocalOrigin, areNamesUsers }: AccessRules,
): Admission {
  if (needsLocalOrigin && origin !== '' && !isLocal(origin))
    return { headers: {}, answer: failure(403, FOREIGN_ORIGIN) };
  const name = host.replace(/:\d*$/, '');
  const isListed = hostWhitelist.includes(name) || hostWhitelist.includes(name.replace(/^\[(.*)\]$/, '$1'));
  if (!isSecure && !isOpen(hostWhitelist) && !isListed) {
    return { headers: {}, answer: failure(421, rebindingText(name)) };
  }
  if (gatewayName !== '' && areNamesUsers?.() === true) return { headers: {}, answer: failure(400, NAME_IGNORED) };
  const allowed = isOpen(cors) ? '*' : cors.includes(origin) ? origin : undefined;
  const headers = allowed === undefined ? {} : corsHeaders(allowed);
  return method === 'OPTIONS' ? { headers, answer: { status: 200, headers: {}, body: '' } } : { headers };
}

/** Browsers resolve every name below localhost to loopback. */
const isLocal = (origin: string): boolean => isLoopback(hostOf(origin).replace(/^.+\.localhost$/, 'localhost'));

const FOREIGN_ORIGIN = 'this test cluster answers only web pages on loopback';

const NAME_IGNORED = 'CommonName of client sending a request against gateway will be ignored and not used as expected';

const corsHeaders = (origin: string): Readonly<Record<string, string>> => ({
  'access-control-allow-headers': 'accept, content-type, authorization',
  'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE',
  'access-control-allow-origin': origin,
});

const rebindingText = (name: string): string => `
etcd received your request, but the Host header was unrecognized.

To fix this, choose one of the following options:
- Enable TLS, then any HTTPS request will be allowed.
- Add the hostname you want to use to the whitelist in settings.
  - e.g. etcd --host-whitelist ${quote(name)}

This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
`;
