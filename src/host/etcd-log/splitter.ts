/** Decides which run each entry belongs to. */
import { memberIdOf } from './details.ts';
import type { PlacedEntry } from './entries.ts';
import type { Entry } from './entry.ts';
import { LineTimes } from './line-times.ts';
import type { LogLine, Position, SupervisedEnd } from './log.ts';
import { type Match, matchOf } from './match.ts';
import { MemberRuns } from './members.ts';
import { OtherPrograms } from './other-programs.ts';
import { quoteLine } from './quote.ts';
import { complaint, crash } from './rules.ts';
import { lineOf, RunRecord } from './run-record.ts';
import { FULL_TIME } from './times.ts';
import { BOOT, isEtcdProgram, messageAboutEtcd, type OtherExit, otherExitOf, unitNamedIn } from './supervisor-lines.ts';
import { kindOfMessage, restartCountIn, UnitRuns } from './unit-runs.ts';

/** The lines of one container, pod, host or file. */
interface Stream {
  label: string;
  hasOnlyCutLines: boolean;
  /** The program that writes etcd's lines into the journal. */
  program: string | undefined;
  /** The unit that etcd's lines belong to, if the journal says it. */
  unit: string | undefined;
  bootId: string | undefined;
  unitRuns: UnitRuns<LogLine>;
  /** The count of systemd's latest message about a restart, until the next run begins. */
  scheduledRestart?: number | undefined;
  current: RunRecord | undefined;
  /** Runs of other members, whose lines are mixed into the stream without a prefix. */
  readonly others: RunRecord[];
}

const MAX_STREAMS = 64;
const MAX_MIXED_MEMBERS = 8;
const NOT_A_LABEL = new RegExp(String.raw`${FULL_TIME}|(?<!\S)\S*\d\d:\d\d:\d\d\S*`, 'g');

export class RunSplitter {
  readonly members = new MemberRuns();
  etcdLineCount = 0;
  hasTooManyStreams = false;
  readonly others = new OtherPrograms();
  readonly #streams = new Map<string, Stream>();
  #lastStream: Stream | undefined;
  #file = '';
  #restartsBeforeFile: number | undefined;
  readonly #times: LineTimes;

  constructor(nowMs: number) {
    this.#times = new LineTimes(nowMs);
  }

  /**
   * Ends all runs.
   * @param next the name of the file that follows, if it may be another member's
   * @param restarts the supervisor's count of restarts before that file, if its name tells the count
   */
  endFile(next: string = '', restarts?: number): void {
    for (const stream of this.#streams.values())
      for (const run of [...stream.others, stream.current]) this.#close(stream, run);
    this.#streams.clear();
    this.#lastStream = undefined;
    this.#file = next;
    this.#restartsBeforeFile = restarts;
  }

  add(placed: PlacedEntry): void {
    const { entry, wrapper } = placed;
    const position = this.#times.positionOf(placed, this.#streams.size > 0);
    if (this.etcdLineCount === 0) this.others.lookForSigns(placed);
    if (entry.writer === 'unknown' && this.#addSupervisor(placed, position)) return;
    const match = matchOf(entry);
    const isFrame = entry.level === undefined && crash.etcdFrame.test(entry.text) && this.#mayBeEtcd(placed);
    if (!isFrame && !this.#concernsEtcd(placed, match)) {
      this.others.add(placed, position);
      this.#addComplaint(placed, position);
      return;
    }
    const stream = this.#streamOf(placed);
    if (stream === undefined) return;
    if (entry.writer === 'etcd') {
      stream.program = wrapper.program;
      stream.unit = wrapper.unit;
    }
    if (entry.writer !== 'other') this.etcdLineCount++;
    const run = this.#runOf(stream, placed, match, position);
    if (isFrame) run.addFrame(entry.text, position);
    else if (!precedesNextRun(run, match)) run.add(entry, match, position);
  }

  /** Clients of etcd have its packages in their stacks too. */
  #mayBeEtcd({ wrapper: { program, origin } }: PlacedEntry): boolean {
    return program === undefined || isEtcdProgram(program) || program === this.#streams.get(origin)?.program;
  }

  #concernsEtcd({ entry, wrapper }: PlacedEntry, match: Match | undefined): boolean {
    if (entry.writer === 'etcd' || match?.rule?.isFromWrapper) return true;
    const stream = this.#streams.get(wrapper.origin) ?? (wrapper.origin === '' ? this.#lastStream : undefined);
    const isSameProgram = stream !== undefined && stream.program === wrapper.program;
    // When k3s gives up, its embedded etcd ends too. But Docker may log all of its containers under its own name.
    const isOneProcess = isSameProgram && !wrapper.program?.startsWith('dockerd');
    if (entry.writer === 'other')
      return entry.level === 'fatal' && isOneProcess && stream.current?.isTemporary !== true;
    if (crash.start.test(entry.text)) return isSameProgram || wrapper.program === undefined;
    if (match === undefined || match.marker?.marks === 'noise') return false;
    if (!isSameProgram && wrapper.program !== undefined && !isEtcdProgram(wrapper.program)) return false;
    return match.rule?.isGeneric === undefined || /etcd|member\/(?:wal|snap)/.test(entry.text);
  }

