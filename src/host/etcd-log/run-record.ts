/** Collects what the entries of one run say, in bounded memory. */
import {
  callerOf,
  completeIdentity,
  detailsOf,
  durationMsOf,
  identityOf,
  isFarBelowQuota,
  isQuorumRead,
  peerOf,
  reachesQuota,
  responseBytesOf,
  signalNamedIn,
} from './details.ts';
import type { Entry } from './entry.ts';
import { EPISODE_PAUSE_MS, isIncident, mergedEvents, msBetween, type Mutable, newEvent, ruleOf } from './events.ts';
import { finalEnding } from './final-ending.ts';
import type { Ending, Exit, Identity, LogEvent, LogLine, Position, Run } from './log.ts';
import type { Match } from './match.ts';
import { PeerChanges } from './peer-changes.ts';
import { quoteLine } from './quote.ts';
import { crash, type Marker, type Problem, type Rule, type RuleName, rules, temporaryData } from './rules.ts';
import { isProblem, RunErrors } from './run-errors.ts';
import { RunSettings } from './run-settings.ts';
import { UnknownLines } from './unknown-lines.ts';

const MAX_EVENTS = 64;
const MAX_UNIT_NAMES = 4;
const MAX_LAST_LINES = 3;
const MAX_ENDING_LINES = 3;
const START_MS = 30_000;

export const lineOf = (text: string, position: Position): LogLine => ({ ...position, text: quoteLine(text) });

export class RunRecord {
  readonly identity: Identity = {};
  pid: string | undefined;
  /** The step of the last line of the start. It is undefined if the log begins after the start. */
  startStep: number | undefined;
  /** Whether the supervisor has reported the start. */
  isLaunched = false;
  /** Whether this is the temporary etcd of k3s or RKE2. */
  isTemporary = false;
  isLastOfBoot = false;
  wasReady = false;
  ending: Ending = { kind: 'open' };
  exit: Exit | undefined;
  etcdLineCount = 0;
  isQuiet = false;
  restartsBefore: number | undefined;
  readonly #units = new Set<string>();
  #defragmented: Position | undefined;
  #filled: Position | undefined;
  #hasInfo = false;
  #first: Position;
  #last: Position;
  readonly #episodes = new Map<string, Mutable<LogEvent>>();
  /** The incidents among the episodes that have been replaced by later episodes. */
  #incidents: LogEvent[] = [];
  readonly #endedProblems = new Set<Problem>();
  readonly #unknown = new UnknownLines();
  readonly #peers = new PeerChanges();
  readonly #errors = new RunErrors();
  readonly #settings = new RunSettings();
  #lastEntries: { text: string; position: Position }[] = [];
  #lastRoutine: { text: string; position: Position } | undefined;
  /** The last line that is no routine line, if it reports a slow request. */
  #lastRequest: Entry | undefined;
  /** The event of the last line, if the line has no level. It explains the end, if no other line follows. */
  #lastWords: LogEvent | undefined;
  /** Whether the stack of a crash has shown where in etcd it happened. */
  #hasFrame = false;
  #isEndedByOther = false;
  #lastLevel: Entry['level'];

  constructor(position: Position) {
    this.#first = position;
    this.#last = position;
  }

  get hasFailed(): boolean {
    return this.ending.kind === 'error' || this.ending.kind === 'panic';
  }

  get hasEnded(): boolean {
    return this.ending.kind !== 'open' || this.exit !== undefined;
  }

  get firstLineNumber(): number {
    return this.#first.number;
  }

  get hasExited(): boolean {
    return this.exit?.isPending === false;
  }

