/** Reads text that a person saved with any editor: UTF-8, or UTF-16 with a byte order mark, which PowerShell writes. */
import { loadEncodings } from './encodings.ts';
import { peek } from '../input/peek.ts';
import { TextError } from './text-error.ts';

const UTF8_MARK = Buffer.from('\ufeff');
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

/**
 * Converts a stream in UTF-16 to UTF-8, and removes the byte order mark. Other input keeps its bytes.
 * @throws TextError for invalid UTF-16, if `fatal` is set
 */
export async function* asUtf8(input: AsyncIterable<Uint8Array>, fatal = false): AsyncGenerator<Uint8Array, undefined> {
  // A person may type a single byte and wait for a prompt, so only the beginning of a mark is a reason to wait for more.
  const first = await peek(input, 1);
  if ((first.head[0] ?? 0) < UTF8_MARK.readUInt8()) return yield* first.chunks;
  const { head, chunks } = await peek(first.chunks, UTF8_MARK.length);
  const decoder = textDecoderFor(head, fatal);
  if (decoder.encoding !== 'utf-8') {
    for await (const chunk of chunks) yield Buffer.from(decode(decoder, chunk, true));
    yield Buffer.from(decode(decoder, new Uint8Array(), false));
    return undefined;
  }
  let markBytes = head.indexOf(UTF8_MARK) === 0 ? UTF8_MARK.length : 0;
  for await (const chunk of chunks) {
    yield chunk.subarray(markBytes);
    markBytes = 0;
  }
  return undefined;
}

function decode(decoder: InstanceType<typeof TextDecoder>, bytes: Uint8Array, stream: boolean): string {
  try {
    return decoder.decode(bytes, { stream });
  } catch (cause) {
    throw new TextError(`the file is not ${decoder.encoding.toUpperCase()}`, { cause });
  }
}
