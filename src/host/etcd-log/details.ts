/** Takes names and figures out of an entry, from zap's fields or from the text of older releases. */
import { numberOf } from '../../base/number-of.ts';
import type { Entry } from './entry.ts';
import type { Details, Identity } from './log.ts';
import { quoteLine } from './quote.ts';
import { answeredRead } from './rules.ts';

const MAX_DETAIL_LENGTH = 120;
const DEFAULT_QUOTA_BYTES = 2 ** 31;
const UNITS_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** Returns the first of the fields that the entry has, or else the first group of the pattern in its text. */
function find({ fields, text }: Entry, names: readonly string[], pattern: RegExp): string | undefined {
  for (const name of names) {
    const value = fields[name];
    if (typeof value === 'string' && value !== '') return value;
  }
  return pattern.exec(text)?.[1];
}

const safe = (text: string | undefined): string | undefined =>
  text === undefined ? undefined : quoteLine(text.slice(0, 1000), MAX_DETAIL_LENGTH);

const PEER_FIELDS = [
  'added-peer-id',
  'remote-peer-id',
  'peer-id',
  'remote-member-id',
  'removed-remote-peer-id',
  'remote-peer-id-from',
  'remote-peer-server-name',
];

export const peerOf = (entry: Entry): string | undefined =>
  find(entry, PEER_FIELDS, /(?:peer|member|with|to|dial|reach)[ [(]([\da-f]{12,16})\b/)?.slice(0, 16);

export const callerOf = (entry: Entry): string | undefined =>
  find(entry, ['remote-addr'], /connection from "([^"]{1,60})"/)
    ?.slice(0, 60)
    .replace(/:\d+$/, '');

/** Returns Go's word for the signal that etcd has received. */
export const signalNamedIn = (entry: Entry): string | undefined =>
  safe(find(entry, ['signal'], /^received (\w+) signal/)?.slice(0, 20));

export function detailsOf(entry: Entry): Details {
  const flag = /(?:not defined:|an argument:|for flag|for) -{1,2}([\w.-]+)/.exec(entry.text)?.[1];
  const details = {
    peer: peerOf(entry),
    caller: callerOf(entry),
    address: /(?:(?:listen|dial) tcp[46]? |https?:\/\/)([\w.[\]:-]+:\d+)/.exec(entry.text)?.[1],
    index: /tocommit\((\d+)\)/.exec(entry.text)?.[1],
    listener: /^rejected connection on (client|peer) /.exec(entry.text)?.[1],
    setting: flag === undefined ? find(entry, ['environment-variable'], /\b(ETCD_[A-Z\d_]+)/) : `--${flag}`,
    release: find(
      entry,
      ['determined-cluster-version'],
      /(?:determined cluster version: |validate schema.*version ")(\d+\.\d+)/,
    )?.match(/^\d+\.\d+/)?.[0],
  };
  return Object.fromEntries(Object.entries(details).flatMap(([name, value]) => (value ? [[name, safe(value)]] : [])));
}

const DURATION_FIELDS = ['took', 'time spent', 'exceeded-duration', 'clock-drift', 'duration'];
const DURATION_PART = /([\d.]+)(ms|h|m|s)/g;

export function durationMsOf(entry: Entry): number | undefined {
  const text = find(
    entry,
    DURATION_FIELDS,
    /(?:too long \(|too long \[|duration of |timeout for |too high \[)(\d[\d.hms]*)/,
  );
  if (text === undefined) return undefined;
  const head = text.slice(0, 40);
  let sum = 0;
  // `matchAll` would copy the pattern for each line.
  for (let part = DURATION_PART.exec(head); part !== null; part = DURATION_PART.exec(head))
    sum += Number(part[1]) * (UNITS_MS[part[2] ?? ''] ?? 0);
  return sum;
}

export function responseBytesOf({ fields, text }: Entry): number {
  const response =
    typeof fields['response'] === 'string' ? fields['response'] : text.slice(text.lastIndexOf(' with result ') + 1);
  return Number(/range_response_count:\d+ size:(\d+)/.exec(response)?.[1] ?? 0);
}

export function isQuorumRead({ fields: { request, response }, text }: Entry): boolean {
  if (typeof request !== 'string' || typeof response !== 'string')
    return (
      answeredRead.response.test(text.slice(text.lastIndexOf('" with result "'))) &&
      !answeredRead.withoutQuorum.test(text)
    );
  return answeredRead.response.test(response) && !answeredRead.withoutQuorum.test(request);
}

/** A negative quota means that there is none. */
export const reachesQuota = ({ fields }: Entry, quotaBytes: number = -1): boolean =>
  quotaBytes > 0 && numberOf(fields['backend-size-bytes']) >= quotaBytes;

/** A database that has raised the alarm was nearly full, so it has been defragmented or restored since. */
export const isFarBelowQuota = ({ fields }: Entry, quotaBytes: number = -1): boolean =>
  numberOf(fields['backend-size-bytes']) < quotaBytes / 2;

const OWN_ID =
  /^(?:(?:re)?starting member |(?=[\da-f]{12,16} (?:became|is starting|\[term|\[logterm|received|switched)))([\da-f]{12,16})\b/;

export const memberIdOf = (entry: Entry): string | undefined => {
  const id = find(entry, ['local-member-id'], OWN_ID);
  return id !== undefined && /^[\da-f]{8,16}$/.test(id) ? id : undefined;
};

/** Only for the lines of a start, because other lines use these fields for other things. */
export function identityOf(entry: Entry): Identity {
  const attributes = find(entry, ['local-member-attributes'], /^published (\{Name:\S+)/) ?? '';
  const quota = entry.fields['quota-backend-bytes'];
  return {
    version: safe(find(entry, ['etcd-version'], /^etcd Version: (\S+)/)),
    name: safe(/Name:(\S+)/.exec(attributes)?.[1] ?? find(entry, ['name'], /^name = (\S+)/)),
    dataDirectory: safe(find(entry, ['data-dir'], /^data dir = (\S+)/)),
    quotaBytes: typeof quota === 'number' ? quota || DEFAULT_QUOTA_BYTES : undefined,
  };
}

/** The first line that gives a part of the identity decides. */
export function completeIdentity(known: Identity, found: Identity): void {
  known.version ??= found.version;
  known.name ??= found.name;
  known.dataDirectory ??= found.dataDirectory;
  known.quotaBytes ??= found.quotaBytes;
}
