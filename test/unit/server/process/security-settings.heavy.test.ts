/** Each security setting of etcd 3.7 is enforced, refused or warned about, wherever it is given. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http, { type IncomingMessage } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { beforeAll, expect, it } from 'vitest';
import { formatJson, type LogEvent, messageOf, nodeFiles } from '../../../../src/base/index.ts';
import { Metrics } from '../../../../src/server/metrics/index.ts';
import { type Configuration, configure } from '../../../../src/server/process/configure.ts';
import { parseCommandLine } from '../../../../src/server/process/flags/command-line.ts';
import { authFlags, securityFlags } from '../../../../src/server/process/flags/security.ts';
import { environmentName, findFlag } from '../../../../src/server/process/flags/table.ts';
import { memberOptions } from '../../../../src/server/process/member-options.ts';
import { openPeers } from '../../../../src/server/process/open-peers.ts';
import { startServer } from '../../../../src/server/process/server.ts';
import type { ServerSettings } from '../../../../src/server/process/settings.ts';
import { revocationList } from '../../../support/certificate-builder.ts';
import { atEnd } from '../../../support/cleanups.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';
import { lastingPorts, portOf } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const folder = temporaryFolder('security-');
const at = (name: string): string => join(folder, name);
const pairOf = (name: string) => ({ cert: readFileSync(at(`${name}.crt`)), key: readFileSync(at(`${name}.key`)) });

/** The authority `ca` has signed `good`, `other`, `comma` and `remote`. Another authority has signed `foreign`. */
beforeAll(async () => {
  const [ca, foreign] = await Promise.all([issueAuthority('ca'), issueAuthority('foreign')]);
  const hosts = ['127.0.0.1'];
  await writePair(folder, 'ca', ca);
  await writePair(folder, 'good', await ca.issue({ commonName: 'good', hosts: [...hosts, 'good.example'] }));
  await writePair(folder, 'other', await ca.issue({ commonName: 'other', hosts }));
  await writePair(folder, 'comma', await ca.issue({ commonName: 'other,good', hosts }));
  await writePair(folder, 'remote', await ca.issue({ commonName: 'remote', hosts: ['192.0.2.10'] }));
  await writePair(folder, 'ed25519', await ca.issue({ commonName: 'good', hosts, keyType: 'Ed25519' }));
  await writePair(folder, 'foreign', await foreign.issue({ commonName: 'good', hosts }));
  writeFileSync(at('crl'), revocationList([new X509Certificate(pairOf('other').cert).serialNumber]));
});

type Side = 'client' | 'peer';
/** Settings by the names of their flags. */
type Given = Readonly<Record<string, string | boolean | number | readonly string[]>>;

interface Row {
  readonly given: Given;
  /** The sides whose listeners use TLS. */
  readonly secure?: readonly Side[];
  readonly hasPeer?: true;
  /** A part of the error. */
  readonly refused?: string;
  /** Matches the message and the fields of one warning. */
  readonly warned?: RegExp;
  readonly enforced?: (server: Server) => Promise<void> | void;
}

class Server {
  readonly settings: ServerSettings;

  constructor(settings: ServerSettings) {
    this.settings = settings;
  }

  /** Returns undefined if the server refuses the connection. */
  ask(side: Side, options: RequestOptions = {}): Promise<IncomingMessage | undefined> {
    const url = `${(side === 'client' ? this.settings.listenClientUrls : this.settings.listenPeerUrls)[0]}/version`;
    const { get } = url.startsWith('https') ? https : http;
    return new Promise((resolve) => {
      const request = get(url, { agent: false, rejectUnauthorized: false, ...options }, resolve);
      request.on('error', () => resolve(undefined));
      atEnd(() => request.destroy());
    });
  }

  async admitted(side: Side): Promise<string[]> {
    const names = ['nobody', 'good', 'other', 'comma', 'foreign'];
    const answers = await Promise.all(names.map((name) => this.ask(side, name === 'nobody' ? {} : pairOf(name))));
    return names.filter((_, i) => answers[i]?.statusCode === 200);
  }
}

const admits =
  (side: Side, ...names: string[]) =>
  async (server: Server): Promise<void> =>
    expect(await server.admitted(side)).toEqual(names);

