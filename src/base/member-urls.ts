/** Rules for the URLs and hosts of members. An IPv6 host is given without its brackets. */

export const withoutScheme = (url: string): string => url.replace(/^https?:\/\//, '');

export const urlOf = (scheme: string, host: string, port: string): string =>
  `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`;

export const isWildcard = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host);

export const isLoopback = (host: string): boolean => /^(localhost|127\.[\d.]+|::1)$/.test(host);
