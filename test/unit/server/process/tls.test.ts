import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { identityOf, type PeerIdentity } from '../../../../src/protocol/grpc/index.ts';
import { SettingsError } from '../../../../src/server/process/check-settings.ts';
import { placeOf } from '../../../../src/server/process/listen.ts';
import type { TlsSettings } from '../../../../src/server/process/settings.ts';
import { refusalOf } from '../../../../src/server/process/tls/allowed.ts';
import { cipherList } from '../../../../src/server/process/tls/cipher-suites.ts';
import { tlsFiles } from '../../../../src/server/process/tls/material.ts';
import { addressRefusal } from '../../../../src/server/process/tls/san.ts';
import { commonName, dns, ip, issue, names, sequence } from '../../../support/certificate-builder.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const settings: TlsSettings = {
  certFile: '',
  keyFile: '',
  clientCertFile: '',
  clientKeyFile: '',
  clientCertAuth: false,
  trustedCaFile: '',
  crlFile: '',
  allowedCommonNames: [],
  allowedHostnames: [],
  skipSanVerification: false,
  auto: false,
};
const IPV6_LOOPBACK = ip(...Buffer.alloc(15), 1);

function certificate(commonNames: string | string[], ...alternative: Buffer[]): PeerIdentity {
  const subject = sequence(...[commonNames].flat().map((name) => commonName(name).subarray(2)));
  return identityOf([issue({ subject, extensions: alternative.length > 0 ? [names(...alternative)] : [] }).der])!;
}

describe('the names that may come in', () => {
  it.each<[Partial<TlsSettings>, PeerIdentity, string | undefined]>([
    [{}, certificate('any'), undefined],
    [{ allowedCommonNames: ['etcd'] }, certificate('etcd'), undefined],
    [
      { allowedCommonNames: ['etcd'] },
      certificate('other'),
      'client certificate authentication failed: its common name is not allowed',
    ],
    [{ allowedCommonNames: ['etcd'] }, certificate(['other', 'etcd']), undefined],
    [
      { allowedCommonNames: ['etcd'] },
      certificate(['etcd', 'other']),
      'client certificate authentication failed: its common name is not allowed',
    ],
    [{ allowedHostnames: ['a.example.'] }, certificate('x', dns('a.example')), undefined],
    [{ allowedHostnames: ['::1'] }, certificate('x', IPV6_LOOPBACK), undefined],
    [
      { allowedHostnames: ['example'] },
      certificate('x', dns('*.example')),
      'client certificate authentication failed: it is not valid for any allowed host name',
    ],
    [{ allowedHostnames: ['a.example'] }, certificate('x', dns('A.example')), undefined],
    [{ allowedHostnames: ['a.example'] }, certificate('x', dns('*.example')), undefined],
    [{ allowedHostnames: ['10.0.0.1'] }, certificate('x', ip(10, 0, 0, 1)), undefined],
    [
      { allowedHostnames: ['b.a.example'] },
      certificate('x', dns('*.example')),
      'client certificate authentication failed: it is not valid for any allowed host name',
    ],
  ])('a certificate is checked against the allowed names %j', (more, shown, refusal) => {
    expect(refusalOf(shown, { ...settings, ...more })).toBe(refusal);
  });
});

describe('the address that a certificate comes from', () => {
  const lookups = {
    reverse: async (address: string) =>
      address === '10.0.0.7' ? ['node7.example.'] : Promise.reject(new Error('none')),
    lookup: async (name: string) => (name === 'node8.example' ? ['10.0.0.8'] : Promise.reject(new Error('none'))),
  };
  it.each([
    [certificate('x'), '10.0.0.1', undefined],
    [certificate('x', IPV6_LOOPBACK), '::1', undefined],
    [certificate('x', IPV6_LOOPBACK), '::2', 'x509: certificate is valid for ::1, not ::2'],
    [certificate('x', ip(10, 0, 0, 1)), '::ffff:10.0.0.1', undefined],
    [certificate('x', ip(10, 0, 0, 1)), '10.0.0.2', 'x509: certificate is valid for 10.0.0.1, not 10.0.0.2'],
    [certificate('x', dns('node7.example')), '10.0.0.7', undefined],
    [certificate('x', dns('*.example'), ip(10, 0, 0, 1)), '10.0.0.7', undefined],
    [certificate('x', dns('node8.example')), '10.0.0.8', undefined],
    [
      certificate('x', dns('node8.example')),
      '10.0.0.9',
      'tls: "10.0.0.9" does not match any of DNSNames ["node8.example"]',
    ],
  ])('case %#: a peer certificate is checked against the remote address %s', async (shown, address, refusal) => {
    expect(await addressRefusal(shown, address, lookups)).toBe(refusal);
  });
});

