/** Reads a YAML or JSON file that maps keys to values. */
import {
  explained,
  hint,
  inputLimits,
  type Message,
  readLimited,
  utf8DecodeStrict,
  warning,
} from '../../../base/index.ts';
import { type Entry, invalidInput, READABLE_INPUTS } from '../format.ts';
import { jsonParts } from './json.ts';
import { type KeyMaker, LeafKeys, MemberKeys } from './keys.ts';
import { Lookalikes } from './lookalikes.ts';
import { MappingError, type Warn } from './parts.ts';

export type Syntax = 'JSON' | 'YAML';

export interface MappingOptions {
  /** Makes a key of each leaf, instead of one value of each nested map or list. */
  readonly flatten?: boolean | undefined;
  /** Its extension tells JSON from YAML where the content could be either. */
  readonly fileName?: string;
  /** Told about a value that is stored as the file says, but probably not as its author meant it. */
  readonly onWarning?: (message: Message) => void;
}

const BATCH_KEYS = 1000;

/**
 * Yields the keys in the order of the file. The file is checked meanwhile, so only a generator that finishes without an
 * error has read a valid file.
 * @param input UTF-8
 * @throws OperationError `invalid-export`; InputLimitError
 */
export async function* readMapping(
  input: AsyncIterable<Uint8Array>,
  syntax: Syntax,
  { flatten = false, fileName = '', onWarning = () => {} }: MappingOptions,
): AsyncGenerator<readonly Entry[], undefined> {
  const text = await readText(input);
  const doubts = new Set<string>();
  const warn: Warn = (doubt, line) => {
    if (!doubts.has(doubt)) onWarning(warning`line ${String(line())}: ${doubt}`);
    doubts.add(doubt);
  };
  try {
    const parts = await partsOf(text, syntax, warn);
    const keys: KeyMaker = flatten ? new LeafKeys() : new MemberKeys();
    const lookalikes = new Lookalikes(syntax === 'JSON' ? 'JSON' : /\.ya?ml$/i.test(fileName) ? 'YAML file' : 'text');
    let batch: Entry[] = [];
    for (const part of parts) {
      lookalikes.push(part);
      const entry = keys.push(part);
      if (entry === undefined) continue;
      if (syntax === 'JSON' && part.kind === 'scalar' && part.json === 'null')
        warn('null is stored as the text "null". For an empty value, write ""', () => part.line);
      if (batch.push(entry) < BATCH_KEYS) continue;
      yield batch;
      batch = [];
    }
    if (keys instanceof LeafKeys && keys.empty.count > 0)
      onWarning(
        explained(warning`empty maps and lists are stored as text: ${keys.empty.count}`, [
          ...keys.empty.examples,
          EMPTY_IS_OFF,
        ]),
      );
    yield batch;
  } catch (error) {
    if (!(error instanceof MappingError)) throw error;
    const fix = error.hint ?? (syntax === 'JSON' ? AS_YAML : READABLE_INPUTS);
    throw invalidInput(`cannot read the input as ${syntax}: ${error.message}`, fix);
  }
}

const EMPTY_IS_OFF = hint`a program may read that text as "off". For Traefik, write tls: true in place of tls: {}`;

const AS_YAML = 'correct that line. If the file is meant as YAML, name it *.yaml, or pipe it with a first line ---';

async function readText(input: AsyncIterable<Uint8Array>): Promise<string> {
  const bytes = await readLimited(input, inputLimits.mapping);
  const text = utf8DecodeStrict(bytes);
  if (text !== undefined) return text;
  const lenient = Buffer.from(bytes).toString();
  const line = lenient.slice(0, lenient.indexOf('\ufffd')).split('\n').length;
  throw invalidInput(`the input is not UTF-8 in line ${line}`, 'save the file as UTF-8');
}

/** People make such a mapping from a dump with jq, which cannot decode an empty or a binary value. */
function refuseReplacementCharacter(text: string): void {
  const at = text.indexOf('\ufffd');
  if (at < 0) return;
  const problem = "it has U+FFFD, which jq's @base64d writes for binary data and for an empty value";
  const hint = 'import the dump itself to keep those values. If you mean that character, write "\\ufffd"';
  throw new MappingError(text.slice(0, at).split('\n').length, problem, hint);
}

async function partsOf(text: string, syntax: 'JSON' | 'YAML', warn: Warn) {
  const conflict = /^>{7} /m.test(text) ? text.search(/^<{7} /m) : -1;
  if (conflict >= 0)
    throw new MappingError(text.slice(0, conflict).split('\n').length, 'git has marked a conflict', 'resolve it first');
  if (syntax === 'JSON') {
    refuseReplacementCharacter(text);
    return jsonParts(text, warn);
  }
  const { yamlParts } = await import('./yaml.ts');
  return yamlParts(text, warn);
}
