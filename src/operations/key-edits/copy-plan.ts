/** Decides what a copy or a move does with each key. It changes nothing. */
import { type KeyRange, latin1, type Message, prefixRange, singleKey } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import type { Spool } from '../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../base/files/spooled-list.ts';
import { eachKey, keyAfter, readPages } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { type KeyReader, openKeyReader, type ReadDependencies, Renaming } from '../keys/index.ts';
import { isLockKey } from '../export-import/index.ts';
import { type Copy, isApiServerObject, isApplied, isInRegistry, Tally } from '../guarded-writer/index.ts';
import { type Change, changeOf, changePacking } from '../object-guards/change.ts';
import { type CopyOptions, folderKeyWarning, missingSource, requireSeparate } from './copy-names.ts';

export interface CopyPlan {
  readonly options: CopyOptions;
  /** The revision at which the sources and targets were read. */
  readonly revision: bigint;
  readonly copies: List<Copy>;
  readonly renaming: Renaming;
  /** The number of copies that replace a key. */
  readonly replaced: number;
  /** The number of targets that a copy need not write, because they have the value and the lease of their source. */
  readonly equal: number;
  /** The targets that exist and stay as they are. */
  readonly existing: Tally;
  /** The sources that are left alone because they or their targets belong to a lock or an election. */
  readonly locks: Tally;
  /** The sources of the copies that are Kubernetes objects. */
  readonly objects: Tally;
  /** Whether Kubernetes would lose an object, or find an object under a key that is not its own. */
  readonly changesRegistry: boolean;
  readonly isTargetEmpty: boolean;
  /** The writes and deletions that Kubernetes would see. */
  readonly objectChanges: List<Change>;
  readonly warning: Message | undefined;
}

const rangeOf = (key: Uint8Array, { isPrefix }: CopyOptions): KeyRange =>
  isPrefix ? prefixRange(key) : singleKey(key);

export const sourceRange = (options: CopyOptions): KeyRange => rangeOf(options.source, options);

const targetOf = (key: Uint8Array, { source, target }: CopyOptions): Uint8Array =>
  Buffer.concat([target, key.subarray(source.length)]);

export const copyOf = (source: KeyValue, target: KeyValue | undefined, options: CopyOptions): Copy => ({
  key: targetOf(source.key, options),
  value: source.value,
  lease: source.lease,
  modRevision: target?.mod_revision ?? 0n,
  source: { key: source.key, modRevision: source.mod_revision, isMoved: options.isMove },
});

const copyPacking = (isMoved: boolean, isInEmptyRange: boolean): Packing<Copy> => ({
  pack: ({ key, value, lease, modRevision, source }) => ({
    bytes: [key, value, source.key],
    numbers: [lease, modRevision, source.modRevision],
  }),
  unpack(fields) {
    const [key, value, sourceKey] = [fields.bytes(), fields.bytes(), fields.bytes()];
    const [lease, modRevision] = [fields.number(), fields.number()];
    const source = { key: sourceKey, modRevision: fields.number(), isMoved };
    return { key, value, lease, modRevision, source, isInEmptyRange };
  },
});

const NO_TARGETS: ReadonlyMap<string, KeyValue> = new Map();

/** The order of the keys of a lock is the order of their creation, so a new key would change who holds the lock. */
export const belongsToLock = (...pairs: readonly (KeyValue | undefined)[]): boolean =>
  pairs.some((kv) => kv !== undefined && isLockKey(kv.key, kv.lease));

/**
 * Reads the sources and their targets at one revision.
 * @param spool holds the values until they are written
 * @throws ClientError; OperationError `overlap`, `missing-source`
 */
export async function planCopy(dependencies: ReadDependencies, spool: Spool, options: CopyOptions): Promise<CopyPlan> {
  requireSeparate(options);
  const { ifExists, isMove } = options;
  const range = sourceRange(options);
  const reader = await openKeyReader(dependencies, range.key);
  const { revision, count, pages } = await readPages(reader.range, range);
  if (count === 0n) throw await missingSource(reader, options);
  const warning = await folderKeyWarning(reader, options);
  const renaming = new Renaming(options.source, options.target);
  const targetRange = { ...rangeOf(options.target, options), revision, count_only: true };
  const isTargetEmpty = (await reader.range(targetRange)).count === 0n;
  const copies = new SpooledList(copyPacking(isMove, isTargetEmpty), spool);
  const objectChanges = new SpooledList(changePacking, spool);
  const found = { existing: new Tally(), locks: new Tally(), objects: new Tally() };
  const plan = { ...found, warning, isTargetEmpty, replaced: 0, equal: 0, changesRegistry: false };
  const add = (source: KeyValue, targets: ReadonlyMap<string, KeyValue>): void => {
    const target = targets.get(latin1(targetOf(source.key, options)));
    const copy = copyOf(source, target, options);
    renaming.add(source.key);
    if (belongsToLock(source, target)) plan.locks.add(source.key);
    else if (!isMove && ifExists !== 'fail' && isApplied(copy, target)) plan.equal++;
    else if (target !== undefined && ifExists !== 'replace') plan.existing.add(target.key);
    else {
      copies.push(copy);
      if (target !== undefined) plan.replaced++;
      const replacesObject = target !== undefined && isApiServerObject(target.key, target.value);
      if (replacesObject || isInRegistry(copy.key)) objectChanges.push(changeOf(copy.key, target, source));
      if (isMove && isApiServerObject(source.key, source.value))
        objectChanges.push(changeOf(source.key, source, undefined));
      if (!replacesObject && ![source.key, copy.key].some((key) => isApiServerObject(key, copy.value))) return;
      plan.objects.add(source.key);
      plan.changesRegistry ||= replacesObject || isInRegistry(copy.key) || isMove;
    }
  };
  let done = 0;
  for await (const page of pages) {
    const sources = [...page];
    const targets = isTargetEmpty ? NO_TARGETS : await readTargets(reader, sources, revision, options);
    for (const source of sources) add(source, targets);
    dependencies.onProgress?.((done += sources.length), Number(count));
  }
  return { ...plan, options, revision, renaming, copies: copies.items(), objectChanges: objectChanges.items() };
}

/** Returns the existing targets of sources that are in ascending order, by their keys. */
async function readTargets(
  reader: KeyReader,
  sources: readonly KeyValue[],
  revision: bigint,
  options: CopyOptions,
): Promise<Map<string, KeyValue>> {
  const targets = new Map<string, KeyValue>();
  const [first, last] = [sources[0], sources.at(-1)];
  if (first === undefined || last === undefined) return targets;
  const key = targetOf(first.key, options);
  // The user may have a permission for a single key, which does not cover a range.
  const range = first === last ? singleKey(key) : { key, range_end: keyAfter(targetOf(last.key, options)) };
  const { pages } = await readPages(reader.range, { ...range, revision });
  const wanted = new Set(sources.map((source) => latin1(targetOf(source.key, options))));
  for await (const kv of eachKey(pages)) if (wanted.has(latin1(kv.key))) targets.set(latin1(kv.key), kv);
  return targets;
}