const presents =
  (side: Side, commonName: string) =>
  async (server: Server): Promise<void> =>
    expect(((await server.ask(side))!.socket as TLSSocket).getPeerCertificate().subject.CN).toBe(commonName);

const speaks =
  (allowed: RequestOptions, forbidden: RequestOptions) =>
  async (server: Server): Promise<void> => {
    for (const side of ['client', 'peer'] as const) {
      expect((await server.ask(side, allowed))?.statusCode).toBe(200);
      expect(await server.ask(side, forbidden)).toBeUndefined();
    }
  };

/** Lets the member connect to a peer with this certificate. Returns the name that the member has shown, if it got through. */
async function dial({ settings }: Server, certificate: string): Promise<string | undefined> {
  let shown: string | undefined;
  const options = { ...pairOf(certificate), requestCert: true, rejectUnauthorized: false };
  const peer = https.createServer(options, ({ socket }, response) => {
    shown = String((socket as TLSSocket).getPeerCertificate().subject?.CN ?? 'nobody');
    response.writeHead(404).end();
  });
  await once(peer.listen(0, '127.0.0.1'), 'listening');
  const { network } = await openPeers({ ...settings, listenPeerUrls: [] }, new Metrics(), () => undefined);
  await network.clusterAt([`https://127.0.0.1:${portOf(peer)}`]).catch(() => undefined);
  network.close();
  peer.close();
  return shown;
}

const filesOf = (prefix: string, cert = 'good', key = cert): Given => ({
  [`${prefix}cert-file`]: at(`${cert}.crt`),
  [`${prefix}key-file`]: at(`${key}.key`),
});

function rowsOf(side: Side): Record<string, Row> {
  const prefix = side === 'peer' ? 'peer-' : '';
  const [secure, files] = [[side], filesOf(prefix)];
  const [auto, certAuth, ca] = [`${prefix}auto-tls`, `${prefix}client-cert-auth`, `${prefix}trusted-ca-file`];
  const [crl, hostnames, names] = [`${side}-crl-file`, `${side}-cert-allowed-hostname`, `${side}-cert-allowed-cn`];
  const verified = { ...files, [ca]: at('ca.crt') };
  const mismatch = (flag: string) => ({ refused: `private key does not match public key: --${flag}key-file` });
  const rows: Record<string, Row> = {
    'a certificate': { secure, given: files, enforced: presents(side, 'good') },
    'a certificate on a URL without TLS': { given: files, warned: /ignoring key and cert files/ },
    'a wrong key': { secure, given: filesOf(prefix, 'good', 'other'), ...mismatch(prefix) },
    'a key of another type': { secure, given: filesOf(prefix, 'good', 'ed25519'), ...mismatch(prefix) },
    'a wrong key without a TLS listener': { given: filesOf(prefix, 'good', 'other'), ...mismatch(prefix) },
    'a wrong key for outgoing connections': {
      given: { ...files, ...filesOf(`${prefix}client-`, 'good', 'other') },
      ...mismatch(`${prefix}client-`),
    },
    'a trusted CA': { secure, given: verified, enforced: admits(side, 'good', 'other', 'comma') },
    'required certificates': { secure, given: { ...files, [certAuth]: true }, enforced: admits(side) },
    'a revocation list': { secure, given: { ...verified, [crl]: at('crl') }, enforced: admits(side, 'good', 'comma') },
    'allowed host names': {
      secure,
      given: { ...verified, [hostnames]: ['good.example', 'unused.example'] },
      enforced: admits(side, 'good'),
    },
    'an empty allowed host name': {
      secure,
      given: { ...verified, [hostnames]: [''] },
      refused: `--${hostnames} is empty`,
    },
    'allowed common names': { secure, given: { ...verified, [names]: ['good'] }, enforced: admits(side, 'good') },
    'automatic TLS': { secure, given: { [auto]: true }, enforced: presents(side, 'etcd') },
    'automatic TLS beside a certificate and a CA': {
      secure,
      given: { ...verified, [auto]: true },
      warned: /ignoring \w+ auto TLS/,
      enforced: admits(side, 'good', 'other', 'comma'),
    },
  };
  const guards = { [certAuth]: true, [ca]: at('ca.crt'), [crl]: at('crl'), [hostnames]: ['a'], [names]: ['a'] };
  for (const [flag, value] of Object.entries(guards)) {
    const name = flag === 'client-cert-allowed-cn' ? 'client-transport-security.allowed-cn' : `--${flag}`;
    const [given, warned] = [{ [flag]: value }, new RegExp(name)];
    const withAuto = { ...given, [auto]: true };
    rows[`${name} on a URL without TLS`] = { given, warned };
    rows[`${name} with automatic TLS`] = {
      secure,
      hasPeer: true,
      given: withAuto,
      refused: `--${auto} cannot be combined with ${name}`,
    };
    rows[`${name} with automatic TLS, but no TLS listener`] = { given: withAuto, warned };
    if (side === 'peer') rows[`${name} with automatic TLS, but no peer`] = { secure, given: withAuto, warned };
    if (flag !== certAuth && flag !== ca)
      rows[`${name} without a request for certificates`] = { secure, given: { ...files, ...given }, warned };
  }
  return Object.fromEntries(Object.entries(rows).map(([title, row]) => [`${side}s, ${title}`, row]));
}

