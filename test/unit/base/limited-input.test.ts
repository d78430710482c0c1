import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { readLimited } from '../../../src/base/index.ts';
import { peek } from '../../../src/base/input/peek.ts';
import { LineSplitter } from '../../../src/base/input/line-splitter.ts';
import { Spool } from '../../../src/base/files/spool.ts';
import { TemporarySpace } from '../../../src/base/files/temporary-space.ts';
import { LineReader } from '../../../src/cli/io/input.ts';
import { parseEncryptionConfig } from '../../../src/ecosystem/kubernetes/index.ts';
import { readInput } from '../../../src/operations/export-import/index.ts';

const limit = { name: 'the input', maxBytes: 4 };

async function* stream(...texts: string[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield Buffer.from(text);
}

async function entriesOf(chunks: readonly Uint8Array[]) {
  const entries = [];
  for await (const batch of readInput(Readable.from(chunks), { maxRequestBytes: 0 })) entries.push(...batch);
  return entries;
}

describe('a limit', () => {
  it('an input limit applies to the total size of all chunks of a stream', async () => {
    expect(await readLimited(stream('ab', 'cd'), limit)).toHaveLength(4);
    await expect(readLimited(stream('ab', 'cd', 'e'), limit)).rejects.toThrow('the input is larger than 4 bytes');
  });

  it('the limit on line length applies to each line separately, even to a line that is still incomplete', () => {
    const splitter = new LineSplitter(limit);
    const push = (text: string): string[] => [...splitter.push(Buffer.from(text))].map(String);
    expect([push('ab'), push('cd\nefgh\nijkl')]).toEqual([[], ['abcd', 'efgh']]);
    expect(() => push('m')).toThrow('larger than 4 bytes');
  });

  it('a limit on the number of lines allows exactly that many lines', async () => {
    const lines = new LineReader(stream('a\nb\nc\n'), limit, 2);
    expect([await lines.next(), await lines.next()]).toEqual(['a', 'b']);
    await expect(lines.next()).rejects.toThrow('more than 2 lines');
  });

  it('if a Spool cannot write its temporary file, it buffers in memory and throws at its memory limit', () => {
    const spool = new Spool({ space: new TemporarySpace('/dev/null/missing'), memoryBytes: 1, maxMemoryBytes: 4 });
    spool.push(Buffer.alloc(4));
    expect(() => spool.push(Buffer.alloc(1))).toThrow('(TMPDIR) is larger than 4 bytes');
  });

  it('an export may have up to 100,000 consecutive empty lines', async () => {
    const read = (count: number) => entriesOf([Buffer.from(`{"etcdctl":1}\n${'\n'.repeat(count)}{"end":0}`)]);
    expect(await read(100_000)).toEqual([]);
    await expect(read(100_001)).rejects.toThrow('more than 100000 empty lines');
  });

  it('the size limit of an EncryptionConfiguration includes expanded YAML aliases', async () => {
    const list = (first: string, alias: string, count: number) => `[${first}${`, ${alias}`.repeat(count - 1)}]`;
    const parse = (count: number) => {
      const resources = list(`&r {providers: ${list('&p {identity: {}}', '*p', 100)}}`, '*r', count);
      return parseEncryptionConfig(Buffer.from(`kind: EncryptionConfiguration\nresources: ${resources}`));
    };
    expect(await parse(100)).toMatchObject({ keys: [] });
    await expect(parse(101)).rejects.toThrow('more than 10000 providers and keys');
  });
});

it.each([[[]], [['a']], [['a', 'bc', 'd']]])(
  'peeking at the start of the stream %j does not consume any of it',
  async (texts: string[]) => {
    const { head, chunks } = await peek(stream(...texts), 2);
    expect(String(head)).toBe(texts.slice(0, 2).join(''));
    expect(String(Buffer.from(await readLimited(chunks, limit)))).toBe(texts.join(''));
  },
);

it.each(['le', 'be'])('an export in UTF-16%s is read correctly however it is split into chunks', async (order) => {
  const bytes = Buffer.from('\ufeff{"etcdctl":1}\r\n{"key":"😀","value":"é"}\r\n{"end":1}\r\n', 'utf16le');
  const chunks = Array.from(order === 'be' ? bytes.swap16() : bytes, (byte) => Uint8Array.of(byte));
  expect((await entriesOf(chunks)).map(({ key, value }) => String(Buffer.concat([key, value])))).toEqual(['😀é']);
});
