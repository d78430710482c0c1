/** Hosts of one cluster, as kubeadm sets them up: etcd with mutual TLS, and the tools on PATH. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Deadline } from '../../../src/base/index.ts';
import { OwnEtcd } from './own-etcd.ts';
import { issueAuthority, writePair } from '../pki.ts';
import { lastingPorts } from './ports.ts';
import { run } from '../processes/run.ts';
import { subject } from '../processes/subject.ts';

const ADDRESSES = ['localhost', '127.0.0.1'];
const READY_MS = 60_000;

export interface Host {
  readonly name: string;
  /** The working directory for commands on this host. It contains the data directory `etcd`. */
  readonly directory: string;
  readonly client: number;
  readonly peer: number;
}

export interface Outcome {
  readonly out: string;
  readonly err: string;
  readonly code: number;
}

export class Hosts {
  readonly all: readonly Host[];
  readonly #folder: string;
  readonly #command: readonly [string, ...string[]];
  readonly #flags: readonly string[];
  readonly #running = new Map<string, OwnEtcd>();

  private constructor(
    folder: string,
    all: readonly Host[],
    command: readonly [string, ...string[]],
    flags: readonly string[],
  ) {
    this.#folder = folder;
    this.all = all;
    this.#command = command;
    this.#flags = flags;
  }

  /**
   * Plans the hosts without starting anything.
   * @param command the server's command line
   * @param flags additional flags for every member
   */
  static async plan(command: readonly [string, ...string[]], flags: readonly string[] = []): Promise<Hosts> {
    const folder = mkdtempSync(join(tmpdir(), 'hosts-'));
    const authority = await issueAuthority('etcd-ca');
    const pki = join(folder, 'pki');
    await writePair(pki, 'ca', authority);
    await writePair(pki, 'server', await authority.issue({ commonName: 'node', hosts: ADDRESSES }));
    await writePair(pki, 'client', await authority.issue({ commonName: 'root', client: true }));
    mkdirSync(join(folder, 'bin'));
    for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(subject(tool), join(folder, 'bin', tool));
    const ports = await lastingPorts(6);
    const all = ['m1', 'm2', 'm3'].map((name, at) => {
      const directory = join(folder, name);
      mkdirSync(directory);
      return { name, directory, client: ports[2 * at] ?? 0, peer: ports[2 * at + 1] ?? 0 };
    });
    return new Hosts(folder, all, command, flags);
  }

  /** Starts etcd. As in a kubeadm manifest, a restored member's initial cluster may list only some of the members. */
  start({ name, directory, client, peer }: Host, members: readonly Host[] = this.all): void {
    const pki = (file: string): string => join(this.#folder, 'pki', file);
    const flags = [
      `--name=${name}`,
      `--data-dir=${join(directory, 'etcd')}`,
      `--advertise-client-urls=https://127.0.0.1:${client}`,
      `--listen-client-urls=https://127.0.0.1:${client}`,
      `--initial-advertise-peer-urls=https://127.0.0.1:${peer}`,
      `--listen-peer-urls=https://127.0.0.1:${peer}`,
      `--initial-cluster=${members.map((each) => `${each.name}=https://127.0.0.1:${each.peer}`).join(',')}`,
      '--client-cert-auth=true',
      `--cert-file=${pki('server.crt')}`,
      `--key-file=${pki('server.key')}`,
      `--trusted-ca-file=${pki('ca.crt')}`,
      '--peer-client-cert-auth=true',
      `--peer-cert-file=${pki('server.crt')}`,
      `--peer-key-file=${pki('server.key')}`,
      `--peer-trusted-ca-file=${pki('ca.crt')}`,
      '--snapshot-count=10000',
      ...this.#flags,
    ];
    this.#running.set(name, new OwnEtcd(flags, {}, this.#command));
  }

  /**
   * Waits until the members have a leader. @throws Error with the log of a member that exits or is not ready in a
   * minute
   */
  async ready(hosts: readonly Host[] = this.all): Promise<void> {
    const deadline = Deadline.after(READY_MS);
    for (const { name } of hosts) {
      const etcd = this.etcd(name);
      while (!etcd.log.includes('ready to serve client requests')) {
        if (etcd.hasEnded || deadline.hasPassed) throw new Error(`${name} is not ready:\n${etcd.log.slice(-5000)}`);
        await new Promise((resolve) => setTimeout(resolve, 20));
      }
    }
  }

  etcd(name: string): OwnEtcd {
    const etcd = this.#running.get(name);
    if (etcd === undefined) throw new Error(`${name} was never started`);
    return etcd;
  }

  /** Simulates the loss of a host, including its disk. */
  async lose({ name, directory }: Host): Promise<void> {
    await this.etcd(name).stop('SIGKILL');
    rmSync(join(directory, 'etcd'), { recursive: true });
  }

  /** Runs a shell command line on a host, where etcdctl connects to the local member. */
  async type({ directory, client }: Host, line: string): Promise<Outcome> {
    const pki = join(this.#folder, 'pki');
    const env = {
      PATH: `${join(this.#folder, 'bin')}:${process.env['PATH'] ?? ''}`,
      ETCDCTL_ENDPOINTS: `https://127.0.0.1:${client}`,
      ETCDCTL_CACERT: join(pki, 'ca.crt'),
      ETCDCTL_CERT: join(pki, 'client.crt'),
      ETCDCTL_KEY: join(pki, 'client.key'),
    };
    const { stdout, stderr, exitCode } = await run({
      argv: ['sh', '-c', line],
      cwd: directory,
      env,
      timeoutMs: 60_000,
    });
    return { out: stdout.toString(), err: stderr.toString(), code: exitCode };
  }

  /** Kills all members and removes their files. */
  async end(): Promise<void> {
    await Promise.all([...this.#running.values()].map((etcd) => etcd.stop('SIGKILL')));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
