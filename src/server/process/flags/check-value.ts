import { parseBool, parseDuration, parseInt64, parseUint64, quote, TextError } from '../../../base/index.ts';
import { parsePeerUrls } from '../../../base/etcd/peer-urls.ts';
import { ClosedSetError, HintedError } from './hints.ts';
import type { Flag } from './flag.ts';
import { parseGates } from './gates.ts';
import { NumberError } from '../../../base/go/number.ts';

/**
 * Runs `parse` and replaces its error with the message of Go's flag package for a number or duration: "value out of
 * range" or "parse error".
 */
function inFlagWords(parse: () => unknown): void {
  try {
    parse();
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    const isOutOfRange = error instanceof NumberError && error.fault === 'value out of range';
    throw new TextError(isOutOfRange ? 'value out of range' : 'parse error');
  }
}

const MAX_UINT32 = 2n ** 32n - 1n;

/** @throws TextError that says why the value is invalid, without the flag's name */
export function checkValue(flag: Flag, text: string): void {
  if (flag.exceptions?.includes(text) === true) return;
  if (flag.choices !== undefined && !flag.choices.includes(text)) {
    // etcd's message includes the invalid value only for --v2-deprecation.
    const message = flag.name === 'v2-deprecation' ? `invalid value ${quote(text)}` : 'invalid value';
    throw new ClosedSetError(message, flag.choices.filter(Boolean));
  }
  switch (flag.kind) {
    case 'switch':
      return inFlagWords(() => parseBool(text));
    case 'count':
      if (flag.name === 'max-concurrent-streams') return checkUint32(text);
      return inFlagWords(() => parseUint64(text, 0));
    case 'integer':
      return inFlagWords(() => parseInt64(text, 0));
    case 'duration':
      return inFlagWords(() => parseDuration(text));
    case 'urls':
      return checkUrls(text.split(','));
    case 'gates':
      return void parseGates(text);
    case 'text':
    case 'list':
  }
}

function checkUint32(text: string): void {
  if (parseUint64(text, 0) > MAX_UINT32) {
    throw new TextError(`strconv.ParseUint: parsing "${text}": value out of range`);
  }
}

function checkUrls(texts: readonly string[]): void {
  try {
    parsePeerUrls(texts);
  } catch (error) {
    const bare = texts.find((text) => /^[\w.:[\]-]+:\d+$/.test(text));
    if (bare === undefined || !(error instanceof TextError)) throw error;
    throw new HintedError(error.message, `begin the URL with http:// or https://, as in http://${bare}`);
  }
}
