import { quote } from '../go/quote.ts';
import { utf8DecodeStrict } from './utf8.ts';

/** Characters that a terminal interprets: control characters except the newline, and those that set the text direction. */
// oxlint-disable-next-line no-control-regex -- the ranges are \p{Cc} without the newline, and match several times faster
export const unprintable = /[\0-\t\v-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ufeff]/;

/**
 * Formats a key or a name as one line that is safe on a terminal. Ordinary text is unchanged. Text with control
 * characters or invalid UTF-8 is quoted like Go's %q. Applying the function to its own result changes nothing.
 */
export function printable(name: string | Uint8Array): string {
  const text = typeof name === 'string' ? name : utf8DecodeStrict(name);
  return text === undefined || text.includes('\n') || unprintable.test(text) ? quote(name) : text;
}

/** Replaces the control characters of a message with Go's escape sequences. Keeps newlines and tabs. */
export const escapeControls = (text: string): string =>
  text.replace(/[^\t\n -~]/gu, (character) =>
    unprintable.test(character) ? quote(character).slice(1, -1) : character,
  );