const BOTH = { secure: ['client', 'peer'], given: { ...filesOf(''), ...filesOf('peer-') } } as const;
const CLIENTS = { ...filesOf(''), 'trusted-ca-file': at('ca.crt') };
const PEERS = { ...filesOf('peer-'), 'peer-trusted-ca-file': at('ca.crt') };
const tls12 = (ciphers: string): RequestOptions => ({ maxVersion: 'TLSv1.2', ciphers });

const ROWS: Record<string, Row> = {
  ...rowsOf('client'),
  ...rowsOf('peer'),
  'clients, an allowed common name with a comma': {
    secure: ['client'],
    given: { ...CLIENTS, 'client-cert-allowed-cn': ['other,good'] },
    enforced: admits('client', 'comma'),
  },
  'clients, a certificate for outgoing connections': {
    given: filesOf('client-'),
    warned: /no effect here.*--client-cert-file/,
  },
  'clients, no check of addresses': {
    given: { 'client-skip-client-san-verification': true },
    warned: /no effect.*skip-client-san-verification/,
  },
  'peers, an empty allowed common name': {
    secure: ['peer'],
    given: { ...PEERS, 'peer-cert-allowed-cn': [''] },
    warned: /--peer-cert-allowed-cn is empty/,
  },
  'peers, the check of addresses': {
    secure: ['peer'],
    given: PEERS,
    enforced: async (server) => expect(await server.ask('peer', pairOf('remote'))).toBeUndefined(),
  },
  'peers, no check of addresses': {
    secure: ['peer'],
    given: { ...PEERS, 'peer-skip-client-san-verification': true },
    enforced: async (server) => expect((await server.ask('peer', pairOf('remote')))?.statusCode).toBe(200),
  },
  'peers, a certificate for outgoing connections': {
    given: { ...PEERS, ...filesOf('peer-client-', 'other') },
    enforced: async (server) => expect(await dial(server, 'good')).toBe('other'),
  },
  'peers, only a certificate for outgoing connections': {
    given: filesOf('peer-client-'),
    warned: /no effect without --peer-cert-file/,
  },
  'peers, guards on outgoing connections without a certificate': {
    given: { 'peer-trusted-ca-file': at('ca.crt'), 'peer-cert-allowed-cn': ['good'] },
    enforced: async (server) => {
      const shown = [await dial(server, 'good'), await dial(server, 'other'), await dial(server, 'foreign')];
      expect(shown).toEqual(['nobody', undefined, undefined]);
    },
  },
  'peers, a guard on outgoing connections with automatic TLS': {
    given: { 'peer-auto-tls': true, 'peer-cert-allowed-cn': ['good'] },
    enforced: async (server) => expect(await dial(server, 'other')).toBeUndefined(),
  },
  'the validity of generated certificates': {
    secure: ['client'],
    given: { 'auto-tls': true, 'self-signed-cert-validity': 3 },
    enforced: ({ settings }) => {
      const { validFrom, validTo } = new X509Certificate(readFileSync(`${settings.dataDir}/fixtures/client/cert.pem`));
      expect(Math.round((Date.parse(validTo) - Date.parse(validFrom)) / (365 * 86_400_000))).toBe(3);
    },
  },
  'the lowest version of TLS': {
    ...BOTH,
    given: { ...BOTH.given, 'tls-min-version': 'TLS1.3' },
    enforced: speaks({}, { maxVersion: 'TLSv1.2' }),
  },
  'the highest version of TLS': {
    ...BOTH,
    given: { ...BOTH.given, 'tls-max-version': 'TLS1.2' },
    enforced: speaks({}, { minVersion: 'TLSv1.3' }),
  },
  'cipher suites': {
    ...BOTH,
    given: { ...BOTH.given, 'cipher-suites': ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384'] },
    enforced: speaks(tls12('ECDHE-ECDSA-AES256-GCM-SHA384'), tls12('ECDHE-ECDSA-AES128-GCM-SHA256')),
  },
  'allowed origins': {
    given: { cors: 'http://a.example:80, http://b.example:80' },
    enforced: async (server) => {
      const allowed = async (origin: string) =>
        (await server.ask('client', { headers: { origin } }))!.headers['access-control-allow-origin'];
      expect(await allowed('http://b.example:80')).toBe('http://b.example:80');
      expect(await allowed('http://c.example:80')).toBeUndefined();
    },
  },
  'allowed hosts': {
    given: { 'host-whitelist': 'a.example,::1' },
    enforced: async (server) => {
      const hosts = ['a.example:1', '[::1]:1', 'b.example:1'];
      const answers = await Promise.all(hosts.map((host) => server.ask('client', { headers: { host } })));
      expect(answers.map((answer) => answer?.statusCode)).toEqual([200, 200, 421]);
    },
  },
  'an unknown kind of token': { given: { 'auth-token': 'plain' }, refused: 'invalid auth options' },
  'an invalid cost of hashing': { given: { 'bcrypt-cost': 99 }, warned: /bcrypt cost/ },
  'the TTL of tokens': {
    given: { 'auth-token-ttl': 7 },
    // The tests of the tokens show that they expire.
    enforced: ({ settings }) =>
      expect(memberOptions(settings, undefined as never, nodeFiles, () => undefined).authTokenTtlSeconds).toBe(7),
  },
};

/** The fields of etcd's two sections for TLS, each with the end of the name of its flag. */
const FIELDS: Readonly<Record<string, string>> = {
  'cert-file': 'cert-file',
  'key-file': 'key-file',
  'client-cert-file': 'client-cert-file',
  'client-key-file': 'client-key-file',
  'client-cert-auth': 'client-cert-auth',
  'trusted-ca-file': 'trusted-ca-file',
  'auto-tls': 'auto-tls',
  'cert-allowed-cn': 'allowed-cn',
  'cert-allowed-hostname': 'allowed-hostname',
  'skip-client-san-verification': 'skip-client-san-verification',
};

function fileOf(given: Given): string {
  const sections: Record<string, Record<string, unknown>> = {};
  const others: Record<string, unknown> = {};
  for (const [flag, value] of Object.entries(given)) {
    const field = FIELDS[flag] ?? FIELDS[flag.replace(/^(peer|client)-/, '')];
    if (field === undefined) others[flag] = value;
    else (sections[`${flag.startsWith('peer-') ? 'peer' : 'client'}-transport-security`] ??= {})[field] = value;
  }
  return JSON.stringify({ ...others, ...sections });
}

function configureWith(flags: readonly string[], env: Record<string, string> = {}, file = ''): Configuration {
  return configure({ commandLine: parseCommandLine(flags), env, readFile: () => file });
}

/** Returns a function for each source that can express the settings. etcd takes an empty variable for an unset one. */
function sourcesOf(given: Given): (() => Configuration)[] {
  const texts = Object.entries(given).map(([flag, value]) => [flag, String(value)] as const);
  const env = Object.fromEntries(texts.map(([flag, text]) => [environmentName(flag), text]));
  const sources = [() => configureWith(['--config-file=file'], {}, fileOf(given))];
  if (texts.some(([flag]) => findFlag(flag) === undefined)) return sources;
  sources.push(() => configureWith(texts.map(([flag, text]) => `--${flag}=${text}`)));
  return texts.some(([, text]) => text === '') ? sources : [...sources, () => configureWith([], env)];
}

async function addressesOf({ secure = [], hasPeer }: Row): Promise<Given> {
  const ports = await lastingPorts(3);
  const [client, peer, second] = (['client', 'peer', 'peer'] as const).map(
    (side, i) => `${secure.includes(side) ? 'https' : 'http'}://127.0.0.1:${ports[i]}`,
  );
  return {
    name: 'a',
    'data-dir': temporaryFolder('member-'),
    'unsafe-no-fsync': true,
    'listen-client-urls': client!,
    'advertise-client-urls': client!,
    'listen-peer-urls': peer!,
    'initial-advertise-peer-urls': peer!,
    'initial-cluster': hasPeer ? `a=${peer},b=${second}` : `a=${peer}`,
  };
}

const warningsIn = (events: readonly LogEvent[]): string[] =>
  events.filter(({ level }) => level === 'warn').map(({ message, fields }) => `${message} ${formatJson(fields)}`);

async function start(source: () => Configuration, events: LogEvent[]): Promise<Server> {
  const { settings, notes } = source();
  events.push(...notes);
  const server = await startServer(settings, (event) => events.push(event));
  atEnd(() => server.stop());
  return new Server(settings);
}

const outcomeOf = ({ refused, enforced }: Row): string =>
  refused ? 'refused' : enforced ? 'enforced' : 'warned about';

it.each(Object.entries(ROWS).map(([title, row]) => [outcomeOf(row), title, row] as const))(
  'this security setting is %s: %s',
  async (_outcome, _title, row) => {
    const sources = sourcesOf({ ...(await addressesOf(row)), ...row.given });
    if (row.refused !== undefined) {
      for (const source of sources) expect(await start(source, []).catch(messageOf)).toContain(row.refused);
      return;
    }
    // All sources give the same settings and warnings, so one server stands for all of them.
    const results = sources.map((source) => source()).map(({ settings, notes }) => [settings, warningsIn(notes)]);
    for (const result of results) expect(result).toEqual(results[0]);
    const events: LogEvent[] = [];
    const server = await start(sources[0]!, events);
    if (row.warned) expect(warningsIn(events)).toContainEqual(expect.stringMatching(row.warned));
    await row.enforced?.(server);
  },
);

it('every security flag and every field of the sections for TLS has a row in the table', () => {
  const tried = new Set(Object.values(ROWS).flatMap(({ given }) => Object.keys(given)));
  const flags = [...securityFlags, ...authFlags].map(({ name }) => name);
  expect(flags.filter((flag) => !tried.has(flag))).toEqual([]);
  const file = JSON.parse(fileOf(Object.fromEntries([...tried].map((flag) => [flag, true]))));
  for (const side of ['client', 'peer'])
    expect(Object.keys(file[`${side}-transport-security`]).toSorted()).toEqual(Object.values(FIELDS).toSorted());
  expect(Object.values(ROWS).filter((row) => !(row.refused ?? row.warned ?? row.enforced))).toEqual([]);
});

it("kubeadm's security settings cause no warning", async () => {
  const given = { ...CLIENTS, ...PEERS, 'client-cert-auth': true, 'peer-client-cert-auth': true };
  const addresses = { ...(await addressesOf(BOTH)), 'listen-metrics-urls': 'http://127.0.0.1:1' };
  const { notes } = sourcesOf({ ...addresses, ...given })[1]!();
  expect(warningsIn(notes)).toEqual([expect.stringContaining('on single port')]);
});

it('a security flag or variable that a configuration file replaces is warned about', () => {
  const { notes } = configureWith(['--config-file=file', '--client-cert-auth'], { ETCD_PEER_CRL_FILE: 'crl' }, '{}');
  expect(warningsIn(notes).filter((warning) => warning.includes('replaces'))).toEqual([
    'the configuration file replaces the flag {"flag":"--client-cert-auth"}',
    'the configuration file replaces the flag {"flag":"--peer-crl-file"}',
  ]);
});

it('an empty variable for an allowed host name is warned about, and counts as unset, as in etcd', () => {
  const { notes } = configureWith([], { ETCD_CLIENT_CERT_ALLOWED_HOSTNAME: '' });
  expect(warningsIn(notes)).toContainEqual(expect.stringContaining('ETCD_CLIENT_CERT_ALLOWED_HOSTNAME='));
});

it('a field at the top level of the configuration file does not turn off a guard of a section', () => {
  const file = JSON.stringify({ 'client-transport-security': { 'client-cert-auth': true }, 'client-cert-auth': false });
  expect(configureWith(['--config-file=file'], {}, file).settings.clientTls.clientCertAuth).toBe(true);
});
