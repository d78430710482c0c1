/** Traces the changes of each key, starting at the first revision to undo. */
import { isInRanges } from '../../base/etcd/revision-ranges.ts';
import { equalBytes, latin1, NO_BYTES } from '../../base/index.ts';
import { collectGarbage } from '../../base/process/garbage.ts';
import type { Spool } from '../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../base/files/spooled-list.ts';
import { type Version } from './changes.ts';
import { type Revisions, spanOf } from './revisions.ts';
import { UndoneKeys } from './undone-keys.ts';

/** Stands for a key's state before its first change in the revisions that are read. */
export const INITIAL = Symbol('initial');

/** The changes of one key. An undefined version means that the key was deleted. */
interface Trace {
  readonly key: Uint8Array;
  latest: Version | undefined;
  /** The key's versions before and after its last sequence of consecutive writes that are to be undone. */
  run?: { readonly before: Version | undefined | typeof INITIAL; readonly after: Version | undefined };
  /** The revisions of the later writes, which are not undone. */
  laterRevisions: bigint[];
}

/** `after-snapshot` marks a change from the cluster's history that is newer than the snapshot being read. */
const KINDS = ['put', 'deletion', 'after-snapshot'] as const;

type Write = Version & { readonly kind: (typeof KINDS)[number] };

const writePacking: Packing<Write> = {
  pack: ({ key, value, lease, create_revision, mod_revision, kind }) => ({
    bytes: [key, kind === 'put' ? value : undefined],
    numbers: [lease, create_revision, mod_revision, BigInt(KINDS.indexOf(kind))],
  }),
  unpack: (fields) => ({
    key: fields.bytes(),
    value: fields.bytes(),
    lease: fields.number(),
    create_revision: fields.number(),
    mod_revision: fields.number(),
    kind: KINDS[Number(fields.number())] ?? 'put',
  }),
};

/**
 * Takes the writes of each key in order, and yields a trace for each key in the order of the keys. Only the traces with
 * a `run` are complete once a write after the revisions to undo was added.
 */
export class Traces implements Iterable<Trace> {
  /** Whether one of the revisions to undo has deleted a key. */
  hasUndoneDeletion = false;
  /** The highest revision of a write. */
  lastRevision = 0n;
  readonly undoneKeys = new UndoneKeys();
  readonly #revisions: Revisions;
  readonly #lastUndone: bigint;
  readonly #writes: SpooledList<Write>;

  constructor(revisions: Revisions, spool: Spool) {
    this.#revisions = revisions;
    [, this.#lastUndone] = spanOf(revisions);
    this.#writes = new SpooledList(writePacking, spool);
  }

  add({ key, value, lease, create_revision, mod_revision }: Version, kind: Write['kind']): void {
    if (mod_revision > this.lastRevision) this.lastRevision = mod_revision;
    const isLater = mod_revision > this.#lastUndone;
    if (isLater && !this.undoneKeys.mayHave(key)) return;
    if (kind !== 'after-snapshot' && isInRanges(this.#revisions, mod_revision)) {
      this.undoneKeys.add(key);
      this.hasUndoneDeletion ||= kind === 'deletion';
    }
    // The value of a later write is never restored, so only its revision matters.
    this.#writes.push({ key, value: isLater ? NO_BYTES : value, lease, create_revision, mod_revision, kind });
  }

  *[Symbol.iterator](): Generator<Trace, undefined> {
    let trace: Trace | undefined;
    const writes = this.#writes.items().sortedByText(({ key }) => latin1(key));
    collectGarbage();
    for (const write of writes) {
      if (trace !== undefined && !equalBytes(trace.key, write.key)) {
        yield trace;
        trace = undefined;
      }
      if (write.kind !== 'after-snapshot') trace = this.#follow(trace, write);
      // Record a write from after the snapshot only if the snapshot lacks the key. For other keys, comparing the mod
      // revisions reveals such a write.
      else if (trace !== undefined && trace.latest === undefined) trace.laterRevisions.push(write.mod_revision);
    }
    if (trace !== undefined) yield trace;
  }

  #follow(known: Trace | undefined, write: Write): Trace {
    const trace: Trace = known ?? { key: write.key, latest: undefined, laterRevisions: [] };
    const version = write.kind === 'put' ? write : undefined;
    if (isInRanges(this.#revisions, write.mod_revision)) {
      const before = trace.run && trace.laterRevisions.length === 0 ? trace.run.before : known ? trace.latest : INITIAL;
      trace.run = { before, after: version };
      trace.laterRevisions = [];
    } else trace.laterRevisions.push(write.mod_revision);
    trace.latest = version;
    return trace;
  }
}
