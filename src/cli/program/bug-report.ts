/** Describes a bug of ours to the user. */
import { withCauses } from '../../base/bugs.ts';
import { advice, attempt, type Detail, etcdctlAt, hint, parseBool } from '../../base/index.ts';
import type { Io } from '../io/io.ts';

/** Reads --debug from the words, because a bug may strike before the flags are parsed. */
export function wantsStack(argv: readonly string[], env: Io['env']): boolean {
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const flag = own.findLast((word) => /^--?debug(=|$)/.test(word));
  const text = flag === undefined ? (env['ETCDCTL_DEBUG'] ?? '') : (flag.split('=')[1] ?? 'true');
  return attempt(() => parseBool(text)) ?? false;
}

/** Returns the lines that follow the message of a bug. */
export const bugLines = (error: unknown, hasStack: boolean): Detail[] => [
  'This is a bug in this program. Check whether the command had its effect before you repeat it.',
  advice`Please open an issue in this program's repository (not in etcd's). Include this output, and the output of: ${etcdctlAt({})`version --build`}`,
  ...(hasStack ? stackLines(error) : [hint`--debug adds the stack trace. For etcdutl, set ETCDCTL_DEBUG=true`]),
];

/** Returns the calls that led to an error and to its causes. Messages are left out, because a cause may quote a secret. */
export const stackLines = (error: unknown): string[] =>
  withCauses(error).flatMap(({ name, message, stack = '' }, depth) => [
    depth === 0 ? name : `caused by ${name}`,
    ...(stack.replace(message, '').match(/(?<=^ {2}) {2}at .*/gm) ?? []),
  ]);
