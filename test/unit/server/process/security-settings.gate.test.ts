/** Each security setting of etcd 3.7 is enforced, refused or warned about, wherever it is given. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { beforeAll, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { formatJson } from '../../../../src/base/go/json.ts';
import { type LogEvent, messageOf } from '../../../../src/base/index.ts';
import type { Configuration } from '../../../../src/server/process/configure.ts';
import { authFlags, securityFlags } from '../../../../src/server/process/flags/security.ts';
import { memberOptions } from '../../../../src/server/process/member-options.ts';
import { startServer } from '../../../../src/server/process/server.ts';
import { atEnd } from '../../../support/cleanups.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { admits, at, dial, pairOf, presents, Server, type Side, speaks, writeCertificates } from './security-probes.ts';
import { configureWith, FIELDS, fileOf, type Given, sourcesOf } from './setting-sources.ts';

beforeAll(writeCertificates);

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
