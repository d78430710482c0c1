import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import { nodeFiles } from '../../base/files/node-files.ts';
import {
  checkLimit,
  hasPrefix,
  inputLimits,
  limited,
  messageOf,
  quote,
  rawTextBytes,
  statIfPermitted,
  utf8Encode,
} from '../../base/index.ts';
import { peek } from '../../base/input/peek.ts';
import { memorySpool, type Spool } from '../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../base/files/spooled-list.ts';
import { List } from '../../base/collections/list.ts';
import { findMember, withKeysOf } from '../../offline/rescue/open-keys.ts';
import {
  formatOf,
  type KeyFile,
  liveKeys,
  type SnapshotSource,
  statedSize,
  untilAborted,
  withDatabase,
} from '../../offline/snapshot/index.ts';
import {
  childKey,
  isLockKey,
  type Prefixes,
  prefixesOf,
  readInput,
  renamedKey,
  requireSelected,
  requireUniqueKeys,
} from '../../operations/export-import/index.ts';
import { Renaming } from '../../operations/keys/index.ts';
import { type ClusterOptions, StartError } from '../options.ts';
import type { KeyAndValue } from './key-space.ts';

/** A database shows in these bytes, even if its first page is damaged. */
const HEAD_BYTES = 65 * 1024;
/** A member that is stopping releases its database within this time. */
const LOCK_TIMEOUT_MS = 1000;
/** A database file begins with 8 zero bytes (the number of its first page). A text file never does. */
const PAGE_NUMBER_BYTES = 8;

const SECRETS = utf8Encode('/registry/secrets/');

export type Mapping = Pick<ClusterOptions, 'flatten' | 'fromPrefix' | 'toPrefix'>;

interface Reading extends Mapping, Pick<ClusterOptions, 'maxRequestBytes'> {
  readonly signal?: AbortSignal | undefined;
  readonly identity?: KeyFile | undefined;
  /** Undefined if the caller has no such option. */
  readonly allowPartialNames?: boolean | undefined;
  /** Holds the keys of a snapshot, and must stay open while they are used. By default they are kept in memory. */
  readonly spool?: Spool;
}

export interface FirstKeys {
  readonly entries: List<KeyAndValue>;
  /** Whether the keys may be the secrets of a real cluster: those of a snapshot or a data directory, or Kubernetes' Secrets. */
  readonly isPrivate: boolean;
}

/**
 * Returns the keys of the option `data`. The keys of locks and elections are left out: without their leases, they would
 * stay held forever.
 * @throws StartError that names the file and what is wrong with it
 */
export async function firstKeys(data: NonNullable<ClusterOptions['data']>, options: Reading = {}): Promise<FirstKeys> {
  const found = await keysOf(data, options);
  const { fromPrefix, toPrefix } = prefixesOf(options);
  if (fromPrefix === '' && toPrefix === '') return found;
  const prefixes = { fromPrefix: rawTextBytes(fromPrefix), toPrefix: rawTextBytes(toPrefix) };
  try {
    const entries = found.entries
      .filter(({ key }) => renamedKey(key, prefixes) !== undefined)
      .map(({ key, value }) => ({ key: renamedKey(key, prefixes) ?? key, value }));
    requireSelected(entries.length, prefixes);
    if (toPrefix !== fromPrefix && !options.allowPartialNames) requireWholeNames(found.entries, prefixes, options);
    return { ...found, entries };
  } catch (cause) {
    throw new StartError(`data: ${messageOf(cause)}`, { cause });
  }
}

/** `import` refuses such a renaming, so the application would be tested with keys that no cluster gets. */
function requireWholeNames(entries: List<KeyAndValue>, { fromPrefix, toPrefix }: Prefixes, options: Reading): void {
  const renaming = new Renaming(fromPrefix, toPrefix);
  for (const { key } of entries) if (hasPrefix(key, fromPrefix)) renaming.add(key);
  const doubt = renaming.doubt(['the old prefix', 'the new prefix']);
  const withSlashes = `end ${fromPrefix.length > 0 ? 'both prefixes' : 'the new prefix'} with a slash`;
  const asTyped = options.allowPartialNames === false ? ', or add --allow-partial-names' : '';
  if (doubt?.isSerious) throw new Error(`${doubt.lines[0]}: ${doubt.fix ?? withSlashes}${asTyped}`);
}

async function keysOf(data: NonNullable<ClusterOptions['data']>, options: Reading): Promise<FirstKeys> {
  if (data instanceof Uint8Array) return read(Readable.from([data]), undefined, options);
  if (typeof data === 'string') {
    const member = await findMember(nodeFiles, data).catch(() => undefined);
    if (member === undefined && statIfPermitted(nodeFiles, data)?.kind === 'directory')
      throw new StartError(`data: cannot read ${quote(data)}: it is a folder without a member's database`);
    // A stream that is never read would have no listener for its error.
    options.signal?.throwIfAborted();
    return read(createReadStream(member?.database ?? data), data, options);
  }
  const entries = options.flatten ? flattened(data) : Object.entries(data).map(entryOf);
  return { entries: List.of(entries), isPrivate: false };
}

