/** Deletes a range, but only the values that a snapshot has. */
import type { KeyRange } from '../../base/index.ts';
import { List } from '../../base/collections/list.ts';
import type { DeleteRangeResponse, KeyValue } from '../../protocol/wire/index.ts';
import type { ReadDependencies } from '../keys/index.ts';
import { type GuardedChange, openStore, type Outcome, type RunControl, spanOf } from '../guarded-writer/index.ts';
import { exempt, exemptWriter } from '../many-keys/index.ts';

const writeChanges = exemptWriter(exempt('del deletes what its user has selected, as in Go'));

/** To compare a range, every member loads all its values at once. So a large range is compared in spans of this size. */
const SPAN_BYTES = 2 * 1024 * 1024;
/** A key costs etcd about as much as this many bytes of a value. */
const KEY_BYTES = 1024;
/** Other writes wait while a transaction compares its spans. */
const SPANS_PER_TXN = 32;

interface SavedRange {
  readonly range: KeyRange;
  /** The revision of the snapshot. */
  readonly revision: bigint;
  /** The present keys of the range, in ascending order. */
  readonly keys: AsyncIterable<KeyValue>;
  readonly prevKv: boolean;
}

async function spansOf({ range, revision, keys, prevKv }: SavedRange): Promise<GuardedChange[]> {
  const firstKeys: Pick<GuardedChange, 'key' | 'modRevision'>[] = [];
  let bytes = Infinity;
  for await (const { key, value, mod_revision: modRevision } of keys) {
    if (bytes >= SPAN_BYTES) {
      firstKeys.push({ key: Buffer.from(key), modRevision });
      bytes = 0;
    }
    bytes += KEY_BYTES + key.length + value.length;
  }
  if (firstKeys.length === 0) firstKeys.push({ key: range.key, modRevision: 0n });
  return firstKeys.map((first, at) => {
    const part = { key: at === 0 ? range.key : first.key, range_end: firstKeys[at + 1]?.key ?? range.range_end };
    return { ...first, value: undefined, span: { range: part, revision, prevKv } };
  });
}

/** Stops at the first transaction with a key that is newer than the snapshot. `response` sums up the transactions. */
export async function deleteSaved(
  deps: ReadDependencies,
  saved: SavedRange,
  start: () => RunControl = () => ({}),
): Promise<Outcome & { readonly response: DeleteRangeResponse }> {
  const spans = List.of(await spansOf(saved));
  const store = await openStore(deps, saved.range.key);
  const steps: { batch: readonly GuardedChange[]; revision: bigint; deletion?: DeleteRangeResponse | undefined }[] = [];
  const { header } = await store.client.kv.range({ key: saved.range.key, count_only: true }, store.bounds());
  const outcome = await writeChanges(store, spans, {
    ...start(),
    maxItems: SPANS_PER_TXN,
    onWritten: (batch, applied) => void steps.push({ batch, ...applied }),
  });
  const answers: Omit<DeleteRangeResponse, 'header'>[] = [];
  for (const { batch, revision, deletion } of steps) {
    if (deletion === undefined) {
      // The answer was lost, but the previous revision has the keys that it would have reported.
      const request = { ...spanOf(batch), revision: revision - 1n, count_only: !saved.prevKv };
      const { count, kvs } = await (await store.reconnect()).kv.range(request, store.bounds());
      answers.push({ deleted: count, prev_kvs: kvs });
    } else answers.push(deletion);
  }
  const response = {
    header: header && { ...header, revision: steps.at(-1)?.revision ?? header.revision },
    deleted: answers.reduce((sum, { deleted }) => sum + deleted, 0n),
    prev_kvs: answers.flatMap(({ prev_kvs }) => prev_kvs),
  };
  // A deletion of no keys makes no revision, so its answer has the revision of another client's write.
  return { ...outcome, revisions: outcome.revisions.filter((_, at) => answers[at]?.deleted !== 0n), response };
}
