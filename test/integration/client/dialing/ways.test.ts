/** Every way to dial, on both builds, in a network of its own: the options of the socket, and the phase that an error names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { NamespacedNode, NODE_ADDRESS, whyNoNamespaces } from '../../../support/host/node-namespaces.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';
import { needs } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { eventually } from '../../../support/until.ts';
import { installKubectl } from '../../cli/kubectl/pods.ts';
import { builtFile, onNode } from '../../package/standalone/file.ts';

needs('strace');

const NAME = 'member.test';
/** A firewall drops every connection to `firewalled`. */
const PORTS = {
  http: 2379,
  https: 2479,
  silent: 3001,
  refusing: 3002,
  firewalled: 3003,
  proxy: 3128,
};
const FIREWALL = `table ip test { chain input { type filter hook input priority 0;
  tcp dport ${PORTS.firewalled} drop; udp dport 53 drop; }; }`;

const proxyAt = (port: number) => ({ HTTPS_PROXY: `http://127.0.0.1:${port}` });
const WAYS = {
  directly: {},
  'through a proxy': proxyAt(PORTS.proxy),
  'past a proxy that the replaced release ignores': { ...proxyAt(PORTS.refusing), ETCDCTL_REPLACES: '3.3.15' },
  'through a tunnel': { ETCDCTL_KUBE_POD: 'kube-system/etcd-0' },
} satisfies Record<string, Record<string, string>>;
type Way = keyof typeof WAYS;

async function startNetwork(program: string) {
  const home = temporaryFolder('dialing-');
  const node = await NamespacedNode.start({
    '/etc/hosts': `127.0.0.1 localhost\n${NODE_ADDRESS} ${NAME}\n`,
    '/etc/nsswitch.conf': 'hosts: files dns\n',
    '/etc/resolv.conf': 'nameserver 127.0.0.1\noptions timeout:8 attempts:1\n',
  });
  const authority = await issueAuthority('ca');
  await writePair(home, 'ca', authority);
  await writePair(home, 'other', await issueAuthority('other'));
  await writePair(home, 'etcd', await authority.issue({ commonName: 'etcd', hosts: [NAME, NODE_ADDRESS] }));
  const urls = (host: string): string => `http://${host}:${PORTS.http},https://${host}:${PORTS.https}`;
  const command = ['etcd', `--advertise-client-urls=${urls(NAME)},${urls(NODE_ADDRESS)}`];
  const metadata = { name: 'etcd-0', namespace: 'kube-system', labels: { component: 'etcd' } };
  const pods = [{ metadata, spec: { containers: [{ name: 'etcd', command }] }, status: { phase: 'Running' } }];
  const ports = Object.fromEntries(Object.values(PORTS).map((port) => [`etcd-0:${port}`, port]));
  installKubectl(home);
  writeFileSync(`${home}/script.json`, JSON.stringify({ pods, ports, programs: {}, fields: {} }));

  expect(await node.run(['nft', FIREWALL])).toMatchObject({ code: 0 });
  const { code } = transformSync(readFileSync(new URL('peers.ts', import.meta.url), 'utf8'), {
    loader: 'ts',
    format: 'cjs',
  });
  await Promise.all([
    node.serve([process.execPath, '-e', code, 'peers', `${PORTS.proxy}`, `${PORTS.silent}`]),
    node.serve([
      process.execPath,
      onNode('etcd'),
      ...command.slice(1),
      `--listen-client-urls=${urls('0.0.0.0')}`,
      `--data-dir=${home}/data`,
      `--cert-file=${home}/etcd.crt`,
      `--key-file=${home}/etcd.key`,
      `--trusted-ca-file=${home}/ca.crt`,
      '--client-cert-auth',
    ]),
  ]);
  const files = { ETCDCTL_CACERT: `${home}/ca.crt`, ETCDCTL_CERT: `${home}/etcd.crt`, ETCDCTL_KEY: `${home}/etcd.key` };
  const etcdctl = (url: string, env: Record<string, string>, words: string, wrapper: string[] = []) =>
    node.run([...wrapper, program, `--endpoints=${url}`, ...words.split(' ')], {
      ETCDCTL_API: '3',
      HOME: home,
      PATH: `${home}/bin:${process.env['PATH']}`,
      ...(url.startsWith('https') && files),
      ...env,
    });
  await eventually(async () => expect((await etcdctl(`http://${NAME}:2379`, {}, 'put k v')).code).toBe(0));
  return { home, etcdctl };
}

