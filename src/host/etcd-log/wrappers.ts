/** Removes the layers that runtimes, the journal, log viewers and people put around a line. */
import { isObject } from '../../base/is-object.ts';
import { numberOf } from '../../base/number-of.ts';
import { FULL_TIME, hasZone, parseFullTime, parseSyslogTime } from './times.ts';

export interface Unwrapped {
  text: string;
  /** The container, pod or host that the layers name. It is empty if they name none. */
  origin: string;
  /** The program's name in the journal or in syslog. */
  program?: string | undefined;
  pid?: string | undefined;
  /** The unit that the journal's record belongs to, or that systemd's message is about. */
  unit?: string | undefined;
  bootId?: string | undefined;
  /** The time of the outermost layer that has one. */
  timeMs?: number | undefined;
  lacksZone?: boolean;
  /** The time is syslog's, which has no year and no zone. */
  isTimeGuessed?: boolean;
  /** The journal's priority, from 0 for an emergency to 7 for debugging. */
  priority?: number | undefined;
  /** The runtime split a long line, and the next line continues it. */
  isPartial?: boolean;
  /** Whether a layer was found that marks the beginning of a line, so that this is not the rest of a wrapped line. */
  isFramed?: boolean;
}

/** Changes `line` and returns true if the line has this layer. */
type Layer = (line: Unwrapped, nowMs: number) => boolean;

