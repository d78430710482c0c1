/** Recognises the input of `import` by its beginning and its file name. */
import { isWideText, WIDE_TEXT } from '../../base/index.ts';
import { formatOf, startsLikeDatabase } from '../../offline/snapshot/source/packed/formats.ts';
import { invalidInput, READABLE_INPUTS } from './format.ts';
import type { Syntax } from './mapping/read-mapping.ts';

export const HEAD_BYTES = 4096;

// Tools such as `jq -S` change the order of the fields.
const EXPORT = /^\{[^{}]*"etcdctl"\s*:\s*\d/;
const SCALAR_FIELDS = String.raw`(?:"(?:count|more)"\s*:\s*"?\w+"?\s*,\s*)*`;
const HEADER_FIELD = String.raw`"header"\s*:\s*\{\s*(?:\}|"(?:cluster_id|member_id|revision|raft_term)")`;
const KVS_FIELD = String.raw`"kvs"\s*:\s*(?:null|\[\s*(?:\]|\{\s*"(?:key|value|lease|version|create_revision|mod_revision)"))`;
const DUMP = new RegExp(String.raw`^\{\s*${SCALAR_FIELDS}(?:${HEADER_FIELD}|${KVS_FIELD})`);
const LATE_START = /\n\{\s*"(?:etcdctl":\s*\d|header":\s*\{)/;

const YAML_PREAMBLE = /^(?:(?:[#%].*|---)(?:\s+|$))+/;
const YAML_MAPPING = /^(?:[{?!&]|<{7} |(?!\[|- )[^\n\0]*:(?:\s|$))/;

/** The beginnings of a file that is meant as JSON, even if it is damaged. YAML would read most of them as something else. */
const JSON_STARTS = [
  // The first key has a double quote, or a comment precedes it.
  /^\{\s*(?:\/[/*]|(?!')(?:(?!:\s)[^\0])*?["“])/,
  // A comment or a stray word precedes the object.
  /^(?:\/\/.*[\r\n]\s*|\/\*(?:(?!\*\/)[^])*\*\/\s*)+\{/,
  /^(?!---|[#%])[^\s:"']+\s*\{\s*"/,
];
/** A file with such a line first is YAML, whatever its name says. */
const PLAIN_KEY = /^[^\n"{}[\]]+:(?:\s|$)/;

/** If a value has a colon, the name has to be a variable's. The YAML reader warns of other keys, such as `CN=admin`. */
const ASSIGNMENT = /^(?:export[ \t]+[\w./-]+|[A-Z_][A-Z\d_]{2,})[ \t]*=|^[\w./-]+ ?=(?!.*:(?:\s|$))/;

/** Other files that people keep keys in, with what to do about them. */
const OTHER_FILES: readonly (readonly [start: RegExp, what: string, hint: string])[] = [
  [
    /^\[\s*\{\s*"(?:key"[^{}]*"flags|LockIndex|CreateIndex|Key"[^{}]*"Flags)"/,
    "a list of Consul's keys, whose values are base64",
    `if all values are text, convert it with jq 'map({(.key // .Key): (.value // .Value // "" | @base64d)}) | add'`,
  ],
  [/^\[\[?[A-Za-z_][\w. /-]*\]\]?[ \t]*[\r\n]+\s*[^\s=]+ *=/, 'TOML or an INI file', 'convert it to YAML or JSON'],
  [/^```/, 'a code block of Markdown', 'remove the lines with ```'],
  [
    ASSIGNMENT,
    'lines of the form KEY=VALUE',
    'write each line as KEY: VALUE; if "=" is part of a key, put that key in quotes',
  ],
];

/**
 * Input of an unknown kind counts as an export, whose reader refuses it at the first line.
 * @param head the first `HEAD_BYTES` of the input or more, in UTF-8
 * @throws OperationError `invalid-export` for a kind of file that is known, but cannot be imported
 */
export function kindOf(head: Buffer, fileName: string): 'export' | 'dump' | Syntax {
  refuseBinaryFile(head);
  const text = head.toString('utf8', 0, HEAD_BYTES);
  if (isWideText(text)) throw invalidInput(WIDE_TEXT, 'save the file as UTF-8');
  const start = text.trimStart();
  if (start === '' || EXPORT.test(start)) return 'export';
  if (DUMP.test(start)) return 'dump';
  refuseLateStart(text);
  const content = start.replace(YAML_PREAMBLE, '');
  const [, what, hint] = OTHER_FILES.find(([pattern]) => pattern.test(content)) ?? [];
  if (what !== undefined) throw invalidInput(`the input seems to be ${what}`, `${READABLE_INPUTS}; ${hint}`);
  if (isMeantAsJson(start, content, fileName)) return 'JSON';
  // After long comments, the head may end before the first colon.
  const isCutOff = content !== start && head.length >= HEAD_BYTES && !content.includes('\n');
  return content === '' || isCutOff || YAML_MAPPING.test(content) ? 'YAML' : 'export';
}

/** @param content the text after YAML's comments and directives */
function isMeantAsJson(start: string, content: string, fileName: string): boolean {
  if (/\.ya?ml$/i.test(fileName) || content.startsWith('[')) return false;
  if (/\.json[c5]?$/i.test(fileName) && YAML_MAPPING.test(content) && !PLAIN_KEY.test(content)) return true;
  return JSON_STARTS.some((pattern) => pattern.test(start));
}

function refuseBinaryFile(head: Buffer): void {
  if (startsLikeDatabase(head)) {
    throw invalidInput(
      'the input is a snapshot',
      'use rollback --from=FILE, or import the output of snapshot get FILE PREFIX --prefix -w json',
    );
  }
  // Some other formats begin with letters, and so can a key of a YAML file.
  const format = formatOf(head);
  if (format?.reader || format?.needs) throw invalidInput(`the input is ${format.name}`, 'unpack it first');
}

function refuseLateStart(text: string): void {
  const late = LATE_START.exec(text);
  if (late === null) return;
  const line = text.slice(0, late.index).split('\n').length + 1;
  throw invalidInput(`the input has other text before its JSON, which begins in line ${line}`, 'remove that text');
}
