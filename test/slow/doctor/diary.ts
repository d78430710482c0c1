/** Keeps etcd's lines and its supervisor's actions, and writes them in the forms in which users and nodes have them. */
import { type Setup, type Wrapper, ZONES } from '../../support/doctor-judge/truth.ts';

export interface Line {
  readonly timeMs: number;
  readonly text: string;
  /** The number of the start, counted from 1. */
  readonly run: number;
  readonly isSystemd: boolean;
}

const TIME = /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?/;

function timeIn(text: string): number | undefined {
  const [, year, month, day, clock, fraction = ''] = TIME.exec(text.slice(0, 60)) ?? [];
  return year === undefined ? undefined : Date.parse(`${year}-${month}-${day}T${clock}${fraction.slice(0, 4)}Z`);
}

function withEarlierTime(text: string, byMs: number): string {
  const timeMs = timeIn(text);
  if (timeMs === undefined) return text;
  const digits = new Date(timeMs - byMs).toISOString().slice(0, 19);
  // Only the digits change, so that each logger keeps its separators.
  return text.replace(TIME, (old) => old.replace(/\d/g, (digit, at: number) => digits[at] ?? digit));
}

export class Diary {
  lines: Line[] = [];
  run = 0;
  /** The index of the first line after the last rotation. */
  #rotatedAt = 0;

  /** The lines that a user gets. */
  get current(): readonly Line[] {
    return this.lines.slice(this.#rotatedAt);
  }

  /** @param notBeforeMs the time for lines that have no time, such as those of Go's flag parser */
  addOutput(output: string, notBeforeMs: number): void {
    for (const text of output.split('\n').filter((line) => line !== '')) {
      const timeMs = Math.max(timeIn(text) ?? 0, notBeforeMs, this.lines.at(-1)?.timeMs ?? 0);
      this.lines.push({ timeMs, text, run: this.run, isSystemd: false });
    }
  }

  /** The words are those of systemd 252. */
  addSystemd(...messages: string[]): void {
    for (const text of messages) this.lines.push({ timeMs: Date.now(), text, run: this.run, isSystemd: true });
  }

  rotate(): void {
    this.#rotatedAt = this.lines.length;
  }

  /** Lets time pass without waiting, by moving all that has happened into the past. */
  moveBack(byMs: number): void {
    this.lines = this.lines.map((line) => ({
      ...line,
      timeMs: line.timeMs - byMs,
      text: withEarlierTime(line.text, byMs),
    }));
  }
}

/** Gives the times without a zone as the host's clock shows them. */
function inZone(text: string, zone: Setup['zone']): string {
  const hasZone = new RegExp(`${TIME.source}(Z|[+-]\\d\\d)`).test(text.slice(0, 70));
  return hasZone ? text : withEarlierTime(text, -ZONES[zone] * 3600_000);
}

const isoOf = ({ timeMs }: Line): string => new Date(timeMs).toISOString();
const logrusTimeOf = (line: Line, zone: Setup['zone']): string =>
  inZone(isoOf(line).slice(0, 19).replace('T', ' '), zone);
const K0S_FIELDS = 'component=etcd stream=stderr';

const FORMS: Record<Wrapper, (line: Line, zone: Setup['zone']) => string> = {
  plain: ({ text }) => text,
  cri: (line) => `${isoOf(line)} stderr F ${line.text}`,
  docker: (line) => JSON.stringify({ log: `${line.text}\n`, stream: 'stderr', time: isoOf(line) }),
  systemd: ({ timeMs, text, run, isSystemd }) =>
    JSON.stringify({
      __REALTIME_TIMESTAMP: `${timeMs}000`,
      _HOSTNAME: 'node-1',
      PRIORITY: '6',
      ...(isSystemd
        ? { SYSLOG_IDENTIFIER: 'systemd', _PID: '1', UNIT: 'etcd.service' }
        : { SYSLOG_IDENTIFIER: 'etcd', _PID: String(100 + run), _SYSTEMD_UNIT: 'etcd.service' }),
      MESSAGE: text,
    }),
  // k0s restarts etcd inside one run of its unit, so the journal has one process ID for all runs.
  'k0s-journal': (line, zone) =>
    `${isoOf(line).slice(0, 19)}+0000 node-1 k0s[700]: time="${logrusTimeOf(line, zone)}" level=info msg=${JSON.stringify(line.text)} ${K0S_FIELDS}`,
  'k0s-terminal': (line, zone) => `INFO[${logrusTimeOf(line, zone)}] ${line.text}  ${K0S_FIELDS}`,
};

export const written = (lines: readonly Line[], wrapper: Wrapper, zone: Setup['zone']): string =>
  lines
    .filter(({ isSystemd }) => wrapper === 'systemd' || !isSystemd)
    .map((line) => `${FORMS[wrapper]({ ...line, text: inZone(line.text, zone) }, zone)}\n`)
    .join('');
