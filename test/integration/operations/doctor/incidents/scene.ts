/** Provides hosts with real etcd on which a test builds an incident, and runs `doctor` as an operator would. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdRelease } from '../../../../support/servers/binaries.ts';
import { EtcdMember } from '../../../../support/servers/etcd-member.ts';
import { runPrinted } from '../../../../support/printed-commands.ts';
import { run, type RunOptions, shellQuote } from '../../../../support/processes/run.ts';
import { finalScreen } from '../../../../support/processes/screen.ts';
import { subject } from '../../../../support/processes/subject.ts';
import { eventually, until } from '../../../../support/until.ts';

/** etcd's flags without their dashes. Undefined removes a flag. */
export type Flags = Readonly<Record<string, string | undefined>>;

export interface Entry {
  readonly check: string;
  readonly level: string;
  readonly code: string;
  readonly member?: string;
  readonly text?: string;
  readonly fix?: string;
  readonly values?: Readonly<Record<string, unknown>>;
}

export interface Diagnosis {
  readonly exitCode: number;
  /** The failures, the warnings and the checks that could not be made. */
  readonly findings: readonly Entry[];
  /** The fix that the text prints first. */
  readonly firstFix: string | undefined;
  readonly output: string;
}

const WAIT_MS = 60_000;

/**
 * All scenes use the same ports, so scenes that run at the same time need different networks. Test files that run at
 * the same time have different pool ids, and the scenes of one file are numbered.
 */
const NETWORK_BLOCK = 100 + 10 * (Number(process.env['VITEST_POOL_ID'] ?? 0) % 15) + randomInt(10);
let lastNetwork = randomInt(256);

export { eventually };

/** Returns the reason why a scene cannot have mounts or a network of its own, or undefined if it can. */
export const whyNoNamespaces = (): string | undefined =>
  spawnSync('unshare', ['-rmn', 'nsenter', '-V']).status === 0
    ? undefined
    : 'needs nsenter and the right to create namespaces';

/** A simulated machine with its own loopback address. Its port numbers end in the same digits as etcd's usual ports. */
export class Host {
  readonly name: string;
  address: string;
  dataDir: string;
  /** The host name in its peer URL, if that URL does not have its address. */
  peerName: string | undefined;
  /** The flags of the last start, apart from the flags that are derived from the address. */
  flags: Flags = {};
  /** The release of its next start, if that is not the scene's release. */
  release: EtcdRelease | undefined;
  /** A command that executes etcd in its own place at the next start, such as `env` or `prlimit`. */
  wrapper: readonly string[] = [];
  readonly #scene: Scene;
  #member: EtcdMember | undefined;

  constructor(scene: Scene, name: string, address: string) {
    this.#scene = scene;
    this.name = name;
    this.address = address;
    this.dataDir = join(scene.directory, `${name}.data`);
  }

  get clientUrl(): string {
    return `${this.#scene.clientScheme}://${this.address}:${this.#scene.clientPort}`;
  }

  get peerUrl(): string {
    return `${this.#scene.peerScheme}://${this.peerName ?? this.address}:9380`;
  }

  get metricsUrl(): string {
    return `http://${this.address}:9381`;
  }

