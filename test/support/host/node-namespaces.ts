import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { NodeRoot } from './node-root.ts';
import { run } from '../processes/run.ts';
import { subject } from '../processes/subject.ts';

/** The node's address. It is on the loopback device of the node's own network. kubeadm refuses 127.0.0.0/8. */
export const NODE_ADDRESS = '192.0.2.10';

const UNSHARE = ['--net', '--pid', '--mount', '--fork', '--mount-proc', '--kill-child'];
/** Inside the node's namespace, these folders are replaced by the node's own. */
const OWN_FOLDERS = ['/etc', '/var/lib', '/usr/lib/systemd'];

type Variables = Readonly<Record<string, string>>;

/** Returns why a `NamespacedNode` cannot be made here, or undefined if it can. */
export function whyNoNamespaces(): string | undefined {
  if (process.geteuid?.() !== 0) return 'needs root';
  const { status } = spawnSync('unshare', [...UNSHARE, 'sh', '-c', 'ip link set lo up && nsenter -V && setpriv -V']);
  return status === 0 ? undefined : 'needs ip, nsenter, setpriv and the right to create namespaces';
}

async function resultOf(argv: readonly [string, ...string[]], env: Variables = {}) {
  const { exitCode, stdout, stderr } = await run({
    argv,
    env: { PATH: process.env['PATH'], ...env },
    timeoutMs: 120_000,
  });
  return { code: exitCode, out: stdout.toString(), err: stderr.toString() };
}

/** A node with its own files, processes and network, so that default paths and ports can be used. */
export class NamespacedNode {
  readonly root: NodeRoot;
  readonly #enter: readonly [string, ...string[]];

  private constructor(root: NodeRoot, pid: string) {
    this.root = root;
    this.#enter = ['nsenter', `--target=${pid}`, '--net', '--pid', '--mount'];
  }

  static async start(files: Readonly<Record<string, string>>): Promise<NamespacedNode> {
    const root = new NodeRoot({ '/etc/hosts': '127.0.0.1 localhost\n', ...files });
    chmodSync(root.path, 0o755);
    for (const folder of [...OWN_FOLDERS, '/proc']) mkdirSync(root.at(folder), { recursive: true });
    root.link('/lib', 'usr/lib');
    const script = `ip link set lo up && ip address add ${NODE_ADDRESS}/32 dev lo &&
      mount -t proc proc "$0/proc" && echo && exec sleep infinity`;
    const holder = spawn('unshare', [...UNSHARE, 'sh', '-c', script, root.path], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const closed = once(holder, 'close');
    // Killing the first process of the PID namespace kills all its other processes.
    onTestFinished(async () => {
      holder.kill('SIGKILL');
      await closed;
    });
    await once(holder.stdout, 'data');
    return new NamespacedNode(root, readFileSync(`/proc/${holder.pid}/task/${holder.pid}/children`, 'utf8').trim());
  }

  #onNode(argv: readonly string[]): [string, ...string[]] {
    const mounts = OWN_FOLDERS.map((folder) => `mount --bind "$0${folder}" ${folder}`).join(' && ');
    return [...this.#enter, 'unshare', '--mount', 'sh', '-c', `${mounts} && exec "$@"`, this.root.path, ...argv];
  }

  /** Runs a program that sees the node's files at their own paths. */
  run(argv: readonly string[], env: Variables = {}) {
    return resultOf(this.#onNode(argv), { TEST_ETCD_HOST_ROOT: '', ...env });
  }

  /** Starts a server on the node, and waits until it listens at etcd's default port. It ends with the test. */
  async serve(argv: readonly string[], env: Variables = {}): Promise<void> {
    const [program, ...args] = this.#onNode(argv);
    spawn(program, args, { env: { PATH: process.env['PATH'], ...env }, stdio: 'ignore' });
    await resultOf([...this.#enter, 'bash', '-c', 'until : </dev/tcp/127.0.0.1/2379; do sleep 0.1; done']);
  }

  /** Runs `etcdctl --local` on the node, or runs it outside with `--local-root`, as in a debug container. */
  etcdctl(where: 'node' | 'container', ...words: string[]) {
    const argv = [subject('etcdctl'), '--local', '--command-timeout=30s', '--dial-timeout=30s', ...words];
    return where === 'node' ? this.run(argv) : resultOf([...this.#enter, ...argv, `--local-root=${this.root.path}`]);
  }
}
