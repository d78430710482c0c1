/** Makes text from a log safe to show. Logs hold clients' keys, command lines and the values of variables. */
import { maskPasswords } from '../../base/text/passwords.ts';

const MAX_QUOTE_LENGTH = 240;
const HIDDEN = '…';

const SECRETS: readonly (readonly [RegExp, string])[] = [
  // A request names keys, and old releases also print values and passwords.
  [/request "?(?:header|key|put|txn|compare|ID):.*?(?= with result| took |$)/, `request ${HIDDEN}`],
  [/\b(key|value|range_end|password):\\*".*/, `$1:${HIDDEN}`],
  [/(:\/\/)[^\s/]{1,200}@/g, `$1${HIDDEN}@`],
  [/((?:password|passwd|secret|token|credential)[\w-]{0,30}\\?"?(?:=|: ?|":)\s?)(?:"[^"]*"?|\S+)/gi, `$1${HIDDEN}`],
  [/(--[\w-]{0,30}(?:password|secret|token|user)[ =]|Bearer |Basic )\S+/gi, `$1${HIDDEN}`],
  [/"[^"]*"( for (?:flag )?[\w-]{0,40}(?:password|secret|token))/gi, `${HIDDEN}$1`],
  // Tokens of discovery services, of k3s and of JWT. Member IDs are shorter.
  [/\b[\da-f]{32,}\b|\bK10\S{20,}|\beyJ[\w.-]{20,}|-----BEGIN.*/g, HIDDEN],
];

/** Returns one short line without secrets and control characters. */
export function quoteLine(text: string, maxLength: number = MAX_QUOTE_LENGTH): string {
  // A password cannot be recognised once the line has been shortened.
  let safe = maskPasswords(text.replace(/[\p{C}\s]+/gu, ' ').trim());
  for (const [pattern, replacement] of SECRETS) safe = safe.replace(pattern, replacement);
  // Go puts the cause at the end of an error, so the middle is dropped.
  const half = Math.floor(maxLength / 2);
  if (safe.length > maxLength) safe = `${safe.slice(0, half - 1)}${HIDDEN}${safe.slice(-half)}`;
  // The copy lets the engine free the large string that this text was cut from.
  return Buffer.from(safe).toString();
}

/** Like `quoteLine`, for the value of one of etcd's settings. */
export const quoteValue = (flag: string, value: string): string =>
  /password|passwd|secret|token|credential|user/i.test(flag) ? HIDDEN : quoteLine(value.slice(0, 4000));
