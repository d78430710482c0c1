import { X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import type { LocalNode } from '../../../../src/host/machine/facts/local-node.ts';
import { type Authority, issueAuthority, type Subject } from '../../../../src/server/pki/index.ts';
import { examine, factsOf, now, up } from './facts.ts';
import { type Flags, nodeOf, settingsOf } from './node-facts.ts';

const DAY_MS = 86_400_000;
const until = (days: number) => ({
  notBefore: new Date(now.getTime() - 400 * DAY_MS),
  notAfter: new Date(now.getTime() + days * DAY_MS),
});

type Files = Record<string, string | undefined>;
let authority: Authority;
let namesake: Authority;
let healthy: Files;

async function pair(stem: string, subject: Partial<Subject> = {}, by = authority, days = 365): Promise<Files> {
  const usual = { commonName: 'm1', hosts: ['m1', '10.0.0.1', '127.0.0.1'], usages: ['server', 'client'] } as const;
  const { cert, key } = await by.issue({ ...usual, ...subject }, until(days));
  return { [`${stem}.crt`]: cert, [`${stem}.key`]: key };
}

beforeAll(async () => {
  authority = await issueAuthority('etcd-ca', until(3000));
  namesake = await issueAuthority('etcd-ca', until(3000));
  healthy = { 'ca.crt': authority.cert, ...(await pair('server')), ...(await pair('peer')), ...(await pair('api')) };
});

const tlsFlags: Flags = {
  'cert-file': 'server.crt',
  'key-file': 'server.key',
  'trusted-ca-file': 'ca.crt',
  'peer-cert-file': 'peer.crt',
  'peer-key-file': 'peer.key',
  'peer-trusted-ca-file': 'ca.crt',
};

interface Changes {
  readonly flags?: Flags;
  readonly node?: Partial<LocalNode>;
  readonly facts?: Partial<Facts>;
  readonly version?: string;
}

async function onNode(files: Files, { flags, node, facts, version = '3.7.1' }: Changes = {}) {
  const present = Object.entries({ ...healthy, ...files }).flatMap(([path, text]) =>
    text ? [[path, text] as const] : [],
  );
  const apiServer = {
    servers: ['https://127.0.0.1:2379'],
    pair: { cert: 'api.crt', key: 'api.key' },
    caFile: 'ca.crt',
    startedAt: undefined,
  };
  const local = nodeOf({ settings: settingsOf({ ...tlsFlags, ...flags }), apiServer, ...node }, new Map(present));
  const states = [1, 2, 3].map((id) => up(id, { version }));
  return (await examine(factsOf(states, { node: local, ...facts }), 'certificates')).findings;
}

const about = (path: string, code: string, level = 'fail') => [{ level, code, member: 'm1', values: { path } }];

describe('the certificate files of a node', () => {
  it('correct certificate files on a node give no finding', async () => {
    expect(await onNode({})).toEqual([]);
  });

  describe.each(['server', 'peer', 'api'])('%s.crt', (stem) => {
    const path = `${stem}.crt`;
    it.each<[string, () => Promise<Files>, string]>([
      ['has expired', () => pair(stem, {}, authority, -1), 'certificate-expired'],
      ['has another authority of the same name', () => pair(stem, {}, namesake), 'certificate-untrusted'],
      ['does not belong to its key', async () => ({ [path]: (await pair(stem))[path] }), 'certificate-key-mismatch'],
      ['lacks a use', () => pair(stem, { usages: [stem === 'server' ? 'client' : 'server'] }), 'certificate-wrong-use'],
      ['is missing', async () => ({ [path]: undefined }), 'certificate-invalid'],
      ['is not in PEM format', async () => ({ [path]: 'text' }), 'certificate-invalid'],
    ])('doctor reports exactly one failure, which names the file, if a certificate file %s', async (_, files, code) => {
      expect(await onNode(await files())).toMatchObject(about(path, code));
    });
  });

  it("the server certificate must name the host in the API server's --etcd-servers", async () => {
    expect(await onNode(await pair('server', { hosts: ['10.0.0.1'] }))).toMatchObject([
      { code: 'certificate-wrong-host', text: expect.stringContaining("127.0.0.1, the host in the API server's") },
    ]);
  });

  it('a CA file may hold an expired authority beside the authority that signed the certificates', async () => {
    const old = await issueAuthority('etcd-ca', until(-1));
    expect(await onNode({ 'ca.crt': old.cert + authority.cert })).toEqual([]);
  });

  it("an expired authority that signed all of a node's certificates gives a single finding", async () => {
    const old = await issueAuthority('etcd-ca', until(-1));
    const pairs = await Promise.all(['server', 'peer', 'api'].map((stem) => pair(stem, {}, old)));
    expect(await onNode(Object.assign({ 'ca.crt': old.cert }, ...pairs))).toMatchObject(
      about('ca.crt', 'certificate-expired'),
    );
  });

  it('the peer certificate needs no clientAuth if --peer-client-cert-file is set', async () => {
    const files = { ...(await pair('peer', { usages: ['server'] })), ...(await pair('dial', { usages: ['client'] })) };
    const flags = { 'peer-client-cert-file': 'dial.crt', 'peer-client-key-file': 'dial.key' };
    expect(await onNode(files, { flags })).toEqual([]);
  });

  it('on etcd 3.3, the peer certificate needs clientAuth only with --peer-client-cert-auth', async () => {
    const [files, version] = [await pair('peer', { usages: ['server'] }), '3.3.15'];
    expect(await onNode(files, { version })).toEqual([]);
    expect(await onNode(files, { version, flags: { 'peer-client-cert-auth': 'true' } })).toHaveLength(1);
  });

  it.each([
    ['3.4.23', undefined, {}, 1],
    ['3.4.23', undefined, { 'enable-grpc-gateway': 'false' }, 0],
    ['3.4.23', 'etcd.yaml', {}, 0],
    ['3.4.23', 'etcd.yaml', { 'enable-grpc-gateway': 'true' }, 1],
    ['3.5.30', 'etcd.yaml', {}, 1],
  ])(
    'the server certificate needs clientAuth only if the gateway is on (etcd %s, configuration file %s, %j)',
    async (version, configFile, flags, warnings) => {
      const node = { settings: settingsOf({ ...tlsFlags, ...flags }, configFile) };
      expect(await onNode(await pair('server', { usages: ['server'] }), { version, node })).toHaveLength(warnings);
    },
  );

  it.each([
    ['3.5.30', '3.4.23', 1],
    ['3.4.23', '3.5.30', 0],
  ])(
    "during an upgrade, the version of the node's member decides whether its gateway is on (%s beside %s)",
    async (own, others, warnings) => {
      const node = { settings: settingsOf(tlsFlags, 'etcd.yaml') };
      const states = async () => [1, 2, 3].map((id) => up(id, { version: id === 1 ? own : others }));
      const files = await pair('server', { usages: ['server'] });
      expect(await onNode(files, { node, facts: { states } })).toHaveLength(warnings);
    },
  );

  it('certificate files are not checked if the member does not use TLS', async () => {
    const flags = { 'listen-client-urls': 'http://10.0.0.1:2379', 'listen-peer-urls': 'http://10.0.0.1:2380' };
    expect(await onNode({ 'server.crt': undefined, 'peer.crt': undefined }, { flags })).toEqual([]);
  });

  it("doctor fails if etcd's user cannot read a renewed key", async () => {
    const deniedReader = (path: string) => (path === 'peer.key' ? 'etcd' : undefined);
    expect(await onNode({}, { node: { deniedReader } })).toMatchObject(about('peer.key', 'certificate-invalid'));
  });

  it("doctor fails if another member refuses this node's peer certificate", async () => {
    const tryCertificate = async (url: string) => (url === 'https://10.0.0.3:2380' ? 'refused' : 'accepted');
    const served = { host: '10.0.0.1', certificate: new X509Certificate(healthy['peer.crt']!) };
    expect(
      await onNode(
        {},
        { node: { tryCertificate }, facts: { certificate: async (_, use) => (use === 'peer' ? served : undefined) } },
      ),
    ).toMatchObject(about('peer.crt', 'certificate-untrusted'));
  });
});

describe('the peer certificate of another member', () => {
  /** m2 presents the given certificate, and the other members present correct certificates. */
  async function showing(subject: Partial<Subject>, by = authority): Promise<Partial<Facts>> {
    const [odd, usual] = [await pair('peer', subject, by), healthy].map(
      (files) => new X509Certificate(files['peer.crt']!),
    );
    return {
      certificate: async (url, use) =>
        use === 'peer'
          ? { host: '10.0.0.1', certificate: url.includes('.2:') ? odd! : usual!, issuers: [] }
          : undefined,
      requiresCertificate: async () => true,
    };
  }
  const fromOutside = async (facts: Partial<Facts>, version = '3.7.1') =>
    (
      await examine(
        factsOf(
          [1, 2, 3].map((id) => up(id, { version })),
          facts,
        ),
        'certificates',
      )
    ).findings;

  it.each<[string, string[], string[]]>([
    ['3.4.23', [], ['fail']],
    ['3.7.1', ['etcd', '--peer-cert-file=a'], ['fail']],
    ['3.7.1', ['etcd', '--config-file=a'], ['warn']],
    ['3.7.1', ['etcd', '--peer-cert-file=a', '-peer-client-cert-file', 'b'], []],
  ])(
    'on etcd %s with the command line %j, a peer certificate without clientAuth gives findings of the levels %j',
    async (version, words, levels) => {
      const facts = { ...(await showing({ usages: ['server'] })), commandLine: async () => words };
      expect((await fromOutside(facts, version)).map(({ level }) => level)).toEqual(levels);
    },
  );

  it('a peer certificate needs no clientAuth if the members require no client certificates', async () => {
    const facts = { ...(await showing({ usages: ['server'] })), requiresCertificate: async () => false };
    expect(await fromOutside(facts, '3.4.23')).toEqual([]);
  });

  it("doctor on a node fails if that node's authority has not signed another member's peer certificate", async () => {
    expect(await onNode({}, { facts: await showing({}, namesake) })).toMatchObject([
      { level: 'fail', code: 'certificate-untrusted', member: 'm2' },
    ]);
  });
});
