import { flagGroup } from './flag.ts';

const unused = { support: { ignored: 'the JSON gateway calls the services without a TLS connection' } } as const;

export const securityFlags = flagGroup('Security', [
  ['cert-file', 'text', '', 'Certificate shown to clients.'],
  ['key-file', 'text', '', 'Private key for --cert-file.'],
  ['client-cert-auth', 'switch', 'false', 'Ask clients for a certificate, and refuse those without a valid one.'],
  ['client-cert-file', 'text', '', 'Certificate that this member presents as a client. Default: --cert-file.', unused],
  ['client-key-file', 'text', '', 'Private key for --client-cert-file.', unused],
  ['client-crl-file', 'text', '', 'Revoked client certificates.'],
  ['client-cert-allowed-hostname', 'list', '', 'A client certificate must be valid for one of these host names.'],
  ['trusted-ca-file', 'text', '', 'CA of client certificates.'],
  ['auto-tls', 'switch', 'false', 'Use TLS for clients, with a certificate generated at startup.'],
  ['peer-cert-file', 'text', '', 'Certificate shown to other members.'],
  ['peer-key-file', 'text', '', 'Private key for --peer-cert-file.'],
  [
    'peer-client-cert-auth',
    'switch',
    'false',
    'Ask other members for a certificate, and refuse those without a valid one.',
  ],
  [
    'peer-client-cert-file',
    'text',
    '',
    'Certificate presented when connecting to other members. Default: --peer-cert-file.',
  ],
  ['peer-client-key-file', 'text', '', 'Private key for --peer-client-cert-file.'],
  ['peer-trusted-ca-file', 'text', '', "CA of the other members' certificates."],
  ['peer-cert-allowed-cn', 'list', '', 'A peer certificate must have one of these common names.'],
  ['peer-cert-allowed-hostname', 'list', '', 'A peer certificate must be valid for one of these host names.'],
  ['peer-auto-tls', 'switch', 'false', 'Use TLS between members, with a certificate generated at startup.'],
  ['self-signed-cert-validity', 'count', '1', 'Validity of the generated certificates, in years.'],
  ['peer-crl-file', 'text', '', 'Revoked certificates of members.'],
  ['cipher-suites', 'list', '', 'Cipher suites by their IANA names (none: the platform chooses).'],
  ['cors', 'text', '*', 'Origins from which browsers may send requests (empty or *: all).'],
  [
    'host-whitelist',
    'list',
    '*',
    'Host names allowed in the Host header of HTTP requests without TLS (empty or *: all).',
  ],
  ['tls-min-version', 'text', 'TLS1.2', 'Lowest version of TLS.'],
  ['tls-max-version', 'text', '', 'Highest version of TLS (empty: the platform chooses).'],
]);

export const authFlags = flagGroup('Auth', [
  [
    'auth-token',
    'text',
    'simple',
    'Kind of token and its options: simple, or jwt,pub-key=...,priv-key=...,sign-method=...',
  ],
  ['bcrypt-cost', 'count', '10', 'Cost of hashing passwords, 4 to 31.'],
  ['auth-token-ttl', 'count', '300', 'Seconds for which a token is valid.'],
]);
