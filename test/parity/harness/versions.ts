/**
 * What our etcdctl does like 3.7 even with ETCDCTL_REPLACES. Each entry says what to remove from which side, so that the
 * rest can be compared byte for byte.
 */
import type { Since } from './case.ts';
import type { View } from './view.ts';

interface Difference {
  /** The release that introduced the change. The difference applies to all older releases. */
  readonly since: Since;
  /** The words with which docs/start/switching.md lists the difference. */
  readonly listed: string;
  readonly theirs?: (view: View) => View;
  readonly ours?: (view: View) => View;
}

const stdout =
  (change: (text: string) => string) =>
  (view: View): View => ({ ...view, stdout: change(view.stdout) });

const messages =
  (change: (lines: readonly string[]) => readonly string[]) =>
  (view: View): View => ({ ...view, messages: change(view.messages) });

const withoutNewFlags = messages((lines) =>
  lines.filter((line) => !/^ETCDCTL_(AUTH_JWT_TOKEN|MAX_RE(QUEST|CV)_BYTES)=/.test(line)),
);

function decimalFields(text: string): string {
  const fields = /^("(?:ClusterID|MemberID|ID|Lease)" : )([0-9a-f]+)$/gm;
  return text
    .replace(fields, (_, name: string, hex: string) => name + String(BigInt(`0x${hex}`)))
    .replace(/<(id \d+) in hex>/g, '<$1>');
}

const DIFFERENCES = {
  /** Older releases print the usage after a flag error on stdout. */
  'usage on stdout': { since: '3.7', listed: 'The usage after a mistake is on stderr', theirs: stdout(() => '') },
  /** Older help has other headings and repeats the global flags, so this only checks that help is printed. */
  'layout of help': {
    since: '3.7',
    listed: 'help',
    theirs: stdout(() => 'help'),
    ours: stdout((text) => (text === '' ? '' : 'help')),
  },
  /** `--hex` changes the ids in the fields format. */
  'hex in fields': { since: '3.6', listed: '`--hex`', ours: stdout(decimalFields) },
  'small letter in watch -i': {
    since: '3.5',
    listed: 'wording of errors',
    theirs: (view) => ({
      ...view,
      stdout: view.stdout.replace('Error: Error reading', 'Error: error reading'),
      messages: view.messages.map((line) => line.replace('Error: Error reading', 'Error: error reading')),
    }),
  },
  /** 3.7 prints alarms with another library, which adds no trailing space. */
  'alarms as text': { since: '3.7', listed: 'no space at the end', theirs: stdout((text) => text.replace(/ $/gm, '')) },
  'root may do anything': {
    since: '3.6',
    listed: '`role get root`',
    theirs: stdout((text) => text.replace(/KV (Read|Write):\n/g, 'KV $1:\n\t[, <open ended>\n')),
  },
  'snapshot save expects': {
    since: '3.6',
    listed: 'wording of errors',
    theirs: messages((lines) => lines.map((line) => `${line} <filename>`)),
  },
  /** The ETCDCTL_* values that --debug lists depend on the flags of the release. */
  'new flags in debug': {
    since: '3.7',
    listed: '`--debug`',
    ours: withoutNewFlags,
    theirs: withoutNewFlags,
  },
  'quoted advice': {
    since: '3.5',
    listed: 'wording of errors',
    theirs: messages((lines) => lines.map((line) => line.replace(/(Delete with )(.*)( first)$/, "$1'$2'$3"))),
  },
  /** Go's name of the type in an error message. */
  'revoke response is a pointer': {
    since: '3.7',
    listed: 'wording of errors',
    theirs: messages((lines) => lines.map((line) => line.replace('for type clientv3.', 'for type *clientv3.'))),
  },
  /** 3.7 adds a sixth JSON key. */
  'cancel reason in watch': {
    since: '3.7',
    listed: 'JSON may have more fields',
    ours: stdout((text) => text.replaceAll(/,"CancelReason":"[^"]*"/g, '')),
  },
} as const satisfies Record<string, Difference>;

export type VersionDifference = keyof typeof DIFFERENCES;

export function versionDifference(name: VersionDifference): Difference {
  return DIFFERENCES[name];
}

export const versionDifferences = Object.keys(DIFFERENCES).filter(
  (name): name is VersionDifference => name in DIFFERENCES,
);
