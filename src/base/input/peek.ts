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
