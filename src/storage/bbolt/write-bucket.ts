import { latin1 } from '../../base/index.ts';
import { type BucketHeader, bytesOf, decodeBucketHeader } from './bucket.ts';
import { checkSizes } from './bulk-builder.ts';
import { BboltError, corruptPage } from './errors.ts';
import { BUCKET_ELEMENT_FLAG, MAX_DEPTH } from './format.ts';
import type { PageAllocator } from './page-allocator.ts';
import type { PageReader } from './page-reader.ts';
import { Page } from './page.ts';
import type { SplitRule } from './split.ts';
import { TreeEditor } from './tree-editor.ts';
import type { TreeRoot } from './tree-walker.ts';

/** Shared by all buckets of one update. */
export interface UpdateContext {
  readonly reader: PageReader;
  readonly pages: PageAllocator;
  readonly rule: SplitRule;
}

/** A bucket that can be modified. It does not copy the keys and values passed to it, so do not modify them later. */
export class WriteBucket {
  readonly #context: UpdateContext;
  readonly #sequence: bigint;
  readonly #tree: TreeEditor;
  readonly #open = new Map<string, WriteBucket>();

  /** @param header undefined for a new bucket */
  constructor(context: UpdateContext, header: BucketHeader | undefined) {
    this.#context = context;
    this.#sequence = header?.sequence ?? 0n;
    this.#tree = new TreeEditor(context.reader, context.rule, header?.root);
  }

  /** Returns the value of a key; undefined if the key does not exist or is the name of a bucket. */
  get(key: Uint8Array | string): Uint8Array | undefined {
    const element = this.#tree.find(bytesOf(key));
    return element && element.flags !== BUCKET_ELEMENT_FLAG ? element.value : undefined;
  }

  /** @throws BboltError `argument`, or `incompatible` if the key is a bucket's name */
  put(key: Uint8Array | string, value: Uint8Array): void {
    const bytes = bytesOf(key);
    checkSizes(bytes, value);
    this.#tree.set(bytes, value, 0);
  }

  /** Returns whether the key existed. @throws BboltError `incompatible` if it is a bucket's name */
  delete(key: Uint8Array | string): boolean {
    const bytes = bytesOf(key);
    this.#refuse(bytes, BUCKET_ELEMENT_FLAG);
    return this.#tree.delete(bytes);
  }

  /** Returns the nested bucket with this name; undefined if it does not exist. */
  bucket(name: Uint8Array | string): WriteBucket | undefined {
    const bytes = bytesOf(name);
    const known = this.#open.get(latin1(bytes));
    if (known) return known;
    const element = this.#tree.find(bytes);
    if (!element || element.flags !== BUCKET_ELEMENT_FLAG) return undefined;
    return this.#remember(bytes, new WriteBucket(this.#context, decodeBucketHeader(element.value)));
  }

  /** @throws BboltError `exists`, or `incompatible` if the name is a key */
  createBucket(name: Uint8Array | string): WriteBucket {
    const bytes = bytesOf(name);
    if (bytes.length === 0) throw new BboltError('argument', 'bucket name required');
    checkSizes(bytes, new Uint8Array(0));
    if (this.bucket(bytes)) throw new BboltError('exists', 'bucket already exists');
    this.#tree.set(bytes, new Uint8Array(0), BUCKET_ELEMENT_FLAG);
    return this.#remember(bytes, new WriteBucket(this.#context, undefined));
  }

  bucketOrCreate(name: Uint8Array | string): WriteBucket {
    return this.bucket(name) ?? this.createBucket(name);
  }

  /** Deletes a bucket with its content. @throws BboltError `not-found`, or `incompatible` if the name is a key */
  deleteBucket(name: Uint8Array | string): void {
    const bytes = bytesOf(name);
    this.#refuse(bytes, 0);
    const element = this.#tree.find(bytes);
    if (!element) throw new BboltError('not-found', 'bucket not found');
    // The value is empty if this update created the bucket: it has no pages yet.
    if (element.value.length > 0) {
      freeTree(this.#context.reader, decodeBucketHeader(element.value).root, this.#context.pages);
    }
    this.#open.delete(latin1(bytes));
    this.#tree.delete(bytes);
  }

  /** Whether this bucket or a nested one has unwritten changes. */
  get changed(): boolean {
    return this.#tree.changed || [...this.#open.values()].some((bucket) => bucket.changed);
  }

  /** Writes this bucket and its changed nested buckets. Returns the value to store under its name. */
  write(): Buffer {
    this.#writeOpen();
    return this.#tree.writeBucket(this.#sequence, this.#context.pages);
  }

  /** Like `write`, for the root bucket. Returns its root page. */
  writeRoot(): number {
    this.#writeOpen();
    return this.#tree.write(this.#context.pages);
  }

  #writeOpen(): void {
    for (const [name, bucket] of this.#open) {
      if (!bucket.changed) continue;
      this.#tree.set(Buffer.from(name, 'latin1'), bucket.write(), BUCKET_ELEMENT_FLAG);
    }
  }

  #refuse(key: Uint8Array, flags: number): void {
    const element = this.#tree.find(key);
    if (element?.flags === flags) throw new BboltError('incompatible', 'incompatible value');
  }

  #remember(name: Uint8Array, bucket: WriteBucket): WriteBucket {
    this.#open.set(latin1(name), bucket);
    return bucket;
  }
}

/** Frees all pages of a tree and of its nested buckets. @throws BboltError `corrupt` */
function freeTree(reader: PageReader, root: TreeRoot, pages: PageAllocator): void {
  if (root.inline) return;
  let freed = 0;
  const free = (id: number, depth: number): void => {
    if (depth > MAX_DEPTH || ++freed > reader.pageCount) throw corruptPage(id, 'multiple references');
    const page = new Page();
    reader.load(id, page);
    pages.free({ page: id, overflow: page.overflow });
    for (let i = 0; i < page.count; i++) {
      if (page.isBranch) free(page.child(i), depth + 1);
      else if (page.isBucket(i)) {
        const { root: within } = decodeBucketHeader(page.value(i));
        if (!within.inline) free(within.page, depth + 1);
      }
    }
  };
  free(root.page, 0);
}
