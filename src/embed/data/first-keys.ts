import { createReadStream } from 'node:fs';
import {
  decodeSavedText,
  inputLimits,
  messageOf,
  peek,
  quote,
  readLimited,
  utf8Encode,
  writeFully,
} from '../../base/index.ts';
import { MemoryFiles } from '../files/memory-files.ts';
import { type ClusterOptions, StartError } from '../options.ts';
import type { KeyAndValue } from './key-space.ts';

/** A database begins with the number of its first page, which is 0, in 8 bytes. No text does. */
const PAGE_NUMBER_BYTES = 8;

/**
 * Returns the keys of the option `data`.
 * @throws StartError that names the file and what is wrong with it
 */
export async function firstKeys(data: NonNullable<ClusterOptions['data']>): Promise<readonly KeyAndValue[]> {
  if (data instanceof Uint8Array) return read(data, 'the snapshot');
  if (typeof data === 'object') return Object.entries(data).map(entryOf);
  let bytes: Uint8Array;
  try {
    bytes = await readDataFile(data);
  } catch (cause) {
    throw new StartError(`data: ${messageOf(cause)}`, { cause });
  }
  return read(bytes, quote(data));
}

const isDatabase = (bytes: Uint8Array): boolean =>
  bytes.length >= PAGE_NUMBER_BYTES && bytes.subarray(0, PAGE_NUMBER_BYTES).every((byte) => !byte);

/** The first bytes decide which limit applies. */
async function readDataFile(path: string): Promise<Uint8Array> {
  const stream: AsyncIterable<Uint8Array> = createReadStream(path);
  const { head, chunks } = await peek(stream, PAGE_NUMBER_BYTES);
  if (!isDatabase(head)) return readLimited(chunks, inputLimits.testData);
  const { checkedSnapshotStream } = await import('../../offline/snapshot/index.ts');
  return readLimited(checkedSnapshotStream(chunks), inputLimits.testSnapshot);
}

async function read(bytes: Uint8Array, name: string): Promise<readonly KeyAndValue[]> {
  try {
    return await (isDatabase(bytes) ? keysOfSnapshot(bytes) : keysOfText(decodeSavedText(bytes)));
  } catch (cause) {
    throw new StartError(`data: cannot read ${name}: ${messageOf(cause)}`, { cause });
  }
}

async function keysOfSnapshot(bytes: Uint8Array): Promise<readonly KeyAndValue[]> {
  const { liveKeys, openDatabase } = await import('../../offline/snapshot/index.ts');
  const files = new MemoryFiles();
  const file = files.open('/db', 'create');
  writeFully(file, bytes, 0);
  file.close();
  const database = openDatabase('/db', files);
  try {
    const entries: KeyAndValue[] = [];
    for await (const found of liveKeys(database)) entries.push({ key: found.key, value: found.read().value });
    return entries;
  } finally {
    database.close();
  }
}

async function keysOfText(text: string): Promise<readonly KeyAndValue[]> {
  return (await import('./yaml-values.ts')).yamlValues(text).map(entryOf);
}

/** Text and bytes are stored as they are, other values as JSON. */
function entryOf([key, value]: readonly [string, unknown]): KeyAndValue {
  if (key === '') throw new StartError('data: a key is empty');
  if (value instanceof Uint8Array) return { key: utf8Encode(key), value };
  return { key: utf8Encode(key), value: utf8Encode(typeof value === 'string' ? value : jsonOf(key, value)) };
}

function jsonOf(key: string, value: unknown): string {
  try {
    // Undefined for values that JSON has no text for, whatever the declaration says.
    const text: string | undefined = JSON.stringify(value);
    if (text !== undefined) return text;
  } catch (cause) {
    throw new StartError(`data: cannot store ${quote(key)} as JSON: ${messageOf(cause)}`, { cause });
  }
  throw new StartError(`data: cannot store ${quote(key)}: a value of type ${typeof value} is not JSON`);
}