  /** k3s and k0s write the errors of their own etcd client between etcd's lines. These may be the only sign of trouble. */
  #addComplaint({ entry, wrapper }: PlacedEntry, position: Position): void {
    const stream = this.#streams.get(wrapper.origin);
    if (entry.writer !== 'other' || stream?.program !== wrapper.program || !complaint.test(entry.text)) return;
    stream?.current?.addUnknown({ ...entry, writer: 'etcd', level: 'warn' }, position);
  }

  #streamOf({ entry, wrapper }: PlacedEntry): Stream | undefined {
    const label = wrapper.origin || labelOf(entry.prefix);
    // Stacks and wrapped lines often lack the prefix of the lines around them, and a cut record has lost its host.
    if (label === '' && (entry.level === undefined || entry.isCut) && this.#lastStream !== undefined)
      return this.#lastStream;
    let stream = this.#streams.get(label) ?? this.#takeCutStream(label);
    if (stream === undefined) {
      this.hasTooManyStreams ||= this.#streams.size === MAX_STREAMS;
      if (this.#streams.size === MAX_STREAMS) return undefined;
      const name = quoteLine(`${this.#file} ${label}`, 100);
      const { program, bootId } = wrapper;
      stream = {
        label: name,
        program,
        bootId,
        unit: undefined,
        unitRuns: new UnitRuns(),
        current: undefined,
        others: [],
        hasOnlyCutLines: true,
      };
      this.#streams.set(label, stream);
    }
    if (stream.hasOnlyCutLines) stream.bootId ??= wrapper.bootId;
    if (wrapper.bootId !== undefined && wrapper.bootId !== stream.bootId) this.#endBoot(stream);
    stream.bootId = wrapper.bootId;
    stream.hasOnlyCutLines &&= entry.isCut;
    this.#lastStream = stream;
    return stream;
  }

  /** If a log begins with records that were cut, they belong to the first host that it names. */
  #takeCutStream(label: string): Stream | undefined {
    const stream = this.#streams.get('');
    if (this.#streams.size !== 1 || stream?.hasOnlyCutLines !== true) return undefined;
    stream.label = quoteLine(`${this.#file} ${label}`, 100);
    this.#streams.delete('');
    this.#streams.set(label, stream);
    return stream;
  }

  #runOf(stream: Stream, { entry, wrapper }: PlacedEntry, match: Match | undefined, position: Position): RunRecord {
    const memberId = memberIdOf(entry);
    if (memberId !== undefined) this.#switchTo(stream, memberId);
    const { current } = stream;
    const isOtherProcess = wrapper.pid !== undefined && current?.pid !== undefined && wrapper.pid !== current.pid;
    let run = current;
    if (run === undefined || isOtherProcess || beginsRun(run, entry, match, position)) {
      this.#close(stream, current, true);
      run = new RunRecord(position);
      stream.current = run;
    }
    run.pid ??= wrapper.pid;
    if (memberId !== undefined) run.identity.memberId ??= quoteLine(memberId);
    return run;
  }

  #switchTo(stream: Stream, memberId: string): void {
    const { current, others } = stream;
    if (current === undefined || current.identity.memberId === memberId) return;
    if (current.identity.memberId === undefined) return;
    const at = others.findIndex(({ identity }) => identity.memberId === memberId);
    stream.current = at < 0 ? undefined : others.splice(at, 1)[0];
    if (others.push(current) > MAX_MIXED_MEMBERS) this.#close(stream, others.shift());
  }

  #close(stream: Stream, run: RunRecord | undefined, isFollowed: boolean = false): void {
    if (run === undefined || (isFollowed && run.isEmpty)) return;
    run.restartsBefore ??= this.#restartsBeforeFile;
    // A temporary etcd that fails has a copy of the member's data, and keeps the member from starting.
    if (!run.isTemporary || run.hasFailed) this.members.add(stream.label, run.toRun());
  }

  #endBoot(stream: Stream): void {
    if (stream.current !== undefined) stream.current.isLastOfBoot = true;
    this.#close(stream, stream.current, true);
    stream.current = undefined;
    stream.unitRuns = new UnitRuns();
  }

  /** Returns false if the line is not a supervisor's line about etcd. */
  #addSupervisor(placed: PlacedEntry, position: Position): boolean {
    const { entry, wrapper } = placed;
    if (BOOT.test(entry.text)) {
      for (const stream of this.#streams.values()) this.#endBoot(stream);
      return true;
    }
    const known = this.#streams.get(wrapper.origin) ?? (wrapper.origin === '' ? this.#lastStream : undefined);
    const exit = otherExitOf(entry.text);
    if (exit !== undefined) return this.#addOtherExit(exit, known, lineOf(entry.text, position));
    const stream = messageAboutEtcd(entry.text, wrapper, known) ? this.#streamOf(placed) : undefined;
    if (stream === undefined) return false;
    stream.scheduledRestart = restartCountIn(entry.text) ?? stream.scheduledRestart;
    this.#addUnitMessage(stream, entry.text, lineOf(entry.text, position));
    const unit = unitNamedIn(entry.text, wrapper);
    if (unit !== undefined && kindOfMessage(entry.text) !== undefined) stream.current?.noteUnit(unit);
    return true;
  }

  #addOtherExit({ end, container, pid }: OtherExit, known: Stream | undefined, line: LogLine): boolean {
    const stream = container === undefined ? known : this.#containerStream(container);
    const run = stream?.current;
    // The kernel's line can come late, after the next process has started.
    if (run === undefined || (pid !== undefined && stream?.program === 'etcd' && pid !== (run.pid ?? pid)))
      return false;
    // systemd's report of the same exit may follow the kernel's line.
    run.exit = { end, line, isPending: pid !== undefined && !run.hasExited };
    return true;
  }

  #addUnitMessage(stream: Stream, message: string, line: LogLine): void {
    const { unitRuns, current } = stream;
    const before = unitRuns.last;
    const kind = unitRuns.add(message, line);
    const unitRun = unitRuns.last;
    if (kind === undefined || unitRun === undefined) return;
    // Without "Starting", systemd's first message about a run may follow the first lines of that run.
    const isGoingOn = kind === 'started' ? current?.hasEnded === false : kind !== 'starting' && !current?.hasExited;
    let run = current;
    if (run === undefined || (unitRun !== before && !isGoingOn)) {
      this.#close(stream, current, true);
      run = new RunRecord(line);
      run.isLaunched = unitRun.start !== undefined;
      if (run.isLaunched) [run.restartsBefore, stream.scheduledRestart] = [stream.scheduledRestart, undefined];
      stream.current = run;
    }
    if (kind === 'started') run.addStartReport(unitRun.start !== line);
    const endLine = unitRun.exit ?? unitRun.reason;
    if (endLine === undefined) return;
    // The kernel's line about a kill is more exact than systemd's.
    const end = run.exit?.end?.kind === 'out-of-memory' ? run.exit.end : this.#withScriptErrors(run, unitRun.end);
    run.exit = { end, line: endLine, isPending: unitRun.exit === undefined };
  }

  /** If etcd has written nothing and another program has written errors, a start script has failed. */
  #withScriptErrors(run: RunRecord, end: SupervisedEnd | undefined): SupervisedEnd | undefined {
    const errors = this.others.errors.filter(({ number }) => !run.isLaunched || number > run.firstLineNumber).slice(-2);
    if (end?.kind !== 'exited' || end.status === 0 || run.etcdLineCount > 0 || errors.length === 0) return end;
    return {
      kind: 'never-started',
      error: [...errors.map(({ text }) => text), `exit status ${end.status}`].join('; '),
    };
  }

  /** Compose names a container `project-etcd-1` in this line, and `etcd-1` in its prefixes. */
  #containerStream(name: string): Stream | undefined {
    return [...this.#streams].find(([label]) => label !== '' && name.endsWith(label))?.[1];
  }
}

