import { peek } from '../input/peek.ts';
import { decode, textDecoderFor } from './saved-text.ts';

const UTF8_MARK = Buffer.from('\ufeff');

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