function flattened(data: object): readonly KeyAndValue[] {
  const leavesOf = (parent: string, node: object): (readonly [string, unknown])[] =>
    Object.entries(node).flatMap(([name, value]) =>
      hasMembers(value) ? leavesOf(childKey(parent, name), value) : [[childKey(parent, name), value] as const],
    );
  try {
    const entries = leavesOf('', data).map(entryOf);
    requireUniqueKeys(entries);
    return entries;
  } catch (cause) {
    throw cause instanceof StartError
      ? cause
      : new StartError(`data: cannot flatten it: ${messageOf(cause)}`, { cause });
  }
}

const hasMembers = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !(value instanceof Uint8Array) && Object.keys(value).length > 0;

const isDatabase = (bytes: Uint8Array): boolean =>
  bytes.length >= PAGE_NUMBER_BYTES && bytes.subarray(0, PAGE_NUMBER_BYTES).every((byte) => !byte);

/** Reads the keys from a snapshot, or from any input of `import`. The first bytes show which format the input has. */
async function read(input: Readable, path: string | undefined, options: Reading): Promise<FirstKeys> {
  const { head, chunks } = await peek(untilAborted(input, options.signal), HEAD_BYTES).catch((cause: unknown) => {
    throw new StartError(`data: ${messageOf(cause)}`, { cause });
  });
  try {
    if (head.length === 0) throw new Error('it is empty');
    const format = formatOf(head, options.identity);
    if (isDatabase(head) || statedSize(head) > 0 || format?.reader) {
      if (options.flatten) throw new Error('the keys of a snapshot are not nested, so flatten does not apply');
      // A pipe cannot be opened a second time.
      const isStored = path !== undefined && nodeFiles.stat(path)?.kind !== 'other';
      if (isStored) input.destroy();
      const entries = await keysOfSnapshot(isStored ? path : limited(chunks, inputLimits.testSnapshot), options);
      return { entries, isPrivate: true };
    }
    const entries = await keysOfText(chunks, path, options).catch((cause: unknown) => {
      // Report the input as an unsupported archive only after parsing it as text has failed. A valid YAML key may begin
      // with the same bytes as an archive.
      throw format === undefined ? cause : new Error(`it is ${format.name}`, { cause });
    });
    const fromPrefix = rawTextBytes(options.fromPrefix ?? '');
    const isPrivate = entries.some(({ key }) => hasPrefix(key, SECRETS) && hasPrefix(key, fromPrefix));
    return { entries: List.of(entries), isPrivate };
  } catch (cause) {
    throw new StartError(
      `data: cannot read ${path === undefined ? 'the snapshot' : quote(path)}: ${messageOf(cause)}`,
      { cause },
    );
  }
}

const keyPacking: Packing<KeyAndValue> = {
  pack: ({ key, value }) => ({ bytes: [key, value], numbers: [] }),
  unpack: (fields) => ({ key: fields.bytes(), value: fields.bytes() }),
};

function keysOfSnapshot(
  source: SnapshotSource,
  { signal, identity, spool = memorySpool() }: Reading,
): Promise<List<KeyAndValue>> {
  return withKeysOf(source, { lockTimeoutMs: LOCK_TIMEOUT_MS, signal, identity }, ({ files, path }) =>
    withDatabase(files, path, async (database) => {
      checkLimit(database.file.size(), inputLimits.testSnapshot);
      const entries = new SpooledList(keyPacking, spool);
      for await (const found of liveKeys(database, { signal })) {
        const { value, lease } = found.peek();
        if (!isLockKey(found.key, lease)) entries.push({ key: found.key, value });
      }
      return entries.items();
    }),
  );
}

async function keysOfText(
  input: AsyncIterable<Uint8Array>,
  fileName = '',
  { flatten, maxRequestBytes = 0 }: Reading,
): Promise<readonly KeyAndValue[]> {
  const entries: KeyAndValue[] = [];
  for await (const batch of readInput(limited(input, inputLimits.testData), { maxRequestBytes, fileName, flatten })) {
    for (const { key, value, lease = 0n, isLock } of batch)
      if (!isLock && !isLockKey(key, lease)) entries.push({ key, value });
  }
  requireUniqueKeys(entries);
  return entries;
}

/** Text and bytes are stored as they are, other values as JSON. */
function entryOf([key, value]: readonly [string, unknown]): KeyAndValue {
  if (key === '') throw new StartError('data: a key is empty');
  if (value instanceof Uint8Array) return { key: utf8Encode(key), value };
  return { key: utf8Encode(key), value: utf8Encode(typeof value === 'string' ? value : jsonOf(key, value)) };
}

function jsonOf(key: string, value: unknown): string {
  try {
    // JSON.stringify returns undefined for values such as functions, although its declared type is string.
    const text: string | undefined = JSON.stringify(value);
    if (text !== undefined) return text;
  } catch (cause) {
    throw new StartError(`data: cannot store ${quote(key)} as JSON: ${messageOf(cause)}`, { cause });
  }
  throw new StartError(`data: cannot store ${quote(key)}: a value of type ${typeof value} is not JSON`);
}
