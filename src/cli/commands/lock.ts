import {
  childController,
  type Detail,
  explained,
  formatMs,
  hint,
  printable,
  systemClock,
  warning,
} from '../../base/index.ts';
import { directoryOf, Mutex, oldest, type Session, wasLost } from '../../client/concurrency/index.ts';
import { hiddenVariables, imitates } from '../io/release-traits.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs, CliError, commandError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { bool, duration, int } from '../flags/index.ts';
import type { ChildExit } from '../io/io.ts';
import { hex16 } from '../printers/text.ts';
import { causeOfLoss, type Held, heldUntil, holding, lossError } from '../command-parts/holding.ts';
import { keyBytes } from '../command-parts/ranges.ts';
import { showsRemarks } from '../io/audience.ts';

const defaultTtlSeconds = 10;

const flags = {
  ttl: int(defaultTtlSeconds, 'seconds after which the lock is released if its holder dies'),
  timeout: duration(
    '0s',
    'give up with exit code 75 if another client still holds the lock after this time (0: no limit)',
  ),
  noWait: bool(false, 'give up at once with exit code 75 if another client holds the lock'),
} as const;

interface Options {
  readonly name: string;
  readonly ttlSeconds: number;
  /** How long to wait for another holder. Undefined means no limit. */
  readonly waitMs: number | undefined;
  /** The command to run while the lock is held. If empty, the lock is held until a signal arrives. */
  readonly exec: readonly string[];
}

/** The time limit begins when another client turns out to hold the lock, and counts across all places in the queue. */
async function run(context: Context, { name, ttlSeconds, waitMs, exec }: Options): Promise<void> {
  const interrupted = context.io.interrupts();
  const waiting = childController(interrupted);
  let hasWaited = false;
  let cancelTimer: (() => void) | undefined;
  async function enter(session: Session, onQueued: () => void): Promise<Mutex> {
    if (session.ttlSeconds !== ttlSeconds && !hasWaited)
      context.inform(warning`--ttl must be above zero: using ${session.ttlSeconds} seconds instead`);
    const mutex = new Mutex(session, name);
    await mutex.lock(waiting.signal, () => {
      if (hasWaited) return;
      hasWaited = true;
      onQueued();
      if (waitMs === 0) return waiting.abort();
      if (showsRemarks(context)) context.report(`waiting for the lock ${printable(name)}, which another client holds`);
      if (waitMs !== undefined) cancelTimer = systemClock.after(waitMs, () => waiting.abort());
    });
    return mutex;
  }
  // A job that limits its wait must not hang if the cluster is down, either.
  const grantBounds = () => (waitMs === undefined ? context.explicitBounds : context.freshBounds());
  try {
    await holding(context, { what: 'the lock', ttlSeconds, signal: waiting.signal, grantBounds, enter }, (held) => {
      cancelTimer?.();
      return exec.length > 0 ? runHolding(context, held, exec) : hold(context, held, interrupted);
    });
  } catch (cause) {
    if (interrupted.aborted || !waiting.signal.aborted) throw cause;
    const after = waitMs ? ` after ${formatMs(waitMs)}` : '';
    throw new CliError(
      ExitCode.LockHeld,
      `another client ${after && 'still '}holds the lock ${printable(name)}${after}`,
      { details: await obstacleLines(context, name), cause },
    );
  } finally {
    cancelTimer?.();
  }
}

/** Names the oldest key below the lock's name. etcd takes that key as the holder, even if it is an ordinary key. */
async function obstacleLines(context: Context, name: string): Promise<Detail[]> {
  const { kv } = await context.client();
  // The lock's own error matters more than a failure of this request.
  const response = await kv.range(oldest(directoryOf(name)), context.freshBounds()).catch(() => undefined);
  const { key, lease } = response?.kvs[0] ?? {};
  if (key === undefined) return [];
  if (lease) return [`the key in the way is ${printable(key)}, with the lease ${hex16(lease)}`];
  return [
    `the key in the way is ${printable(key)}. It has no lease, so it is no client's lock, and it never expires`,
    hint`every key that begins with ${printable(`${name}/`)} blocks this lock, so choose a name that no data uses`,
  ];
}

