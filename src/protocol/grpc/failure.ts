import { codeOf, isAggregateError, isError } from '../../base/index.ts';
import { OwnFailureCode, TransportFailure, type TransportPhase } from './errors.ts';

/** State of a connection when it was lost. */
export interface LostConnection {
  readonly peer: string;
  /** The phase it was in; `http2` once the TLS (or TCP) handshake is complete. */
  readonly phase: TransportPhase;
  readonly encrypted: boolean;
  /** The peer's SETTINGS have arrived. */
  readonly established: boolean;
  /** Absent if the peer closed the connection without an error. */
  readonly error?: unknown;
}

/** Classifies the cause of a lost connection, so that callers can tell a wrong certificate from a wrong protocol. */
export function explainLoss(lost: LostConnection): TransportFailure {
  const { peer, phase, error } = lost;
  const code = codeOf(error);
  const fail = (at: TransportPhase, code: string, message: string): TransportFailure =>
    new TransportFailure(at, code, peer, message, error);

  if (isRefusedAlpn(code)) return fail('tls', OwnFailureCode.AlpnRefused, 'the TLS server does not offer HTTP/2');
  if (phase !== 'http2') {
    const at = isResolveError(error) ? 'resolve' : phase;
    return fail(at, code ?? OwnFailureCode.Closed, messageOf(error) ?? 'the peer closed the connection');
  }
  if (lost.established) {
    return fail('http2', code ?? OwnFailureCode.Closed, messageOf(error) ?? 'the peer closed the connection');
  }
  // A TLS 1.3 server verifies the client's certificate only after the client has completed its handshake.
  if (isTlsAlert(code)) return fail('tls', code, messageOf(error) ?? code);
  if (lost.encrypted) {
    return fail(
      'http2',
      OwnFailureCode.ClosedBeforeSettings,
      'the peer closed the connection right after the TLS handshake',
    );
  }
  return fail('http2', OwnFailureCode.NotHttp2, 'the peer does not speak HTTP/2 in plaintext');
}

/** OpenSSL rejected the handshake, so no request data has reached the application. */
function isTlsAlert(code: string | undefined): code is string {
  return code !== undefined && code.startsWith('ERR_SSL_');
}

/** For OpenSSL errors, returns only the reason, because the rest of the message refers to OpenSSL's source files. */
function messageOf(error: unknown): string | undefined {
  if (isAggregateError(error)) return error.errors.map(messageOf).join('; ');
  if (isError(error) && 'reason' in error && typeof error.reason === 'string') return error.reason;
  return isError(error) ? error.message : undefined;
}

const isRefusedAlpn = (code: string | undefined): boolean =>
  code === OwnFailureCode.AlpnRefused || code === 'ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL';

const isResolveError = (error: unknown): boolean =>
  isError(error) && 'syscall' in error && typeof error.syscall === 'string' && error.syscall.startsWith('getaddrinfo');
