/** Compares a report of `doctor` with the truth. It uses nothing of doctor's own code. */
import type { Excuse } from './excuses.ts';
import { type Checkpoint, type Fault, MIN_LOOP, type Truth } from './truth.ts';

export interface Report {
  readonly exitCode: number;
  /** The JSON document. */
  readonly output: string;
}

export interface Judgement {
  readonly faults: readonly string[];
  readonly excuses: readonly Excuse[];
}

/** `log` is the whole log, and a number stands for so many last lines of it. */
export type View = 'endpoints' | 'local' | 'log' | number;

const ABSENCE = ['member-down', 'member-unreachable', 'endpoint-unreachable', 'no-leader', 'member-without-leader'];
const DOWN = [...ABSENCE, 'member-stopped', 'no-answer', 'read-failed'];
const LOST_PEER = [...ABSENCE, 'peer-url-unreachable', 'read-failed', 'slow-requests', 'frequent-elections'];

/** The codes that may describe a fault. */
const CODES: Record<Fault, readonly string[]> = {
  stop: [...DOWN, 'member-stopping', 'member-not-serving'],
  kill: [...DOWN, 'member-killed'],
  port: ['port-in-use', ...DOWN],
  flag: ['setting-refused', ...DOWN],
  'pre-start': ['never-started', ...DOWN],
  quota: ['alarm-nospace', 'quota-nearly-full', 'no-auto-compaction', 'keys-fill-quota', 'runaway-writer'],
  peer: LOST_PEER,
  quorum: [...LOST_PEER, 'member-not-serving', 'peers-unreachable'],
  stall: ['disk-stalls'],
  loop: ['restart-loop'],
  election: [...LOST_PEER, 'leaders-differ', 'terms-differ', 'member-cut-off'],
};

/** The codes of which one has to fail while a fault stands, on the node and in the whole log. */
const NAMES: Partial<Record<Fault, readonly string[]>> = {
  stop: ['member-stopped', 'member-stopping'],
  kill: ['member-killed', 'member-stopped', 'restart-loop'],
  port: ['port-in-use'],
  flag: ['setting-refused'],
  'pre-start': ['never-started'],
  quota: ['alarm-nospace'],
  peer: ['member-down', 'member-unreachable'],
  quorum: ['no-leader'],
  loop: ['restart-loop'],
};
/** Endpoints show that the member is gone, but not why. */
const ENDS: readonly Fault[] = ['stop', 'kill', 'port', 'flag', 'pre-start', 'loop'];

/** The lines with which etcd names a lost peer and a lost quorum, and the lines that end them. */
const PEER_LINES = { lost: /became inactive/, back: /became active/ };
const QUORUM_LINES = {
  lost: /quorum is not active|(?:is starting a new election[^]*){3}/,
  back: /(?:elected|changed) leader/,
};
const ALARM_LINE = /NOSPACE|no space|quota;|space exceeded/;
/** The manual's threshold for a loop of shutdowns by a signal. */
const MIN_SIGNALS = 5;

/** The machine is busy, and the set-up is not a production cluster. These warnings are true in any sequence. */
const AMBIENT = ['slow-requests', 'disk-stalls', 'frequent-elections', 'release-data-fault', 'even-voters'];

/** The words with which a report has to mention a fault of the past, if the log has this line. */
const MENTIONS: Partial<Record<Fault, readonly [line: RegExp, words: RegExp]>> = {
  stall: [/slow fdatasync|sync duration/, /sync/],
  port: [/address already in use/, /already in use|is taken/],
  flag: [/flag provided but not defined/, /not defined|cuont/],
  kill: [/status=9\/KILL/, /kill/i],
};

interface Entry {
  readonly level: string;
  readonly code: string;
  readonly text?: string;
}

function findingsIn(output: string): Entry[] {
  const { checks }: { checks: Entry[] } = JSON.parse(output);
  return checks.filter(({ level }) => level !== 'ok' && level !== 'skipped');
}

export const linesOf = (log: string, view: View): string =>
  typeof view === 'number' ? `${log.trimEnd().split('\n').slice(-view).join('\n')}\n` : log;

