/** Parses the formats of etcd's loggers, and tells etcd's lines from the lines of other programs. */
import { numberOf } from '../../base/number-of.ts';
import { distinctive, packageName } from './rules.ts';
import { FULL_TIME, hasZone, parseFullTime } from './times.ts';
import { parseObject, type Unwrapped, unescaped } from './wrappers.ts';

export type Level = 'info' | 'warn' | 'error' | 'fatal';

export interface Entry {
  /**
   * `unknown` is text without a logger's format. It may be etcd's, because Go's runtime and flag parser bypass the
   * logger, and because etcd 3.3 and 3.4 send bare messages to the journal.
   */
  readonly writer: 'etcd' | 'other' | 'unknown';
  readonly level: Level | undefined;
  readonly timeMs: number | undefined;
  readonly lacksZone: boolean;
  /** The message, followed by its error, alarm or output. Rules see only this, because other fields hold clients' keys. */
  readonly text: string;
  readonly fields: Readonly<Record<string, unknown>>;
  /** Text in front of the logger's format that no known layer explains, such as stern's pod and container. */
  readonly prefix: string;
  /** The line ends inside its JSON, because a pager cut it or a terminal wrapped it. */
  readonly isCut: boolean;
}

const NO_FIELDS = {};
const MAX_TEXT_LENGTH = 2000;
const ZAP_START = /\{\s*(\\*"|"")(?:level|ts|caller|msg|severity)\1\s*:/;
const ZAP_FIELD = /"([\w -]{1,60})"\s*:\s*(?:"((?:[^"\\]|\\.)*)|([\w.+-]+))/g;
const ZAP_CONSOLE = new RegExp(
  String.raw`(?:(${FULL_TIME})\s+|^)(debug|info|warn|error|dpanic|panic|fatal)\s+(?:([\w.-]+)\s+)?(\S+\.go:\d+)\s+`,
  'i',
);
const CAPNSLOG = new RegExp(
  String.raw`(?:(${FULL_TIME}) (?:\[\S+\] )?|^|(?<=[\d\].] ))([CEWNID]) \| (?:([\w/.-]+): )?`,
);
const RAFT = new RegExp(String.raw`(?:raft|^)(${FULL_TIME}) (INFO|WARN|ERROR|FATAL|PANIC): `);
const WHOLE_LINE = new RegExp(
  String.raw`\{\\*"level\\*":|(?:raft)?${FULL_TIME}(?: [CEWNID] \| | [A-Z]+: |(?:\s|\\t)+[a-z]+(?:\s|\\t)+\S+\.go:)`,
);
const MAX_WRAPPER_LENGTH = 400;
/** The fields that a structured logger appends to a message. */
const TRAILING_FIELDS = / {2}\s{0,60}(?:[\w.-]{1,40}=\S{1,200} ?){1,10}$/;
const KLOG = /^([IWEF])\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ \S+\] /;
const LOGRUS = /^(?:time="[^"]*" )?level=(\w+) msg="?(.*?)"?$|^(INFO|WARN|ERRO|FATA)\[[^\]]*\] (.*)$/;
const BITNAMI = /^(?:etcd)? ?\d\d:\d\d:\d\d\.\d\d (?:(INFO|WARN|ERROR|DEBUG) +)?(?:==> ?)?/;
const GRPC = /^(?:WARNING|INFO|ERROR): \d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d /;
/** etcd's client library logs in the server's format, inside the API server, k3s and etcdctl. */
const CLIENT = /etcd-client|retry_interceptor|^clientv3|^(?:snapshot|etcdutl|ctlv3)\//;

function levelOf(word: string | undefined): Level | undefined {
  if (word === undefined) return undefined;
  const letter = word[0]?.toLowerCase() ?? '';
  if ('cfp'.includes(letter)) return 'fatal';
  if (letter === 'e' || word === 'dpanic') return 'error';
  return letter === 'w' ? 'warn' : 'info';
}

export function parseEntry({ text, program, priority }: Unwrapped): Entry {
  const entry = formatted(text);
  if (entry !== undefined) return (entry.writer === 'other' ? wrappedEntry(text) : undefined) ?? entry;
  const level = priority === undefined ? undefined : levelOf('CCCEWIII'[priority]);
  const isEtcd = program !== undefined && /^etcd\d?$/.test(program);
  const named = packageName.exec(text)?.[0];
  // A client's error begins with `etcdserver: ` too, so that prefix does not prove who wrote the line.
  if (named !== undefined)
    return plainEntry(isEtcd || named !== 'etcdserver: ' ? 'etcd' : 'unknown', level, text.slice(named.length));
  const at = isEtcd || text.includes('key:') ? 0 : Math.max(0, text.search(distinctive));
  return plainEntry(isEtcd ? 'etcd' : 'unknown', level, text.slice(at));
}

const messageOf = (text: string): string => text.slice(0, MAX_TEXT_LENGTH).trim();

const plainEntry = (writer: Entry['writer'], level: Level | undefined, text: string): Entry => ({
  writer,
  level,
  timeMs: undefined,
  lacksZone: false,
  text: messageOf(text),
  fields: NO_FIELDS,
  prefix: '',
  isCut: false,
});

