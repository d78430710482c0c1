import { type ChildProcess, spawn, type StdioOptions } from 'node:child_process';
import { delimiter } from 'node:path';
import { inheritingHangup, InputLimitError, inputLimits, printable, shellWord } from '../../../base/index.ts';
import type { Io } from '../../io/io.ts';
import { cacheVariables } from '../../process/sudo.ts';
import { endWithProcess } from './children.ts';
import { KubectlError, runtimeErrorIn, withoutLogLines } from './errors.ts';
import type { KubeTarget } from './target.ts';

/** If kubectl has no result after this time, it is assumed to be waiting for a login or for the API server. */
const SLOW_MS = 3000;
const LOGIN_TIMEOUT_MS = 120_000;
const RESPONSE_TIMEOUT_MS = 15_000;
/** After kubectl has ended, its output is read for this long, if another process keeps the pipes open. */
const DRAIN_MS = 100;
const MAX_STDERR_LENGTH = 16_384;
/**
 * Makes kubectl start faster by running Go's garbage collector less often, at the cost of 3 MB of memory. By default,
 * garbage collection takes a sixth of kubectl's start-up time. A GOGC that the user has set takes precedence.
 */
const GO_VARIABLES = { GOGC: '400' };
/**
 * Before 1.23, kubectl only logs a failed port-forward and keeps listening, even if the pod's sandbox is gone for good.
 * Each container runtime has its own words for that, so every failure counts, except the loss of a single connection.
 */
const BROKEN_FORWARD = /error forwarding port (?!.*(broken pipe|reset by peer|EOF|closed network connection)).*\n/i;

interface Running {
  /** Resolves when kubectl has ended; to undefined if it succeeded. */
  readonly ended: Promise<KubectlError | undefined>;
  stderr(): string;
  stop(reason: string): void;
}

export interface Forward {
  readonly localPort: number;
  readonly ended: Promise<KubectlError>;
  stop(): void;
}

/** Runs kubectl for one cluster and namespace, without a shell. */
export class Kubectl {
  readonly #io: Io;
  readonly #flags: readonly string[];
  readonly #variables: { readonly KUBECONFIG?: string };
  readonly #shown = new Set<string>();
  #login: Promise<void> | undefined;

  constructor(io: Io, { namespace, context, kubeconfig }: KubeTarget) {
    this.#io = io;
    // KUBECONFIG accepts a list of files, but --kubeconfig does not.
    const isList = kubeconfig.includes(delimiter);
    this.#variables = isList ? { KUBECONFIG: kubeconfig } : {};
    this.#flags = Object.entries({ kubeconfig: isList ? '' : kubeconfig, context, namespace })
      .filter(([, value]) => value !== '')
      .map(([flag, value]) => `--${flag}=${value}`);
  }

  /** A command line for the user to run. */
  commandLine(...args: readonly string[]): string {
    const variables = Object.entries(this.#variables).map(([name, value]) => `${name}=${shellWord(value)}`);
    return [...variables, 'kubectl', ...[...this.#flags, ...args].map(shellWord)].join(' ');
  }

  /** Returns stdout. @throws {KubectlError} */
  async output(...args: readonly string[]): Promise<Buffer> {
    const chunks: Buffer[] = [];
    const limit = inputLimits.kubectlOutput;
    let bytes = 0;
    const running = this.#start(args, (chunk) => {
      bytes += chunk.length;
      if (bytes <= limit.maxBytes) chunks.push(chunk);
      else running.stop(new InputLimitError(limit).message);
    });
    const error = await this.#withTimeout(running, running.ended);
    const output = Buffer.concat(chunks);
    const runtimeError = args[0] === 'exec' ? runtimeErrorIn(output) : undefined;
    if (runtimeError !== undefined) throw new KubectlError(runtimeError);
    if (error !== undefined) throw error;
    return output;
  }

  /**
   * Runs a kubectl command that changes the cluster. Signals to this process or its process group do not interrupt it.
   * @throws {KubectlError}
   */
  async change(...args: readonly string[]): Promise<void> {
    const running = observe(this.#spawn(args, 'pipe', true), () => undefined);
    const error = await this.#withTimeout(running, running.ended);
    if (error !== undefined) throw error;
  }

  /** Starts a kubectl that outlives this process. */
  startDetached(...args: readonly string[]): void {
    this.#spawn(args, 'ignore', true).on('error', () => undefined);
  }

  /** Resolves once a local port is forwarded to a pod. @throws {KubectlError} */
  async forward(pod: string, port: number): Promise<Forward> {
    const { promise: listening, resolve: onListening } = Promise.withResolvers<number>();
    let head: string | undefined = '';
    const running = this.#start(['port-forward', '--address=127.0.0.1', `pod/${pod}`, `:${port}`], (chunk) => {
      if (head === undefined) return;
      head = head.slice(-MAX_STDERR_LENGTH) + chunk.toString();
      const [, localPort] = /127\.0\.0\.1:(\d+) ->/.exec(head) ?? [];
      if (localPort === undefined) return;
      head = undefined;
      onListening(Number(localPort));
    });
    const ended = running.ended.then((error) => error ?? new KubectlError(running.stderr()));
    const localPort = await this.#withTimeout(running, Promise.race([listening, ended]));
    if (localPort instanceof KubectlError) throw localPort;
    return { localPort, ended, stop: () => running.stop('the forward was closed') };
  }