class Case {
  readonly faults: string[] = [];
  readonly excuses: Excuse[] = [];
  readonly #at: Checkpoint;
  readonly #view: View;
  readonly #report: Report;
  readonly #findings: readonly Entry[];
  readonly #isLog: boolean;
  readonly #lines: string;

  constructor(at: Checkpoint, view: View, report: Report) {
    this.#at = at;
    this.#view = view;
    this.#report = report;
    this.#findings = findingsIn(report.output);
    this.#isLog = view !== 'endpoints' && view !== 'local';
    this.#lines = linesOf(at.log, view);
  }

  /** Every run begins with this warning. */
  get #lastRun(): string {
    return this.#lines.split(/simple token is not/).at(-1) ?? '';
  }

  #codes(level: string): string[] {
    return this.#findings.flatMap((each) => (each.level === level ? each.code : []));
  }

  /** Returns why a failure is excused, although its cause does not stand. */
  #excuseOf(code: string): Excuse | undefined {
    const { setup, truth } = this.#at;
    if (code === 'alarm-nospace' && this.#isLog && setup.release >= '3.6' && ALARM_LINE.test(this.#lines)) {
      const [, ...sinceDefrag] = this.#lines.split('finished defragment');
      const isJustRefused = truth.recent.includes('quota') && ALARM_LINE.test(sinceDefrag.at(-1) ?? '');
      return sinceDefrag.length === 0 || isJustRefused ? 'disarmed without a line' : undefined;
    }
    const hasFailed = truth.standing.includes('flag') || truth.standing.includes('port');
    if (code === 'log-not-understood' && hasFailed && typeof this.#view === 'number')
      return /not defined|already in use/.test(this.#lines) ? undefined : 'reason cut off';
    const loss = code === 'no-leader' ? QUORUM_LINES : NAMES.peer?.includes(code) ? PEER_LINES : undefined;
    if (loss !== undefined && setup.isQuiet && typeof this.#view === 'number' && this.#names(loss))
      return 'return without a line';
    if (code !== 'restart-loop' || this.#view === 'endpoints') return undefined;
    if (truth.recentCrashes >= MIN_LOOP) return 'recent loop';
    // Kills before an anonymous stop add up with the failed starts after it.
    const joinsKills = this.#isLog && truth.anonymousStops > 0 && truth.recentCrashes > 0;
    // The member is down, so this failure hides nothing.
    if (truth.process !== 'running' && (this.#mayBeSignalLoop || joinsKills)) return 'stops without a sender';
    return this.#view === 'local' && truth.countedEnds >= MIN_LOOP && truth.lacksRecords
      ? 'ends without a record'
      : undefined;
  }

  /** systemd copies its count into the journal, so a part of the journal has the count without the times. */
  get #mayBeCountedLoop(): boolean {
    const { countedEnds, lacksRecords } = this.#at.truth;
    const isCut = typeof this.#view === 'number' && this.#lines.includes('restart counter');
    return countedEnds >= MIN_LOOP && this.#view !== 'endpoints' && (lacksRecords || isCut);
  }

  get #mayBeSignalLoop(): boolean {
    return this.#isLog && this.#at.truth.anonymousStops >= MIN_SIGNALS;
  }

  /** A failure needs a fault that stands, and a warning needs a fault that has happened. */
  checkCauses(): void {
    const { standing, happened, process } = this.#at.truth;
    const allowed = (faults: readonly Fault[]): string[] => faults.flatMap((fault) => CODES[fault]);
    // A member that is down may be down because of a stall before.
    const reasons = process === 'running' ? [] : happened.filter((fault) => fault === 'stall');
    for (const code of this.#codes('fail')) {
      if (allowed([...standing, ...reasons]).includes(code)) continue;
      const excuse = this.#excuseOf(code);
      if (excuse === undefined) this.faults.push(`fails with ${code}, which is not true`);
      else this.excuses.push(excuse);
    }
    for (const code of this.#codes('warn')) {
      if ([...allowed(happened), ...AMBIENT].includes(code)) continue;
      if (code === 'restart-loop' && this.#mayBeSignalLoop) this.excuses.push('stops without a sender');
      else if (code === 'restart-loop' && this.#mayBeCountedLoop) this.excuses.push('ends without a record');
      else this.faults.push(`warns of ${code}, which never happened`);
    }
  }

  /** `checkCauses` judges the failures, so this is about results that are unknown. */
  checkHealthy(): void {
    const { exitCode } = this.#report;
    const isKnown = this.#codes('unknown').length === 0;
    if (isKnown && (exitCode !== 0) === this.#codes('fail').length > 0) return;
    const { isQuiet, wrapper } = this.#at.setup;
    const lastRun = this.#lastRun;
    const showsService =
      /ready to serve/.test(lastRun) ||
      (isQuiet && wrapper === 'systemd' && this.#view === 'log' && /Started etcd/.test(lastRun));
    const mayDoubt = !showsService || (isQuiet && this.#at.setup.size > 1);
    if (this.#isLog && !isKnown && mayDoubt) this.excuses.push('no sign of service');
    else this.faults.push(`exits with ${exitCode} for a healthy cluster`);
  }

  #names({ lost, back }: typeof PEER_LINES): boolean {
    return lost.test(this.#lines.split(back).at(-1) ?? '');
  }

  /** Returns why the evidence cannot show a loop, or undefined if it shows the loop. */
  #hiddenLoop(): Excuse | undefined {
    const { setup, truth } = this.#at;
    if (this.#view === 'endpoints') return 'loop without records';
    const isLogged = truth.logged.includes('loop');
    const isOldContainer = setup.supervisor.startsWith('docker') && this.#at.steps.includes('wait two hours');
    const isUndated = this.#view === 'local' && isOldContainer && truth.lacksRecords;
    if (isUndated && this.#codes('warn').includes('restart-loop')) return 'count without times';
    // Only the real systemd can be asked for its counter.
    if (this.#view === 'local')
      return isLogged || setup.supervisor !== 'systemd' || setup.isSupervisorReal ? undefined : 'loop cut off';
    const isOfKills = truth.process === 'running' || truth.standing.includes('kill');
    const hidesKills = setup.wrapper !== 'systemd' && (setup.isQuiet || truth.standing.includes('kill'));
    return this.#view === 'log' && isLogged && !(isOfKills && hidesKills) ? undefined : 'loop cut off';
  }

  /** Returns why the evidence cannot show a fault, or undefined if it shows the fault. */
  #hidden(fault: Fault): Excuse | undefined {
    const { wrapper, isQuiet } = this.#at.setup;
    if (fault === 'loop') return this.#hiddenLoop();
    if (!this.#isLog) return undefined;
    if (fault === 'kill' && wrapper !== 'systemd') return 'kill without a line';
    if (fault === 'stop' && wrapper !== 'systemd' && isQuiet && !this.#lastRun.includes('grpc server due'))
      return 'stop without a line';
    if (fault === 'quota' && !ALARM_LINE.test(this.#lines)) return 'alarm without a line';
    if (fault === 'quorum') return this.#names(QUORUM_LINES) ? undefined : 'peer without a line';
    if (fault !== 'peer') return undefined;
    if (!this.#names(PEER_LINES)) return 'peer without a line';
    return this.#findings.some(({ code }) => NAMES.peer?.includes(code)) ? 'peer just lost' : undefined;
  }

  /** Each fault that the evidence shows needs a failure with its own code, and an exit code other than 0. */
  checkBroken(faults: readonly Fault[]): void {
    const passes = this.#report.exitCode === 0;
    // A member that does not serve cannot be asked for its alarms.
    const shown = faults.filter((fault) => !this.#hidden(fault) && (fault !== 'quota' || this.#at.truth.serves));
    if (passes && shown.length === 0) this.excuses.push(...faults.flatMap((fault) => this.#hidden(fault) ?? []));
    for (const fault of shown) {
      if (passes) this.faults.push(`exits with 0 in spite of: ${fault}`);
      else this.#checkNamed(fault);
    }
  }

  /** Whether the node has a record of a shutdown that has only begun. */
  get #showsShutdown(): boolean {
    const { isQuiet, supervisor } = this.#at.setup;
    return supervisor === 'systemd' || (!isQuiet && supervisor !== 'docker-local');
  }

  #namesOf(fault: Fault): readonly string[] | undefined {
    const isStopping = fault === 'stop' && this.#at.truth.process === 'stopping';
    if (isStopping && !this.#isLog && (this.#view === 'endpoints' || !this.#showsShutdown)) return CODES.stop;
    if (this.#view === 'endpoints' && ENDS.includes(fault)) return DOWN;
    // `checkCauses` counts the excuse for this loop, whose finding says that etcd is down.
    return fault === 'stop' && this.#excuseOf('restart-loop') !== undefined
      ? ['restart-loop', 'member-stopped', 'member-stopping']
      : NAMES[fault];
  }

  #checkNamed(fault: Fault): void {
    const isTail = typeof this.#view === 'number';
    const failures = this.#codes('fail');
    const names = this.#namesOf(fault);
    if (names === undefined || failures.some((code) => isTail || names.includes(code))) return;
    // A lost quorum is the worse news, and a member without a quorum may not know which peers it misses.
    if (fault === 'peer' && failures.includes('no-leader')) return;
    const mayDoubt = isTail || (this.#isLog && this.#at.setup.isQuiet && ['peer', 'quorum'].includes(fault));
    if (mayDoubt && this.#codes('unknown').length > 0) this.excuses.push('doubt about a fault');
    else this.faults.push(`has no failure that names the fault: ${fault}`);
  }

  checkStopping(): void {
    if (this.#at.truth.process !== 'stopping' || this.#view !== 'local' || !this.#showsShutdown) return;
    if (!/shutting down/.test(this.#report.output)) this.faults.push('does not say that etcd is shutting down');
    if (/correct --endpoints|check the connection flags/.test(this.#report.output))
      this.faults.push("blames the user's settings for a shutdown");
  }

  checkHistory(): void {
    if (this.#view !== 'log') return;
    for (const fault of this.#at.truth.logged) {
      const [line, words] = MENTIONS[fault] ?? [];
      if (line?.test(this.#lines) && !words?.test(this.#report.output))
        this.faults.push(`does not mention the earlier fault: ${fault}`);
    }
  }
}

export function judge(at: Checkpoint, view: View, report: Report): Judgement {
  const judged = new Case(at, view, report);
  const broken = at.truth.standing;
  judged.checkCauses();
  if (broken.length === 0) judged.checkHealthy();
  else judged.checkBroken(broken);
  judged.checkStopping();
  judged.checkHistory();
  const name = typeof view === 'number' ? `the last ${view} lines` : view;
  const faults = [...new Set(judged.faults)].map((fault) => `${name}: doctor ${fault}`);
  return { faults, excuses: judged.excuses };
}

/** For a state that has changed while doctor ran. A report is wrong only in what is wrong for both states. */
export function judgeBetween(at: Checkpoint, after: Truth, view: View, report: Report): Judgement {
  const { faults, excuses } = judge(at, view, report);
  const later = judge({ ...at, truth: after }, view, report).faults;
  const both = faults.filter((fault) => later.includes(fault));
  return { faults: both, excuses: both.length < faults.length ? [...excuses, 'state changed'] : excuses };
}

/** Describes a checkpoint, so that a failure can be understood and repeated. */
export const titleOf = ({ setup, steps }: Pick<Checkpoint, 'setup' | 'steps'>): string =>
  `seed ${setup.seed} (etcd ${setup.release}, ${setup.size} of them, ${setup.wrapper}, ${setup.supervisor}, ${setup.zone}${setup.isQuiet ? ', quiet' : ''}): ${steps.join(', ')}`;

/** Returns one text with the steps, the faults and the findings, or no text if there is no fault. */
export function describeFaults(at: Checkpoint, output: string, { faults }: Judgement): string[] {
  const findings = findingsIn(output).filter(({ code }) => code !== 'no-answer');
  const lines = findings.map(({ level, code, text }) => `  ${level} ${code}: ${text}`);
  return faults.length === 0 ? [] : [[titleOf(at), ...faults, ...lines].join('\n')];
}
