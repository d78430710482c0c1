import { trimSpace } from '../../../base/go/space.ts';
import { type CliError, invalidInput } from '../../errors/errors.ts';
import type { LineReader } from '../../io/input.ts';
import { endOfQuoted, openQuote } from '../../command-parts/split-shell-args.ts';
import { parseRequest, type RequestLine } from './request.ts';

/**
 * Reads requests up to an empty line. A quoted word may span several lines. Go's etcdctl instead ignores an unclosed
 * quote and reads each line as a request. For compatibility, two lines that are both valid requests by themselves are
 * therefore never joined.
 */
export async function readRequests(lines: LineReader, take: (request: RequestLine) => Promise<void>): Promise<void> {
  let line = await lines.next();
  while (line === undefined || trimSpace(line) !== '') {
    if (line === undefined) throw endOfInput();
    const quote = openQuote(trimSpace(line));
    const alone = attempt(line);
    if (quote === undefined) {
      await take(orThrow(alone));
      line = await lines.next();
      continue;
    }
    const next = await lines.next();
    const following = next === undefined || trimSpace(next) === '' ? undefined : attempt(next);
    if (alone.request && !following?.error) {
      await take(alone.request);
      line = next;
      continue;
    }
    const whole = next === undefined ? undefined : await untilClosed(lines, line, next, quote);
    await take(whole === undefined ? orThrow(alone.error ? alone : (following ?? alone)) : parseRequest(whole));
    line = await lines.next();
  }
}

/**
 * The error for input that ends in the middle of the transaction. Nothing is sent, because the file may be truncated.
 */
export const endOfInput = (): CliError =>
  invalidInput('EOF', [
    'an empty line is missing: compares, success requests and failure requests must each end with an empty line',
  ]);

interface Attempt {
  readonly request?: RequestLine;
  readonly error?: unknown;
}

function attempt(line: string): Attempt {
  try {
    return { request: parseRequest(trimSpace(line)) };
  } catch (error) {
    return { error };
  }
}

function orThrow({ request, error }: Attempt): RequestLine {
  if (request === undefined) throw error;
  return request;
}

/**
 * Joins lines up to the closing quote. Returns undefined if the quote is never closed, if it closes in the middle of a
 * word, or if another quote is left open after it.
 */
async function untilClosed(
  lines: LineReader,
  first: string,
  second: string,
  quote: string,
): Promise<string | undefined> {
  let text = first;
  for (let line: string | undefined = second; line !== undefined; line = await lines.next()) {
    text += `\n${line}`;
    const end = endOfQuoted(line, quote, 0);
    if (end < 0) continue;
    const rest = line.slice(end + 1);
    const endsWord = /^[\t\f\r ]/.test(rest) || trimSpace(rest) === '';
    return endsWord && openQuote(rest) === undefined ? trimSpace(text) : undefined;
  }
  return undefined;
}
