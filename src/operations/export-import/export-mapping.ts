/** Exports keys as a map of YAML, which people keep in git. */
import {
  checkLimit,
  hint,
  InputLimitError,
  inputLimits,
  messageOf,
  prefixRange,
  printable,
  utf8DecodeStrict,
} from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { readPages } from '../../client/pages/pages.ts';
import { openKeyReader, type ReadDependencies } from '../keys/index.ts';
import { type ExportOptions, explainCompaction } from './export.ts';
import { HEAD_BYTES, kindOf } from './input-kind.ts';
import { Lookalikes } from './mapping/lookalikes.ts';
import { END } from './mapping/parts.ts';

interface Mapping {
  readonly text: Buffer;
  /** The number of keys that were left out. A key with a lease has an owner, and is no setting. */
  readonly leased: number;
}

const refusal = (problem: string): OperationError =>
  new OperationError('invalid-export', `${problem}: nothing was exported`, {
    details: [hint`without -w yaml, export writes any keys and values`],
  });

/**
 * Returns the whole file, so that a refusal comes before any output.
 * @param entryText writes one member of the map
 * @throws OperationError `invalid-export`, and the errors of `exportKeys`
 */
export async function exportMapping(
  dependencies: ReadDependencies,
  options: ExportOptions,
  entryText: (key: string, value: string, isLast: boolean) => string,
): Promise<Mapping> {
  try {
    const { keys, ...mapping } = await readMapping(dependencies, options, entryText).catch(explainCompaction);
    requireImportable(mapping.text, keys);
    return mapping;
  } catch (error) {
    throw error instanceof InputLimitError
      ? refusal(`import would refuse the result, because ${error.message}`)
      : error;
  }
}

async function readMapping(
  dependencies: ReadDependencies,
  { prefix, revision, allowStale }: ExportOptions,
  entryText: (key: string, value: string, isLast: boolean) => string,
): Promise<Mapping & { readonly keys: readonly string[] }> {
  const range = prefixRange(prefix);
  const reader = await openKeyReader(dependencies, range.key, allowStale);
  const { pages } = await readPages(reader.range, { ...range, revision });
  const keys: string[] = [];
  const entries: string[] = [];
  let last: readonly [key: string, value: string] | undefined;
  let [bytes, leased] = [0, 0];
  for await (const page of pages) {
    for (const { key, value, lease } of page) {
      if (lease !== 0n) {
        leased++;
        continue;
      }
      const [name, text] = [utf8DecodeStrict(key), utf8DecodeStrict(value)];
      if (name === undefined || text === undefined)
        throw refusal(`the ${name === undefined ? 'key' : 'value of'} ${printable(key)} is not UTF-8`);
      last = [name, text];
      const entry = entryText(name, text, false);
      checkLimit((bytes += Buffer.byteLength(entry)), inputLimits.mapping);
      keys.push(name);
      entries.push(entry);
    }
  }
  entries.pop();
  entries.push(last === undefined ? '{}\n' : entryText(...last, true));
  const text = Buffer.from(entries.join(''));
  // The last entry may have grown.
  checkLimit(text.length, inputLimits.mapping);
  return { text, keys, leased };
}

/**
 * `import` takes some maps for the output of another program, such as one with the keys `apiVersion` and `kind`. It
 * decides that by the beginning of the file and by the keys, so the file need not be parsed here.
 */
function requireImportable(text: Buffer, keys: readonly string[]): void {
  try {
    kindOf(text.subarray(0, HEAD_BYTES), 'export.yaml');
    const lookalikes = new Lookalikes('YAML file');
    lookalikes.push({ kind: 'map', name: undefined });
    for (const name of keys) lookalikes.push({ kind: 'scalar', name, text: '', json: undefined });
    lookalikes.push(END);
  } catch (error) {
    throw error instanceof OperationError ? refusal(`import would refuse the result (${messageOf(error)})`) : error;
  }
}
