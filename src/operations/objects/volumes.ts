import { type EncryptionConfig, groupKindOf, nameOf, rootOf, textAt } from '../../kubernetes/index.ts';
import { decodeEntries, type Entry, refusal } from './entries.ts';
import type { ObjectStore } from './store.ts';

/** The key of the volume that a claim names; undefined for other objects. */
export function volumeKeyOf({ key, object }: Entry): string | undefined {
  const name = textAt(object, 'spec', 'volumeName');
  if (groupKindOf(object) !== 'PersistentVolumeClaim' || name === '') return undefined;
  return `${rootOf(key) ?? ''}persistentvolumes/${name}`;
}

const claimOf = ({ object }: Entry): string =>
  ['namespace', 'name'].map((field) => textAt(object, 'spec', 'claimRef', field)).join('/');

/** Returns the volumes of the claims among `entries`. A claim may name a volume of another claim, which is left alone. */
export async function volumesOf(
  store: ObjectStore,
  entries: readonly Entry[],
  encryption: EncryptionConfig | undefined,
): Promise<Entry[]> {
  const claims = entries.filter((entry) => volumeKeyOf(entry) !== undefined);
  const names = new Set(claims.map(({ object }) => `${textAt(object, 'metadata', 'namespace')}/${nameOf(object)}`));
  const kvs = await store.lookUp(new Set(claims.flatMap((claim) => volumeKeyOf(claim) ?? [])));
  return (await decodeEntries(kvs, encryption)).filter(
    (volume) => claimOf(volume) === '/' || names.has(claimOf(volume)),
  );
}

/**
 * Returns the keys of the volumes that are bound now. Resetting their binding would make the claim Lost.
 * @throws {OperationError} if a volume has been given to another claim
 */
export async function boundVolumes(
  current: ObjectStore,
  entries: readonly Entry[],
  encryption: EncryptionConfig | undefined,
): Promise<Set<string>> {
  const volumes = entries.filter(({ object }) => groupKindOf(object) === 'PersistentVolume');
  const claims = new Map(volumes.map((volume) => [volume.key, claimOf(volume)]));
  const existing = await decodeEntries(await current.lookUp(new Set(claims.keys())), encryption);
  const bound = existing.filter(({ object }) => textAt(object, 'status', 'phase') === 'Bound');
  const taken = bound.find((volume) => claimOf(volume) !== claims.get(volume.key));
  if (taken !== undefined) {
    throw refusal(
      taken.key,
      `the volume is now bound to the claim ${claimOf(taken)}`,
      'select the other objects with --kind',
    );
  }
  return new Set(bound.map(({ key }) => key));
}