function formatted(text: string): Entry | undefined {
  if (text.startsWith('{"level"')) return zapJson(text, '');
  const other = otherProgram(text);
  if (other !== undefined) return other;
  // Only the format that begins first counts, because a client's key may look like a line of the log.
  const json = ZAP_START.exec(text);
  const head = text.slice(0, Math.min(json?.index ?? 400, 400));
  const old = CAPNSLOG.exec(head) ?? RAFT.exec(head);
  if (old !== null) {
    const [all, time = '', level, module = ''] = old;
    return {
      writer: CLIENT.test(module) ? 'other' : 'etcd',
      level: levelOf(level),
      timeMs: parseFullTime(time),
      lacksZone: !hasZone(time),
      text: messageOf(text.slice(old.index + all.length)),
      fields: NO_FIELDS,
      prefix: text.slice(0, old.index),
      isCut: false,
    };
  }
  const columns = ZAP_CONSOLE.exec(head);
  if (columns !== null) return zapConsole(text, columns);
  if (json !== null) return zapJson(withoutQuoting(text.slice(json.index), json[1]), text.slice(0, json.index));
  // The beginning of the line was cut off.
  if (/"msg":"/.test(text) || /^\{\s*$/.test(text)) return zapJson(text, '');
  return undefined;
}

/**
 * Finds a whole line of etcd inside a line of another program, whatever that program has put around it. A mere phrase
 * is not enough, because programs also quote etcd's errors.
 */
function wrappedEntry(text: string): Entry | undefined {
  const at = text.slice(1, MAX_WRAPPER_LENGTH).search(WHOLE_LINE) + 1;
  if (at === 0) return undefined;
  const rest = text.slice(at);
  const inner = text[at - 1] === '"' ? unescaped(/^(?:[^"\\]|\\.)*/.exec(rest)?.[0] ?? '') : rest;
  const entry = formatted(inner.startsWith('{') ? inner : inner.replace(TRAILING_FIELDS, ''));
  return entry?.writer === 'etcd' ? entry : undefined;
}

/** @param quote how a quotation mark is written: doubled in CSV, or with backslashes inside another string */
function withoutQuoting(text: string, quote = '"'): string {
  if (quote === '""') return text.replaceAll('""', '"');
  return quote === '"' ? text : withoutQuoting(unescaped(text), unescaped(quote));
}

function otherProgram(text: string): Entry | undefined {
  const klog = KLOG.exec(text) ?? BITNAMI.exec(text);
  if (klog !== null && !/[CEWNID] \| |\{"level"/.test(text.slice(klog[0].length, klog[0].length + 40)))
    return plainEntry('other', levelOf(klog[1]), text.slice(klog[0].length));
  const logrus = LOGRUS.exec(text);
  if (logrus !== null)
    return plainEntry('other', levelOf(logrus[1] ?? logrus[3]), unescaped(logrus[2] ?? logrus[4] ?? ''));
  const grpc = GRPC.exec(text);
  return grpc === null ? undefined : plainEntry('other', 'warn', text.slice(grpc[0].length));
}

/** Reads as many fields as there are, also from JSON that was cut. */
function fieldsOf(json: string): { fields: Record<string, unknown>; isCut: boolean } {
  // A wrapper may have added text after the object.
  const whole = parseObject(json) ?? parseObject(json.slice(0, json.lastIndexOf('}') + 1));
  if (whole !== undefined) return { fields: whole, isCut: false };
  const fields = new Map<string, string>();
  for (const [, name = '', quoted, bare = ''] of json.matchAll(ZAP_FIELD))
    if (!fields.has(name)) fields.set(name, quoted === undefined ? bare : unescaped(quoted));
  return { fields: Object.fromEntries(fields), isCut: !/["\d\]el]\s*\}\W{0,4}$/.test(json.slice(-40)) };
}

function zapJson(json: string, prefix: string): Entry {
  const { fields, isCut } = fieldsOf(json.trimEnd());
  return zapEntry(fields, prefix, isCut);
}

function zapConsole(text: string, match: RegExpExecArray): Entry {
  const [all, ts, level, logger, caller] = match;
  const rest = text.slice(match.index + all.length).trimEnd();
  const at = rest.search(/\s\{"/);
  const { fields, isCut } = at < 0 ? { fields: NO_FIELDS, isCut: false } : fieldsOf(rest.slice(at + 1));
  const msg = at < 0 ? rest : rest.slice(0, at).trimEnd();
  return zapEntry({ ...fields, ts, level, logger, caller, msg }, text.slice(0, match.index), isCut);
}

const stringOf = (value: unknown): string => (typeof value === 'string' ? value : '');

function zapEntry(fields: Record<string, unknown>, prefix: string, isCut: boolean): Entry {
  const { level, ts, logger, caller, msg } = fields;
  const error = stringOf(fields['error'] ?? fields['err'] ?? fields['reason'] ?? fields['alarm'] ?? fields['output']);
  const message = stringOf(msg);
  const isOther =
    CLIENT.test(stringOf(logger)) ||
    CLIENT.test(stringOf(caller)) ||
    message.startsWith('retrying of unary') ||
    (caller === undefined && !isCut && level !== undefined);
  return {
    writer: isOther ? 'other' : 'etcd',
    level: levelOf(stringOf(level) || undefined),
    timeMs: Math.floor(numberOf(ts) * 1000) || parseFullTime(stringOf(ts)),
    lacksZone: Number.isNaN(numberOf(ts)) && !hasZone(stringOf(ts)),
    text: (error === '' || message === '' ? message + error : `${message}: ${error}`).slice(0, MAX_TEXT_LENGTH),
    fields,
    prefix,
    isCut,
  };
}
