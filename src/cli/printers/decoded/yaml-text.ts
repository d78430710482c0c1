import { formatJson, type JsonInput } from '../../../base/go/json.ts';
import { rememberingNames } from '../../../base/text/remembered-names.ts';
import { Sign } from '../../../base/text/signs.ts';
import { TextBuilder } from '../../../base/text/text-builder.ts';
import { readsAsOtherType } from '../yaml-quoting.ts';

/**
 * Writes a JSON value as a YAML document in kubectl's style: lists are not indented, and multi-line strings are literal
 * blocks. js-yaml is ten times slower, which matters for a hundred thousand objects.
 */
export function yamlText(value: JsonInput): string {
  return isBlock(value) ? TextBuilder.build((yaml) => addBlock(yaml, value, 0)) : `${scalar(value, 0)}\n`;
}

/** Without a question mark before it, a key of YAML may have at most 1024 characters. */
const MAX_SIMPLE_KEY = 1000;

/**
 * Writes one member of a flat map. It quotes more than `yamlText`, because `import` refuses text that seems to be a
 * comment, a line `KEY=VALUE` or a piece of JSON.
 * @param isLast editors trim the empty lines at the end of a file, so these lines are not written as a block there
 */
export function yamlEntry(key: string, value: string, isLast = false): string {
  const name = /^[\w./-]+$/.test(key) && isPlain(key) ? key : quoted(key);
  const needsQuotes = value.includes('\n') ? isLast && value.endsWith('\n\n') : value.endsWith(',') || !isPlain(value);
  const text = needsQuotes ? plainlyQuoted(value) : stringText(value, 0);
  return `${name.length > MAX_SIMPLE_KEY ? `? ${name}\n` : name}: ${text}\n`;
}

/** Bytes that are written with the tag `!!binary`. Other bytes become a string in base64, as in JSON. */
export class YamlBinary extends Uint8Array {}

type Collection = readonly JsonInput[] | { readonly [name: string]: JsonInput | undefined };

/** Array.isArray does not narrow a readonly array. */
const isList = (value: Collection): value is readonly JsonInput[] => Array.isArray(value);

/** Whether a value is written as a block on separate lines. Only non-empty lists and objects are. */
function isBlock(value: JsonInput | undefined): value is Collection {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  if (isList(value)) return value.length > 0;
  for (const name in value) if (Object.hasOwn(value, name)) return true;
  return false;
}

/** Deeper values are written as JSON. Each line repeats the indentation, so a megabyte could become a gigabyte. */
const MAX_INDENT = 100;

/**
 * @param indent the number of spaces before each line
 * @param firstIndent is 0 if the first line continues after the dash of a list's item
 */
function addBlock(yaml: TextBuilder, value: Collection, indent: number, firstIndent = indent): void {
  if (indent >= MAX_INDENT) return yaml.add(`${' '.repeat(firstIndent)}${escaped(formatJson(value))}\n`);
  let nextIndent = firstIndent;
  if (isList(value)) {
    for (const item of value) {
      yaml.addSpaces(nextIndent);
      nextIndent = indent;
      yaml.add('- ');
      if (isBlock(item)) addBlock(yaml, item, indent + 2, 0);
      else addScalarLine(yaml, item, indent);
    }
    return;
  }
  for (const name of Object.keys(value)) {
    const member = value[name];
    if (member === undefined) continue;
    yaml.addSpaces(nextIndent);
    nextIndent = indent;
    yaml.add(labelOf(name));
    if (isBlock(member)) {
      yaml.addSign(Sign.Newline);
      addBlock(yaml, member, isList(member) ? indent : indent + 2);
    } else {
      yaml.addSign(Sign.Space);
      addScalarLine(yaml, member, indent);
    }
  }
}

function addScalarLine(yaml: TextBuilder, value: JsonInput, indent: number): void {
  yaml.add(scalar(value, indent));
  yaml.addSign(Sign.Newline);
}

const labelOf = rememberingNames((name) => `${isPlain(name) ? name : quoted(name)}:`);

/** @param indent the indentation of the line on which the value begins */
function scalar(value: JsonInput, indent: number): string {
  if (typeof value === 'string') return stringText(value, indent);
  if (value instanceof YamlBinary) return `!!binary ${value.toBase64()}`;
  if (value instanceof Uint8Array) return stringText(value.toBase64(), indent);
  if (typeof value === 'object' && value !== null) return isList(value) ? '[]' : '{}';
  return String(value);
}

function stringText(text: string, indent: number): string {
  if (isPlain(text)) return text;
  if (!text.includes('\n') || !isLiteral(text)) return quoted(text);
  const newline = `\n${' '.repeat(indent + 2)}`;
  const end = /(?<!\n)\n+$/.exec(text)?.[0] ?? '';
  const lines = text.slice(0, text.length - end.length).replace(/\n(?!\n)/g, newline);
  const chomping = end === '' ? '-' : end === '\n' ? '' : '+';
  return `|${chomping}${newline}${lines}${end.slice(1)}`;
}

/** This pattern and `isLiteral` search for an offending character, because a repeated group needs stack for each one. */
const notWords = /^(?![A-Za-z_/])|[^\w./@%+=,()~*: -]|:(?!\S)| (?![\w./(-])/;
/**
 * Matches strings that start with a digit but need no quotes: quantities (`100m`), addresses and versions
 * (`10.1.2.3/24`), and UIDs.
 */
const numberedWords =
  /^\d+(?:\.\d+)?(?:m|[kKMGT]i?)$|^\d+(?:\.\d+){2,}(?:\/\d+)?$|^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;

/** Whether a string can safely be written without quotes. In case of doubt it is quoted. */
const isPlain = (text: string): boolean =>
  (!notWords.test(text) || numberedWords.test(text)) && !readsAsOtherType(text);

/**
 * Whether a string can be written as a literal block: all characters are printable, with no leading or trailing white
 * space that a reader could misread.
 */
const isLiteral = (text: string): boolean =>
  !/^(?!\S)|(?!\n)[\p{Cc}\p{Cs}\p{Cn}\u2028\u2029\ufeff]/u.test(text) && !/[ \t]\n|[ \t]$/.test(text);

const quoted = (text: string): string => escaped(JSON.stringify(text));

/** Takes single quotes if they need fewer escapes, as for JSON. They have no escapes for control characters. */
function plainlyQuoted(text: string): string {
  const [single, double] = [`'${text.replaceAll("'", "''")}'`, quoted(text)];
  return single.length < double.length && !/[\p{C}\u2028\u2029]/u.test(text) ? single : double;
}

/** YAML accepts JSON, but requires some additional characters to be escaped. */
const escaped = (json: string): string =>
  json.replace(
    /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
