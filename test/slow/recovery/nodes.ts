/** Three hosts with kubeadm's files and mutual TLS. Each has its own root folder, and the test plays its kubelet. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { newAuthority } from '../../integration/operations/doctor/incidents/secured.ts';
import {
  type Flags,
  type Host,
  initialCluster,
  type Scene,
} from '../../integration/operations/doctor/incidents/scene.ts';
import { manifest } from '../../support/host/node-layouts.ts';
import { run, type RunOptions, shellQuote } from '../../support/processes/run.ts';
import { finalScreen } from '../../support/processes/screen.ts';
import { subject } from '../../support/processes/subject.ts';

const PKI = '/etc/kubernetes/pki/etcd';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const DATA = '/var/lib/etcd';
const DAY_MS = 86_400_000;

export class Node {
  readonly host: Host;
  readonly root: string;
  /** Whether the operator can log in. */
  isReachable = true;
  readonly #scene: Scene;

  constructor(scene: Scene, host: Host) {
    this.#scene = scene;
    this.host = host;
    this.root = join(scene.directory, host.name);
    host.dataDir = join(this.root, DATA);
    mkdirSync(this.home, { recursive: true });
    mkdirSync(dirname(host.dataDir), { recursive: true });
  }

  get name(): string {
    return this.host.name;
  }

  get home(): string {
    return join(this.root, 'root');
  }

  get isRunning(): boolean {
    return this.#scene.running.includes(this.host);
  }

  put(path: string, content: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), content);
  }

  get #command(): string[] {
    const { name, dataDir, args } = this.host;
    return ['etcd', `--name=${name}`, `--data-dir=${dataDir}`, ...args].map((word) => word.replace(this.root, ''));
  }

  /** Puts the manifest into the kubelet's folder, and starts etcd as the kubelet would. */
  start(edits: Flags = {}): void {
    this.host.start(edits);
    this.put(MANIFEST, manifest('etcd', [{ name: 'etcd', command: this.#command }], { [DATA]: DATA, [PKI]: PKI }));
  }

  #shell(command: string): RunOptions {
    rmSync(join(this.root, 'proc'), { recursive: true, force: true });
    for (const [pid, words] of [[1, ['init']], ...(this.isRunning ? [[100, this.#command] as const] : [])] as const) {
      this.put(`/proc/${pid}/cmdline`, words.map((word) => `${word}\0`).join(''));
      this.put(`/proc/${pid}/environ`, '');
    }
    const tools = (['etcdctl', 'etcdutl'] as const).map((tool) => `${tool}() { ${shellQuote(subject(tool))} "$@"; }`);
    const script = [...tools, `cd ${shellQuote(this.home)}`, command].join('\n');
    return {
      argv: ['env', ...this.#scene.launcher, 'bash', '--norc', '-c', script],
      env: { PATH: process.env['PATH'], HOME: this.home, ETCDCTL_LOCAL_ROOT: this.root, ETCDCTL_YES: 'true' },
      timeoutMs: 150_000,
    };
  }

  /** Runs a command. If it has moved the manifest, etcd then stops or starts. */
  async type(command: string): Promise<{ readonly code: number; readonly text: string }> {
    const hasManifest = (): boolean => existsSync(join(this.root, MANIFEST));
    const hadManifest = hasManifest();
    const { exitCode, stdout, stderr } = await run(this.#shell(command));
    if (hadManifest && !hasManifest()) await this.host.stop();
    if (!hadManifest && hasManifest()) this.host.start();
    return { code: exitCode, text: `${String(stdout)}${String(stderr)}` };
  }

  /** What a terminal of 80 by 24 shows after a command. */
  screen(command: string): Promise<string> {
    return finalScreen(this.#shell(command));
  }

  /** Overwrites the database's pages that contain a text with zeros. */
  damage(text: string): void {
    const path = join(this.host.dataDir, 'member/snap/db');
    const bytes = readFileSync(path);
    const pageSize = bytes.readUInt32LE(24);
    for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text))
      bytes.fill(0, at - (at % pageSize), at - (at % pageSize) + pageSize);
    writeFileSync(path, bytes);
  }
}

/** Starts the cluster from a snapshot. As in every cluster of some age, the logs then lack the first writes. */
export async function startNodes(scene: Scene, snapshot: string): Promise<[Node, Node, Node]> {
  await scene.isolate();
  scene.clientScheme = scene.peerScheme = 'https';
  const nodeOf = (number: number): Node => new Node(scene, scene.host(number));
  const nodes: [Node, Node, Node] = [nodeOf(1), nodeOf(2), nodeOf(3)];
  const hosts = nodes.map(({ host }) => host);
  const authority = await newAuthority();
  // All connections on loopback come from 127.0.0.1.
  const { cert, key } = await authority.issue(
    { commonName: 'etcd', hosts: ['127.0.0.1', ...hosts.map(({ address }) => address)], usages: ['server', 'client'] },
    { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + 365 * DAY_MS) },
  );
  for (const [at, node] of nodes.entries()) {
    const { name, dataDir, peerUrl } = node.host;
    node.put(`${PKI}/ca.crt`, authority.cert);
    for (const stem of ['server', 'peer', 'healthcheck-client']) {
      node.put(`${PKI}/${stem}.crt`, cert);
      node.put(`${PKI}/${stem}.key`, key);
    }
    const membership = [`--initial-cluster=${initialCluster(hosts)}`, `--initial-advertise-peer-urls=${peerUrl}`];
    await scene.go('snapshot', 'restore', snapshot, `--name=${name}`, `--data-dir=${dataDir}`, ...membership);
    node.start({
      ...tlsFlags(node, '', 'server'),
      ...tlsFlags(node, 'peer-', 'peer'),
      // kubeadm lists only the members that existed when the node joined.
      'initial-cluster': initialCluster(hosts.slice(0, at + 1)),
      'initial-cluster-state': at === 0 ? undefined : 'existing',
    });
  }
  const pki = join(nodes[0].root, PKI);
  scene.clientFlags = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/peer.crt`, `--key=${pki}/peer.key`];
  await scene.settles();
  return nodes;
}

const tlsFlags = ({ root }: Node, prefix: string, stem: string): Flags => ({
  [`${prefix}cert-file`]: join(root, PKI, `${stem}.crt`),
  [`${prefix}key-file`]: join(root, PKI, `${stem}.key`),
  [`${prefix}trusted-ca-file`]: join(root, PKI, 'ca.crt'),
  [`${prefix}client-cert-auth`]: 'true',
});
