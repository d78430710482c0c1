/** Reads text that a person saved with any editor: UTF-8, or UTF-16 with a byte order mark, which PowerShell writes. */
import { loadEncodings } from './encodings.ts';
import { TextError } from './text-error.ts';

/** No text in UTF-8 has this byte or a higher byte. */
const FIRST_OTHER_BYTE = 0xf5;

/** Returns the decoder for the byte order mark at the start of a text. The decoder removes the mark. */
export function textDecoderFor(head: Uint8Array, fatal = false): InstanceType<typeof TextDecoder> {
  if ((head[0] ?? 0) < FIRST_OTHER_BYTE) return new TextDecoder('utf-8', { fatal });
  const encodings = loadEncodings();
  return new encodings.TextDecoder(encodings.getBOMEncoding(head) ?? 'utf-8', { fatal });
}

/** @throws TextError `the file is not UTF-16LE` */
export function decodeSavedText(bytes: Uint8Array): string {
  const text = decode(textDecoderFor(bytes, true), bytes, false);
  if (isWideText(text)) throw new TextError(WIDE_TEXT);
  return text;
}

/** For text that was decoded with its mark, because its other bytes have to stay as they are. */
export const withoutByteOrderMark = (text: string): string => text.replace(/^\ufeff/, '');

export const WIDE_TEXT = 'the file is not UTF-8: it seems to be UTF-32, or UTF-16 without a byte order mark';

/** Such text is decoded without an error, and would fail later because of characters that nobody can see. */
export const isWideText = (text: string): boolean => /^(?:\0{1,3}[^\0]|[^\0]\0)/.test(text);

/** @throws TextError if the decoder is fatal, and the bytes are invalid */
export function decode(decoder: InstanceType<typeof TextDecoder>, bytes: Uint8Array, stream: boolean): string {
  try {
    return decoder.decode(bytes, { stream });
  } catch (cause) {
    throw new TextError(`the file is not ${decoder.encoding.toUpperCase()}`, { cause });
  }
}
