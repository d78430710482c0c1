import { expect, it } from 'vitest';
import { certificatesOf } from '../../../../src/client/tls/certificate-contents.ts';
import {
  assessUpgrade,
  type CertificateFacts,
  type Definition,
  type MemberFacts,
} from '../../../../src/ecosystem/upgrade/index.ts';
import { certificateFacts } from '../../../../src/host/machine/facts/index.ts';
import { issueAuthority } from '../../../support/pki.ts';

const flags = (given: Record<string, string | undefined>, gaps: string[] = []): Definition => ({
  settings: Object.entries(given).map(([flag, value]) => ({ kind: 'flag', name: `--${flag}`, flag, value })),
  gaps,
});

const SOUND = { hasWeakSignature: false, hasAlternativeNames: true, allowsClientAuth: true };
const having = (role: CertificateFacts['role'], changes: Partial<CertificateFacts> = {}) => ({
  certificates: [{ role, ...SOUND, ...changes }],
});

function summary(changes: Partial<MemberFacts>, size = 3, version = '3.3.15'): string {
  const member = { name: 'm1', version, definition: flags({}), v2Api: { isOn: false } as const, ...changes };
  const facts = { clusterVersion: version, isAuthEnabled: false, size, members: [member], obstacles: [] };
  const { verdict, obstacles, later } = assessUpgrade(facts, '3.5');
  const found = [...obstacles, ...later].filter(({ level }) => level !== 'skipped');
  return [verdict, ...found.map(({ level, code }) => `${level} ${code}`)].join(', ');
}

const [CLIENT_CA, PEER_CA] = [{ 'trusted-ca-file': 'ca.crt' }, { 'peer-trusted-ca-file': 'ca.crt' }];
const KUBEADM = { ...CLIENT_CA, ...PEER_CA, 'client-cert-auth': 'true', 'peer-client-cert-auth': 'true' };
const forServers = having('peer', { allowsClientAuth: false });
const WARNED = 'partial, warn certificates-required';

it.each<[string, Partial<MemberFacts>, string, number?, string?]>([
  ["kubeadm's settings", { definition: flags(KUBEADM), ...having('peer') }, 'safe'],
  ['only a CA for clients', { definition: flags(CLIENT_CA) }, WARNED],
  ['a CA for clients whose file is out of reach', { definition: flags({ 'trusted-ca-file': undefined }) }, WARNED],
  ['a CA with --client-cert-auth=false', { definition: flags({ ...CLIENT_CA, 'client-cert-auth': 'false' }) }, WARNED],
  [
    'a CA without a TLS listener',
    { definition: flags({ ...CLIENT_CA, 'listen-client-urls': 'http://[::1]:1' }) },
    'safe',
  ],
  ['an empty CA', { definition: flags({ 'trusted-ca-file': '' }) }, 'safe'],
  ['only a CA for clients, on 3.4', { definition: flags(CLIENT_CA) }, 'safe', 3, '3.4.23'],
  ['only a CA for peers', { definition: flags(PEER_CA), ...having('peer') }, WARNED],
  [
    'peers with certificates for servers',
    { definition: flags(PEER_CA), ...forServers },
    'unsafe, fail certificates-required',
  ],
  [
    'such peers whose variables cannot be seen',
    { definition: flags({}, ['variables']), ...forServers },
    'unknown, warn certificates-required, unknown not-checked',
  ],
  ['such peers without a CA', forServers, 'safe'],
  ['such a certificate without peers', { definition: flags(PEER_CA), ...forServers }, 'safe', 1],
  ['peers with SHA-1', having('peer', { hasWeakSignature: true }), 'unsafe, fail certificate-outdated'],
  [
    'peers with SHA-1, on an early 3.4',
    having('peer', { hasWeakSignature: true }),
    'unsafe, fail certificate-outdated',
    3,
    '3.4.3',
  ],
  ['SHA-1 without peers', having('peer', { hasWeakSignature: true }), 'safe', 1],
  [
    'peers with only a common name',
    having('peer', { hasAlternativeNames: false }),
    'unsafe, fail certificate-outdated',
  ],
  ['a server with SHA-1', having('server', { hasWeakSignature: true }), 'partial, warn certificate-outdated'],
  ['a client with SHA-1', having('client', { hasWeakSignature: true }), 'partial, warn certificate-outdated'],
  ['a client with only a common name', having('client', { hasAlternativeNames: false }), 'safe'],
  [
    'a configuration file',
    { definition: { ...flags({}), configFile: 'etcd.yml' } },
    'safe, warn gateway-off-by-default',
  ],
])('the upgrade check judges %s', (_, changes, expected, size, version) => {
  expect(summary(changes, size, version)).toBe(expected);
});

it("a chain is as weak as its weakest signature, and has the leaf's names and usages", async () => {
  const root = await issueAuthority('root');
  const weak = await root.issueAuthority('intermediate', true);
  const factsOf = (...pems: string[]) => certificateFacts('peer', certificatesOf(pems.join('\n')), []);
  const request = { commonName: 'm1', hosts: ['m1'] };
  expect(factsOf((await root.issue(request)).cert, root.cert)).toMatchObject([SOUND]);
  expect(factsOf((await weak.issue(request)).cert, weak.cert)).toMatchObject([{ ...SOUND, hasWeakSignature: true }]);
  expect(factsOf((await root.issue({ commonName: 'm1', server: true })).cert)).toMatchObject([
    { hasWeakSignature: false, hasAlternativeNames: false, allowsClientAuth: false },
  ]);
});

it("a weak signature counts in a leaf with its authority's subject, but not in a trusted intermediate", async () => {
  const root = await issueAuthority('root');
  const weak = await root.issueAuthority('intermediate', true);
  const isWeak = (chain: string[], trusted: string) =>
    certificateFacts('peer', certificatesOf(chain.join('\n')), certificatesOf(trusted))[0]?.hasWeakSignature;
  expect(isWeak([(await root.issue({ commonName: 'root', weak: true })).cert], root.cert)).toBe(true);
  expect(isWeak([(await weak.issue({ commonName: 'm1' })).cert, weak.cert], weak.cert)).toBe(false);
});
