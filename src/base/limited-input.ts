/** Reads input from users up to a limit, which is checked while reading. docs/reference/limits.md lists the limits. */
import { openSync, readSync } from 'node:fs';
import { concatBytes } from './bytes.ts';
import { closing } from './files/system-files.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const GIB = 1024 * MIB;

export interface InputLimit {
  /** How the error message names the input, such as "the password". */
  readonly name: string;
  readonly maxBytes: number;
}

export const inputLimits = {
  value: { name: 'the value on stdin', maxBytes: 16 * MIB },
  transaction: { name: 'the transaction', maxBytes: 16 * MIB },
  watchLine: { name: 'a watch request line', maxBytes: 4 * MIB },
  password: { name: 'the password', maxBytes: 64 * KIB },
  answer: { name: 'the answer', maxBytes: 64 * KIB },
  pastedText: { name: 'the text', maxBytes: 64 * KIB },
  tlsFile: { name: 'the file', maxBytes: 4 * MIB },
  revocationList: { name: 'the file', maxBytes: 16 * MIB },
  configFile: { name: 'the file', maxBytes: MIB },
  expandedVariables: { name: 'the text of the expanded variables', maxBytes: MIB },
  kubectlOutput: { name: 'the output', maxBytes: 64 * MIB },
  systemToolOutput: { name: 'the output', maxBytes: 32 * MIB },
  logEnd: { name: 'the end of a log', maxBytes: 4 * MIB },
  program: { name: "etcd's program", maxBytes: 64 * MIB },
  exportHeader: { name: 'the first line', maxBytes: MIB },
  exportLine: { name: 'the line', maxBytes: 32 * MIB },
  dumpHeader: { name: 'the text around the keys', maxBytes: MIB },
  export: { name: 'the export', maxBytes: 64 * GIB },
  unpacked: { name: 'the unpacked content', maxBytes: 64 * GIB },
  log: { name: 'the log', maxBytes: 4 * GIB },
  testData: { name: 'the file', maxBytes: 64 * MIB },
  testSnapshot: { name: 'the snapshot', maxBytes: 2 * GIB },
} as const satisfies Record<string, InputLimit>;

/** Returns a copy of an input limit that allows at least `bytes` bytes. */
export const atLeast = ({ name, maxBytes }: InputLimit, bytes: number): InputLimit => ({
  name,
  maxBytes: Math.max(maxBytes, bytes),
});

export class InputLimitError extends Error {
  override readonly name = 'InputLimitError';

  /** @param path the file, if the caller's own message does not name it */
  constructor({ name, maxBytes }: InputLimit, path?: string) {
    super(`${path === undefined ? '' : `read ${path}: `}${name} is larger than ${formatLimit(maxBytes)}`);
  }
}

function formatLimit(bytes: number): string {
  if (bytes % GIB === 0) return `${bytes / GIB} GiB`;
  if (bytes % MIB === 0) return `${bytes / MIB} MiB`;
  return bytes % KIB === 0 ? `${bytes / KIB} KiB` : `${bytes} bytes`;
}

/** @throws InputLimitError */
export function checkLimit(bytes: number, limit: InputLimit, path?: string): void {
  if (bytes > limit.maxBytes) throw new InputLimitError(limit, path);
}

/**
 * Yields the chunks of a stream.
 * @throws InputLimitError as soon as a chunk takes the total size over `limit`. That chunk is not yielded.
 */
export async function* limited(
  input: AsyncIterable<Uint8Array>,
  limit: InputLimit,
): AsyncGenerator<Uint8Array, undefined> {
  let bytes = 0;
  for await (const chunk of input) {
    bytes += chunk.length;
    checkLimit(bytes, limit);
    yield chunk;
  }
}

/** Reads a stream to its end. @throws InputLimitError */
export async function readLimited(input: AsyncIterable<Uint8Array>, limit: InputLimit): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of limited(input, limit)) chunks.push(chunk);
  return concatBytes(chunks);
}

/**
 * Reads the start of a stream, so that input of the wrong kind can be refused early.
 * @returns `head`, with at least `bytes` bytes unless the stream is shorter, and `chunks`, the whole stream, which the
 * caller must iterate
 */
export async function peek(
  input: AsyncIterable<Uint8Array>,
  bytes: number,
): Promise<{ head: Buffer; chunks: AsyncIterable<Uint8Array> }> {
  const iterator = input[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < bytes) {
    const { value, done } = await iterator.next();
    if (done === true) break;
    head = Buffer.concat([head, value]);
  }
  async function* chunks(): AsyncGenerator<Uint8Array, undefined> {
    try {
      if (head.length > 0) yield head;
      if (head.length >= bytes) yield* { [Symbol.asyncIterator]: () => iterator };
    } finally {
      await iterator.return?.();
    }
  }
  return { head, chunks: chunks() };
}

/**
 * Reads a file, pipe or device to its end.
 * @param descriptor of the file, if it is already open; it stays open
 * @throws InputLimitError that names the path, or Node's error
 */
export function readLimitedFile(path: string, limit: InputLimit, descriptor?: number): Buffer {
  const file = descriptor ?? openSync(path, 'r');
  using _ownFile = descriptor === undefined ? closing(file) : undefined;
  const chunks: Buffer[] = [];
  const buffer = Buffer.allocUnsafe(64 * KIB);
  for (let bytes = 0; ;) {
    const length = readSync(file, buffer, 0, buffer.length, null);
    if (length === 0) return Buffer.concat(chunks);
    bytes += length;
    checkLimit(bytes, limit, path);
    chunks.push(Buffer.from(buffer.subarray(0, length)));
  }
}

/** Splits chunks into lines, and limits the length of each line. The line feed does not count towards that length. */
export class LineSplitter {
  /** The maximum length of a line. The caller may change it from one line to the next. */
  limit: InputLimit;
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(limit: InputLimit) {
    this.limit = limit;
  }

  /** Adds a chunk and yields each line that is now complete, without its line feed. @throws InputLimitError */
  *push(chunk: Uint8Array): Generator<Buffer, undefined> {
    let from = 0;
    for (let end = chunk.indexOf(0x0a); end >= 0; end = chunk.indexOf(0x0a, from)) {
      this.#add(chunk.subarray(from, end));
      from = end + 1;
      yield this.takeRest();
    }
    this.#add(chunk.subarray(from));
  }

  /** Removes and returns the bytes after the last line feed. */
  takeRest(): Buffer {
    const line = Buffer.concat(this.#parts);
    this.#parts = [];
    this.#bytes = 0;
    return line;
  }

  #add(part: Uint8Array): void {
    this.#bytes += part.length;
    checkLimit(this.#bytes, this.limit);
    this.#parts.push(part);
  }
}