  #start(args: readonly string[], onOutput: (chunk: Buffer) => void): Running {
    const child = this.#spawn(args, 'pipe', false);
    endWithProcess(child);
    return observe(child, onOutput);
  }

  #spawn(args: readonly string[], output: 'pipe' | 'ignore', detached: boolean): ChildProcess {
    // A login plugin may prompt on the terminal, so kubectl inherits a terminal's stdin. Piped input is kept for the
    // etcdctl command.
    const stdio: StdioOptions = [this.#io.stdin.isTty ? 'inherit' : 'ignore', output, output];
    // The ETCDCTL_* variables are not passed on, because they may hold etcd's password.
    const inherited = Object.entries(this.#io.env).filter(([name]) => !name.startsWith('ETCDCTL_'));
    const env = { ...GO_VARIABLES, ...cacheVariables(this.#io), ...Object.fromEntries(inherited), ...this.#variables };
    const command = inheritingHangup('kubectl', [...this.#flags, ...args], this.#io.env['PATH']);
    return spawn(...command, { env, stdio, detached, windowsHide: detached });
  }

  /** Stops kubectl if it does not deliver a result in time. Time spent logging in is not counted. */
  async #withTimeout<T>(running: Running, result: Promise<T>): Promise<T> {
    let isWaiting = true;
    const prompts = setInterval(() => this.#showPrompts(running), SLOW_MS / 2);
    const afterLogin = async (): Promise<void> => {
      await (this.#login ??= this.#awaitLogin());
      if (isWaiting)
        timer = setTimeout(() => running.stop('timed out waiting for the API server'), RESPONSE_TIMEOUT_MS);
    };
    let timer = setTimeout(() => void afterLogin(), SLOW_MS);
    try {
      return await result;
    } finally {
      isWaiting = false;
      clearTimeout(timer);
      clearInterval(prompts);
    }
  }

  /** Waits for kubectl's login by running `kubectl version`, which needs a login but does not depend on etcd. */
  async #awaitLogin(): Promise<void> {
    const probe = this.#start(['version'], () => undefined);
    const timer = setTimeout(() => probe.stop('timed out'), LOGIN_TIMEOUT_MS);
    await probe.ended;
    clearTimeout(timer);
    this.#login = undefined;
  }

  /** A login plugin prints its URL or code on stderr. */
  #showPrompts(running: Running): void {
    for (const line of withoutLogLines(running.stderr()).filter((each) => !/^error/i.test(each))) {
      // oxlint-disable-next-line messages/no-stderr-write -- this is kubectl's text, such as its prompt for a login
      if (!this.#shown.has(line)) this.#io.stderr.write(`kubectl: ${printable(line)}\n`);
      this.#shown.add(line);
    }
  }
}

function observe(child: ChildProcess, onOutput: (chunk: Buffer) => void): Running {
  const { promise: ended, resolve: end } = Promise.withResolvers<KubectlError | undefined>();
  const stop = (reason: string): void => {
    end(new KubectlError(reason));
    child.kill();
  };
  let stderr = '';
  child.stdout?.on('data', onOutput);
  child.stderr?.on('data', (chunk: Buffer) => {
    stderr = (stderr + chunk.toString()).slice(-MAX_STDERR_LENGTH);
    const [brokenForward] = BROKEN_FORWARD.exec(stderr) ?? [];
    if (brokenForward !== undefined) stop(brokenForward);
  });
  child.on('error', ({ code }: NodeJS.ErrnoException) =>
    end(new KubectlError(`cannot be started: ${code === 'ENOENT' ? 'not found' : code}`)),
  );
  const finish = (code: number | null): void => end(code === 0 ? undefined : new KubectlError(stderr));
  child.on('close', finish);
  // Do not wait for kubectl's output pipes to close. A login plugin may have started a browser or agent that keeps them
  // open.
  child.on('exit', (code) => setTimeout(() => setImmediate(finish, code), DRAIN_MS).unref());
  return { ended, stderr: () => stderr, stop };
}