/** Prints the lock's key and holds the lock until a signal arrives. */
async function hold(
  context: Context,
  { claim, session, giveUp }: Held<Mutex>,
  interrupted: AbortSignal,
): Promise<void> {
  const { kv } = await context.client();
  const response = await kv.range({ key: keyBytes(claim.key) }, context.freshBounds());
  if (response.kvs.length === 0) throw new Error('lock lost on init');
  context.print.get(response);
  if ((await heldUntil(interrupted, session)) === 'lost') throw lossError('session expired', session);
  await giveUp();
}

/**
 * Runs a command while holding the lock. Unless we are process 1, signals to this process do not end the command: on a
 * terminal, Ctrl-C reaches it directly, and other senders can signal it themselves.
 * @throws {CliError} with the exit code of the command, or with 1 if the command has succeeded without the lock
 */
async function runHolding(
  context: Context,
  { claim: mutex, session, giveUp }: Held<Mutex>,
  exec: readonly string[],
): Promise<void> {
  const onLost = (): void => {
    context.report(warning`${lossOf(session)} while the command runs: ${causeOfLoss(session) ?? 'its lease is gone'}`);
    // The command runs on, so keep other jobs out if etcd still has the lease.
    if (session.overdueCause !== undefined) void session.renewAfterLoss();
  };
  session.lost.addEventListener('abort', onLost);
  const exit = await context.io.runChild(exec, {
    env: {
      ...hiddenVariables(context.matchedRelease),
      ETCD_LOCK_KEY: mutex.key,
      ETCD_LOCK_REV: String(mutex.header?.revision ?? 0n),
    },
  });
  session.lost.removeEventListener('abort', onLost);
  const failure = failureOf(exit, imitates(context, 'lockHidesExitCode'));
  let releaseFailure: CliError | undefined;
  const release = () =>
    giveUp().catch((error: unknown) => {
      if (!(error instanceof CliError)) throw error;
      releaseFailure = error;
      return 'unknown' as const;
    });
  const isLost = await wasLost(session, [mutex], { release });
  if (releaseFailure !== undefined) {
    context.report(
      explained(warning`the lock could not be released: ${releaseFailure.message}`, releaseFailure.details),
    );
  }
  if (!isLost) {
    if (failure !== undefined) throw failure;
    return;
  }
  const loss = lossError(
    `${releaseFailure ? lossOf(session) : 'the lock was lost'} while the command ran, so another holder may have run at the same time`,
    session,
  );
  // If the command failed too, its failure is the error and the loss is a detail.
  if (failure === undefined) throw loss;
  throw new CliError(failure.exitCode, failure.message, { details: [loss.message, ...loss.details], cause: loss });
}

/** etcd may have kept a lease whose renewals have failed, as after its restart. */
const lossOf = (session: Session): string => `the lock ${causeOfLoss(session) ? 'may have been' : 'was'} lost`;

const killedExitCode = 255;

/** Returns the command's failure in Go's wording, which scripts may match, or undefined if it succeeded. */
function failureOf({ code, signal, startError, startHints }: ChildExit, hidesExitCode: boolean): CliError | undefined {
  if (startError !== undefined) return commandError(startError, startHints);
  if (signal !== undefined) return new CliError(hidesExitCode ? ExitCode.Error : killedExitCode, `signal: ${signal}`);
  return code === 0 ? undefined : new CliError(hidesExitCode ? ExitCode.Error : code, `exit status ${code}`);
}

export const command = defineCommand({
  usage: '<lockname> [exec-command arg1 arg2 ...]',
  examples: [
    'etcdctl lock migration -- ./migrate.sh',
    'etcdctl lock migration --ttl=30',
    'etcdctl lock nightly --no-wait -- ./job.sh',
  ],
  flags,
  mutatesCluster: true,
  runsLong: true,
  waits: true,
  prints: ({ exec }) => (exec.length > 0 ? [] : ['get']),
  options: ({ ttl, timeout, noWait }, { args: [name, ...exec] }): Options => {
    if (name === undefined) throw badArgs('lock takes a lock name argument and an optional command to execute');
    if (timeout < 0) throw badArgs('--timeout must not be negative');
    if (noWait && timeout > 0) throw badArgs('--no-wait cannot be combined with --timeout');
    return { name, ttlSeconds: ttl, waitMs: noWait ? 0 : timeout || undefined, exec };
  },
  run,
});