  /** The process of the last start. */
  get process(): EtcdMember {
    if (this.#member === undefined) throw new Error(`${this.name} was never started`);
    return this.#member;
  }

  /** All flags of a start, except `--name` and `--data-dir`. */
  get args(): string[] {
    const all: Flags = {
      'listen-client-urls': this.clientUrl,
      'advertise-client-urls': this.clientUrl,
      'listen-peer-urls': `${this.#scene.peerScheme}://${this.address}:9380`,
      'initial-advertise-peer-urls': this.peerUrl,
      'listen-metrics-urls': this.metricsUrl,
      'initial-cluster': initialCluster([this]),
      ...this.flags,
    };
    return Object.entries(all).flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`));
  }

  /** Starts etcd with the flags of its last start and these changes. Does not wait for it. */
  start(changes: Flags = {}): void {
    this.flags = { ...this.flags, ...changes };
    const { directory } = this.#scene;
    const { name, dataDir, args, release = this.#scene.release } = this;
    const launcher = [...this.#scene.launcher, ...this.wrapper];
    this.#member = new EtcdMember({ binary: release.etcd, name, directory, dataDir, flags: args, launcher });
    this.#member.start();
  }

  async stop(): Promise<void> {
    await this.#member?.kill();
  }

  /** Stops etcd and deletes its data directory. */
  async wipe(): Promise<void> {
    await this.stop();
    rmSync(this.dataDir, { recursive: true, force: true });
  }

  /** Waits until etcd has logged a message. From 3.4 on, the log has only warnings and errors. */
  logs(message: RegExp): Promise<void> {
    return eventually(() => {
      const { logPath } = this.process;
      if (!existsSync(logPath) || !message.test(readFileSync(logPath, 'utf8')))
        throw new Error(`${this.name} has not logged ${message}\n${this.process.logTail()}`);
    });
  }

  /** Waits until the member's metrics have a line that matches. */
  shows(line: RegExp): Promise<void> {
    return eventually(async () => {
      const metrics = await (await fetch(`${this.metricsUrl}/metrics`)).text();
      if (!line.test(metrics)) throw new Error(`the metrics of ${this.name} do not show ${line}`);
    });
  }

  /** Runs Go's etcdctl at this host until it succeeds, and returns its stdout. */
  go(...args: string[]): Promise<string> {
    return eventually(() => this.#scene.go(`--endpoints=${this.clientUrl}`, ...args));
  }

  /** Waits until the member serves a linearizable read, and has the cluster version that a joining member needs. */
  async serves(): Promise<void> {
    await this.go('get', 'health').catch((cause: unknown) => {
      throw new Error(`${this.name} does not serve\n${this.process.logTail()}`, { cause });
    });
    // Without TLS, the peer port tells the version. Some incidents have made that port unreachable.
    if (this.#scene.peerScheme !== 'http') return;
    await until(async () => {
      const answer = await fetch(`${this.peerUrl}/version`, { signal: AbortSignal.timeout(5000) }).catch(
        () => undefined,
      );
      return answer === undefined || !(await answer.text()).includes('not_decided');
    });
  }
}

export const initialCluster = (hosts: readonly Host[]): string =>
  hosts.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');

export const endpointsOf = (...hosts: Host[]): string =>
  `--endpoints=${hosts.map(({ clientUrl }) => clientUrl).join(',')}`;

export async function memberId(asked: Host, { name }: Host): Promise<string> {
  return new RegExp(`^(\\w+), started, ${name},`, 'm').exec(await asked.go('member', 'list'))?.[1] ?? '';
}

export class Scene {
  readonly release: EtcdRelease;
  readonly directory = mkdtempSync(join(tmpdir(), 'incident-'));
  clientScheme = 'http';
  clientPort = 9379;
  peerScheme = 'http';
  /** Flags that Go's etcdctl and `doctor` both get, such as those for TLS. */
  clientFlags: string[] = [];
  /** Whether the findings include the advice about the etcd release. */
  judgesRelease = false;
  /** A scene whose screen has many paths needs more rows, because its temporary folder makes each path 40 characters longer. */
  screenRows = 24;
  /** The variables of the operator's shell, such as its zone. */
  variables: Record<string, string> = {};
  /** Called by `one` and `three`, once all members serve. */
  onClusterStarted?: (first: Host) => Promise<void>;
  /** The host that `onNode` has last presented to `doctor --local`. */
  node: Host | undefined;
  /** For each screen that the operator has read, the host of its `--local`. */
  readonly screens: (Host | undefined)[] = [];
  #hasOwnNetwork = false;
  readonly #network = `127.${NETWORK_BLOCK}.${(lastNetwork += 1) % 256}`;
  readonly #hosts = new Map<number, Host>();
  /** The process that keeps the scene's mount namespace, until its stdin is closed. */
  #mountHolder: ChildProcess | undefined;

  constructor(release: EtcdRelease) {
    this.release = release;
  }

  get running(): Host[] {
    return [...this.#hosts.values()].filter(isRunning);
  }

  address(number: number): string {
    return `${this.#network}.${number}`;
  }

  /** The host of the member `m1`, `m2` and so on. */
  host(number: number): Host {
    const host = this.#hosts.get(number) ?? new Host(this, `m${number}`, this.address(number));
    this.#hosts.set(number, host);
    return host;
  }

  /** The command that runs a program in the scene's mount namespace. It is empty unless the scene has one. */
  get launcher(): string[] {
    const pid = this.#mountHolder?.pid;
    return pid === undefined
      ? []
      : [
          'nsenter',
          `--target=${pid}`,
          '--user',
          '--preserve-credentials',
          '--mount',
          '--wd',
          ...(this.#hasOwnNetwork ? ['--net'] : []),
        ];
  }

  /** Mounts the scene's only tmpfs. etcd, `doctor` and `shell` see it from now on, but the test's own process does not. */
  async mountTmpfs(path: string, megabytes: number): Promise<void> {
    await this.#holdNamespaces('-rm', `mkdir -p "$0" && mount -t tmpfs -o mode=700,size=${megabytes}m none "$0"`, path);
  }

  /** Gives the scene a network of its own, in which the hosts have the names `m1.test` to `m3.test`. */
  async isolate(): Promise<void> {
    const names = ['127.0.0.1 localhost', ...[1, 2, 3].map((number) => `${this.address(number)} m${number}.test`)];
    await this.#holdNamespaces(
      '-rmn',
      'ip link set lo up && echo "$0" >hosts && mount --bind hosts /etc/hosts',
      names.join('\n'),
    );
    this.#hasOwnNetwork = true;
  }

  async #holdNamespaces(kinds: string, setUp: string, argument: string): Promise<void> {
    const holder = spawn('unshare', [kinds, 'sh', '-c', `${setUp} && echo && exec cat`, argument], {
      cwd: this.directory,
    });
    this.#mountHolder = holder;
    await new Promise((resolve, reject) => {
      holder.stdout.once('data', resolve);
      holder.once('error', reject).once('exit', () => reject(new Error(`cannot set up the namespaces: ${setUp}`)));
    });
  }

  /** Runs a command of the system in the scene's mount namespace. @throws Error if it fails */
  shell(command: string): Promise<string> {
    return this.paste([...this.launcher, 'sh', '-c', command].map(shellQuote).join(' '));
  }

  /** Starts a cluster of one member, and waits until it serves. */
  async one(flags: Flags = {}): Promise<Host> {
    await this.#startAll([this.host(1)], flags);
    return this.host(1);
  }

  /** Starts a cluster of three members, and waits until all serve. */
  async three(flags: Flags = {}): Promise<[Host, Host, Host]> {
    const hosts: [Host, Host, Host] = [this.host(1), this.host(2), this.host(3)];
    await this.#startAll(hosts, flags);
    return hosts;
  }

  async #startAll(hosts: readonly Host[], flags: Flags): Promise<void> {
    for (const host of hosts) host.start({ 'initial-cluster': initialCluster(hosts), ...flags });
    for (const host of hosts) await host.serves();
    await this.onClusterStarted?.(this.host(1));
  }

