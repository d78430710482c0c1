/**
 * Turns systemd's messages about one unit into runs. It serves a journal that the user has given, and the journal of a
 * node. The messages are matched, because older releases of systemd give them no fields. They are never translated.
 */
import type { SupervisedEnd } from './log.ts';
import { quoteLine } from './quote.ts';

interface Timed {
  readonly timeMs: number | undefined;
}

/** One run of a unit, with the places of systemd's messages about it. */
export interface UnitRun<Place> {
  /** Undefined if the messages begin later. */
  readonly start: Place | undefined;
  end?: SupervisedEnd;
  /** The message that gives `end`. */
  reason?: Place;
  /** The first message that shows that the process is gone. */
  exit?: Place;
}

const MESSAGES = {
  starting: /^Starting /,
  started: /^Started /,
  stopping: /^Stopping /,
  'requested-kill': /signal SIGKILL to .* on client request/,
  // This is about any process of the unit, so it does not end a run.
  'memory-kill': /killed by the OOM killer/,
  'start-timeout': /start operation timed out/i,
  'cannot-run':
    /Failed at step |Failed to (?:load environment files|locate executable|determine user credentials|execute)|start-pre operation timed out|^Dependency failed for /,
  'control-exit': /control process exited, code=\w+,? status=[1-9]/i,
  exit: /(?:main process exited, |ExecStart=.*\()code=(\w+), (?:status|signal)=(\w+)/i,
  'memory-result': /result 'oom-kill'/,
  success: /: (?:Deactivated successfully|Succeeded)/,
  over: /^Stopped |^Failed to start |: Failed with result|entered failed state/,
} as const;

type MessageKind = keyof typeof MESSAGES;

const KINDS = Object.keys(MESSAGES).filter((kind): kind is MessageKind => kind in MESSAGES);
/** After these messages, the process still has to exit. */
const ANNOUNCEMENTS: readonly MessageKind[] = ['stopping', 'requested-kill', 'start-timeout'];
/** The child that systemd starts can report its failure before systemd reports the start. */
const REORDERING_MS = 50;
/** systemd reports the exit of a process at once after the kernel has killed it. */
const MEMORY_KILL_MS = 5000;
/** systemd's child exits with one of these statuses if it cannot run the program. */
const SETUP_STATUSES = { min: 200, max: 245 };

export const kindOfMessage = (message: string): MessageKind | undefined =>
  KINDS.find((kind) => MESSAGES[kind].test(message));

/** Returns systemd's count of the restarts that it has made by itself, if the message gives that count. */
export const restartCountIn = (message: string): number | undefined =>
  Number(/: Scheduled restart job, restart counter is at (\d{1,9})/.exec(message)?.[1]) || undefined;

/** NaN if a time is unknown. */
const msSince = (earlier: Timed | undefined, { timeMs }: Timed): number =>
  (timeMs ?? Number.NaN) - (earlier?.timeMs ?? Number.NaN);

export class UnitRuns<Place extends Timed> {
  /** The run that the latest message is about. Later messages change it. */
  last: UnitRun<Place> | undefined;
  /** The kinds of the messages about the last run, each with its latest place. */
  readonly #seen = new Map<MessageKind, Place>();

  /** Returns undefined for a message that says nothing about a run. */
  add(message: string, place: Place): MessageKind | undefined {
    const kind = kindOfMessage(message);
    if (kind === undefined) return undefined;
    if (this.last === undefined || this.#beginsRun(kind, this.last, place)) {
      const isStart = kind === 'starting' || kind === 'started' || kind === 'cannot-run';
      this.last = { start: isStart ? place : undefined };
      this.#seen.clear();
    }
    const run = this.last;
    const end = this.#endOf(kind, message, place);
    // The first reason is the most exact, but systemd may learn only after the exit that memory was short.
    if (end !== undefined && (run.end === undefined || (kind === 'memory-result' && run.end.kind !== 'planned'))) {
      run.end = end;
      run.reason = place;
    }
    if (kind === 'over' || (end !== undefined && !ANNOUNCEMENTS.includes(kind))) run.exit ??= place;
    this.#seen.set(kind, place);
    return kind;
  }

  #beginsRun(kind: MessageKind, last: UnitRun<Place>, place: Place): boolean {
    const isSameFailure =
      this.#seen.has('cannot-run') && !this.#seen.has('over') && !(msSince(last.start, place) >= REORDERING_MS);
    if (kind === 'starting') return !isSameFailure || this.#seen.has('starting');
    // A unit of the type `simple` has no message "Starting", and a failure to read its files comes before any message.
    if (kind === 'started') return this.#seen.has('started') || (last.exit !== undefined && !isSameFailure);
    if (kind === 'cannot-run') return this.#seen.has('over') || this.#seen.has('exit');
    // A log that was filtered for errors has no starts.
    return kind === 'exit' && this.#seen.has('exit');
  }

  #endOf(kind: MessageKind, message: string, place: Place): SupervisedEnd | undefined {
    if (kind === 'stopping') return { kind: 'planned' };
    if (kind === 'requested-kill') return { kind: 'killed', isRequested: true };
    if (kind === 'start-timeout') return { kind };
    if (kind === 'memory-result') return { kind: 'out-of-memory' };
    if (kind === 'success') return { kind: 'exited', status: 0 };
    const neverStarted = { kind: 'never-started', error: quoteLine(message) } as const;
    // After the start, a control process is a command of ExecReload= or ExecStop=.
    if (kind === 'cannot-run' || kind === 'control-exit')
      return kind === 'control-exit' && this.#seen.has('started') ? undefined : neverStarted;
    const [, how, word = ''] = MESSAGES.exit.exec(message) ?? [];
    if (how === undefined) return undefined;
    const status = word === 'KILL' ? 9 : Number(word) || 0;
    if (how === 'exited')
      return status >= SETUP_STATUSES.min && status <= SETUP_STATUSES.max ? neverStarted : { kind: how, status };
    if (status !== 9) return { kind: 'exited', status: 128 + status };
    const memoryKill = this.#seen.get('memory-kill');
    return {
      kind: memoryKill === undefined || msSince(memoryKill, place) > MEMORY_KILL_MS ? 'killed' : 'out-of-memory',
    };
  }
}