const MAX_LAYERS = 8;
/** Colours, also as syslog and web pages show them, a byte order mark, and the zeros that a crash leaves in a file. */
const DECORATION = /(?:\p{Cc}|#033|\\u001b|\\x1b|\^\[|\ufffd)\[[\d;]{0,20}[mK]|\[[\d;]{1,12}m(?![\w\]])|[\0\ufeff]/gu;
const MAY_BE_DECORATED = /[^ -Z\\-~]|\[[\d;]*[mK]/;

/** The beginning of a line as etcd's loggers write it. No layer has to be looked for in such a line. */
const BARE_LINE = /^(?:\{"level"|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} [CEWNID] \| )/;

export function unwrap(raw: string, nowMs: number): Unwrapped {
  const line: Unwrapped = { text: plain(raw), origin: '' };
  for (let depth = 0; depth < MAX_LAYERS && !BARE_LINE.test(line.text); depth++)
    if (!LAYERS.some((layer) => layer(line, nowMs))) break;
  return line;
}

/** Forums replace quotation marks and spaces with typographic ones. */
const plain = (text: string): string =>
  MAY_BE_DECORATED.test(text) ? text.replace(DECORATION, '').replace(/[“”]/g, '"').replaceAll('\u00a0', ' ') : text;

function prefix(pattern: RegExp, take?: (line: Unwrapped, match: RegExpExecArray, nowMs: number) => void): Layer {
  return (line, nowMs) => {
    const match = pattern.exec(line.text);
    if (match === null) return false;
    line.text = line.text.slice(match[0].length);
    take?.(line, match, nowMs);
    return true;
  };
}

function takeOrigin(line: Unwrapped, [, origin = '']: RegExpExecArray): void {
  line.origin = line.origin === '' ? origin : `${line.origin} ${origin}`;
}

function setTime(line: Unwrapped, time: string): void {
  if (line.timeMs !== undefined) return;
  line.timeMs = parseFullTime(time);
  line.lacksZone = line.timeMs !== undefined && !hasZone(time);
}

function takeTime(line: Unwrapped, [, time = '', , tag]: RegExpExecArray): void {
  setTime(line, time);
  line.isFramed = true;
  if (tag === 'P') line.isPartial = true;
}

export function parseObject(text: string): Record<string, unknown> | undefined {
  if (!text.endsWith('}')) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** Docker's json-file, `journalctl -o json`, and the records of log collectors. */
const jsonRecord: Layer = (line) => {
  if (!line.text.startsWith('{') || !/"(?:log|MESSAGE|message|line)" ?:/.test(line.text)) return false;
  const record = parseObject(line.text.trimEnd());
  if (record === undefined) {
    const cut = /^\{"log":"(.*?)(?:\\n)?(?:","stream.*)?$/s.exec(line.text)?.[1];
    if (cut !== undefined) Object.assign(line, { text: unescaped(cut), isFramed: true });
    return cut !== undefined;
  }
  const { log, MESSAGE, message, time, timestamp, __REALTIME_TIMESTAMP: micros, PRIORITY } = record;
  // The journal gives a message with control characters as an array of bytes.
  const text = Array.isArray(MESSAGE)
    ? Buffer.from(MESSAGE.map(numberOf)).toString()
    : textOf(log ?? MESSAGE ?? message ?? record['line']);
  if (text === undefined || 'msg' in record) return false;
  line.text = plain(text.trimEnd());
  line.isFramed = true;
  line.timeMs ??= Math.floor(numberOf(micros) / 1000) || undefined;
  setTime(line, textOf(time ?? timestamp) ?? '');
  if (MESSAGE === undefined) return true;
  line.origin = textOf(record['_HOSTNAME']) ?? '';
  line.program = textOf(record['SYSLOG_IDENTIFIER'] ?? record['_COMM']);
  line.pid = textOf(record['_PID']);
  line.unit = textOf(record['UNIT'] ?? record['_SYSTEMD_UNIT']);
  line.bootId = textOf(record['_BOOT_ID']);
  // Everything that a service writes to stderr gets the priority 6, so only other priorities mean something.
  if (PRIORITY !== undefined && PRIORITY !== '6') line.priority = numberOf(PRIORITY);
  return true;
};

/** Removes one level of backslashes. Unlike JSON.parse, it accepts text that was cut. */
export const unescaped = (text: string): string =>
  text.includes('\\')
    ? text.replace(/\\(u[\da-f]{4}|.)/g, (_, escape: string) => {
        if (escape.length > 1) return String.fromCharCode(Number.parseInt(escape.slice(1), 16));
        return escape === 't' ? '\t' : escape.replace(/[nr]/, ' ');
      })
    : text;

/** A supervisor such as k0s passes each line of etcd to logrus, and names etcd in a field. */
const logrus: Layer = (line) => {
  const quoted = /^time="([^"]{1,40})" level=\w+ msg="(.*)" \w+=etcd(?: |$)/.exec(line.text);
  const [, time = '', text] = quoted ?? /^[A-Z]{4}\[([^\]]{1,40})\] (.*) \w+=etcd(?: |$)/.exec(line.text) ?? [];
  if (text === undefined) return false;
  line.text = quoted === null ? text.trimEnd() : unescaped(text);
  setTime(line, time);
  line.isFramed = true;
  return true;
};

/** A longer name has only letters, so that the prefix of another layer is not taken for a part of it. */
const MONTH = String.raw`(?:\S{1,10}|(?:\d\d?-)?[A-Za-z\u00c0-\u24ff\u2c00-\uffff.']{1,24}(?: [^\s|:]{1,24}){0,2}?)`;
/** Some locales pad the names of the months to one width. */
const SYSLOG_TIME = String.raw` ?${MONTH} {1,4}\d{1,2} \d\d:\d\d:\d\d(?:\.\d{1,9})?`;
const SYSLOG = new RegExp(
  String.raw`^(?:(${SYSLOG_TIME})|(?:\w{3} )?(${FULL_TIME})(?: [A-Z]{3,5})?) (?:([\w.-]{2,255}) )?([\w./@()-]{1,80})(?:\[(\d+)\])?:(?: |$)`,
);

const syslog: Layer = (line, nowMs) => {
  const [all, shortTime, fullTime = '', host, program = '', pid] = SYSLOG.exec(line.text) ?? [];
  // After a full time, `word word:` is more often the beginning of a message.
  if (all === undefined || (pid === undefined && (shortTime === undefined || host === undefined) && program !== 'etcd'))
    return false;
  line.text = line.text.slice(all.length);
  line.isTimeGuessed = line.timeMs === undefined && shortTime !== undefined;
  if (shortTime === undefined) setTime(line, fullTime);
  else line.timeMs ??= parseSyslogTime(shortTime, nowMs);
  Object.assign(line, { origin: host ?? line.origin, program, pid, isFramed: true });
  return true;
};

const LAYERS: readonly Layer[] = [
  // The files of CRI runtimes.
  prefix(new RegExp(`^(${FULL_TIME}) (stdout|stderr) ([FP])(?: |$)`), takeTime),
  jsonRecord,
  syslog,
  logrus,
  // `docker logs --timestamps` and `kubectl logs --timestamps`. A level after the time shows that it is etcd's own.
  prefix(
    new RegExp(
      String.raw`^\[?(${FULL_TIME})\]?(?:\s+(?!\s|(?:\[\S+\] )?[A-Z] \||(?:debug|info|warn|error|d?panic|fatal)\s|[A-Z]+: )|$)`,
    ),
    takeTime,
  ),
  // A journal's line whose time has an unknown form, or was removed.
  prefix(/^(?:[\w:.-]{1,255} +){0,5}([\w.-]{1,80})\[(\d+)\]: /, (line, [, program, pid]) =>
    Object.assign(line, { program, pid, isFramed: true }),
  ),
  // Docker Compose, goreman and `docker service logs`.
  prefix(/^(?:\d\d:\d\d:\d\d +)?([A-Za-z][\w.@-]{1,120}) +\|(?: |$)/, takeOrigin),
  // `kubectl logs --prefix`.
  prefix(/^\[pod\/([\w.-]{1,253})\/[\w.-]{1,63}\] /, takeOrigin),
  // talosctl.
  prefix(/^(\d{1,3}(?:\.\d{1,3}){3}|[\w.-]{1,253}(?=: \{"level")): /, takeOrigin),
  // grep over several files.
  prefix(/^([\w./-]{1,255}\.(?:log|txt)[\w.-]{0,30}):(?:\d+:)?/, takeOrigin),
  // The marks of quotations and lists, and the frames of terminal programs such as k9s.
  prefix(/^\s{0,40}(?:>+ ?|[│┃|] ?|[*+-] |`+)/, (line) => {
    line.text = line.text.replace(/[│┃`]$/, '').trimEnd();
  }),
  // The indentation of a pasted block. One space may be the beginning of a wrapped line.
  prefix(/^(?:\s{2,}|\t| (?=\{"|\d{4}[-/]|\w{3} +\d))/),
];
