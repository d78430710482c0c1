/**
 * Reads stdin for everything but the browser. `process.stdin` reads ahead and stays at its end after Ctrl-D, so a line
 * is read from a descriptor, byte by byte. The bytes after it belong to the next prompt, or to the next program.
 */
import { constants, fstatSync, openSync, read } from 'node:fs';
import {
  attempt,
  checkLimit,
  codeOf,
  type InputLimit,
  inputLimits,
  rawText,
  rawTextBytes,
  sleep,
} from '../../base/index.ts';
import type { Output } from '../io/io.ts';
import { isTerminal } from './standard-descriptors.ts';

const CHUNK_BYTES = 64 * 1024;
const MAX_POLL_MS = 20;
const key = { enter: 13, newline: 10, interrupt: 3, endOfFile: 4, backspace: 8, del: 127, killLine: 21 } as const;

const reopen = (path: string): number | undefined =>
  attempt(() => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY));

/**
 * A blocked read cannot be cancelled, so a pipe or a terminal is opened again without blocking. Returns undefined for a
 * terminal that only `process.stdin` can read, as on Windows.
 */
function openDescriptor(): number | undefined {
  if (process.platform === 'win32') return isTerminal(0) ? undefined : 0;
  if (isTerminal(0)) return reopen('/proc/self/fd/0') ?? reopen('/dev/tty');
  return (fstatSync(0).isFIFO() ? reopen('/proc/self/fd/0') : undefined) ?? 0;
}

const descriptor = openDescriptor();

/** Returns the number of bytes, 0 at the end of the input, or undefined if no byte has arrived yet. */
async function tryRead(buffer: Buffer): Promise<number | undefined> {
  if (descriptor === undefined) {
    const byte: unknown = process.stdin.read(1);
    return Buffer.isBuffer(byte) ? byte.copy(buffer) : process.stdin.readable ? undefined : 0;
  }
  return new Promise((resolve, reject) => {
    read(descriptor, buffer, 0, buffer.length, null, (error, count) => {
      if (error === null || codeOf(error) === 'EOF') resolve(error ? 0 : count);
      else if (codeOf(error) === 'EAGAIN') resolve(undefined);
      else reject(error);
    });
  });
}

/** Returns no bytes at the end of the input, or if nothing arrives within `waitMs`. */
async function readSome(maxBytes: number, waitMs = Infinity): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(maxBytes);
  const endMs = performance.now() + waitMs;
  for (let pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, MAX_POLL_MS)) {
    const count = await tryRead(buffer);
    if (count !== undefined || performance.now() >= endMs) return buffer.subarray(0, count ?? 0);
    await sleep(pauseMs);
  }
}

/** Yields the rest of the input. */
export async function* readChunks(): AsyncGenerator<Uint8Array, undefined> {
  // The stream waits for a pipe without polling. From a file, Bun's stream would ignore the offset.
  if (!isTerminal(0) && !fstatSync(0).isFile()) yield* process.stdin as AsyncIterable<Uint8Array>;
  else for (let chunk; (chunk = await readSome(CHUNK_BYTES)).length > 0;) yield chunk;
}

/** See `Input.readLine`. @param isRaw the terminal leaves the editing of the line to us */
export async function readLine(limit: InputLimit, waitMs?: number, isRaw = false): Promise<string> {
  let typed: number[] = [];
  while (typed.at(-1) !== key.newline) {
    checkLimit(typed.length, limit);
    const [byte] = await readSome(1, typed.length === 0 ? waitMs : undefined);
    if (byte === undefined || (isRaw && (byte === key.enter || byte === key.endOfFile))) break;
    if (!isRaw) typed.push(byte);
    else if (byte === key.interrupt) process.kill(process.pid, 'SIGINT');
    else if (byte === key.killLine) typed = [];
    else if (byte === key.backspace || byte === key.del) typed = withoutLastCharacter(typed);
    else typed.push(byte);
  }
  if (descriptor === undefined) process.stdin.pause();
  return rawText(Buffer.from(typed));
}

const withoutLastCharacter = (bytes: readonly number[]): number[] =>
  Array.from(rawTextBytes(rawText(Buffer.from(bytes)).replace(/.$/su, '')));

/** See `Input.readSecret`. */
export async function readSecret(prompt: string, output: Output): Promise<string> {
  const terminal = isTerminal(0) ? process.stdin.setRawMode(true) : undefined;
  try {
    output.write(prompt);
    return (await readLine(inputLimits.password, undefined, terminal !== undefined)).replace(/\r?\n$/, '');
  } finally {
    terminal?.setRawMode(false);
    output.write('\n');
  }
}
