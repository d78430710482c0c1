import type { JsonObject } from '../../base/text/parse-json.ts';
import { utf8Encode } from '../../base/index.ts';
import { type EncryptionConfig, groupKindOf, nameOf, rootOf, textAt } from '../../ecosystem/kubernetes/index.ts';
import type { KeySource } from '../source/index.ts';
import { decodeEntries, type Entry } from './entries.ts';

/** The key of the volume that a claim names; undefined for other objects. */
export function volumeKeyOf({ key, object }: Entry): string | undefined {
  const name = textAt(object, 'spec', 'volumeName');
  if (groupKindOf(object) !== 'PersistentVolumeClaim' || name === '') return undefined;
  return `${rootOf(key) ?? ''}persistentvolumes/${name}`;
}

/** A volume as one of its claims names it. A retained volume keeps the claim's UID, and so refuses a restored claim. */
export interface ClaimedVolume {
  readonly name: string;
  readonly claimUid: string;
}

/** Returns undefined unless the object is a claim that has a volume. */
export function claimedVolumeOf(object: JsonObject): ClaimedVolume | undefined {
  const [name, claimUid] = [textAt(object, 'spec', 'volumeName'), textAt(object, 'metadata', 'uid')];
  return groupKindOf(object) === 'PersistentVolumeClaim' && name !== '' && claimUid !== ''
    ? { name, claimUid }
    : undefined;
}

const claimOf = ({ object }: Entry): string =>
  ['namespace', 'name'].map((field) => textAt(object, 'spec', 'claimRef', field)).join('/');

/** Returns the volumes of the claims among `entries`. A volume that is bound to some other claim is left out. */
export async function volumesOf(
  store: KeySource,
  entries: readonly Entry[],
  encryption: EncryptionConfig | undefined,
): Promise<Entry[]> {
  const claims = entries.filter((entry) => volumeKeyOf(entry) !== undefined);
  const names = new Set(claims.map(({ object }) => `${textAt(object, 'metadata', 'namespace')}/${nameOf(object)}`));
  const kvs = await store.get([...new Set(claims.flatMap((claim) => volumeKeyOf(claim) ?? []))].map(utf8Encode));
  return (await decodeEntries(kvs, encryption)).filter(
    (volume) => claimOf(volume) === '/' || names.has(claimOf(volume)),
  );
}

export interface Bindings {
  /** The keys of the volumes that are bound to their claim. Resetting the binding would make the claim Lost. */
  readonly bound: ReadonlySet<string>;
  /**
   * Maps a volume's key to the other claim that it now belongs to. Even a released volume may hold that claim's data.
   */
  readonly taken: ReadonlyMap<string, string>;
}

/** Compares the volumes among `entries` with their current state, if that is known. */
export async function currentBindings(
  current: KeySource | undefined,
  entries: readonly Entry[],
  encryption: EncryptionConfig | undefined,
): Promise<Bindings> {
  const volumes = entries.filter(({ object }) => groupKindOf(object) === 'PersistentVolume');
  const claims = new Map(volumes.map((volume) => [volume.key, claimOf(volume)]));
  const existing = current
    ? await decodeEntries(await current.get([...claims.keys()].map(utf8Encode)), encryption)
    : [];
  const bound = existing.filter(({ object }) => textAt(object, 'status', 'phase') === 'Bound');
  const taken = existing.filter((volume) => ![claims.get(volume.key), '/'].includes(claimOf(volume)));
  return {
    bound: new Set(bound.map(({ key }) => key)),
    taken: new Map(taken.map((volume) => [volume.key, claimOf(volume)])),
  };
}
