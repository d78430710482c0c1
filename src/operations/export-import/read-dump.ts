/**
 * Reads a dump: the output of `get --prefix -w json`, which is the same from etcdctl 3.3 to 3.7. Keys and values are
 * base64, and a field that is empty or zero is left out.
 *
 *     {"header":{"revision":7},"kvs":[{"key":"L2E=","mod_revision":7,"value":"MQ==","lease":75}],"count":1}
 */
import { isObject } from '../../base/is-object.ts';
import { type JsonObject, type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import {
  checkLimit,
  type InputLimit,
  InputLimitError,
  inputLimits,
  latin1,
  type Message,
  messageOf,
  quote,
  TextError,
  warning,
} from '../../base/index.ts';
import { type Entry, fromBase64, invalidInput, mayBeRounded } from './format.ts';

const [QUOTE, BACKSLASH, OPEN_BRACE, CLOSE_BRACE, OPEN_BRACKET, CLOSE_BRACKET] = Buffer.from('"\\{}[]');
/** The number of brackets around a key-value pair: the response, and its list `kvs`. */
const PAIR_DEPTH = 2;

const RESPONSE_FIELDS: ReadonlySet<string> = new Set(['header', 'kvs', 'more', 'count']);
const PAIR_FIELDS: ReadonlySet<string> = new Set([
  'key',
  'create_revision',
  'mod_revision',
  'version',
  'value',
  'lease',
]);

/** Base64 that begins with a slash stands for this byte or a higher one, with which no text begins. */
const BASE64_SLASH = 0xfc;

const AGAIN = 'dump the keys again, or use another copy';

/**
 * Yields the keys of a dump as it arrives. If the generator finishes without an error, the dump was complete.
 * @param input UTF-8
 * @param pairLimit the maximum length of the JSON of one key-value pair
 * @throws OperationError `invalid-export`
 */
export async function* readDump(
  input: AsyncIterable<Uint8Array>,
  pairLimit: InputLimit,
  onWarning?: (message: Message) => void,
): AsyncGenerator<readonly Entry[], undefined> {
  const splitter = new PairSplitter({ ...pairLimit, name: 'a key-value pair' });
  let count = 0;
  let hasValues = false;
  let looksDecoded = true;
  try {
    for await (const chunk of input) {
      const entries: Entry[] = [];
      for (const text of splitter.push(chunk)) {
        const pair = parseJson(text);
        const entry = entryOf(pair);
        entries.push(entry);
        looksDecoded &&= (entry.key[0] ?? 0) >= BASE64_SLASH;
        hasValues ||= 'value' in Object(pair);
        count++;
      }
      yield entries;
    }
    if (!splitter.isComplete) throw invalidInput(`the dump was cut short after ${count} keys`, AGAIN);
    checkResponse(parseJson(splitter.rest()), count);
  } catch (error) {
    if (!(error instanceof TextError || error instanceof InputLimitError)) throw error;
    throw invalidInput(`the dump is damaged after ${count} keys: ${messageOf(error)}`, AGAIN);
  }
  if (count > 0 && !hasValues) {
    throw invalidInput(
      'no key of the dump has a value, as in the output of get --keys-only',
      'dump the keys without that flag. If all values are really empty, add "value":"" to one key',
    );
  }
  if (count > 0 && looksDecoded) {
    onWarning?.(warning`all keys of the dump begin with "/" and may be decoded already, but a dump is read as base64`);
  }
}

function checkResponse(response: JsonValue, keys: number): void {
  // jq writes null for a field that the dump leaves out.
  const { more = null, count = null, kvs = null } = fieldsOf(response, RESPONSE_FIELDS);
  if (kvs !== null && (!Array.isArray(kvs) || kvs.length > 0))
    throw new TextError('kvs is not a list of key-value pairs');
  if (more !== null && more !== false) {
    throw invalidInput(
      `the dump has only the first ${keys} keys of its range: it says "more":true`,
      'dump the keys without --limit',
    );
  }
  if (count !== null && integerOf(count, 'count') !== BigInt(keys)) {
    throw invalidInput(
      `the dump has ${keys} keys, and its count says ${integerOf(count, 'count')}`,
      `if keys were filtered out or added on purpose, change it to "count":${keys}`,
    );
  }
}

function entryOf(pair: JsonValue): Entry {
  if ('value_type' in Object(pair))
    throw invalidInput('the values of the dump are decoded', 'dump the keys without --decode');
  const { key: key64, value = '', lease } = fieldsOf(pair, PAIR_FIELDS);
  const key = fromBase64(key64, 'key');
  if (key.length === 0) throw new TextError('the key is empty');
  if (value === null) {
    throw invalidInput(
      `the value of ${quote(key)} is null, which jq writes for an empty value, because a dump leaves that field out`,
      'in the filter of jq, write (.value // "") instead of .value',
    );
  }
  const id = integerOf(lease ?? 0n, 'lease');
  if (BigInt.asIntN(64, id) !== id) throw new TextError('lease is not the ID of a lease');
  return { key, value: fromBase64(value, 'value'), ttl: undefined, lease: id === 0n ? undefined : unrounded(id, key) };
}

function fieldsOf(value: JsonValue, known: ReadonlySet<string>): JsonObject {
  if (!isObject(value)) throw new TextError('an object is missing');
  const unknown = Object.keys(value).find((name) => !known.has(name));
  if (unknown === undefined) return value;
  throw invalidInput(
    `the input is not the output of get: it has the field ${JSON.stringify(unknown)}`,
    'import reads the output of get --prefix -w json',
  );
}

/** etcd's JSON gateway writes 64-bit numbers as strings, and some JSON tools write them with an exponent. */
function integerOf(value: JsonValue, name: string): bigint {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number' && Number.isInteger(value)) return BigInt(value);
  if (typeof value === 'string' && /^-?\d{1,19}$/.test(value)) return BigInt(value);
  throw new TextError(`${name} is not a whole number`);
}

/**
 * jq before 1.7 and JavaScript round a lease ID to floating point. The key of a lock ends with the exact ID, which is
 * needed to recognise the lock.
 */
function unrounded(lease: bigint, key: Uint8Array): bigint {
  if (!mayBeRounded(lease)) return lease;
  const { hex, decimal = '0' } = /\/(?:(?<hex>[\da-f]{14,16})|(?<decimal>\d{17,19}))$/.exec(latin1(key))?.groups ?? {};
  const named = BigInt(hex === undefined ? decimal : `0x${hex}`);
  return Number(named) === Number(lease) ? named : lease;
}

/**
 * Cuts the key-value pairs out of the response's JSON. A dump is a single line, which can be longer than the longest
 * string. This class only follows strings and brackets; `parseJson` checks the pairs and the rest.
 */
class PairSplitter {
  readonly #pairLimit: InputLimit;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  #isInList = false;
  #hasEnded = false;
  /** The last thing in the list of pairs, which tells whether a comma is due. */
  #last: 'start' | 'pair' | 'comma' = 'start';
  #pairParts: Uint8Array[] = [];
  #pairBytes = 0;
  /** The response without its pairs and the commas between them. */
  readonly #rest: number[] = [];

  constructor(pairLimit: InputLimit) {
    this.#pairLimit = pairLimit;
  }

  get isComplete(): boolean {
    return this.#hasEnded;
  }

  rest(): string {
    return Buffer.from(this.#rest).toString().trim();
  }

  /** Yields the text of each pair that the chunk completes. @throws InputLimitError, OperationError */
  *push(chunk: Uint8Array): Generator<string, undefined> {
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at] ?? 0;
      const wasInPair = this.#isInPair();
      this.#follow(byte);
      if (wasInPair === this.#isInPair()) {
        if (!wasInPair) this.#addToRest(byte);
      } else if (wasInPair) {
        this.#addToPair(chunk.subarray(start, at + 1));
        this.#pairBytes = 0;
        if (this.#last === 'pair') throw new TextError('a comma is missing');
        this.#last = 'pair';
        yield Buffer.concat(this.#pairParts.splice(0)).toString();
      } else start = at;
    }
    if (this.#isInPair()) this.#addToPair(chunk.subarray(start));
  }

  #isInPair(): boolean {
    return this.#isInList && this.#depth > PAIR_DEPTH;
  }

  #follow(byte: number): void {
    if (this.#isEscaped) this.#isEscaped = false;
    else if (byte === QUOTE) this.#isInString = !this.#isInString;
    else if (this.#isInString) this.#isEscaped = byte === BACKSLASH;
    else if (byte === OPEN_BRACE || byte === OPEN_BRACKET) this.#open();
    else if (byte === CLOSE_BRACE || byte === CLOSE_BRACKET) {
      if (--this.#depth < PAIR_DEPTH) this.#isInList = false;
      if (this.#depth === 0) this.#hasEnded = true;
    }
  }

  #open(): void {
    if (this.#hasEnded) throw invalidInput('more JSON follows the end of the dump', 'import dumps one after the other');
    if (++this.#depth === PAIR_DEPTH) this.#isInList = Buffer.from(this.#rest.slice(-6)).toString() === '"kvs":';
  }

  #addToPair(part: Uint8Array): void {
    this.#pairParts.push(part);
    checkLimit((this.#pairBytes += part.length), this.#pairLimit);
  }

  #addToRest(byte: number): void {
    const character = String.fromCodePoint(byte);
    const isComma = !this.#isInString && this.#isInList && character === ',';
    if (isComma ? this.#last !== 'pair' : character === ']' && this.#last === 'comma')
      throw new TextError('kvs is not a list of key-value pairs');
    if (isComma) this.#last = 'comma';
    const isSeparator = isComma || (!this.#isInString && ' \t\r\n'.includes(character));
    // Separators count towards the limit of the next pair, so that endless blanks are refused.
    if (isSeparator) checkLimit(++this.#pairBytes, this.#pairLimit);
    else checkLimit(this.#rest.push(byte), inputLimits.dumpHeader);
  }
}
