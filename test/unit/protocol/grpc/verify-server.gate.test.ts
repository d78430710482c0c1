import { X509Certificate } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import { verifyServer } from '../../../../src/protocol/grpc/x509/verify.ts';
import { root } from '../../../integration/cli/certificates/parts.ts';
import { ACCEPTED, refusedFrom, WRONG_HOSTS } from '../../../integration/cli/certificates/set-ups.ts';
import {
  commonName,
  der,
  dns,
  ip,
  isAuthority,
  issue,
  names,
  pemOf,
  sequence,
} from '../../../support/certificate-builder.ts';

const serverFor = (name: Buffer, issuer = root) =>
  issue({ subject: commonName('etcd'), issuer, extensions: [names(name)] });

const verify = (presented: Buffer[], host = 'etcd', trusted = [root.der]) => verifyServer({ host, presented, trusted });

it.for(ACCEPTED)('certificate verification accepts %s', ([, { sent, trusted, host = '127.0.0.1' }]) => {
  expect(
    verify(
      sent.map(({ der }) => der),
      host,
      trusted.map(({ der }) => der),
    ),
  ).toBeUndefined();
});

it.for([...refusedFrom('server'), ...WRONG_HOSTS])(
  'certificate verification rejects %s',
  ([, { sent, trusted, host = '127.0.0.1' }]) => {
    expect(
      verify(
        sent.map(({ der }) => der),
        host,
        trusted.map(({ der }) => der),
      ),
    ).toBeInstanceOf(Error);
  },
);

it.each([
  ['*.etcd.test', 'a.etcd.test', true],
  ['*.etcd', 'A.ETCD.', true],
  ['*.etcd.test', 'etcd.test', false],
  ['*.etcd.test', 'a.b.etcd.test', false],
  ['a*.etcd.test', 'ab.etcd.test', false],
  ['a.*.test', 'a.etcd.test', false],
  ['*', 'etcd', false],
  ['etcd.test.', 'etcd.test', false],
  ['etcd.test\0.other', 'etcd.test', false],
  ['etcd.test', 'etcd.test.', true],
  ['etcd.test', 'etcd.test..', false],
  ['*.etcd.test', '-a.etcd.test', false],
  ['*.0.0.1', '127.0.0.1', false],
])('the certificate name %j matches the host %s: %s', (pattern, host, matches) => {
  expect(verify([serverFor(dns(pattern)).der], host) === undefined).toBe(matches);
});

it('certificate verification compares IPv6 addresses by value', () => {
  const { der } = serverFor(ip(...Buffer.alloc(15), 1));
  expect(verify([der], '0:0::1')).toBeUndefined();
  expect(verify([der], '::2')).toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
});

it('certificate verification rejects a certificate in which any one byte was changed', () => {
  const { der } = serverFor(dns('etcd'));
  expect(verify([der])).toBeUndefined();
  const accepted = [...der.keys()].filter((at) => !verify([Buffer.from(der.with(at, der[at]! ^ 0x10))]));
  expect(accepted).toEqual([]);
});

it('certificate verification rejects a certificate that embeds a valid certificate as PEM text', () => {
  const embedded = der(0x82, `\n${pemOf([serverFor(dns('other'))])}`);
  const issuer = issue({ subject: root.subject, extensions: [isAuthority()] });
  const forged = issue({ subject: sequence(), issuer, extensions: [names(dns('etcd'), embedded)] });
  expect(verify([forged.der])).toBeInstanceOf(Error);
});

it('certificate verification rejects a server without a certificate', () => {
  expect(verify([])).toMatchObject({ code: 'CERT_INVALID' });
});

it('the search for a certificate chain terminates if many CAs sign each other', () => {
  const loop = issue({ subject: commonName('loop'), extensions: [isAuthority()] });
  const copies = Array.from(
    { length: 6 },
    (_, serial) => issue({ ...loop, extensions: [isAuthority(), names(dns(`copy${serial}`))] }).der,
  );
  const checks = vi.spyOn(X509Certificate.prototype, 'verify');
  onTestFinished(() => checks.mockRestore());
  expect(verify([serverFor(dns('etcd'), loop).der, ...copies])?.message).toContain('unknown authority');
  expect(checks).toHaveBeenCalled();
  expect(checks.mock.calls.length).toBeLessThanOrEqual(100);
});

it('the year 0040 in a certificate does not mean 2040', () => {
  const year40 = (Date.parse('0040-06-01') - Date.now()) / 86_400_000;
  const validFor = (days: [number, number]) =>
    verify([issue({ subject: commonName('etcd'), issuer: root, extensions: [names(dns('etcd'))], days }).der]);
  expect(validFor([year40, 30])).toBeUndefined();
  expect(validFor([-7, year40])).toMatchObject({ code: 'CERT_HAS_EXPIRED' });
});
