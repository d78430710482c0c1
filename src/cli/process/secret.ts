import process from 'node:process';
import type { Readable } from 'node:stream';
import { ReadStream } from 'node:tty';
import { checkLimit, inputLimits, rawText, rawTextBytes } from '../../base/index.ts';

/**
 * Prompts on stdout and reads one line from stdin without echo, like etcdctl's password prompts. On
 * a pipe it reads a normal line.
 */
export async function readSecret(prompt: string): Promise<string> {
  process.stdout.write(prompt);
  const input = process.stdin;
  const terminal = input instanceof ReadStream ? input : undefined;
  terminal?.setRawMode(true);
  try {
    return await readLine(input, terminal !== undefined);
  } finally {
    // The stream is not paused: a paused terminal stream would not resume for the next prompt.
    terminal?.setRawMode(false);
    process.stdout.write('\n');
  }
}

const key = { enter: 13, newline: 10, interrupt: 3, endOfFile: 4, backspace: 8, del: 127, killLine: 21 } as const;

async function readLine(input: Readable, isRaw: boolean): Promise<string> {
  let typed: number[] = [];
  for (;;) {
    const chunk = await nextChunk(input);
    if (chunk === undefined) return rawText(Buffer.from(typed));
    for (const [index, byte] of chunk.entries()) {
      if (byte === key.newline || (isRaw && byte === key.enter)) {
        // The rest of the chunk belongs to the next prompt.
        if (index + 1 < chunk.length) input.unshift(chunk.subarray(index + 1));
        return rawText(Buffer.from(typed)).replace(/\r$/, '');
      }
      if (!isRaw) typed.push(byte);
      else if (byte === key.interrupt) process.kill(process.pid, 'SIGINT');
      else if (byte === key.endOfFile) return rawText(Buffer.from(typed));
      else if (byte === key.killLine) typed = [];
      else if (byte === key.backspace || byte === key.del) typed = withoutLastCharacter(typed);
      else typed.push(byte);
      checkLimit(typed.length, inputLimits.password);
    }
  }
}

const withoutLastCharacter = (bytes: readonly number[]): number[] =>
  Array.from(
    rawTextBytes(
      Array.from(rawText(Buffer.from(bytes)))
        .slice(0, -1)
        .join(''),
    ),
  );

function readChunk(input: Readable): Buffer | undefined {
  const chunk: unknown = input.read();
  return Buffer.isBuffer(chunk) ? chunk : undefined;
}

/** Returns the next chunk of a paused stream, or undefined at its end. */
function nextChunk(input: Readable): Promise<Buffer | undefined> {
  const ready = readChunk(input);
  if (ready !== undefined) return Promise.resolve(ready);
  if (input.readableEnded) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const done = (): void => {
      input.removeListener('readable', done).removeListener('end', done).removeListener('error', done);
      resolve(readChunk(input));
    };
    input.on('readable', done).on('end', done).on('error', done);
  });
}
