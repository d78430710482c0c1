/** Exports keys as a map of YAML, which people keep in git. */
import { Readable } from 'node:stream';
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
import { eachKey, readPages } from '../../client/pages/pages.ts';
import { openKeyReader, type ReadDependencies } from '../keys/index.ts';
import { type ExportOptions, explainCompaction } from './export.ts';
import { readInput } from './read-input.ts';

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
    const mapping = await readMapping(dependencies, options, entryText).catch(explainCompaction);
    await requireImportable(mapping.text);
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
): Promise<Mapping> {
  const range = prefixRange(prefix);
  const reader = await openKeyReader(dependencies, range.key, allowStale);
  const { pages } = await readPages(reader.range, { ...range, revision });
  const entries: Buffer[] = [];
  let last: readonly [key: string, value: string] | undefined;
  let [bytes, leased] = [0, 0];
  for await (const { key, value, lease } of eachKey(pages)) {
    if (lease !== 0n) {
      leased++;
      continue;
    }
    const [name, text] = [utf8DecodeStrict(key), utf8DecodeStrict(value)];
    if (name === undefined || text === undefined)
      throw refusal(`the ${name === undefined ? 'key' : 'value of'} ${printable(key)} is not UTF-8`);
    last = [name, text];
    const entry = Buffer.from(entryText(name, text, false));
    checkLimit((bytes += entry.length), inputLimits.mapping);
    entries.push(entry);
  }
  const ending = Buffer.from(last === undefined ? '{}\n' : entryText(...last, true));
  return { text: Buffer.concat([...entries.slice(0, -1), ending]), leased };
}

/** `import` takes some maps for the output of another program, such as one with the keys `apiVersion` and `kind`. */
async function requireImportable(text: Buffer): Promise<void> {
  try {
    for await (const _ of readInput(Readable.from([text]), { maxRequestBytes: 0, fileName: 'export.yaml' }));
  } catch (error) {
    throw error instanceof OperationError ? refusal(`import would refuse the result (${messageOf(error)})`) : error;
  }
}
