/** Compares a report of `doctor` with the truth. It uses nothing of doctor's own code, and none of its thresholds. */
import type { Checkpoint, Fault } from './truth.ts';

export interface Report {
  readonly exitCode: number;
  /** The JSON document. */
  readonly output: string;
}

export interface Judgement {
  readonly faults: readonly string[];
  /** The keys of `EXCUSES` that were needed. */
  readonly excuses: readonly string[];
}

/** `log` is the whole log, and a number stands for so many last lines of it. */
export type View = 'endpoints' | 'local' | 'log' | number;

/** The states in which a verdict may differ from the truth, each with the reason. */
export const EXCUSES = {
  'no sign of service':
    'A tail, a rotated log or a log without the level info need not show that etcd serves. The result may be "?".',
  'kill without a line': 'A kill leaves no line unless systemd reports it, so the log may pass.',
  'stop without a line': 'Without the level info, some releases do not log a shutdown.',
  'alarm without a line': 'The lines that were given do not name the alarm.',
  'disarmed without a line':
    'From 3.6 on, etcd does not log that an alarm was disarmed. Unless the lines show a defragmentation, they may fail.',
  'reason cut off':
    "The tail has only etcd's help text or systemd's report of the exit, and not the error before them.",
  'ends without a record':
    'The kubelet has removed the logs of failed starts, so a kill just after their cure looks like part of a loop.',
  'recent loop': 'etcd serves, but has just ended several times. Only time can show that the loop is over.',
  'fault of a peer': "A member's own log shows a lost peer or quorum only after some time, and may pass until then.",
  'state changed': 'An election or the end of a shutdown happened while doctor ran, so the truth is not known.',
} as const;
type Excuse = keyof typeof EXCUSES;

/** Fewer unplanned ends than this are never a loop. */
const MIN_LOOP = 3;

const ABSENCE = ['member-down', 'member-unreachable', 'endpoint-unreachable', 'no-leader', 'member-without-leader'];
const DOWN = [...ABSENCE, 'member-stopped', 'no-answer', 'read-failed'];
const LOST_PEER = [...ABSENCE, 'peer-url-unreachable', 'read-failed', 'slow-requests', 'frequent-elections'];

