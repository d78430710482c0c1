/** Tells a bug of ours from a failure that was foreseen, and describes it. */
import { etcdctlAt, parseBool } from '../../base/index.ts';
import type { Io } from '../io/io.ts';

/** Node.js gives these codes to an argument that only a programmer can have got wrong. Its other codes blame the input. */
const MISUSE = new Set<unknown>([undefined, 'ERR_INVALID_ARG_TYPE', 'ERR_OUT_OF_RANGE', 'ERR_BUFFER_OUT_OF_BOUNDS']);
const LACK_OF_MEMORY = /allocation failed|out of memory/i;

/** Names are compared instead of classes, because the sandbox's bundle has its own copy of AssertionFailure. */
const ALWAYS_BUGS = new Set(['TypeError', 'ReferenceError', 'AssertionFailure']);
/** Parsers throw these errors for damaged input. They are bugs only if no code has expected and wrapped them. */
const BUGS_IF_BARE = new Set(['RangeError', 'SyntaxError']);

function withCauses(error: unknown): Error[] {
  const chain: Error[] = [];
  for (let at = error; at instanceof Error && !chain.includes(at); at = at.cause) chain.push(at);
  return chain;
}

export const isBug = (error: unknown): boolean =>
  withCauses(error).some(
    (each) =>
      (ALWAYS_BUGS.has(each.name) || (each === error && BUGS_IF_BARE.has(each.name))) &&
      MISUSE.has(Reflect.get(each, 'code')) &&
      !LACK_OF_MEMORY.test(each.message),
  );

/** Reads --debug from the words, because a bug may strike before the flags are parsed. */
export function wantsStack(argv: readonly string[], env: Io['env']): boolean {
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const flag = own.findLast((word) => /^--?debug(=|$)/.test(word));
  try {
    return parseBool(flag === undefined ? (env['ETCDCTL_DEBUG'] ?? '') : (flag.split('=')[1] ?? 'true'));
  } catch {
    return false;
  }
}

/** Returns the lines that follow the message of a bug. */
export const bugLines = (error: unknown, hasStack: boolean): string[] => [
  'This is a bug in this program. Check whether the command had its effect before you repeat it.',
  `Please open an issue in this program's repository (not in etcd's). Include this output, and the output of: ${etcdctlAt({})`version --build`}`,
  ...(hasStack ? stackLines(error) : ['hint: --debug adds the stack trace. For etcdutl, set ETCDCTL_DEBUG=true']),
];

/** Returns the calls that led to an error and to its causes. Messages are left out, because a cause may quote a secret. */
export const stackLines = (error: unknown): string[] =>
  withCauses(error).flatMap(({ name, message, stack = '' }, depth) => [
    depth === 0 ? name : `caused by ${name}`,
    ...(stack.replace(message, '').match(/(?<=^ {2}) {2}at .*/gm) ?? []),
  ]);
