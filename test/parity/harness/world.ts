/** One side of a comparison: a cluster, a working directory, and the etcdctl under test. */
import { chmod, copyFile, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { ROOT } from '../../support/servers/etcd-auth.ts';
import type { EtcdCluster } from '../../support/servers/etcd-server.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { run, shellQuote, type RunResult } from '../../support/processes/run.ts';
import type { Case } from './case.ts';
import { olderThan } from './compare.ts';
import { chooseContext, writeCurrentContext } from './context.ts';
import { LINE_SCRIPTS, SETUP_SCRIPTS } from './scripts.ts';
import { addressVariables, connectionFlags, variableOf } from './topology.ts';
import { IMITATED_SERIES } from '../../../src/base/etcd/releases.ts';

/** The results of running a case once. */
export interface Outcome {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number;
  /** What the case's `after` wrote. */
  readonly after: { readonly stdout: string; readonly stderr: string };
  /** The decimal IDs of the leases that exist at the end. */
  readonly leases: readonly string[];
  /** Decimal ids of the members that the case added, if it says that it adds one. */
  readonly addedMembers: readonly string[];
  /** Set to the reason if the run is invalid. */
  readonly failure: string | undefined;
}

interface Tool {
  readonly path: string;
  readonly isOurs: boolean;
}

interface MemberList {
  readonly header: { readonly cluster_id: string };
  readonly members: readonly { readonly ID: string }[];
}

const SETUP_DONE = '.setup-done';
const SETUP_LOG = '.setup-log';
const WATCHERS_TIMEOUT_MS = 30_000;
/**
 * The dial timeout also limits the login. etcd 3.3 always hashes passwords at full cost, which can take longer than the
 * default of 2 seconds on a busy machine.
 */
const LOGIN_TIMEOUT = '30s';

export class World {
  readonly cluster: EtcdCluster;
  /** The executable that `etcdctl` means in the tested line. */
  readonly tool: string;
  /** Decimal ids of the cluster and of its first members. */
  readonly knownIds: ReadonlySet<string>;
  readonly #home: string;
  readonly #isOurs: boolean;
  #number = 0;
  /**
   * The value of the watcher gauge when there are no watchers. It can be negative, because etcd 3.4 may count one
   * cancellation twice.
   */
  #noWatchers = 0;

  private constructor(cluster: EtcdCluster, tool: Tool, home: string, knownIds: ReadonlySet<string>) {
    this.cluster = cluster;
    this.tool = tool.path;
    this.#isOurs = tool.isOurs;
    this.knownIds = knownIds;
    this.#home = home;
  }

  static async create(cluster: EtcdCluster, tool: Tool): Promise<World> {
    const home = await mkdtemp(join(tmpdir(), 'world-'));
    const { header, members } = await cluster.gateway.call<MemberList>('cluster/member/list');
    const ids = [header.cluster_id, ...members.map(({ ID }) => ID)];
    const world = new World(cluster, tool, home, new Set(ids));
    await mkdir(world.#directory('bin'));
    await mkdir(world.#directory('setup'));
    await writeCurrentContext(world.#directory('config'));
    await symlink(tool.path, join(world.#directory('bin'), 'etcdctl'));
    await writeScripts(world.#directory('bin'), LINE_SCRIPTS);
    await writeScripts(world.#directory('setup'), { ...SETUP_SCRIPTS, etcdctl: world.#setupTool() });
    return world;
  }

  /**
   * Runs setup, line and after of a case in a fresh working directory. Bytes come back as latin1 text.
   * @param number the same for both twins and different for each case
   */
  async play(parityCase: Case, number: number): Promise<Outcome> {
    this.#number = number;
    await this.#freshDirectory();
    await chooseContext(this.#directory('config'), parityCase);
    if (parityCase.steps?.some((step) => 'watchers' in step)) await this.#countWatchers();
    const stdin = parityCase.stdin;
    const result = await run({
      argv: ['sh', '-c', this.#script(parityCase)],
      cwd: this.#directory('work'),
      // Without connection variables, the current context would apply.
      env: { ...this.#environment('setup'), ...(!parityCase.bare && { XDG_CONFIG_HOME: this.#directory('config') }) },
      stdin: stdin === undefined ? 'empty' : { text: stdin },
      ...(parityCase.steps && { steps: parityCase.steps }),
      terminal: parityCase.terminal ?? false,
      outputTerminals: parityCase.outputTerminals ?? false,
      timeoutMs: parityCase.timeoutMs ?? 60_000,
      shell: (command) => this.#checked(command),
      watchers: (count) => this.#watchers(count),
    });
    const addedMembers = parityCase.addsMember ? await this.#addedMembers() : [];
    const after = parityCase.after === undefined ? undefined : await this.#shell(parityCase.after);
    await this.#endLeftovers();
    return {
      ...textsOf(result),
      exitCode: result.exitCode,
      after: after ? textsOf(after) : { stdout: '', stderr: '' },
      leases: await this.#leases(),
      addedMembers,
      failure: await this.#failureOf(result),
    };
  }

  async close(): Promise<void> {
    await this.cluster.stop();
    await rm(this.#home, { recursive: true, force: true });
  }

  #script(parityCase: Case): string {
    const exported = parityCase.bare ? [] : this.#defaults(parityCase.line);
    const logsIn = /--user|ETCDCTL_USER/.test(parityCase.line) && !parityCase.line.includes('--dial-timeout');
    return [
      ...(parityCase.terminal ? ['tty >.tty'] : []),
      `exec 3>&1 4>&2 5<&0 >${SETUP_LOG} 2>&1 </dev/null`,
      'set -e',
      parityCase.setup ?? ':',
      'set +e',
      `: >${SETUP_DONE}`,
      `exec 1>&3 2>&4 ${parityCase.closedStdin ? '0<&-' : '0<&5'} 3>&- 4>&- 5<&-`,
      `PATH=${shellQuote(this.#path('bin'))}`,
      ...exported.map(([variable, value]) => `export ${variable}=${shellQuote(value)}`),
      ...(this.#replaces(parityCase) ? [`export ETCDCTL_REPLACES=${this.cluster.options.release.version}`] : []),
      ...(this.#is33 && logsIn ? [`export ETCDCTL_DIAL_TIMEOUT=${LOGIN_TIMEOUT}`] : []),
      parityCase.line,
    ].join('\n');
  }

  /** Beside an old release, our etcdctl stands in for it, unless the case is too new for that release. */
  #replaces({ since }: Case): boolean {
    const { series } = this.cluster.options.release;
    return this.#isOurs && olderThan(series, IMITATED_SERIES) && (since === undefined || !olderThan(series, since));
  }

  get #is33(): boolean {
    return this.cluster.options.release.series === '3.3';
  }

  /** Returns the default variables, except those that the line sets itself or overrides with a flag. */
  #defaults(line: string): [variable: string, value: string][] {
    return connectionFlags(this.cluster)
      .filter(([flag]) => !line.includes(`--${flag}`) && !line.includes(variableOf(flag)))
      .map(([flag, value]) => [variableOf(flag), value]);
  }

  /** Returns no leases if the case has stopped the server or locked out the gateway. */
  async #leases(): Promise<string[]> {
    const answer = await this.cluster.gateway.call<{ leases?: { ID: string }[] }>('lease/leases').catch(() => ({}));
    return ('leases' in answer ? (answer.leases ?? []) : []).map(({ ID }) => ID);
  }

  async #addedMembers(): Promise<string[]> {
    const { members } = await this.cluster.gateway.call<MemberList>('cluster/member/list');
    return members.map(({ ID }) => ID).filter((id) => !this.knownIds.has(id));
  }

  async #failureOf(result: RunResult): Promise<string | undefined> {
    if (!(await readdir(this.#directory('work'))).includes(SETUP_DONE)) {
      return `the setup failed: ${await readFile(join(this.#directory('work'), SETUP_LOG), 'utf8')}`;
    }
    if (result.stepFailure !== undefined) return result.stepFailure;
    return result.timedOut ? 'it did not end' : undefined;
  }

  async #freshDirectory(): Promise<void> {
    const work = this.#directory('work');
    await rm(work, { recursive: true, force: true });
    await mkdir(work);
    const credentials = this.cluster.credentials?.directory;
    if (credentials === undefined) return;
    for (const file of await readdir(credentials)) await copyFile(join(credentials, file), join(work, file));
  }

  async #checked(command: string): Promise<void> {
    const result = await this.#shell(command);
    if (result.exitCode !== 0) throw new Error(`${command}: ${result.stderr.toString()}`);
  }

  async #watchers(count: number): Promise<void> {
    let seen = -1;
    for (const deadline = Date.now() + WATCHERS_TIMEOUT_MS; Date.now() < deadline;) {
      seen = await this.#countWatchers();
      if (seen === count) return;
      await sleep(10);
    }
    throw new Error(`there are ${seen} watchers, not ${count}`);
  }

  async #countWatchers(): Promise<number> {
    const gauge = await this.cluster.gateway.metric('etcd_debugging_mvcc_watcher_total');
    this.#noWatchers = Math.min(this.#noWatchers, gauge);
    return gauge - this.#noWatchers;
  }

  /** Kills the processes that a case left running, by the process IDs that it recorded. */
  async #endLeftovers(): Promise<void> {
    const pids = await readFile(join(this.#directory('work'), '.pids'), 'utf8').catch(() => '');
    for (const pid of pids.split('\n').filter((line) => line !== '')) {
      try {
        process.kill(Number(pid), 'SIGKILL');
      } catch {
        // The process has already exited.
      }
    }
  }

  #shell(command: string): Promise<RunResult> {
    return run({ argv: ['sh', '-c', command], cwd: this.#directory('work'), env: this.#environment('setup') });
  }

  #environment(tools: 'bin' | 'setup'): Record<string, string> {
    return {
      PATH: this.#path(tools),
      HOME: this.#home,
      // Without this variable, etcdctl 3.3 uses the v2 API.
      ...(this.#is33 && { ETCDCTL_API: '3' }),
      TOKEN: this.cluster.gateway.token ?? '',
      ETCD: this.cluster.options.release.etcd,
      CLUSTER: this.cluster.directory,
      // Each case gets its own URL, because a member ID derives from the URL and the time, and a removed ID cannot be
      // reused.
      NEW_PEER: `http://127.0.0.4:${20_000 + this.#number}`,
      ...addressVariables(this.cluster),
    };
  }

  #path(tools: 'bin' | 'setup'): string {
    return [this.#directory(tools), dirname(process.execPath), process.env.PATH ?? ''].join(delimiter);
  }

  #setupTool(): string {
    const flags = connectionFlags(this.cluster).map(([flag, value]) => `--${flag}=${value}`);
    flags.push(`--dial-timeout=${LOGIN_TIMEOUT}`);
    if (this.cluster.options.auth) flags.push(`--user=${ROOT.name}:${ROOT.password}`);
    const words = [this.cluster.options.release.etcdctl, ...flags].map(shellQuote).join(' ');
    return `#!/bin/sh\nexec ${words} "$@"\n`;
  }

  #directory(name: 'bin' | 'setup' | 'work' | 'config'): string {
    return join(this.#home, name);
  }
}

function textsOf({ stdout, stderr }: RunResult): { stdout: string; stderr: string } {
  return { stdout: stdout.toString('latin1'), stderr: stderr.toString('latin1') };
}

async function writeScripts(directory: string, scripts: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(scripts)) {
    await writeFile(join(directory, name), text);
    await chmod(join(directory, name), 0o700);
  }
}
