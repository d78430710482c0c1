/** Decisions about a value as the text of a file. */
import { rawText, utf8DecodeStrict, withoutByteOrderMark } from '../../../base/index.ts';
import { parseJson } from '../../../base/text/parse-json.ts';

/** Control characters that text files do not have. Tabs, line breaks, form feeds and escapes occur in text. */
// oxlint-disable-next-line no-control-regex -- the control characters are what is searched for
const BINARY = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;

export function isText(value: Uint8Array): boolean {
  const text = utf8DecodeStrict(value);
  return text !== undefined && !BINARY.test(text);
}

const withoutBom = (value: Uint8Array): string => withoutByteOrderMark(rawText(value));

/** Returns why a value is not valid JSON, or undefined if it is valid. */
export function jsonProblem(value: Uint8Array): string | undefined {
  try {
    JSON.parse(withoutBom(value));
    return undefined;
  } catch {
    return `the value is no longer valid JSON${faultyLine(withoutBom(value))}`;
  }
}

/** The message of JSON.parse may quote a secret, and has no position in the standalone build. So our parser finds the line. */
function faultyLine(text: string): string {
  try {
    parseJson(text);
    return '';
  } catch (error) {
    return ` (line ${/in line (\d+)/.exec(String(error))?.[1] ?? 1})`;
  }
}

/** A number or a word such as `true` is valid JSON too, but more likely a plain setting. */
export const isJson = (value: Uint8Array): boolean =>
  /^\s*[[{"]/.test(withoutBom(value)) && jsonProblem(value) === undefined;

/** These extensions only select an editor's syntax. Others, such as `.gz` or `.gpg`, make editors convert the file. */
const KNOWN_EXTENSION = /\.(json|ya?ml|toml|xml|html|ini|conf|cfg|properties|env|md|pem|sql|lua|sh|txt)$/i;

function extensionOf(value: Uint8Array): string {
  const text = withoutBom(value);
  if (isJson(value)) return '.json';
  if (/^\s*<[?!a-z]/i.test(text)) return '.xml';
  if (text.startsWith('-----BEGIN ')) return '.pem';
  return /^(---|[\w.-]+:( .*)?)\r?$/m.test(text) ? '.yaml' : '.txt';
}

/** Names the file after the last level of the key, with the characters that are safe in every shell and file system. */
export function fileNameFor(key: Uint8Array, value: Uint8Array): string {
  const level = rawText(key).split('/').findLast(Boolean) ?? '';
  const name = `etcd-${level.slice(-60).replaceAll(/[^\w.-]/g, '_')}`;
  return KNOWN_EXTENSION.test(name) ? name : name + extensionOf(value);
}

const [LINE_FEED, CARRIAGE_RETURN] = [0x0a, 0x0d];

function withoutFinalLineBreak(bytes: Uint8Array, keepsCarriageReturn = false): Uint8Array {
  if (bytes.at(-1) !== LINE_FEED) return bytes;
  return bytes.subarray(0, bytes.at(-2) === CARRIAGE_RETURN && !keepsCarriageReturn ? -2 : -1);
}

/** Removes the line break that an editor adds at the end of a file, unless the original value ended with a line break. */
export const editedValue = (original: Uint8Array, saved: Uint8Array): Uint8Array =>
  original.at(-1) === LINE_FEED ? saved : withoutFinalLineBreak(saved, original.at(-1) === CARRIAGE_RETURN);

/** Some editors leave a line break in a file whose lines were all deleted. */
export const isEmptied = (saved: Uint8Array): boolean => withoutFinalLineBreak(saved).length === 0;
