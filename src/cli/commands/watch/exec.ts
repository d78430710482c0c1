/** Runs the command after `--`: for each event, or with --debounce for each burst of events. */
import { explained, NO_BYTES, quote, systemClock, warning } from '../../../base/index.ts';
import type { Event } from '../../../protocol/wire/index.ts';
import { SilentExit } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { hiddenVariables } from '../../io/release-traits.ts';
import type { Context } from '../../program/context.ts';

/** Steady changes put a run off for at most this many times --debounce. */
const MAX_DELAYS = 4;

const typeNames = ['PUT', 'DELETE'] as const;

/** Lets --timeout end the command that is running, and keeps further commands from starting. */
export class Runs {
  readonly #stopping = new AbortController();
  #last: Promise<unknown> | undefined;
  #unfinished: object | undefined;

  /** Whether the command for the latest event is still waiting or running. */
  get isBehind(): boolean {
    return this.#unfinished !== undefined;
  }

  /** Returns the function that starts the command. */
  plan(run: (signal: AbortSignal) => Promise<void>): () => Promise<void> {
    const { signal } = this.#stopping;
    this.#unfinished = run;
    return async () => {
      signal.throwIfAborted();
      await (this.#last = run(signal));
      if (this.#unfinished === run) this.#unfinished = undefined;
    };
  }

  /** Resolves when no command is running. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#last?.catch(() => undefined);
  }
}

/** @throws {SilentExit} exit code 1 if the command fails */
export async function runCommand(
  context: Context,
  exec: readonly string[],
  revision: bigint,
  { type, kv }: Event,
  { stop, isBurst }: { readonly stop: AbortSignal; readonly isBurst: boolean },
): Promise<void> {
  // Quoted like Go's %q, because keys and values can contain any bytes.
  const env = {
    ...hiddenVariables(context.matchedRelease),
    ETCD_WATCH_REVISION: String(revision),
    ETCD_WATCH_EVENT_TYPE: quote(typeNames[type]),
    ETCD_WATCH_KEY: quote(kv?.key ?? NO_BYTES),
    ETCD_WATCH_VALUE: quote(kv?.value ?? NO_BYTES),
  };
  let exit = await context.io.runChild(exec, { env, signal: stop });
  // The command for a burst has to read the keys anyway. Failing would stop every restart of --initial at the same key.
  if (exit.isTooLarge && isBurst) {
    context.report(
      warning`the value of ${env.ETCD_WATCH_KEY} is too large for the environment, so the command runs without ETCD_WATCH_VALUE`,
    );
    exit = await context.io.runChild(exec, { env: { ...env, ETCD_WATCH_VALUE: undefined }, signal: stop });
  }
  const { code, signal, startError, startHints = [], isTooLarge } = exit;
  stop.throwIfAborted();
  if (code === 0) return;
  const reason = startError ?? (signal === undefined ? `exit status ${code}` : `signal: ${signal}`);
  const tooLarge = [
    `the value of ${env.ETCD_WATCH_KEY} is too large for the environment: ETCD_WATCH_VALUE would have ${Buffer.byteLength(env.ETCD_WATCH_VALUE)} bytes`,
    'leave out the command, and read the events from a pipe with --write-out=json',
  ];
  const failure = `command [${exec.map((word) => quote(word)).join(' ')}] error (${reason})`;
  context.report(explained(failure, isTooLarge ? tooLarge : startHints));
  throw new SilentExit(ExitCode.Error);
}

/** Runs the last task of each burst, and never two tasks at the same time. */
export class Debouncer {
  readonly #delayMs: number;
  readonly #onFailure: (error: unknown) => void;
  #waiting: { readonly task: () => Promise<void>; readonly latestMs: number; isDue: boolean } | undefined;
  #cancelTimer: (() => void) | undefined;
  /** Stays set after a failure, so that no further task runs. */
  #running: Promise<void> | undefined;

  constructor(delayMs: number, onFailure: (error: unknown) => void) {
    this.#delayMs = delayMs;
    this.#onFailure = onFailure;
  }

  /** Takes the place of the task that is waiting, if there is any. */
  schedule(task: () => Promise<void>): void {
    const nowMs = systemClock.nowMs();
    const latestMs = this.#waiting?.latestMs ?? nowMs + MAX_DELAYS * this.#delayMs;
    this.#waiting = { task, latestMs, isDue: false };
    this.#cancelTimer?.();
    if (nowMs >= latestMs) this.#release();
    else this.#cancelTimer = systemClock.after(Math.min(this.#delayMs, latestMs - nowMs), () => this.#release());
  }

  /** Runs the waiting task without further delay, and resolves when no task is running. */
  async flush(): Promise<void> {
    this.#cancelTimer?.();
    this.#release();
    await this.#running;
  }

  #release(): void {
    if (this.#waiting === undefined) return;
    this.#waiting.isDue = true;
    if (this.#running !== undefined) return;
    this.#running = this.#runDue();
    this.#running.catch(this.#onFailure);
  }

  async #runDue(): Promise<void> {
    while (this.#waiting?.isDue) {
      const { task } = this.#waiting;
      this.#waiting = undefined;
      await task();
    }
    this.#running = undefined;
  }
}
