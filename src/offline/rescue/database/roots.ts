import {
  BboltError,
  type BucketHeader,
  type DamagedFile,
  decodeBucketHeader,
  type Page,
  PageSet,
} from '../../../storage/bbolt/index.ts';
import { AUTH, type BucketName, BUCKETS, META } from '../../../storage/schema/index.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { Buckets, isValidRecord } from './buckets.ts';
import { isUnknownKey } from '../../snapshot/index.ts';

/** The state of the database at one commit, as reached from a root page. */
export interface Root {
  /**
   * Where the root was found. `newest`: in the newer of two valid meta pages, or by `openedRoot`. `meta`: in any other
   * valid meta page. `scan`: by scanning the file.
   */
  readonly origin: 'newest' | 'meta' | 'scan';
  readonly buckets: Buckets;
  readonly keyTree: BucketHeader['root'] | undefined;
  /** The buckets that are missing or incomplete, except `key`. */
  readonly damaged: ReadonlySet<BucketName>;
  /** The names of buckets that etcd does not use. */
  readonly foreign: readonly string[];
  /** The release that wrote the database, if we do not know it. `buckets` then also has the keys that we do not know. */
  readonly laterRelease: string | undefined;
}

/** Returns the newest readable root. If no root is readable, returns an empty root with all buckets marked damaged. */
export function* findRoot(work: Workspace, file: DamagedFile): Steps<Root> {
  const known = file.metas.map(({ rootPage }) => readRoot(file, rootPage, 'meta'));
  if (known.length === 2 && known[0]?.keyTree) return { ...known[0], origin: 'newest' };
  let best = known.find((root) => root.keyTree);
  if (known.length === 2 && best) return best;
  work.begin('searching for the root page', file.pageCount);
  for (const page of file.scan()) {
    if (work.step()) yield;
    if (!page || (page.isLeaf && !page.hasBuckets) || page.key(0).toString() !== BUCKETS[0]) continue;
    const root = readRoot(file, page.id, 'scan');
    if (root.keyTree && (!best || isNewer(root, best))) best = root;
  }
  return best ?? readRoot(file, 0, 'scan');
}

/** Returns the root that etcd opens. etcd treats that root as the newest, even if the file holds a later commit. */
export const openedRoot = (file: DamagedFile): Root => readRoot(file, file.metas[0]?.rootPage ?? 0, 'newest');

/**
 * Whether `root` is from a later commit than `other`. A root page has no transaction id, so this compares counters in
 * the buckets, such as the compaction revision and the applied index.
 */
function isNewer(root: Root, other: Root): boolean {
  const rank = ({ buckets, damaged }: Root): bigint[] => [
    buckets.compactRevision,
    buckets.number('meta', META.finishedCompaction),
    buckets.number('auth', AUTH.revision),
    buckets.index,
    BigInt(-damaged.size),
    // The number of leases is compared too, because etcd 3.4 grants a lease without advancing the stored index.
    BigInt(buckets.count('lease')),
  ];
  const others = rank(other);
  const differences = rank(root).map((value, i) => value - (others[i] ?? 0n));
  return (differences.find((difference) => difference !== 0n) ?? 0n) > 0n;
}

function readRoot(file: DamagedFile, page: number, origin: Root['origin']): Root {
  const reached = new PageSet(file.pageCount);
  const trees = new Map<string, BucketHeader['root'] | undefined>();
  for (const { leaf } of file.walk({ page, inline: undefined }, reached)) {
    if (!leaf?.hasBuckets) continue;
    for (let i = 0; i < leaf.count; i++) trees.set(leaf.key(i).toString(), treeOf(leaf, i));
  }
  const buckets = new Buckets();
  const damaged = new Set<BucketName>();
  const refused: Refused[] = [];
  for (const name of BUCKETS) {
    if (name === 'key') continue;
    const tree = trees.get(name);
    for (const { leaf } of tree ? file.walk(tree, reached) : [{ leaf: undefined }]) {
      if (!leaf || leaf.hasBuckets) damaged.add(name);
      else copyRecords(leaf, name, buckets, refused);
    }
  }
  // Only the valid records can tell whether an unknown key is damage, or the addition of a later release.
  const { laterRelease } = buckets;
  for (const [name, key, value] of refused) {
    if (laterRelease !== undefined && key.length > 0 && isUnknownKey(name, key)) buckets.put(name, key, value);
    else damaged.add(name);
  }
  const foreign = [...trees.keys()].filter((name) => !BUCKETS.some((bucket) => bucket === name));
  return {
    origin,
    buckets,
    keyTree: trees.get('key'),
    damaged: new Set(BUCKETS.filter((name) => damaged.has(name))),
    foreign,
    laterRelease,
  };
}

type Refused = readonly [BucketName, key: Uint8Array, value: Uint8Array];

function copyRecords(leaf: Page, name: BucketName, buckets: Buckets, refused: Refused[]): void {
  for (let i = 0; i < leaf.count; i++) {
    if (isValidRecord(name, leaf.key(i), leaf.value(i))) buckets.put(name, leaf.key(i), leaf.value(i));
    else refused.push([name, Buffer.from(leaf.key(i)), Buffer.from(leaf.value(i))]);
  }
}

function treeOf(leaf: Page, index: number): BucketHeader['root'] | undefined {
  try {
    return decodeBucketHeader(Buffer.from(leaf.value(index))).root;
  } catch (error) {
    if (error instanceof BboltError) return undefined;
    throw error;
  }
}
