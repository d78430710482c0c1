/** Turns bytes into lines of plain text. It never fails, because a log may be cut or mixed with other bytes anywhere. */
import { StringDecoder } from 'node:string_decoder';
import { asUtf8 } from '../../base/text/saved-stream.ts';

/** The rest of a longer line is dropped. etcd writes the message and the error at the beginning of a line. */
export const MAX_LINE_LENGTH = 64 * 1024;
/** Text is decoded in parts of this size, so that a large chunk does not become one large string. */
const PART_BYTES = 64 * 1024;

/** Calls `onLine` for each line of UTF-8 or UTF-16 text. A line ends with LF, CRLF or CR. */
export async function eachLine(input: AsyncIterable<Uint8Array>, onLine: (line: string) => void): Promise<void> {
  const decoder = new StringDecoder();
  let rest = '';
  let endedWithReturn = false;
  for await (const chunk of asUtf8(input)) {
    for (let at = 0; at < chunk.length; at += PART_BYTES) {
      const text = decoder.write(chunk.subarray(at, at + PART_BYTES));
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
