/** Turns bytes into lines of plain text. It never fails, because a log may be cut or mixed with other bytes anywhere. */
import { StringDecoder } from 'node:string_decoder';
import { peek } from '../../base/index.ts';

/** The rest of a longer line is dropped. etcd writes the message and the error at the beginning of a line. */
export const MAX_LINE_LENGTH = 64 * 1024;
/** Text is decoded in parts of this size, so that a large chunk does not become one large string. */
const PART_BYTES = 64 * 1024;

/** Calls `onLine` for each line of UTF-8 or UTF-16 text. A line ends with LF, CRLF or CR. */
export async function eachLine(input: AsyncIterable<Uint8Array>, onLine: (line: string) => void): Promise<void> {
  const { head, chunks } = await peek(input, 2);
  const decode = decoderFor(head);
  let rest = '';
  let endedWithReturn = false;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += PART_BYTES) {
      const text = decode(chunk.subarray(at, at + PART_BYTES));
      if (text === '') continue;
      const fresh: string = endedWithReturn && text.startsWith('\n') ? text.slice(1) : text;
      endedWithReturn = text.endsWith('\r');
      const lines = fresh.includes('\r') ? fresh.split(/\r\n?|\n/) : fresh.split('\n');
      lines[0] = rest.length < MAX_LINE_LENGTH ? (rest + lines[0]).slice(0, MAX_LINE_LENGTH) : rest;
      rest = lines.pop() ?? '';
      for (const line of lines) onLine(line);
    }
  }
  if (rest !== '') onLine(rest);
}

/** UTF-16 has a byte order mark, or a zero byte in its first character. */
function decoderFor([first, second]: Buffer): (bytes: Uint8Array) => string {
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const decoder = new StringDecoder(isLittleEndian || isBigEndian ? 'utf16le' : 'utf8');
  if (!isBigEndian) return (bytes) => decoder.write(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  let odd = Buffer.alloc(0);
  return (bytes) => {
    const all = Buffer.concat([odd, bytes]);
    const whole = all.subarray(0, all.length - (all.length % 2));
    odd = all.subarray(whole.length);
    return decoder.write(whole.swap16());
  };
}
