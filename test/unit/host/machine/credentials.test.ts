/** Which login and which certificates `--local` takes for a member. */
import { expect, it } from 'vitest';
import { findLocalMember } from '../../../../src/host/machine/member/local-member.ts';
import { isInNodeNetwork } from '../../../../src/host/machine/member/reach.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { issueAuthority } from '../../../support/pki.ts';
import { itWith } from '../../../support/skipped.ts';

const BITNAMI = { BITNAMI_APP_NAME: 'etcd' };
const SHELL = { ETCD_ROOT_PASSWORD: 'of the shell' };
const URLS = ['--listen-client-urls=http://0.0.0.0:1', '--advertise-client-urls=http://pod.test:1'];

const connectionIn = (root: NodeRoot, env = {}, given = {}) =>
  findLocalMember({ env, userId: 0 }, { root: root.path, member: '' }, given).connection;

it.each([
  ["Bitnami's member in the same container", 'net:[1]', BITNAMI, 'of the shell'],
  ["Bitnami's member in another container", 'net:[2]', BITNAMI, undefined],
  ['any other member', 'net:[1]', {}, undefined],
  ['a member with its own password', 'net:[2]', { ...BITNAMI, ETCD_ROOT_PASSWORD: 'own' }, 'own'],
  ['a member with its own user', 'net:[1]', { ...BITNAMI, ETCDCTL_USER: 'a', ETCDCTL_PASSWORD: 'own' }, 'own'],
])(
  "--local sends root's password from the shell only to the member that it belongs to: %s",
  (_, network, env, password) => {
    const root = new NodeRoot();
    root.link('/proc/self/ns/net', 'net:[1]');
    root.link('/proc/5/ns/net', network);
    root.process(5, ['etcd', ...URLS], env);
    expect(connectionIn(root, { ...SHELL, ...BITNAMI }).password).toBe(password);
  },
);

itWith('root')("--local sends root's password to another user's process only inside Bitnami's image", () => {
  const root = new NodeRoot({ '/proc/5/status': 'Uid:\t1001\nGid:\t1001\n' });
  root.process(5, ['etcd', ...URLS], BITNAMI);
  expect(connectionIn(root, SHELL).password).toBeUndefined();
  expect(connectionIn(root, { ...SHELL, ...BITNAMI }).password).toBe('of the shell');
});

it.each([
  ['--auto-tls', '/data/fixtures/client/cert.pem'],
  ['--cert-file=/server.crt', '/server.crt'],
])('with %s, --local trusts the self-signed certificate of the member', async (flag, path) => {
  const root = new NodeRoot({ [path]: (await issueAuthority('self')).cert });
  root.process(5, ['etcd', '--data-dir=/data', '--listen-client-urls=https://127.0.0.1:1', flag]);
  expect(connectionIn(root).cacert).toBe(root.at(path));
});

it('beside a plain URL, --local offers a client certificate for the other members only if its key matches', async () => {
  const authority = await issueAuthority('ca');
  const { cert, key } = await authority.issue({ commonName: 'm', hosts: ['127.0.0.1'] });
  const root = new NodeRoot({ '/ca': authority.cert, '/cert': cert, '/key': key });
  root.process(5, ['etcd', ...URLS, '--trusted-ca-file=/ca', '--cert-file=/cert', '--key-file=/key']);
  expect(connectionIn(root)).toMatchObject({ cacert: root.at('/ca'), cert: root.at('/cert'), key: root.at('/key') });
  root.put('/key', authority.key);
  expect(connectionIn(root)).not.toHaveProperty('cert');
});

it("a container with the node's files but its own network does not count as being in the node's network", () => {
  const root = new NodeRoot();
  root.link('/proc/1/ns/net', 'net:[1]');
  expect(isInNodeNetwork(root.path)).toBe(false);
});

it.each([{ user: 'alice' }, { authJwtToken: 'token' }])(
  "--local does not add the member's password to a given login: %j",
  (given) => {
    const root = new NodeRoot();
    root.process(5, ['etcd', ...URLS], { ...BITNAMI, ETCD_ROOT_PASSWORD: 'own' });
    expect(connectionIn(root, SHELL, given)).not.toHaveProperty('password');
  },
);

it('--local fails if it finds no client certificate for a member that requires one, unless a certificate is given', () => {
  const root = new NodeRoot();
  root.process(5, [
    'etcd',
    '--listen-client-urls=https://127.0.0.1:1',
    '--cert-file=/none',
    '--key-file=/none',
    '--client-cert-auth',
  ]);
  expect(() => connectionIn(root)).toThrow('no suitable certificate');
  expect(connectionIn(root, {}, { cert: '/mine' })).not.toHaveProperty('cert');
});

it.each([
  ['3.3 with only a trusted CA', 'etcdmain.Main', [], false],
  ['3.3 with --client-cert-auth', 'etcdmain.Main', ['--client-cert-auth'], true],
  ['3.4 with only a trusted CA', 'etcdmain.Main backend-batch-interval', [], true],
])('--local needs a client certificate only if the release demands it: %s', async (_, program, more, isNeeded) => {
  const authority = await issueAuthority('ca');
  const { cert, key } = await authority.issue({ commonName: 'm', hosts: ['127.0.0.1'], server: true });
  const root = new NodeRoot({ '/ca.crt': authority.cert, '/s.crt': cert, '/s.key': key, '/proc/5/exe': program });
  const files = ['--cert-file=/s.crt', '--key-file=/s.key', '--trusted-ca-file=/ca.crt'];
  root.process(5, ['etcd', '--listen-client-urls=https://127.0.0.1:1', ...files, ...more]);
  if (isNeeded) expect(() => connectionIn(root)).toThrow('requires a client certificate');
  else expect(connectionIn(root)).toEqual({ endpoints: ['https://127.0.0.1:1'], cacert: root.at('/ca.crt') });
});
