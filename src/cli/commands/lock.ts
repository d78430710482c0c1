import {
  childController,
  Deadline,
  type Detail,
  etcdctl,
  explained,
  formatMs,
  hint,
  onRelease,
  printable,
  rawText,
  systemClock,
  warning,
} from '../../base/index.ts';
import { type CallBounds, ClientError, within } from '../../client/index.ts';
import { isTransient } from '../../client/outcome.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { directoryOf, firstAnswer, Mutex, oldest, type Session, wasLost } from '../../client/concurrency/index.ts';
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

/** `--timeout` ends the command within this much more time, even in an outage. */
const GRACE_MS = 1700;
const HEAD_START_MS = 200;

/**
 * The time limit begins when another client turns out to hold the lock, and counts across all places in the queue. Until
 * then, a limit of the same length and the grace ends an outage.
 */
async function run(context: Context, { name, ttlSeconds, waitMs, exec }: Options): Promise<void> {
  const interrupted = context.io.interrupts();
  const waiting = childController(interrupted);
  let hasWaited = false;
  let ownKey: string | undefined;
  /** The bounds of the requests after `--timeout` has ended the wait. */
  let lastBounds: CallBounds | undefined;
  let obstacle: Promise<KeyValue | ClientError | undefined> | undefined;
  function endWait(graceMs?: number): void {
    lastBounds = graceMs === undefined ? undefined : { deadline: Deadline.after(graceMs) };
    // The read runs beside the release of our place, so that an outage delays the end only once.
    obstacle = oldestKey(context, name, lastBounds ?? context.freshBounds());
    waiting.abort();
  }
  // kubectl may take seconds to open its tunnel, which is no outage.
  if (waitMs && context.settings.route !== undefined) await context.client();
  let cancelTimer = waitMs ? systemClock.after(waitMs + GRACE_MS, () => endWait(0)) : undefined;
  async function enter(session: Session, onQueued: () => void): Promise<Mutex> {
    if (session.ttlSeconds !== ttlSeconds && !hasWaited)
      context.inform(warning`--ttl must be above zero: using ${session.ttlSeconds} seconds instead`);
    const mutex = new Mutex(session, name);
    ownKey = mutex.key;
    await mutex.lock(waiting.signal, () => {
      if (hasWaited) return;
      hasWaited = true;
      onQueued();
      if (waitMs === 0) return endWait();
      if (showsRemarks(context)) context.report(`waiting for the lock ${printable(name)}, which another client holds`);
      cancelTimer?.();
      if (waitMs !== undefined) cancelTimer = systemClock.after(waitMs, () => endWait(GRACE_MS));
    });
    return mutex;
  }
  // A job that limits its wait must not hang if the cluster is down, either.
  function grantBounds(): CallBounds {
    if (!waitMs) return waitMs === undefined ? context.explicitBounds : context.freshBounds();
    // This deadline comes just before the timer, because the request's own error names the cause of the outage.
    return { deadline: Deadline.after(Math.min(context.settings.commandTimeoutMs, waitMs + GRACE_MS - HEAD_START_MS)) };
  }
  const wait = {
    what: 'the lock',
    ttlSeconds,
    signal: waiting.signal,
    grantBounds,
    leaveBounds: () => lastBounds,
    enter,
  };
  using _timer = onRelease(() => cancelTimer?.());
  try {
    await holding(context, wait, (held) => {
      cancelTimer?.();
      return exec.length > 0 ? runHolding(context, held, exec) : hold(context, held, interrupted);
    });
  } catch (cause) {
    if (interrupted.aborted || !waiting.signal.aborted) throw cause;
    const found = await obstacle;
    const after = waitMs ? ` after ${formatMs(waitMs)}` : '';
    if (waitMs && (!hasWaited || isTransient(found))) {
      // The time limit often ends the search for the cause too.
      const known = found instanceof ClientError ? found.details : [];
      const details = known.length > 0 ? known : [hint`check the cluster: ${etcdctl`doctor`}`];
      throw commandError(
        `gave up on the lock ${printable(name)}${after}, because etcd does not answer`,
        details,
        cause,
      );
    }
    const isOther = found !== undefined && !(found instanceof ClientError) && rawText(found.key) !== ownKey;
    throw new CliError(
      ExitCode.LockHeld,
      `another client ${after && 'still '}holds the lock ${printable(name)}${after}`,
      { details: isOther ? obstacleLines(name, found) : [], cause },
    );
  }
}

/** Reads the oldest key below the lock's name. etcd takes that key as the holder, even if it is an ordinary key. */
async function oldestKey(
  context: Context,
  name: string,
  bounds: CallBounds,
): Promise<KeyValue | ClientError | undefined> {
  try {
    const { kv } = await within(context.client(), bounds);
    return (await firstAnswer((own) => kv.range(oldest(directoryOf(name)), own), GRACE_MS / 1000, bounds)).kvs[0];
  } catch (error) {
    return error instanceof ClientError ? error : undefined;
  }
}

function obstacleLines(name: string, { key, lease }: KeyValue): Detail[] {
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
  { claim: mutex, session, patienceMs, giveUp }: Held<Mutex>,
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
  const release = (isOutage: boolean) =>
    giveUp(isOutage).catch((error: unknown) => {
      if (!(error instanceof CliError)) throw error;
      releaseFailure = error;
      return 'unknown' as const;
    });
  const isLost = await wasLost(session, [mutex], { bounds: { deadline: Deadline.after(patienceMs) }, release });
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
