/**
 * Named rules that replace output which naturally differs between runs, such as generated IDs, addresses and durations,
 * by placeholders. Texts are latin1, one character per byte, so that the rules also work on binary output.
 */

import { generatedIds } from './ids.ts';

/** The facts about the test cluster that a rule may use. */
export interface Surroundings {
  /** host:port of m1, m2, m3. */
  readonly endpoints: readonly string[];
  /** The decimal member and cluster IDs. They are the same in both clusters, so they are not replaced. */
  readonly knownIds: ReadonlySet<string>;
  /** Decimal ids of the existing leases and of the added members, which binary output may hold. */
  readonly generated: readonly string[];
}

export type Rule = (text: string, surroundings: Surroundings) => string;

/** Go's duration notation; µ arrives as two latin1 characters. */
const DURATION = String.raw`(?:\d+h)?(?:\d+m(?!s))?\d+(?:\.\d+)?(?:ns|Âµs|µs|ms|s)`;

const ALWAYS: readonly Rule[] = [addresses, newPeers, generatedIds];

/** Field 3 of a binary AuthStatusResponse, which is its last: a varint of up to two bytes. */
const AUTH_REVISION_FIELD = new RegExp(`${String.fromCharCode(0x18)}[^]{1,2}$`);

const NAMED = {
  /** Replaces measured durations. */
  durations: (text) => text.replace(new RegExp(String.raw`(?<![\w.])${DURATION}\b`, 'g'), '<duration>'),
  /** Replaces the remaining TTL of a lease, which may already have dropped by up to five seconds. */
  'remaining ttl': (text) =>
    text
      .replace(/TTL\((\d+)s\), remaining\((\d+)s\)/g, (whole, ttl, left) =>
        near(whole, ttl, left, `TTL(${ttl}s), remaining(<left>)`),
      )
      .replace(/"ttl":(\d+),"granted-ttl":(\d+)/g, (whole, left, ttl) =>
        near(whole, ttl, left, `"ttl":<left>,"granted-ttl":${ttl}`),
      )
      .replace(/"TTL" : (\d+)\n"GrantedTTL" : (\d+)/g, (whole, left, ttl) =>
        near(whole, ttl, left, `"TTL" : <left>\n"GrantedTTL" : ${ttl}`),
      ),
  /** Keeps the first two renewals of a lease, because the number of later ones depends on when the lease is revoked. */
  'further renewals': (text) => text.replace(/^(.* keepalived with .*\n)\1+/gm, '$1$1'),
  /**
   * etcd 3.3 tries a leadership transfer until the call's deadline. Its error then races with the client's own error.
   */
  'expired transfer': (text) =>
    text.replace(/rpc error: .* request timed out, leader transfer took too long/g, 'context deadline exceeded'),
  /** Sizes of the database file depend on when it was written to disk. */
  'database size': (text) =>
    text
      .replace(/\b\d+(\.\d)? [kMG]?B\b/g, '<size>')
      .replace(/\b\d+%/g, '<percentage>')
      .replace(/("dbSize(?:InUse)?":)\d+/g, '$1<size>')
      .replace(/("DBSize(?:InUse)?" : )\d+/g, '$1<size>'),
  /**
   * Replaces the raft index, because internal log entries, such as a new leader's, are added at unpredictable times.
   */
  'raft index': (text) =>
    text
      .replace(/("raft(?:Applied)?Index":)\d+/g, '$1<index>')
      .replace(/("Raft(?:Applied)?Index" : )\d+/g, '$1<index>')
      .replace(/(, \d+), \d+, \d+, (?=[^\n]*$)/gm, '$1, <index>, <index>, ')
      .replace(/( \| \d+) \| \d+ \| \d+ \| /g, '$1 | <index> | <index> | '),
  /** Sorts lines that are printed in the order in which the responses arrive. */
  'any order of lines': (text) =>
    text
      .split(/(?<=\n)/)
      .sort()
      .join(''),
  'any order of blocks': (text) =>
    text
      .split(/(?<=\n\n)/)
      .sort()
      .join(''),
  'any order of objects': (text) =>
    text.replace(
      /^\[(\{.*\})\]$/gm,
      (_, list: string) =>
        `[${list
          .split(/(?<=\}),(?=\{)/)
          .sort()
          .join(',')}]`,
    ),
  /** Replaces measured values, and the verdicts that depend on them. */
  measurements: (text) =>
    text
      .replace(
        /^(?:PASS: Throughput is|FAIL: Throughput too low:) \d+ writes/gm,
        '<verdict>: throughput is <measured> writes',
      )
      .replace(/^(?:PASS: )?(Slowest|Stddev)(?: request)?(?: took too long:| took| is| too high:) /gm, '<verdict>: $1 ')
      .replace(/^(?:PASS|FAIL)$/gm, '<verdict>')
      .replace(/-?\d+\.\d+/g, '<measured>'),
  /** Keys of a lease come in the order of a Go map. */
  'any order of attached keys': (text) =>
    text
      .replace(
        /attached keys\(\[(.*)\]\)/g,
        (_, keys: string) => `attached keys([${keys.split(' ').sort().join(' ')}])`,
      )
      .replace(/"keys":\[(.*)\]/g, (_, keys: string) => `"keys":[${keys.split(',').sort().join(',')}]`)
      .replace(/(?:"Key" : .*\n)+/g, (keys) =>
        keys
          .split(/(?<=\n)/)
          .sort()
          .join(''),
      ),
  /** Replaces a Go value at the end of a message, which may contain memory addresses. */
  'go value': (text) => text.replace(/ \(.*\)$/gm, ' (<go value>)'),
  /** Replaces hashes, because they depend on the history, which differs if one of the clusters was recreated. */
  hash: (text) =>
    text
      .replace(/("hash":)\d+/g, '$1<hash>')
      .replace(/("Hash" : )\d+/g, '$1<hash>')
      .replace(/(<m\d>(?:,| \|) )\d+/g, '$1<hash>')
      .replace(/("compact_revision":)-?\d+/g, '$1<revision>'),
  /** Go's protobuf library randomly puts one or two spaces between fields. */
  spaces: (text) => text.replace(/ {2,}/g, ' '),
  /**
   * Replaces the auth revision, because it counts all changes of users and roles, which differ if one cluster was
   * recreated.
   */
  'auth revision': (text) =>
    text
      .replace(/("authRevision":)\d+/g, '$1<revision>')
      .replace(/(AuthRevision: )\d+/g, '$1<revision>')
      .replace(AUTH_REVISION_FIELD, '<revision>'),
  /** Replaces the size of a response, because it depends on the revisions in the response. */
  'size received': (text) => text.replace(/\(\d+ vs\. /g, '(<size> vs. '),
  'cluster version': (text) =>
    text
      .replace(/(cluster version |"version":")\d\.\d+(?:\.\d+)?/g, '$1<version>')
      .replace(/\d\.\d+\.\d+$/, '<version>'),
  'header revision': (text) => text.replace(/("revision":)\d+/g, '$1<revision>'),
  'compacted revision': (text) => text.replace(/(Compact(?:ing|ed) with revision )\d+/g, '$1<revision>'),
  /** Each tool has a version of its own. */
  version: (text) => text.replace(/^((?:etcdctl|API) version: )\d+\.\d+(\.\d+)?$/gm, '$1<version>'),
  /**
   * Reduces a help text to its usage line and the names of flags and commands, because each tool has its own wording.
   */
  help: helpFacts,
  /** Reduces a completion script to the name of its shell. */
  'completion script': (text) => text.replace(/^[^]*?((?:bash|zsh|fish|powershell) completion)[^]*$/i, '$1'),
  'no descriptions': (text) => text.replace(/\t.*$/gm, ''),
  /** Removes the name server from a failed lookup. Without a network, Node.js reports only a refused connection. */
  resolver: (text) =>
    text.replace(/ on \S+:53:/g, ':').replace(/dial udp \S+ connect: network is unreachable/g, 'connection refused'),
} as const satisfies Record<string, Rule>;

export type RuleName = keyof typeof NAMED;

export const ruleNames = Object.keys(NAMED).filter((name): name is RuleName => name in NAMED);

export function normalise(text: string, names: readonly RuleName[], surroundings: Surroundings): string {
  const rules: Rule[] = [...ALWAYS, ...names.map((name) => NAMED[name])];
  return rules.reduce((current, rule) => rule(current, surroundings), text);
}

/** Extracts the usage line, the command names, and each flag's name and default, and whether it takes a value. */
function helpFacts(text: string): string {
  const usage = /^Usage:\n\s+(.*)/m.exec(text)?.[1]?.replace(' [options]', '');
  if (usage === undefined && !text.startsWith('The following options')) return text;
  const entries = text
    .replace(/^Examples:\n.*?\n\n/ms, '')
    .matchAll(/^\s+(?:-\w, )?(?:(--[a-z][a-z-]*)( [A-Za-z=]+)?|([a-z]+(?:-[a-z]+)?)) .*?(\(default .*\))?$/gm);
  const facts = Array.from(entries, ([, flag, placeholder, command, value]) =>
    [flag ?? command, placeholder && 'VALUE', value].filter(Boolean).join(' '),
  ).filter((fact) => fact !== 'etcdctl');
  // Our flags stand in groups, and Go's in the order of the alphabet.
  const { flags = [], commands = [] } = Object.groupBy(facts, (fact) => (fact.startsWith('--') ? 'flags' : 'commands'));
  return [usage, ...commands, ...flags.toSorted()].join('\n');
}

function near(whole: string, ttl: string, left: string, replacement: string): string {
  const gone = Number(ttl) - Number(left);
  return gone >= 0 && gone <= 5 ? replacement : whole;
}

function addresses(text: string, { endpoints }: Surroundings): string {
  return endpoints.reduce((current, endpoint, index) => {
    const port = endpoint.slice(endpoint.lastIndexOf(':'));
    // An ID in JSON also follows a colon, and may begin with the digits of the port.
    const wholePort = new RegExp(`(?<!")${port}(?!\\d)`, 'g');
    return current.replaceAll(endpoint, `<m${index + 1}>`).replace(wholePort, `:<port ${index + 1}>`);
  }, text);
}

/** The URL that a case gives to a member it adds; see NEW_PEER in world.ts. */
function newPeers(text: string): string {
  return text.replace(/http:\/\/127\.0\.0\.4:\d+/g, '<peer>');
}
