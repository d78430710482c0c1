import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmodSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:tls';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { beforeAll, describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { pkiPaths } from '../../../../src/server/pki/files.ts';
import { type EtcdPki, issueAuthority, issueEtcdPki, readPki, writePki } from '../../../../src/server/pki/index.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
const parts = ['ca', 'server', 'peer', 'apiserverEtcdClient', 'healthcheckClient'] as const;
let pki: EtcdPki;

beforeAll(async () => {
  pki = await issueEtcdPki({ hosts: ['etcd.example', '10.0.0.1'], nodeName: 'node-1', nowMs: Date.now() });
});

const certificate = (part: keyof EtcdPki): X509Certificate => new X509Certificate(pki[part].cert);

describe('the certificates of a cluster', () => {
  it.each([
    ['ca', 'etcd-ca'],
    ['server', 'node-1'],
    ['peer', 'node-1'],
    ['apiserverEtcdClient', 'kube-apiserver-etcd-client'],
    ['healthcheckClient', 'kube-etcd-healthcheck-client'],
  ] as const)('the %s certificate has the common name %s', (part, commonName) => {
    expect(certificate(part).subject).toBe(`CN=${commonName}`);
  });

  it.each(parts)('the %s certificate is signed by the CA and matches its private key', (part) => {
    expect(certificate(part).verify(certificate('ca').publicKey)).toBe(true);
    expect(certificate(part).checkIssued(certificate('ca'))).toBe(true);
    expect(certificate(part).checkPrivateKey(createPrivateKey(pki[part].key))).toBe(true);
  });

  it('only the CA certificate may sign other certificates', () => {
    expect(parts.map((part) => certificate(part).ca)).toEqual([true, false, false, false, false]);
  });

  it.each(['server', 'peer'] as const)('the %s certificate is valid for every name of the member', (part) => {
    const names = certificate(part).subjectAltName?.split(', ');
    expect(names).toEqual([
      'DNS:node-1',
      'DNS:localhost',
      'IP Address:127.0.0.1',
      'IP Address:0:0:0:0:0:0:0:1',
      'DNS:etcd.example',
      'IP Address:10.0.0.1',
    ]);
  });

  it('each certificate has the right server and client key usages', () => {
    const server = '1.3.6.1.5.5.7.3.1';
    const client = '1.3.6.1.5.5.7.3.2';
    expect(parts.map((part) => certificate(part).keyUsage)).toEqual([
      undefined,
      [server, client],
      [server, client],
      [client],
      [client],
    ]);
  });

  it('certificates are valid from yesterday, for ten years for the CA and for one year otherwise', () => {
    const days = (part: keyof EtcdPki): number[] =>
      [certificate(part).validFrom, certificate(part).validTo].map((date) =>
        Math.round((Date.parse(date) - Date.now()) / DAY_MS),
      );
    expect(parts.map(days)).toEqual([
      [-1, 3650],
      [-1, 365],
      [-1, 365],
      [-1, 365],
      [-1, 365],
    ]);
  });

  it('every certificate has a unique serial number', () => {
    expect(new Set(parts.map((part) => certificate(part).serialNumber)).size).toBe(parts.length);
  });
});

describe('on a connection', () => {
  /** Connects with the given client certificate, if any. Resolves with the name that the server saw, or `refused`. */
  async function handshake(client: Partial<{ cert: string; key: string }>, ca: string): Promise<string> {
    const server = createServer({ ...pki.server, ca: pki.ca.cert, requestCert: true, rejectUnauthorized: true });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    try {
      return await new Promise<string>((resolve) => {
        server.on('secureConnection', (socket) => resolve(String(socket.getPeerCertificate().subject.CN)));
        server.on('tlsClientError', () => resolve('refused'));
        connect({ host: '127.0.0.1', port, ca, ...client })
          .on('error', () => resolve('refused'))
          .unref();
      });
    } finally {
      server.close();
    }
  }

  it("a client certificate from the cluster's CA is accepted under its common name", async () => {
    await expect(handshake(pki.apiserverEtcdClient, pki.ca.cert)).resolves.toBe('kube-apiserver-etcd-client');
  });

  it('a client without a certificate, or with a certificate from another CA, is rejected', async () => {
    const other = await issueEtcdPki({ nowMs: Date.now() });
    await expect(handshake({}, pki.ca.cert)).resolves.toBe('refused');
    await expect(handshake(other.apiserverEtcdClient, pki.ca.cert)).resolves.toBe('refused');
    await expect(handshake(pki.apiserverEtcdClient, other.ca.cert)).resolves.toBe('refused');
  });
});