describe('cipher suites', () => {
  it('cipher suites are given by their IANA names', () => {
    expect(cipherList([])).toBeUndefined();
    const list = cipherList(['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305'])?.split(
      ':',
    );
    expect(list?.slice(-2)).toEqual(['ECDHE-RSA-AES128-GCM-SHA256', 'ECDHE-ECDSA-CHACHA20-POLY1305']);
    expect(list).toContain('TLS_AES_128_GCM_SHA256');
    expect(() => cipherList(['TLS_NO_SUCH'])).toThrow('unexpected TLS cipher suite "TLS_NO_SUCH"');
    expect(() => cipherList(['constructor'])).toThrow('unexpected TLS cipher suite "constructor"');
  });
});

describe('where a URL says to listen', () => {
  it.each([
    ['http://127.0.0.1:2379', { kind: 'tcp', isSecure: false, host: '127.0.0.1', port: 2379 }],
    ['https://[::1]:1', { kind: 'tcp', isSecure: true, host: '::1', port: 1 }],
    ['http://localhost:0', { kind: 'tcp', host: 'localhost', port: 0 }],
    ['unix:///run/etcd.sock', { kind: 'unix', isSecure: false, path: '/run/etcd.sock' }],
    ['unixs://m1:1', { kind: 'unix', isSecure: true, path: 'm1:1' }],
  ])('the listen URL %s is converted to an address', (url, place) => {
    expect(placeOf(url)).toMatchObject(place);
  });
});

describe('TLS files', () => {
  let folder = '';
  const file = (name: string): string => join(folder, name);
  beforeEach(() => {
    folder = temporaryFolder('tls-');
    for (const name of ['cert', 'key', 'ca', 'client-cert', 'client-key']) writeFileSync(file(name), name);
  });

  it('TLS files are read again when they change', () => {
    const files = tlsFiles(
      { ...settings, certFile: file('cert'), keyFile: file('key'), trustedCaFile: file('ca') },
      'server',
      '',
    );
    const first = files?.read();
    expect([first?.cert.toString(), first?.key.toString(), first?.ca?.toString()]).toEqual(['cert', 'key', 'ca']);
    expect(files?.read().cert).toBe(first?.cert);
    writeFileSync(file('cert'), 'renewed');
    utimesSync(file('cert'), new Date(), new Date(Date.now() + 5_000));
    expect(files?.read().cert.toString()).toBe('renewed');
  });

  it('outgoing connections can use a separate client certificate', () => {
    const both = {
      ...settings,
      certFile: file('cert'),
      keyFile: file('key'),
      clientCertFile: file('client-cert'),
      clientKeyFile: file('client-key'),
    };
    expect(tlsFiles(both, 'client', 'peer-')?.read().cert.toString()).toBe('client-cert');
    expect(tlsFiles(both, 'server', 'peer-')?.read().cert.toString()).toBe('cert');
    expect(tlsFiles(settings, 'server', '')).toBeUndefined();
  });

  it.each<[Partial<Record<keyof TlsSettings, string>>, RegExp]>([
    [{ certFile: 'cert' }, /KeyFile and CertFile must both be present\[key: , cert: .*\]: give --peer-key-file/],
    [{ keyFile: 'key' }, /give --peer-cert-file/],
    [{ certFile: 'cert', keyFile: 'none' }, /cannot be read: ENOENT/],
    [{ certFile: 'cert', keyFile: 'key', clientCertFile: 'client-cert' }, /ClientKeyFile and ClientCertFile must both/],
  ])('an invalid set of TLS files is rejected: %j', (named, message) => {
    const paths = Object.fromEntries(Object.entries(named).map(([field, name]) => [field, file(name)]));
    const attempt = (): unknown => tlsFiles({ ...settings, ...paths }, 'server', 'peer-');
    expect(attempt).toThrow(SettingsError);
    expect(attempt).toThrow(message);
  });
});