/** Whether a line comes from the next process. Adding it would make this run last until that process began. */
function precedesNextRun({ hasEnded, wasReady, ending }: RunRecord, match: Match | undefined): boolean {
  // Go's flag parser writes no time, so the next line gives the only time of a run that the parser has ended.
  const lacksTime = ending.kind === 'error' && ending.lines[0]?.timeMs === undefined;
  return match?.name === 'before-start' && (hasEnded || wasReady) && !lacksTime;
}

function beginsRun(run: RunRecord, entry: Entry, match: Match | undefined, position: Position): boolean {
  const step = match?.marker?.step;
  if (step !== undefined) {
    if (run.hasEnded || run.wasReady) return true;
    if (run.startStep === undefined) return !run.isLaunched;
    return step < run.startStep || (step === run.startStep && step > 0);
  }
  if (match?.marker?.marks === 'ready') return run.hasExited || run.hasFailedBefore(position, '');
  // Go's flag parser ends the process before etcd has logged anything.
  const isRefusal = match?.rule?.code === 'setting-refused' && match.rule.effect === 'stops';
  if (isRefusal && (run.wasReady || run.ending.kind === 'signal' || run.ending.kind === 'closed')) return true;
  if (entry.level !== 'fatal' && match?.rule?.effect !== 'stops') return false;
  // Without the level `info`, no line marks a start that fails early.
  const hasShutDown = run.isQuiet && run.ending.kind === 'closed';
  return hasShutDown || run.hasExited || run.hasFailedBefore(position, entry.text);
}

/** Accepts only a prefix that looks like the names of a pod and a container. */
function labelOf(prefix: string): string {
  if (prefix === '') return '';
  const words = prefix.replace(NOT_A_LABEL, ' ').trim();
  return /^\[?[a-z][\w./-]*\]?(?: [a-z][\w.-]*){0,2}:?$/i.test(words) && /etcd/i.test(words) ? words : '';
}