  get #isStarting(): boolean {
    return !this.wasReady && !this.isQuiet && (this.isLaunched || this.startStep !== undefined);
  }

  /** systemd reports the start of a unit of the type `notify` when etcd is ready, and of other units before etcd runs. */
  addStartReport(hasWaited: boolean): void {
    if (this.etcdLineCount > 0) this.#becomeReady();
    else this.isQuiet = hasWaited;
  }

  noteUnit(name: string): void {
    if (this.#units.size < MAX_UNIT_NAMES) this.#units.add(quoteLine(name));
  }

  /** A few lines can come before the first line that marks a start. They are not a run. */
  get isEmpty(): boolean {
    return this.startStep === undefined && !this.wasReady && !this.hasEnded && this.#episodes.size === 0;
  }

  /** Whether a fatal line at this position belongs to a later run, as in a log that was filtered for errors. */
  hasFailedBefore(position: Position, text: string): boolean {
    if (this.ending.kind !== 'error' && this.ending.kind !== 'panic') return false;
    const [line] = this.ending.lines;
    return line !== undefined && (Math.abs(msBetween(line, position)) > 2000 || line.text === quoteLine(text));
  }

  add(entry: Entry, match: Match | undefined, position: Position): void {
    if (entry.writer !== 'other') this.etcdLineCount++;
    if (entry.writer === 'etcd' && entry.level !== undefined && entry.level !== 'fatal') this.#logOn(position);
    this.#lastLevel = entry.level;
    this.#remember(entry, match, position);
    // etcd logs its variables before it applies its log level.
    if (match?.name !== 'variable') {
      if (entry.level === 'info' && entry.writer === 'etcd') this.isQuiet = false;
      this.#hasInfo ||= entry.writer !== 'other' && (entry.level ?? 'info') === 'info';
    }
    this.isTemporary ||= !this.wasReady && match?.marker?.marks === 'noise' && temporaryData.test(entry.text);
    if (match?.rule?.needsStart && this.wasReady) return;
    if (match?.rule?.needsFullDatabase && isFarBelowQuota(entry, this.identity.quotaBytes))
      this.#defragmented = position;
    if (match?.rule?.needsFullDatabase && !reachesQuota(entry, this.identity.quotaBytes)) return;
    if (entry.writer !== 'other' && match?.rule === undefined) this.#settings.add(entry);
    const durationMs = match?.marker === undefined || entry.level === 'fatal' ? durationMsOf(entry) : undefined;
    // A shutdown breaks connections and requests, but etcd also closes its listeners before it says why it cannot start.
    if (!this.hasEnded || (this.ending.kind === 'closed' && !this.wasReady))
      this.#errors.add(entry, match, position, durationMs);
    if (match?.rule?.implies !== undefined) this.#count(match.rule.implies, entry, position, durationMs);
    const event =
      match?.rule === undefined ? undefined : this.#count(match.name, entry, position, durationMs, match.isCut);
    // A fault of a peer or a caller never ends the process.
    const canEnd = match?.rule?.effect === 'fault' && match.rule.problem === undefined && match.rule.per === undefined;
    this.#lastWords = entry.level === undefined && canEnd ? event : undefined;
    if (crash.start.test(entry.text)) this.#fail('panic', entry, position, event);
    else if (entry.level === 'fatal' || match?.rule?.effect === 'stops') this.#fail('error', entry, position, event);
    else if (match?.marker?.marks === 'gives-up' && !this.hasFailed)
      this.#fail('error', { ...entry, text: this.#errors.reasonBefore(entry) }, position, undefined);
    else if (match?.marker !== undefined) this.#mark(match.marker, entry, position);
    else if (match === undefined) this.addUnknown(entry, position);
  }

  /**
   * A crash of etcd has both a message and a stack in etcd's code. If etcd logs on, one of them alone was no crash, and
   * another program's fatal line came from another process.
   */
  #logOn(position: Position): void {
    const { ending } = this;
    const isHalfCrash = ending.kind === 'panic' && ending.lines.length < 2 && !ending.event;
    if (this.exit || !(isHalfCrash || (this.#isEndedByOther && this.hasFailedBefore(position, '')))) return;
    this.ending = { kind: 'open' };
    this.#hasFrame = false;
  }

  #remember(entry: Entry, match: Match | undefined, position: Position): void {
    if (this.#first.timeMs === undefined) this.#first = { ...position, number: this.#first.number };
    this.#last = position.timeMs === undefined ? { ...this.#last, number: position.number } : position;
    const kept = { text: entry.text, position };
    if (match?.marker?.marks === 'noise') {
      // The lines about a client's request can hold its keys.
      if (match.name !== 'client-request') this.#lastRoutine = kept;
      return;
    }
    this.#lastRequest = match?.name === 'slow-request' ? entry : undefined;
    if (match?.marker?.step !== 0 && this.#lastEntries.push(kept) > MAX_LAST_LINES) this.#lastEntries.shift();
  }

  /** Adds a line of a Go stack. Only the innermost frame of etcd matters. */
  addFrame(text: string, position: Position): void {
    this.etcdLineCount++;
    // In the console format, a stack follows each line of the level `error`.
    if (this.#hasFrame || (this.#lastLevel === 'error' && !this.hasFailed)) return;
    this.#hasFrame = true;
    const line = lineOf(text.replace(/\([^()]*\)$/, ''), position);
    if (this.ending.kind === 'open') this.ending = { kind: 'panic', lines: [], event: undefined };
    if (this.ending.kind !== 'panic' || this.ending.event !== undefined) return;
    const { lines } = this.ending;
    // A member that has served could read its database, so a later crash may as well be a bug.
    const isDamage =
      !this.wasReady && crash.databaseFrame.test(text) && !lines.some((each) => crash.notDamage.test(each.text));
    const event = isDamage ? newEvent('database-damaged', lines[0] ?? line, {}, true) : undefined;
    this.ending = { kind: 'panic', lines: [...lines, line], event };
  }

  #fail(kind: 'error' | 'panic', entry: Entry, position: Position, event: LogEvent | undefined): void {
    const { ending } = this;
    // Errors during a shutdown are not its reason.
    if (ending.kind === 'signal' || this.exit?.end?.kind === 'planned') return;
    const line = lineOf(entry.text, position);
    this.#isEndedByOther = entry.writer === 'other' && (this.#isEndedByOther || !this.hasFailed);
    if (ending.kind !== 'error' && ending.kind !== 'panic') {
      this.ending = { kind, lines: [line], event };
      return;
    }
    const isRepeat = ending.lines.some(({ text }) => text.includes(line.text.replace(/^panic: /, '').slice(0, 40)));
    const isWanted = !isRepeat && ending.event === undefined && ending.lines.length < MAX_ENDING_LINES;
    this.ending = {
      kind: kind === 'panic' ? kind : ending.kind,
      lines: isWanted ? [...ending.lines, line] : ending.lines,
      event: ending.event ?? event,
    };
  }

  #mark({ marks, step, ends, makesRoom, addsPeer }: Marker, entry: Entry, position: Position): void {
    if (marks === 'start') {
      if (this.startStep === undefined || this.startStep === rules.variable.step)
        this.isQuiet = step === rules['first-warning'].step;
      this.startStep = step;
    }
    if (['start', 'identity', 'closing', 'closed'].includes(marks)) {
      const found = identityOf(entry);
      completeIdentity(this.identity, found);
      this.isTemporary ||= temporaryData.test(found.dataDirectory ?? '');
    }
    if (marks === 'serving' && this.#isStarting) return;
    if (marks === 'ready' || marks === 'serving') this.#becomeReady();
    if (marks === 'signal' || marks === 'closing' || marks === 'closed') this.#shutDown(marks, entry, position);
    if (ends !== undefined) this.#endProblems(ends, peerOf(entry), position);
    if (addsPeer) this.#addPeer(entry, position);
    if (makesRoom) this.#defragmented = position;
  }

  #addPeer(entry: Entry, position: Position): void {
    const peer = peerOf(entry);
    // An excerpt may begin in the middle of a start, which lists all members in the same words.
    const isPastStart = this.wasReady || (!this.#isStarting && msBetween(this.#first, position) > START_MS);
    if (peer === undefined || !isPastStart || entry.fields['added-peer-is-learner'] === true) return;
    this.#peers.noteAddition(peer, lineOf(entry.text, position));
  }

  #becomeReady(): void {
    if (this.wasReady) return;
    if (this.startStep !== undefined) this.#unknown.clear();
    if (this.startStep !== undefined) this.#errors.dropUnknown();
    this.wasReady = true;
    this.#endProblems(rules.ready.ends, undefined, this.#last);
  }

  #shutDown(marks: 'signal' | 'closing' | 'closed', entry: Entry, position: Position): void {
    const lines = [lineOf(entry.text, position)];
    if (marks === 'signal' && !this.hasFailed) {
      this.ending = { kind: 'signal', lines, signal: signalNamedIn(entry), isComplete: false };
    }
    if (this.ending.kind === 'open') this.ending = { kind: 'closed', lines, isComplete: false };
    if (marks === 'closed' && 'isComplete' in this.ending) this.ending = { ...this.ending, isComplete: true };
  }

  #endProblems(problems: NonNullable<Marker['ends']>, peer: string | undefined, position: Position): void {
    for (const problem of problems) this.#endedProblems.add(problem);
    for (const event of this.#episodes.values()) {
      const { problem } = ruleOf(event);
      if (problem === undefined || !problems.includes(problem)) continue;
      if (problem !== 'peer' || (event.details.peer ?? peer) === peer) event.isOver = true;
    }
    if (peer !== undefined && problems.includes('peer')) this.#peers.noteReturn(peer, position);
  }

  #count(
    name: RuleName,
    entry: Entry,
    position: Position,
    durationMs: number | undefined,
    isCut: boolean = false,
  ): LogEvent | undefined {
    const rule: Rule = rules[name];
    const subject = rule.per && (rule.per === 'peer' ? peerOf(entry) : callerOf(entry));
    if (rule.problem === 'peer' && this.#peers.isLateProbe(entry, subject, position)) return undefined;
    if (rule.problem === 'peer') this.#peers.noteLoss(subject);
    // A shutdown breaks connections and requests.
    if (rule.effect === 'symptom' && this.hasEnded && entry.level !== 'fatal') return undefined;
    // Subjects beyond the limit share one event, so that no rule is ever dropped.
    const own = `${name} ${subject}`;
    const key = this.#episodes.has(own) || this.#episodes.size < MAX_EVENTS ? own : name;
    let event = this.#episodes.get(key);
    const isFinal = entry.level === 'fatal' || rule.effect === 'stops';
    if (event === undefined || event.isOver || isFinal || msBetween(event.last, position) > EPISODE_PAUSE_MS) {
      if (event !== undefined && isIncident(event)) this.#incidents = mergedEvents([...this.#incidents, event]);
      event = { ...newEvent(name, lineOf(entry.text, position), detailsOf(entry), this.#isStarting), isCut };
      this.#episodes.set(Buffer.from(key).toString(), event);
    } else {
      event.count++;
      event.last = position;
    }
    if (rule.proof?.test(entry.text)) {
      event.isProven = true;
      if (rule.problem === 'quota') this.#filled = position;
    }
    if (name === 'slow-request')
      event.largestResponseBytes = Math.max(event.largestResponseBytes ?? 0, responseBytesOf(entry));
    if (durationMs !== undefined) event.longestMs = Math.max(event.longestMs ?? 0, durationMs);
    return event;
  }

  addUnknown({ text, level, writer }: Entry, position: Position): void {
    if (writer !== 'etcd' || this.hasEnded || !isProblem({ level, text })) return;
    this.#unknown.add(text, level === 'error', position);
  }

  toRun(): Run {
    const events = [...this.#episodes.values()];
    const lastLines = this.#lastEntries.map(({ text, position }) => lineOf(text, position));
    const ending = finalEnding(this, this.#lastWords, lastLines);
    const reason = 'event' in ending ? ending.event : undefined;
    const routine = this.#lastRoutine;
    return {
      hasStart: this.isLaunched || this.startStep !== undefined,
      isQuiet: this.isQuiet,
      hasInfo: this.#hasInfo,
      first: this.#first,
      last: this.#last,
      etcdLineCount: this.etcdLineCount,
      ...this.identity,
      units: [...this.#units],
      restartsBefore: this.restartsBefore,
      wasReady: this.wasReady,
      endsWithAnswer: this.#lastRequest !== undefined && isQuorumRead(this.#lastRequest),
      ending,
      exit: this.exit,
      isLastOfBoot: this.isLastOfBoot,
      events,
      incidents: mergedEvents([...this.#incidents, ...events.filter((event) => event !== reason && isIncident(event))]),
      endedProblems: this.#endedProblems,
      defragmented: this.#defragmented,
      filled: this.#filled,
      addedPeers: this.#peers.added,
      settledPeers: this.#peers.settled,
      unknownLines: this.#unknown.lines,
      errors: this.#errors.lines,
      settings: this.#settings.values,
      listeners: this.#settings.listeners,
      lastLines: lastLines.length > 0 || routine === undefined ? lastLines : [lineOf(routine.text, routine.position)],
    };
  }
}
