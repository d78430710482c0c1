/** TLS versions as Node's tls names them. */
export type TlsVersion = 'TLSv1.2' | 'TLSv1.3';

/** Converts the value of etcd's TLS version flags; undefined if it is empty. */
export const tlsVersion = (text: string): TlsVersion | undefined =>
  text === 'TLS1.2' ? 'TLSv1.2' : text === 'TLS1.3' ? 'TLSv1.3' : undefined;
