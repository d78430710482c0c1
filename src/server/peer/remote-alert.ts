import { messageOf } from '../../base/index.ts';

/** Go's texts for TLS alerts whose text differs from the name of the alert. */
const WORDS: Readonly<Record<string, string>> = {
  CERTIFICATE_EXPIRED: 'expired certificate',
  CERTIFICATE_REVOKED: 'revoked certificate',
  CERTIFICATE_UNKNOWN: 'unknown certificate',
  PROTOCOL_VERSION: 'protocol version not supported',
  UNKNOWN_CA: 'unknown certificate authority',
};

/** Describes why connecting to another member failed. TLS alerts from the peer have the same text as in etcd's logs. */
export function dialFailure(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const [, alert] = /^ERR_SSL_(?:SSLV3|TLSV1|TLSV13)_ALERT_(\w+)$/.exec(code) ?? [];
  if (alert === undefined) return messageOf(error);
  return `remote error: tls: ${WORDS[alert] ?? alert.toLowerCase().replaceAll('_', ' ')}`;
}
