/** stdout and stderr of a long command, which a slow reader must not block. Short commands do not load this module. */
import { constants, fstatSync, openSync, type Stats, write, writeSync } from 'node:fs';
import { attempt, codeOf, sleep } from '../../base/index.ts';
import { Backlog, BacklogSpace } from '../../operations/backlog/backlog.ts';
import { ATOMIC_WRITE_BYTES } from '../io/io.ts';
import { OutputQueue, type Sink } from '../io/output-queue.ts';
import { temporarySpace } from '../io/spooled-output.ts';

/** After a signal, and for the warnings of a successful run, the exit waits this long for a reader that takes nothing. */
const PATIENCE_MS = 1000;
const MAX_POLL_MS = 50;
/** Linux passes a write of this size to the reader of a socket in one piece. */
const ATOMIC_SOCKET_BYTES = 32 * 1024;
/** Linux's major number of /dev/tty and /dev/ptmx, which lead to another terminal when they are opened again. */
const TERMINAL_ALIAS_MAJOR = 5;

interface Setup {
  /** Whether a reader can make a write to the descriptor wait. */
  canBlock(descriptor: 1 | 2): boolean;
  readonly isReport: boolean;
  onFailure(descriptor: 1 | 2, error: unknown): void;
}

export class QueuedOutputs {
  /** Both descriptors share a queue if they have the same reader, so that their lines stay in order. */
  readonly queues: Readonly<Record<1 | 2, OutputQueue | undefined>>;
  readonly #isReport: boolean;
  readonly #sinks: DescriptorSink[] = [];
  /** Whether the queue of stdout has got more than stderr's text since it was last empty. */
  #holdsStdout = false;

  constructor(setup: Setup) {
    this.#isReport = setup.isReport;
    const space = temporarySpace(process);
    const open = (descriptor: 1 | 2): OutputQueue | undefined => {
      if (!setup.canBlock(descriptor)) return undefined;
      const sink = new DescriptorSink(descriptor, descriptor === 2 || setup.isReport);
      this.#sinks.push(sink);
      const onFailure = (error: unknown): void => setup.onFailure(this.#holdsStdout ? descriptor : 2, error);
      return new OutputQueue(sink, new Backlog(new BacklogSpace(space)), onFailure);
    };
    const stdout = open(1);
    this.queues = { 1: stdout, 2: attempt(() => isSameFile(fstatSync(1), fstatSync(2))) ? stdout : open(2) };
  }

  /** Returns false if the descriptor has no queue. @throws if the write fails at once */
  write(descriptor: 1 | 2, bytes: Uint8Array): boolean {
    const queue = this.queues[descriptor];
    if (queue === undefined) return false;
    const isStdoutQueue = queue === this.queues[1];
    // The producer of a result waits by itself when the queue is full.
    if (queue.isFull && (this.#isReport || !isStdoutQueue))
      throw Object.assign(new Error('the reader is too far behind'), { code: 'ENOBUFS' });
    if (isStdoutQueue) this.#holdsStdout = descriptor === 1 || this.#isStdoutPending;
    queue.write(bytes);
    return true;
  }

  get #isStdoutPending(): boolean {
    return this.#holdsStdout && (this.queues[1]?.bytes ?? 0) > 0;
  }

  /** Waits until the output is written, unless its reader has stopped. */
  async catchUp(): Promise<void> {
    await Promise.all([this.queues[1]?.drained(PATIENCE_MS), this.queues[2]?.drained(PATIENCE_MS)]);
  }

  /**
   * Waits before the exit. As in Go, stdout and an error message wait for their reader without a limit, and so does
   * the news that a lock or a lease was lost. Our other warnings must not keep a successful run from ending.
   * @returns whether stdout is complete
   */
  async finish(hasFailed: boolean, interrupted: Promise<unknown>): Promise<boolean> {
    const { 1: stdout, 2: stderr } = this.queues;
    const needsStderr = hasFailed || stderr?.isAwaited;
    const needed = Promise.all([this.#isStdoutPending && stdout?.drained(), needsStderr && stderr?.drained()]);
    await Promise.race([needed, interrupted]);
    stdout?.renewPatience();
    stderr?.renewPatience();
    // After a signal, even a reader that makes progress must not keep the process for long.
    await Promise.race([this.catchUp(), interrupted.then(() => sleep(PATIENCE_MS))]);
    return !this.#isStdoutPending;
  }

  /**
   * Node.js waits for its threads when it exits, and no listener of a signal runs during that wait. So if a thread is
   * stuck in a write, only the default action of a signal can end the process.
   */
  leaveStuckWrite(signal: string | undefined): void {
    if (!this.#sinks.some(({ isInThread }) => isInThread)) return;
    for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT']) process.removeAllListeners(name);
    if (signal !== undefined) process.kill(process.pid, signal);
  }
}

const isSameFile = (a: Stats, b: Stats): boolean => a.ino !== 0 && a.ino === b.ino && a.dev === b.dev;

const wouldBlock = (error: unknown): boolean => codeOf(error) === 'EAGAIN';

class DescriptorSink implements Sink {
  isInThread = false;
  readonly atomicBytes: number;
  readonly #descriptor: number;
  readonly #nonBlocking: number | undefined;
  readonly #polls: boolean;

  /** @param prefersPolling polling is slower than a write in a thread, but leaves no stuck thread behind */
  constructor(descriptor: number, prefersPolling: boolean) {
    this.#descriptor = descriptor;
    this.atomicBytes = attempt(() => fstatSync(descriptor).isSocket()) ? ATOMIC_SOCKET_BYTES : ATOMIC_WRITE_BYTES;
    this.#nonBlocking = attempt(() => openNonBlocking(descriptor));
    this.#polls = prefersPolling && this.#nonBlocking !== undefined;
  }

  tryWrite(bytes: Uint8Array): number {
    try {
      return this.#nonBlocking === undefined ? 0 : writeSync(this.#nonBlocking, bytes);
    } catch (error) {
      if (wouldBlock(error)) return 0;
      throw error;
    }
  }

  async write(bytes: Uint8Array): Promise<number> {
    for (let waitMs = 1; ; waitMs = Math.min(2 * waitMs, MAX_POLL_MS)) {
      const written = this.#polls ? this.tryWrite(bytes) : await this.#writeInThread(bytes);
      if (written > 0) return written;
      await sleep(waitMs);
    }
  }

  #writeInThread(bytes: Uint8Array): Promise<number> {
    this.isInThread = true;
    return new Promise((resolve, reject) => {
      write(this.#descriptor, bytes, (error, written) => {
        this.isInThread = false;
        if (error && !wouldBlock(error)) reject(error);
        else resolve(error ? 0 : written);
      });
    });
  }
}

/**
 * Opens a pipe or a terminal a second time. Making the inherited descriptor non-blocking would break the writes of our
 * children and our caller, who share its flags. This fails for a socket, for another user's pipe, and without /proc.
 */
function openNonBlocking(descriptor: number): number | undefined {
  if (process.platform !== 'linux' || fstatSync(descriptor).rdev >> 8 === TERMINAL_ALIAS_MAJOR) return undefined;
  return openSync(`/proc/self/fd/${descriptor}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
}
