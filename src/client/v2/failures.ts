/** Gives a failed connection the text of Go's HTTP client, and the explanation that our gRPC client has for it. */
import { codeOf, messageOf } from '../../base/index.ts';
import { formatAddress, TransportFailure, type TransportPhase } from '../../protocol/grpc/index.ts';
import type { Reach } from '../config.ts';
import type { Endpoint } from '../endpoints/endpoints.ts';
import { explainTransport } from '../explain/transport.ts';
import { EndpointFailure, type Progress } from './errors.ts';

const GO_TEXTS: readonly (readonly [code: RegExp, text: string])[] = [
  [/^ECONNREFUSED/, 'connect: connection refused'],
  [/^EHOSTUNREACH/, 'connect: no route to host'],
  [/^ENETUNREACH/, 'connect: network is unreachable'],
  [/^ENOENT/, 'connect: no such file or directory'],
  [/^ENOTFOUND/, 'no such host'],
  [/^(ECONNRESET|EPIPE|CLOSED)/, 'unexpected EOF'],
  [/SELF_SIGNED|^UNABLE_TO_|SIGNATURE_FAILURE/, 'x509: certificate signed by unknown authority'],
  [/^CERT_(HAS_EXPIRED|NOT_YET_VALID)/, 'x509: certificate has expired or is not yet valid'],
  [/ALERT_BAD_CERTIFICATE/, 'remote error: tls: bad certificate'],
  [/ALERT_CERTIFICATE_REQUIRED/, 'remote error: tls: certificate required'],
  [/WRONG_VERSION_NUMBER/, 'tls: first record does not look like a TLS handshake'],
  [/^HPE_/, 'net/http: HTTP/1.x transport connection broken: malformed HTTP response'],
];

export function failureOf(error: unknown, endpoint: Endpoint, progress: Progress, reach: Reach): EndpointFailure {
  const code = codeOf(error) ?? '';
  const text = GO_TEXTS.find(([pattern]) => pattern.test(code))?.[1] ?? messageOf(error).trim();
  const { address } = endpoint;
  const peer = address.kind === 'tcp' ? formatAddress(address) : address.path;
  const explain = (phase: TransportPhase) => {
    const failure = new TransportFailure(phase, code, peer, messageOf(error), error);
    return [explainTransport(endpoint, failure, { ...reach, endpoints: [] })];
  };
  if (address.kind === 'tcp' && /^(ENOTFOUND|EAI_)/.test(code))
    return new EndpointFailure(progress, `dial tcp: lookup ${address.host}: ${text}`, explain('resolve'));
  if (progress === 'unconnected')
    return new EndpointFailure(progress, `dial ${address.kind} ${peer}: ${text}`, explain('connect'));
  // With TLS 1.3, the client learns only after its request that the server has refused its certificate.
  if (progress === 'connected' || /ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code))
    return new EndpointFailure('connected', text, explain('tls'));
  const cause = code.startsWith('HPE_') ? 'the answer is not HTTP' : 'the answer is missing or cut off';
  const hint = 'if the server expects TLS, use https:// in --endpoints';
  return new EndpointFailure(progress, text, [
    { endpoint: endpoint.text, cause, ...(!endpoint.secure && { hint, needsTls: true }) },
  ]);
}