/** The TCP sockets that a process has connected, and the sockets for which it has set TCP_NODELAY. */
function socketsIn(trace: string) {
  const inodes = (pattern: RegExp): string[] => Array.from(trace.matchAll(pattern), ([, inode = '']) => inode);
  return {
    connected: inodes(/connect\(\d+<socket:\[(\d+)\]>, \{sa_family=AF_INET, sin_port=htons\((?!0\)|53\))/g),
    noDelay: inodes(/setsockopt\(\d+<socket:\[(\d+)\]>, SOL_TCP, TCP_NODELAY, \[1\]/g),
  };
}

/** What the error says for each kind of port. A tunnel accepts every connection, so it cannot tell the phases apart. */
function expectedCauses(way: Way, scheme: string) {
  const isProxied = way === 'through a proxy';
  const silent = scheme === 'https' ? 'no answer during the TLS handshake' : 'accepted, but the server sends nothing';
  if (way === 'through a tunnel') return { silent: 'through kubectl', refusing: 'connection refused' };
  return {
    silent,
    refusing: isProxied ? '502 Bad Gateway' : /connection refused|ECONNREFUSED/,
    firewalled: 'timed out while connecting',
  };
}

describe.each([
  ['the standalone executable', builtFile],
  ['the build for Node.js', () => onNode('etcdctl')],
])('%s', (_build, program) => {
  const reason = whyNoNamespaces();

  it.for(Object.keys(WAYS) as Way[])(
    'a connection %s sets TCP_NODELAY, and its error names the phase that has failed',
    { timeout: 400_000 },
    async (way, { skip }) => {
      skip(reason !== undefined, reason);
      const { home, etcdctl } = await startNetwork(program());
      for (const [scheme, host] of (['http', 'https'] as const).flatMap(
        (each) =>
          [
            [each, NAME],
            [each, NODE_ADDRESS],
          ] as const,
      )) {
        const url = `${scheme}://${host}:${PORTS[scheme]}`;
        // Only etcdctl is traced, and not its kubectl.
        const strace = ['strace', '-y', '-e', 'trace=connect,setsockopt', '-o', `${home}/trace`];
        expect(await etcdctl(url, WAYS[way], 'get k --command-timeout=60s', strace), url).toMatchObject({
          out: 'k\nv\n',
        });
        const { connected, noDelay } = socketsIn(readFileSync(`${home}/trace`, 'utf8'));
        expect(noDelay, url).toContain(connected.at(-1));

        const failures = Object.entries(expectedCauses(way, scheme)).map(async ([port, cause]) => {
          const failing = `${scheme}://${host}:${PORTS[port as keyof typeof PORTS]}`;
          expect((await etcdctl(failing, WAYS[way], 'get k --command-timeout=3s')).err, failing).toMatch(cause);
        });
        await Promise.all(failures);
        if (scheme === 'http') continue;
        const { err } = await etcdctl(url, { ...WAYS[way], ETCDCTL_CACERT: `${home}/other.crt` }, 'get k');
        expect(err, url).toMatch(/unknown authority.*hint: check --cacert/s);
      }
    },
  );

  it('a silent name server is blamed only for a name that has not been resolved', async ({ skip }) => {
    skip(reason !== undefined, reason);
    const { etcdctl } = await startNetwork(program());
    for (const scheme of ['http', 'https']) {
      const { err } = await etcdctl(`${scheme}://other.test:2379`, {}, 'get k --command-timeout=2s');
      expect(err).toContain('the name server gave no answer');
    }
  });
});
