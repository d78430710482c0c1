import { formatJson, type JsonInput } from '../../../base/go/json.ts';
import { readsAsOtherType } from '../yaml-quoting.ts';

/**
 * Writes a JSON value as a YAML document in kubectl's style: lists are not indented, and multi-line strings are literal
 * blocks. js-yaml is ten times slower, which matters for a hundred thousand objects.
 */
export function yamlText(value: JsonInput): string {
  return isBlock(value) ? block(value, '') : `${scalar(value, '')}\n`;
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
  const text = needsQuotes ? plainlyQuoted(value) : stringText(value, '');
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

/** @param firstIndent is empty if the first line continues after the dash of a list's item */
function block(value: Collection, indent: string, firstIndent = indent): string {
  if (indent.length >= MAX_INDENT) return `${firstIndent}${escaped(formatJson(value))}\n`;
  const deeper = `${indent}  `;
  let text = '';
  if (isList(value)) {
    for (const item of value) {
      text += `${text === '' ? firstIndent : indent}- ${isBlock(item) ? block(item, deeper, '') : `${scalar(item, indent)}\n`}`;
    }
    return text;
  }
  for (const name of Object.keys(value)) {
    const member = value[name];
    if (member === undefined) continue;
    text += `${text === '' ? firstIndent : indent}${nameText(name)}:`;
    text += isBlock(member) ? `\n${block(member, isList(member) ? indent : deeper)}` : ` ${scalar(member, indent)}\n`;
  }
  return text;
}

/** The few names of fields appear in every object. */
const nameTexts = new Map<string, string>();
const MAX_KNOWN_NAMES = 2000;

function nameText(name: string): string {
  const known = nameTexts.get(name);
  if (known !== undefined) return known;
  const text = isPlain(name) ? name : quoted(name);
  if (nameTexts.size < MAX_KNOWN_NAMES) nameTexts.set(name, text);
  return text;
}

/** @param indent the indentation of the line on which the value begins */
function scalar(value: JsonInput, indent: string): string {
  if (typeof value === 'string') return stringText(value, indent);
  if (value instanceof YamlBinary) return `!!binary ${value.toBase64()}`;
  if (value instanceof Uint8Array) return stringText(value.toBase64(), indent);
  if (typeof value === 'object' && value !== null) return isList(value) ? '[]' : '{}';
  return String(value);
}

function stringText(text: string, indent: string): string {
  if (isPlain(text)) return text;
  if (!text.includes('\n') || !isLiteral(text)) return quoted(text);
  const end = /(?<!\n)\n+$/.exec(text)?.[0] ?? '';
  const lines = text.slice(0, text.length - end.length).replace(/\n(?!\n)/g, `\n${indent}  `);
  const chomping = end === '' ? '-' : end === '\n' ? '' : '+';
  return `|${chomping}\n${indent}  ${lines}${end.slice(1)}`;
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
