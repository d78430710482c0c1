/**
 * Finds deleted objects in the history. `kubectl delete -f` and `helm uninstall` delete objects one by one, so the last
 * revision before a namespace's deletion may already lack some of its objects.
 */
import type { JsonObject } from '../../base/text/parse-json.ts';
import { type KeyRange, prefixRange, utf8Encode } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import {
  decoderFor,
  type EncryptionConfig,
  isTerminating,
  namespaceOmissions,
  parseRegistryKey,
  whyNotRestorable,
} from '../../ecosystem/kubernetes/index.ts';
import type { ReadVersions, Versions } from '../history/index.ts';

/**
 * etcd records no times, so "shortly before" is measured in revisions. The API server's compaction usually ends the
 * history sooner.
 */
const RECENT_REVISIONS = 10_000n;

interface Sources {
  readonly versions: ReadVersions;
  readonly encryption: EncryptionConfig | undefined;
}

export interface DeletedObjects {
  /** Each with the last revision before its deletion began. The latest deletion comes first. */
  readonly objects: readonly { readonly key: string; readonly revision: bigint }[];
  /**
   * A revision that has the first `count` of these objects, and all objects that still existed afterwards. Undefined if
   * an object was created after the last deletion.
   */
  readonly together: { readonly revision: bigint; readonly count: number } | undefined;
}

export interface DeletedNamespace {
  /** The last revision before the namespace's deletion began. */
  readonly revision: bigint;
  /** The objects that were deleted shortly before the namespace. */
  readonly before: DeletedObjects;
}

interface State {
  readonly revision: bigint;
  readonly exists: boolean;
  /** Undefined if the value cannot be decoded, for example because it is encrypted. */
  readonly object: JsonObject | undefined;
}

/** The last life of an object up to some revision. */
interface Life {
  readonly key: string;
  readonly object: JsonObject | undefined;
  readonly createdAt: bigint;
  /** The last revision before its deletion began. Undefined if no deletion has begun. */
  readonly intactAt: bigint | undefined;
  readonly isGone: boolean;
}

/**
 * Looks for the deletion of the namespace that existed at `revision`, or else of the last namespace of that name.
 * @param namespace `root` is the prefix of the API server's keys, if it is known
 * @param revision 0 for the latest
 * @returns undefined if the history has no such deletion, or does not reach back to its beginning
 */
export async function findDeletedNamespace(
  { versions, encryption }: Sources,
  { root, name }: { readonly root?: string | undefined; readonly name: string },
  revision: bigint,
): Promise<DeletedNamespace | undefined> {
  const history = await versions(prefixRange(utf8Encode(root ?? '/')), (key) => {
    const place = parseRegistryKey(key);
    if (place?.kind === 'namespaces') return place.name === name;
    // Events and leases come and go all the time.
    return place?.namespace === name && !['events', 'leases'].includes(place.kind);
  });
  const states = await decode(history, encryption);
  const [ownKey = '', own = []] = [...states].find(([key]) => parseRegistryKey(key)?.kind === 'namespaces') ?? [];
  const end = own.find((state) => revision > 0n && state.revision > revision && !isIntact(state));
  const wasIntact = isIntact(own.findLast((state) => state.revision <= revision));
  const intactAt = lifeOf(ownKey, own, wasIntact ? (end?.revision ?? revision) : revision)?.intactAt;
  if (intactAt === undefined || intactAt < history.compacted) return undefined;
  // The objects of an earlier namespace with the same name do not belong to this one.
  const first = lifeOf(ownKey, own, intactAt)?.createdAt ?? 0n;
  const lives = livesOf(states, wasIntact ? revision : intactAt);
  const whyOmitted = namespaceOmissions(lives.flatMap(({ object }) => (object === undefined ? [] : [object])));
  const restored = lives.filter(({ object }) => !(object && (whyNotRestorable(object) ?? whyOmitted(object))));
  const since = [history.compacted, first, intactAt - RECENT_REVISIONS].reduce(max);
  return { revision: intactAt, before: deletedAmong(restored, since) };
}

/**
 * Returns the matching objects that no longer exist at a revision, but are in the history.
 * @param revision 0 for the latest
 */
export async function findDeletedObjects(
  { versions, encryption }: Sources,
  { range, matches }: { readonly range: KeyRange; readonly matches: (key: string) => boolean },
  revision: bigint,
): Promise<DeletedObjects> {
  const history = await versions(range, matches);
  return deletedAmong(livesOf(await decode(history, encryption), revision), history.compacted);
}

/** Turns a failure to read a cluster's history into a result. The history only adds to advice that is valid without it. */
export const orUnreadable = <Result>(search: Promise<Result>): Promise<Result | 'unreadable'> =>
  search.catch((error: unknown) => {
    if (error instanceof ClientError || error instanceof OperationError) return 'unreadable' as const;
    throw error;
  });

const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);
const isIntact = (state: State | undefined): boolean =>
  state?.exists === true && !(state.object !== undefined && isTerminating(state.object));

async function decode({ byKey }: Versions, encryption: Sources['encryption']): Promise<Map<string, State[]>> {
  const puts = [...byKey.values()].flat().flatMap(({ key, value }) => (value === undefined ? [] : { key, value }));
  const decodeValue = await decoderFor(puts, encryption);
  return new Map(
    [...byKey].map(([name, versions]) => [
      name,
      versions.map(({ key, revision, value }): State => {
        const decoded = value && decodeValue({ key, value });
        return {
          revision,
          exists: value !== undefined,
          object: decoded?.type === 'kubernetes' ? decoded.value : undefined,
        };
      }),
    ]),
  );
}

const livesOf = (states: ReadonlyMap<string, readonly State[]>, revision: bigint): Life[] =>
  [...states].flatMap(([key, ofKey]) => lifeOf(key, ofKey, revision) ?? []);

/** Returns undefined if the history has no intact version of the object's last life. */
function lifeOf(key: string, all: readonly State[], revision: bigint): Life | undefined {
  const states = all.filter((state) => revision === 0n || state.revision <= revision);
  const life = states.slice(states.slice(0, -1).findLastIndex(({ exists }) => !exists) + 1);
  const index = life.findLastIndex(isIntact);
  const [first] = life;
  if (first === undefined || index < 0) return undefined;
  const ending = life[index + 1];
  return {
    key,
    object: life[index]?.object,
    createdAt: first.revision,
    intactAt: ending && ending.revision - 1n,
    isGone: life.at(-1)?.exists === false,
  };
}

function deletedAmong(lives: readonly Life[], since: bigint): DeletedObjects {
  const deleted = lives
    .flatMap(({ key, createdAt, intactAt: revision, isGone }) =>
      isGone && revision !== undefined && revision >= since ? { key, createdAt, revision } : [],
    )
    .sort((a, b) => Number(b.revision - a.revision));
  // Go back over the deletions, as long as that loses no object that was created in between.
  let lastCreation = lives.reduce((last, { isGone, createdAt }) => (isGone ? last : max(last, createdAt)), 0n);
  let together: DeletedObjects['together'];
  for (const [index, { revision, createdAt }] of deleted.entries()) {
    if (revision < lastCreation) break;
    together = { revision, count: index + 1 };
    lastCreation = max(lastCreation, createdAt);
  }
  return { objects: deleted.map(({ key, revision }) => ({ key, revision })), together };
}
