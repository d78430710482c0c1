/** Reads the input of `import`: an export, a dump of `get`, or a mapping of keys to values. */
import { atLeast, inputLimits, limited, TextError } from '../../base/index.ts';
import { peek } from '../../base/input/peek.ts';
import { asUtf8 } from '../../base/text/saved-stream.ts';
import { type Entry, invalidInput } from './format.ts';
import { HEAD_BYTES, kindOf } from './input-kind.ts';
import { type MappingOptions, readMapping } from './mapping/read-mapping.ts';
import { readDump } from './read-dump.ts';
import { readExport } from './read-export.ts';
import { notText } from './saved-lines.ts';

export interface InputOptions extends MappingOptions {
  /** Raises the limit of one key, so that a value of this size fits. */
  readonly maxRequestBytes: number;
}

/** The length of an escape such as `\u0001`, which stands for one byte. */
const ESCAPE_BYTES = 6;

/**
 * Yields the keys of the input as it arrives. If the generator finishes without an error, the input was complete.
 * @throws OperationError `invalid-export` if the input is cut short, damaged, or of another kind; InputLimitError
 */
export async function* readInput(
  input: AsyncIterable<Uint8Array>,
  options: InputOptions,
): AsyncGenerator<readonly Entry[], undefined> {
  const { maxRequestBytes, fileName = '', flatten = false, onWarning } = options;
  const { head, chunks } = await peek(decoded(limited(input, inputLimits.export)), HEAD_BYTES);
  const kind = kindOf(head, fileName);
  if (kind === 'JSON' || kind === 'YAML') return yield* readMapping(chunks, kind, options);
  const keyLimit = atLeast(inputLimits.exportLine, ESCAPE_BYTES * maxRequestBytes);
  for await (const entries of kind === 'dump' ? readDump(chunks, keyLimit, onWarning) : readExport(chunks, keyLimit)) {
    // This is checked after the first keys were read, because input of an unknown kind has a better message.
    if (flatten && entries.length > 0) {
      throw invalidInput(
        `the keys of ${kind === 'dump' ? 'a dump' : 'an export'} are not nested`,
        'do not flatten them',
      );
    }
    yield entries;
  }
  return undefined;
}

async function* decoded(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  try {
    yield* asUtf8(input, true);
  } catch (error) {
    throw error instanceof TextError ? notText(error.message) : error;
  }
}
