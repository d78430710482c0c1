/** A disposable Debian machine with the real systemd, journald, containerd, Docker and kubelet: docs/internals/real-node.md. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { vi } from 'vitest';
import { run, type RunOptions, shellQuote } from '../processes/run.ts';
import { type Build, hostKindOf, mountsOf, type NodeOptions, toolsOf } from './programs.ts';

/** An ordinary user, who may use sudo without a password. On a kubeadm node, this user also has a kubeconfig. */
export const USER = 'ops';

/** Only ends what hangs. The kubelet can take minutes to notice a changed manifest while the API server has no etcd. */
export const NODE_TIMEOUT_MS = 600_000;

export interface CommandOptions extends Pick<RunOptions, 'stdin' | 'steps' | 'terminal'> {
  /** Default: root. */
  readonly user?: 'root' | typeof USER;
}

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export const scriptPath = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

export class RealNode {
  readonly #options: NodeOptions;
  #host: { readonly process: ChildProcessWithoutNullStreams; readonly errors: Promise<string> } | undefined;
  #systemdPid: string | undefined;

  constructor(options: NodeOptions) {
    this.#options = options;
  }

  /** The ID of the node's systemd on the host. */
  get pid(): string {
    return String(this.#systemdPid);
  }

  /** The folder in which the host sees the node's files. */
  get root(): string {
    return `/proc/${this.#systemdPid}/root`;
  }

  /** Returns when etcd, or else Docker, is running. Call `remove` afterwards, even if this fails. */
  async boot(): Promise<void> {
    this.#systemdPid = await this.#startSystemd();
    await this.until('systemctl is-active multi-user.target');
    await this.must(`useradd --create-home --shell /bin/bash ${USER}
      echo '${USER} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/${USER}`);
    if (this.#options.kind === 'kubeadm') {
      await this.must(`/opt/real-node/kubeadm-init.sh
        cp -r /root/.kube /home/${USER} && chown -R ${USER}: /home/${USER}/.kube`);
    }
    if (this.#options.kind === 'docker') await this.must('/opt/real-node/docker-init.sh');
    await this.install('node');
  }

  async #startSystemd(): Promise<string> {
    const host = spawn(scriptPath('host.sh'), ['up', hostKindOf(this.#options), ...mountsOf(this.#options).flat()]);
    const errors = text(host.stderr);
    this.#host = { process: host, errors };
    for await (const line of host.stdout) return String(line).trim();
    throw new Error(`the node did not boot: ${await errors}`);
  }

  /** Ends all processes of the node, and removes its files and cgroups. */
  async remove(): Promise<void> {
    const host = this.#host;
    this.#host = this.#systemdPid = undefined;
    if (host?.process.exitCode !== null || host.process.signalCode !== null) return;
    host.process.stdin.end();
    const [code] = await once(host.process, 'exit');
    if (code !== 0) throw new Error(`the node was not removed: ${await host.errors}`);
  }

  /** Makes a build the node's `etcdctl` and `etcdutl`, for every user and for sudo. A new node has the Node build. */
  async install(build: Build): Promise<void> {
    const links = Object.entries(toolsOf(build)).map(([tool, path]) => `ln -sf ${path} /usr/local/bin/${tool}`);
    await this.must([...links, 'etcdctl version'].join('\n'));
  }

  /** Runs a script with bash in the user's home, as if the user had pasted it. */
  async run(
    script: string,
    { user = 'root', terminal = false, ...input }: CommandOptions = {},
  ): Promise<CommandResult> {
    if (this.#systemdPid === undefined) throw new Error('the node is not running');
    // The terminal has to be one of the node's own, or sudo would not find it.
    const shell = terminal ? ['script', '--quiet', '--return', '--flush', '/dev/null'] : ['bash'];
    const { exitCode, stdout, stderr, timedOut, stepFailure } = await run({
      argv: [scriptPath('enter.sh'), this.#systemdPid, user, ...shell, '-c', script],
      env: { PATH: process.env['PATH'] },
      timeoutMs: NODE_TIMEOUT_MS,
      ...input,
    });
    const result = { code: exitCode, out: stdout.toString(), err: stderr.toString() };
    if (timedOut || stepFailure !== undefined) throw failure(script, stepFailure ?? 'timed out', result);
    return result;
  }

  /** Runs a script and returns its stdout. Throws as soon as one of its commands fails. */
  async must(script: string, options: CommandOptions = {}): Promise<string> {
    const result = await this.run(`set -e -o pipefail\n${script}`, options);
    if (result.code !== 0) throw failure(script, `exited with ${result.code}`, result);
    return result.out;
  }

  /** Repeats a script until it succeeds, and returns its stdout. */
  until(script: string, options: CommandOptions = {}): Promise<string> {
    return vi.waitFor(() => this.must(script, options), { timeout: NODE_TIMEOUT_MS / 2, interval: 1000 });
  }

  /** Writes a file as root, and creates its folders. */
  async write(path: string, content: string | Buffer): Promise<void> {
    const file = shellQuote(path);
    await this.must(`mkdir -p "$(dirname ${file})" && cat >${file}`, { stdin: { text: content } });
  }
}

const failure = (script: string, what: string, { out, err }: CommandResult): Error =>
  new Error(`on the node, this script ${what}:\n${script}\n--- stdout\n${out}\n--- stderr\n${err}`);