describe('as files', () => {
  const directory = temporaryFolder('pki-');
  const modeOf = (path: string): number => statSync(path).mode & 0o777;

  it("PKI files are written to kubeadm's paths and are readable only by their owner", () => {
    const root = join(directory, 'pki');
    const paths = writePki(nodeFiles, root, pki);
    expect(paths).toEqual(pkiPaths(root));
    expect(
      Object.values(paths)
        .flatMap(({ cert, key }) => [cert, key])
        .map((path) => path.slice(root.length + 1)),
    ).toEqual([
      'etcd/ca.crt',
      'etcd/ca.key',
      'etcd/server.crt',
      'etcd/server.key',
      'etcd/peer.crt',
      'etcd/peer.key',
      'apiserver-etcd-client.crt',
      'apiserver-etcd-client.key',
      'etcd/healthcheck-client.crt',
      'etcd/healthcheck-client.key',
    ]);
    expect(new Set(Object.values(paths).flatMap(({ cert, key }) => [modeOf(cert), modeOf(key)]))).toEqual(
      new Set([0o600]),
    );
    expect([modeOf(root), modeOf(join(root, 'etcd'))]).toEqual([0o700, 0o700]);
  });

  it('PKI files are read back unchanged', () => {
    const root = join(directory, 'again');
    writePki(nodeFiles, root, pki);
    expect(readPki(nodeFiles, root, Date.now())).toEqual(pki);
  });

  it('writing PKI files replaces existing files and resets their modes', () => {
    const root = join(directory, 'replaced');
    const { ca } = writePki(nodeFiles, root, pki);
    writeFileSync(ca.key, 'something long that was here before '.repeat(100));
    chmodSync(ca.key, 0o644);
    writePki(nodeFiles, root, pki);
    expect(modeOf(ca.key)).toBe(0o600);
    expect(readPki(nodeFiles, root, Date.now())).toEqual(pki);
  });

  it.each([
    ['one is missing', (root: string) => rmSync(join(root, 'etcd/peer.key')), 0],
    ['one is no certificate', (root: string) => writeFileSync(join(root, 'etcd/peer.crt'), 'no'), 0],
    ['they do not hold any more', () => undefined, 400],
  ] as const)('existing PKI files are not reused if %s', (name, damage, days) => {
    const root = join(directory, name);
    writePki(nodeFiles, root, pki);
    damage(root);
    expect(readPki(nodeFiles, root, Date.now() + days * DAY_MS)).toBeUndefined();
  });

  it('a failure to write PKI files is reported', () => {
    writeFileSync(join(directory, 'file'), '');
    expect(() => writePki(nodeFiles, join(directory, 'file'), pki)).toThrow(/mkdir|not a directory/);
  });
});

it("a certificate gets its validity from the dates of another realm, such as Jest's", async () => {
  const validity = runInNewContext("({ notBefore: new Date('2020-01-02'), notAfter: new Date('2060-03-04') })");
  const authority = await issueAuthority('ca', validity);
  const leaf = await authority.issue({ commonName: 'leaf', usages: ['client'] }, validity);
  for (const { cert } of [authority, leaf]) {
    const { validFrom, validTo } = new X509Certificate(cert);
    expect([validFrom, validTo]).toEqual(['Jan  2 00:00:00 2020 GMT', 'Mar  4 00:00:00 2060 GMT']);
  }
});
