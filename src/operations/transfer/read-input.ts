/** Recognises the input of `import` by its beginning: an export, a dump of `get`, or a mapping of keys to values. */
import {
  atLeast,
  inputLimits,
  limited,
  messageOf,
  peek,
  quote,
  readLimited,
  utf8DecodeStrict,
} from '../../base/index.ts';
import { type Entry, invalidInput, READABLE_INPUTS } from './format.ts';
import { readDump } from './read-dump.ts';
import { readExport } from './read-export.ts';
import { asUtf8 } from './saved-lines.ts';

type Mapping = readonly (readonly [key: string, value: string])[];

export interface InputOptions {
  /** Raises the limit of one key, so that a value of this size fits. */
  readonly maxRequestBytes: number;
  /** Parses a mapping in YAML or JSON. @throws if the text is something else */
  readonly parseMapping: (text: string) => Promise<Mapping>;
}

const HEAD_BYTES = 4096;
/** The length of an escape such as `\u0001`, which stands for one byte. */
const ESCAPE_BYTES = 6;

// Tools such as `jq -S` change the order of the fields.
const EXPORT = /^\{[^{}]*"etcdctl"\s*:\s*\d/;
const SCALAR_FIELDS = String.raw`(?:"(?:count|more)"\s*:\s*"?\w+"?\s*,\s*)*`;
const HEADER_FIELD = String.raw`"header"\s*:\s*\{\s*(?:\}|"(?:cluster_id|member_id|revision|raft_term)")`;
const KVS_FIELD = String.raw`"kvs"\s*:\s*\[\s*\{\s*"(?:key|value|lease|version|create_revision|mod_revision)"`;
const DUMP = new RegExp(String.raw`^\{\s*${SCALAR_FIELDS}(?:${HEADER_FIELD}|${KVS_FIELD})`);
const LATE_START = /\n\{\s*"(?:etcdctl":\s*\d|header":\s*\{)/;
const YAML_PREAMBLE = /^(?:(?:[#%].*|---)(?:\s+|$))+/;
const MAPPING = /^(?:[{?]|(?!\[|- )[^\n\0]*:(?:\s|$))/;

/**
 * Yields the keys of the input as it arrives. If the generator finishes without an error, the input was complete.
 * @throws OperationError `invalid-export` if the input is cut short, damaged, or of another kind; InputLimitError
 */
export async function* readInput(
  input: AsyncIterable<Uint8Array>,
  { maxRequestBytes, parseMapping }: InputOptions,
): AsyncGenerator<readonly Entry[], undefined> {
  const { head, chunks } = await peek(asUtf8(limited(input, inputLimits.export)), HEAD_BYTES);
  const keyLimit = atLeast(inputLimits.exportLine, ESCAPE_BYTES * maxRequestBytes);
  refuseDatabase(head);
  const format = formatOf(head.toString('utf8', 0, HEAD_BYTES));
  if (format === 'mapping') yield await readMapping(chunks, parseMapping);
  else yield* format === 'dump' ? readDump(chunks, keyLimit) : readExport(chunks, keyLimit);
}

/** A database file has bbolt's magic number after the header of its first page. */
function refuseDatabase(head: Buffer): void {
  if (head.toString('hex', 16, 20) !== 'edda0ced') return;
  throw invalidInput(
    'the input is a snapshot',
    'use rollback --from=FILE, or import the output of snapshot get FILE PREFIX --prefix -w json',
  );
}

/** Input of an unknown kind counts as an export, whose reader refuses it at the first line. */
function formatOf(head: string): 'export' | 'dump' | 'mapping' {
  // `trimStart` also removes a byte order mark.
  const start = head.trimStart();
  if (start === '' || EXPORT.test(start)) return 'export';
  if (DUMP.test(start)) return 'dump';
  const late = LATE_START.exec(head);
  if (late !== null) {
    const line = head.slice(0, late.index).split('\n').length + 1;
    throw invalidInput(`the input has other text before its JSON, which begins in line ${line}`, 'remove that text');
  }
  const content = start.replace(YAML_PREAMBLE, '');
  return content === '' || MAPPING.test(content) ? 'mapping' : 'export';
}

/** Other outputs that are valid YAML mappings too, with the names by which each is recognised. */
const LOOKALIKES: readonly (readonly [what: string, ...names: string[]])[] = [
  ['the output of get in another format than JSON', 'header', 'kvs'],
  ['the output of get in another format than JSON', 'ClusterID', 'MemberID'],
  ['the output of watch or history', 'Header', 'Events'],
  ['a line of an export or a dump, without the rest', 'key', 'value'],
  ['a line of an export, without the rest', 'key', 'value64'],
  ['a response of the v2 API', 'action', 'node'],
  ['a manifest of Kubernetes', 'apiVersion', 'kind'],
  ['the error message of a command', 'Error'],
  ['the error message of a command', 'level', 'ts', 'msg'],
];

async function readMapping(input: AsyncIterable<Uint8Array>, parse: InputOptions['parseMapping']): Promise<Entry[]> {
  const text = utf8DecodeStrict(await readLimited(input, inputLimits.testData));
  if (text === undefined) throw invalidInput('the input is not UTF-8', 'save the file as UTF-8');
  const mapping = await parse(text).catch((error: unknown) => {
    // The other lines of the parser's message quote the file, which may hold secrets.
    const [problem] = messageOf(error).split('\n');
    throw invalidInput(`cannot read the input as YAML or JSON: ${problem}`, READABLE_INPUTS);
  });
  const keys = new Set(mapping.map(([key]) => key));
  const [what, ...names] = LOOKALIKES.find(([, ...signs]) => signs.every((name) => keys.has(name))) ?? [];
  if (what !== undefined) {
    throw invalidInput(
      `the input seems to be ${what}: it has ${names.map((name) => quote(name)).join(' and ')}`,
      `${READABLE_INPUTS}. If these are really your keys, give them a prefix in the file, and remove it with --from-prefix=PREFIX --to-prefix=`,
    );
  }
  if (keys.has('')) throw invalidInput('a key of the input is empty', 'etcd has no empty key');
  return mapping.map(([key, value]) => ({ key: Buffer.from(key), value: Buffer.from(value), ttl: undefined }));
}