  /** Waits until every running member serves. In the second round, each applies what the others have published. */
  async settles(): Promise<void> {
    const { running } = this;
    for (const host of [...running, ...running]) await host.serves();
  }

  /** Runs Go's etcdctl once. @throws Error if it fails */
  async go(...args: string[]): Promise<string> {
    const argv = ['env', ...this.launcher, this.release.etcdctl, ...this.clientFlags, ...args] as const;
    const { exitCode, stdout, stderr } = await run({
      argv,
      cwd: this.directory,
      env: { PATH: process.env['PATH'], ETCDCTL_API: '3' },
    });
    if (exitCode !== 0) throw new Error(`etcdctl ${args.join(' ')}: ${String(stderr)}`);
    return String(stdout);
  }

  /** Runs a printed command in a shell, with our tools, and agrees to its prompts. @throws Error if it fails */
  async paste(command: string): Promise<string> {
    const env = { HOME: this.directory, ETCDCTL_YES: 'true' };
    const { code, out, err } = await runPrinted(command, { cwd: this.directory, env, timeoutMs: WAIT_MS });
    if (code !== 0) throw new Error(`${command}\n${out}${err}`);
    return out;
  }

  /** `doctor` gets the metrics URLs of the hosts that run, unless the arguments have `--local`. */
  #doctorRun(args: readonly string[]): RunOptions {
    const urls = this.running.map(({ metricsUrl }) => metricsUrl);
    const isLocal = args.some((arg) => arg.startsWith('--local'));
    const connection = isLocal
      ? []
      : [...this.clientFlags, ...(urls.length > 0 ? [`--metrics-urls=${urls.join(',')}`] : [])];
    return {
      argv: ['env', ...this.launcher, subject('etcdctl'), 'doctor', '--command-timeout=2s', ...connection, ...args],
      cwd: this.directory,
      env: { PATH: process.env['PATH'], HOME: this.directory, ...this.variables },
      timeoutMs: WAIT_MS,
    };
  }

  /** What a terminal of 80 columns and `screenRows` shows after `doctor` has ended. */
  doctorScreen(...args: string[]): Promise<string> {
    this.screens.push(args.includes('--local') ? this.node : undefined);
    return finalScreen(this.#doctorRun(args), this.screenRows);
  }

  async doctor(...args: string[]): Promise<Diagnosis> {
    const { exitCode, stdout, stderr } = await run(this.#doctorRun(['-w=json', ...args]));
    const output = `${String(stdout)}${String(stderr)}`;
    if (stdout.length === 0) throw new Error(`doctor printed no document: ${output}`);
    const document: { checks: Entry[]; first_fix?: string } = JSON.parse(String(stdout));
    const findings = document.checks.filter(
      ({ level, code }) => !['ok', 'skipped'].includes(level) && (code !== 'release-data-fault' || this.judgesRelease),
    );
    return { exitCode, findings, firstFix: document.first_fix, output };
  }

  async end(): Promise<void> {
    await Promise.all([...this.#hosts.values()].map((host) => host.stop()));
    this.#mountHolder?.stdin?.end();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

function isRunning(host: Host): boolean {
  try {
    return host.process.alive;
  } catch {
    return false;
  }
}
