/** Tells a bug of ours from a failure that was foreseen. */
import { codeOf, isError, workError } from './text/text-error.ts';

/** Node.js gives these codes to an argument that only a programmer can have got wrong. Its other codes blame the input. */
const MISUSE = new Set<unknown>([undefined, 'ERR_INVALID_ARG_TYPE', 'ERR_OUT_OF_RANGE', 'ERR_BUFFER_OUT_OF_BOUNDS']);
const LACK_OF_MEMORY = /allocation failed|out of memory/i;

/** The runtime's errors are known by their names, because Jest's realm has its own copies of their classes. */
const ALWAYS_BUGS = new Set(['TypeError', 'ReferenceError']);
/** Parsers throw these errors for damaged input. They are bugs only if no code has expected and wrapped them. */
const BUGS_IF_BARE = new Set(['RangeError', 'SyntaxError']);

export function withCauses(error: unknown): Error[] {
  const chain: Error[] = [];
  for (let at = workError(error); isError(at) && !chain.includes(at); at = workError(at.cause)) chain.push(at);
  return chain;
}

const isBugAmong = (names: ReadonlySet<string>, error: Error): boolean =>
  names.has(error.name) && MISUSE.has(Reflect.get(error, 'code')) && !LACK_OF_MEMORY.test(error.message);

/** Returns the bug among an error and its causes, for a caller that expects the errors of damaged input. */
export const bugBehind = (error: unknown): Error | undefined =>
  withCauses(error).find((each) => codeOf(each) === 'ERR_ASSERTION' || isBugAmong(ALWAYS_BUGS, each));

/** Judges an error that no code has expected. */
export const isBug = (error: unknown): boolean =>
  bugBehind(error) !== undefined || (isError(error) && isBugAmong(BUGS_IF_BARE, error));
