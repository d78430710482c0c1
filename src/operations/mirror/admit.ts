/** Applies the guards for many keys before the first copy of a mirror, and before `--resync` deletes keys. */
import { concatBytes, prefixRange, singleKey } from '../../base/index.ts';
import { Spool } from '../../base/files/spool.ts';
import { SpooledList } from '../../base/files/spooled-list.ts';
import { isInRegistry } from '../guarded-writer/index.ts';
import { storeOn } from '../history/index.ts';
import { asFolder, isFolder, Renaming } from '../keys/index.ts';
import { admitWrites, exempt } from '../many-keys/index.ts';
import { changeOf, changePacking } from '../object-guards/change.ts';
import { pairs } from './align.ts';
import type { Side } from './side.ts';
import type { Mirror, MirrorDependencies, MirrorOptions } from './types.ts';

const locks = exempt('a single copy leaves locks out as it reads them, and a running mirror releases their copies');

type Writes = Omit<Parameters<typeof admitWrites>[1], 'locks'>;

async function admit(deps: MirrorDependencies, writes: Writes, options: MirrorOptions): Promise<void> {
  const admission = await admitWrites(deps, { ...writes, locks }, options);
  for (const each of admission.objects?.warnings ?? []) deps.onWarning(each);
  await admission.confirm();
}

/** @throws the errors of `admitWrites` */
export async function admitMirror(deps: MirrorDependencies, mirror: Mirror, options: MirrorOptions): Promise<void> {
  const { source, destination, rename } = mirror;
  using spool = new Spool(deps.spool);
  const changes = new SpooledList(changePacking, spool);
  // A whole registry is a state that Kubernetes has been in, so only a part of a registry is checked.
  if (isInRegistry(destination.prefix.subarray(0, -1))) {
    for await (const { key, original, copy } of pairs(await source.read(), await destination.read(), rename))
      if (original !== undefined || options.resync) changes.push(changeOf(key, copy, original));
  }
  const store = () => storeOn(destination.client, deps.destination, destination.range);
  const names = await namesOf(source, destination.prefix);
  await admit(deps, { names, objects: { store, changes: changes.items() } }, options);
}

/** Checks that the destination's prefix matches no keys beside its folder. @throws the errors of `admitWrites` */
export async function admitResync(
  deps: MirrorDependencies,
  { destination }: Mirror,
  options: MirrorOptions,
): Promise<void> {
  const names = await namesOf(destination, destination.prefix);
  await admit(deps, { names, objects: exempt('they are checked before the first copy') }, options);
}

/** Counts the keys in and beside the folder that the prefix may stand for. */
async function namesOf(side: Side, to: Uint8Array) {
  const { prefix, range } = side;
  const renaming = new Renaming(prefix, to);
  const folder = prefixRange(concatBytes([prefix, Buffer.from('/')]));
  const before = { key: concatBytes([prefix, Uint8Array.of(0)]), range_end: folder.key };
  const groups = [
    folder,
    before,
    { ...range, key: folder.range_end },
    ...(prefix.length > 0 ? [singleKey(prefix)] : []),
  ];
  // An empty prefix is no folder here: before its keys that begin with a slash, a folder would double that slash.
  const areFolders = asFolder(to) === to && (isFolder(prefix) || (prefix.length === 0 && to.length === 0));
  for (const group of areFolders ? [] : groups) {
    const { kvs, count } = await side.kv((kv, bounds) => kv.range({ ...group, limit: 1n, keys_only: true }, bounds));
    for (const { key } of kvs) renaming.add(key, Number(count));
  }
  return { renaming, labels: ['--prefix', '--dest-prefix'] as const, withSlashes: 'end both with a slash' };
}
