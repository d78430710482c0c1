/** Starts, monitors and signals one real etcd process, and makes sure that it never outlives the tests. */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { has, tiedToTests } from '../system.ts';

export interface MemberSpec {
  readonly binary: string;
  readonly name: string;
  /** Working directory, which holds the log, the data and the peer socket. */
  readonly directory: string;
  /** By default, a folder in `directory`. */
  readonly dataDir?: string;
  readonly flags: readonly string[];
  /** A command that executes etcd in its own place, such as nsenter. */
  readonly launcher?: readonly string[];
}

const STOP_TIMEOUT_MS = 10_000;
const LOG_TAIL_LINES = 40;

const block = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class EtcdMember {
  readonly name: string;
  readonly #spec: MemberSpec;
  #child: ChildProcess | undefined;

  constructor(spec: MemberSpec) {
    this.name = spec.name;
    this.#spec = spec;
  }

  get logPath(): string {
    return join(this.#spec.directory, `${this.name}.log`);
  }

  get dataDirectory(): string {
    return this.#spec.dataDir ?? join(this.#spec.directory, `${this.name}.data`);
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get alive(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Starts the process. After a stop or kill, it restarts with the same data. */
  start(moreFlags: readonly string[] = []): void {
    const { binary, directory, flags, name, launcher = [] } = this.#spec;
    const log = openSync(this.logPath, 'a', 0o600);
    const argv = ['--name', name, '--data-dir', this.dataDirectory, ...flags, ...moreFlags];
    // 3.3 lacks --log-level, and ignores the variable.
    const level = flags.some((flag) => flag.startsWith('--log-level')) ? {} : { ETCD_LOG_LEVEL: 'warn' };
    const [program = '', ...args] = tiedToTests([...launcher, binary, ...argv]);
    const child = spawn(program, args, {
      cwd: directory,
      env: { ...level, PATH: process.env.PATH, ETCD_UNSUPPORTED_ARCH: process.arch === 'arm64' ? 'arm64' : '' },
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    running.add(child);
    child.once('exit', () => running.delete(child));
    this.#child = child;
  }

  /** SIGTERM, and SIGKILL when that takes too long. */
  async stop(): Promise<void> {
    if (!this.alive) return;
    this.resume();
    this.#child?.kill('SIGTERM');
    if (!(await this.#ended(STOP_TIMEOUT_MS))) await this.kill();
  }

  /** Kills the process like `kill -9`, so nothing is flushed. */
  async kill(): Promise<void> {
    if (!this.alive) return;
    this.#child?.kill('SIGKILL');
    await this.#ended(STOP_TIMEOUT_MS);
  }

  /** Suspends the process. Its sockets stay open, but it answers nothing. */
  pause(): void {
    if (!this.alive) return;
    this.#child?.kill('SIGSTOP');
    // The other threads keep answering until the main thread gets a CPU and takes the signal.
    const isRunning = () => has('/proc') && /\) [RSD] /.test(readFileSync(`/proc/${this.pid}/stat`, 'utf8'));
    for (let waitedMs = 0; waitedMs < STOP_TIMEOUT_MS && isRunning(); waitedMs += 1) block(1);
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  /** The last lines of the log, for the message of a failed test. */
  logTail(): string {
    const lines = readFileSync(this.logPath, 'utf8').trimEnd().split('\n').slice(-LOG_TAIL_LINES);
    return [`--- log of etcd ${this.name}`, ...lines].join('\n');
  }

  async #ended(timeoutMs: number): Promise<boolean> {
    for (let waitedMs = 0; this.alive && waitedMs < timeoutMs; waitedMs += 10) await sleep(10);
    return !this.alive;
  }
}