/** The codes that may describe a fault. For a fault in `NAMED`, the first code has to be reported. */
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
};
const NAMED: readonly Fault[] = ['port', 'flag', 'pre-start', 'quota'];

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

  #codes(level: string): string[] {
    return this.#findings.flatMap((each) => (each.level === level ? each.code : []));
  }

  /** Returns why a failure is excused, although its cause does not stand. */
  #excuseOf(code: string): Excuse | undefined {
    const { setup, truth } = this.#at;
    const sinceAlarm = this.#lines.split(/NOSPACE|no space|quota;/);
    if (code === 'alarm-nospace' && this.#isLog && setup.release >= '3.6' && sinceAlarm.length > 1)
      return sinceAlarm.at(-1)?.includes('defragment') ? undefined : 'disarmed without a line';
    const hasFailed = truth.standing.includes('flag') || truth.standing.includes('port');
    if (code === 'log-not-understood' && hasFailed && typeof this.#view === 'number')
      return /not defined|already in use/.test(this.#lines) ? undefined : 'reason cut off';
    if (code !== 'restart-loop') return undefined;
    if (truth.recentCrashes >= MIN_LOOP) return 'recent loop';
    const isPod = this.#view === 'local' && setup.wrapper !== 'systemd';
    return isPod && truth.recentCrashes > 0 && truth.endsOfPod >= MIN_LOOP ? 'ends without a record' : undefined;
  }

  /** A failure needs a fault that stands, and a warning needs a fault that has happened. */
  checkCauses(): void {
    const { standing, happened, process } = this.#at.truth;
    const allowed = (faults: readonly Fault[]): string[] => faults.flatMap((fault) => CODES[fault]);
    // A member that is down may be down because of a stall or a loop before.
    const reasons = process === 'running' ? [] : happened.filter((fault) => fault === 'stall' || fault === 'loop');
    for (const code of this.#codes('fail')) {
      if (allowed([...standing, ...reasons]).includes(code)) continue;
      const excuse = this.#excuseOf(code);
      if (excuse === undefined) this.faults.push(`fails with ${code}, which is not true`);
      else this.excuses.push(excuse);
    }
    for (const code of this.#codes('warn'))
      if (![...allowed(happened), ...AMBIENT].includes(code))
        this.faults.push(`warns of ${code}, which never happened`);
  }

  /** `checkCauses` judges the failures, so this is about results that are unknown. */
  checkHealthy(): void {
    const { exitCode } = this.#report;
    const isKnown = this.#codes('unknown').length === 0;
    if (isKnown && (exitCode !== 0) === this.#codes('fail').length > 0) return;
    const { isQuiet, wrapper } = this.#at.setup;
    const lastRun = this.#lines.split(/simple token is not/).at(-1) ?? '';
    const showsService =
      /ready to serve/.test(lastRun) ||
      (isQuiet && wrapper === 'systemd' && this.#view === 'log' && /Started etcd/.test(lastRun));
    const mayDoubt = !showsService || (isQuiet && this.#at.setup.size > 1);
    if (this.#isLog && !isKnown && mayDoubt) this.excuses.push('no sign of service');
    else this.faults.push(`exits with ${exitCode} for a healthy cluster`);
  }

  /** Returns why the lines cannot show a fault, or undefined if they show it. */
  #hidden(fault: Fault): Excuse | undefined {
    const { wrapper, isQuiet } = this.#at.setup;
    if (!this.#isLog) return undefined;
    if (fault === 'kill' && wrapper !== 'systemd') return 'kill without a line';
    if (fault === 'stop' && wrapper !== 'systemd' && isQuiet && !this.#lines.includes('grpc server due'))
      return 'stop without a line';
    if (fault === 'quota' && !/NOSPACE|quota;|space exceeded/.test(this.#lines)) return 'alarm without a line';
    return fault === 'peer' || fault === 'quorum' ? 'fault of a peer' : undefined;
  }

  checkBroken(faults: readonly Fault[]): void {
    const shown = faults.filter((fault) => this.#hidden(fault) === undefined);
    if (this.#report.exitCode === 0) {
      if (shown.length > 0) this.faults.push(`exits with 0 in spite of: ${shown.join(', ')}`);
      else this.excuses.push(...faults.flatMap((fault) => this.#hidden(fault) ?? []));
    }
    if (this.#view !== 'log' && this.#view !== 'local') return;
    const codes = this.#findings.map(({ code }) => code);
    // A member that does not serve cannot be asked for its alarms.
    const named = shown.filter((fault) => NAMED.includes(fault) && (fault !== 'quota' || this.#at.truth.serves));
    for (const fault of named)
      if (!codes.includes(CODES[fault][0] ?? '')) this.faults.push(`does not name the fault: ${fault}`);
  }

  checkStopping(): void {
    const { setup, truth } = this.#at;
    const isShown = !setup.isQuiet || setup.wrapper === 'systemd';
    if (truth.process !== 'stopping' || this.#view !== 'local' || !isShown) return;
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

/** Describes a checkpoint, so that a failure can be understood and repeated. */
export const titleOf = ({ setup, steps }: Pick<Checkpoint, 'setup' | 'steps'>): string =>
  `seed ${setup.seed} (etcd ${setup.release}, ${setup.size} of them, ${setup.wrapper}${setup.isQuiet ? ', quiet' : ''}): ${steps.join(', ')}`;

/** Returns one text with the steps, the faults and the findings, or no text if there is no fault. */
export function describeFaults(at: Checkpoint, output: string, { faults }: Judgement): string[] {
  const findings = findingsIn(output).filter(({ code }) => code !== 'no-answer');
  const lines = findings.map(({ level, code, text }) => `  ${level} ${code}: ${text}`);
  return faults.length === 0 ? [] : [[titleOf(at), ...faults, ...lines].join('\n')];
}
