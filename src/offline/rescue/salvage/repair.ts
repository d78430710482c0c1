/**
 * Corrects single keys of a damaged database from the log, for cases in which a replay cannot rebuild their revisions.
 */
import { assert, compareBytes, equalBytes, maxInt64 } from '../../../base/index.ts';
import {
  encodeRevisionKey,
  KeyValueReader,
  keyValueSize,
  type PutFields,
  RevisionKey,
  writeKeyValue,
} from '../../../storage/schema/index.ts';
import { compactedRevisions, unexplainedLoss } from '../database/checked.ts';
import type { Remains } from '../database/remains.ts';
import { requiredRevision } from '../log/compare.ts';
import { compareWithLog, type Evidence } from '../log/evidence.ts';
import { findLastWrites } from '../log/last-writes.ts';
import { operationsOf } from '../log/requests.ts';
import { type LastWrite, NO_WRITE } from '../log/write-estimates.ts';
import { clipRanges, isInRanges, max, mergeRanges, min, type RevisionRange } from '../ranges.ts';
import { Flag, type Row } from '../records.ts';
import type { Steps } from '../workspace.ts';
import { decideRepair, isLastWrite, type KeyEvidence } from './decide-repair.ts';
import { Outcomes } from './outcomes.ts';
import { type Job, type MemberState, type Replayed, replay } from './replay.ts';
import { type Doubt, doubtAbout } from './result.ts';

export interface Repaired extends Replayed {
  /** The revisions that may be incomplete. */
  readonly holes: readonly RevisionRange[];
}

const MESSAGES = {
  altered: 'the database has damaged values for these keys; the result has the values from the log',
  recovered:
    'these keys were missing or outdated, and were taken from the log: their revisions and versions may differ',
  assumed:
    'these keys were taken from transactions in the log that may have failed: the member may never have had these values',
  deleted: 'the database has these keys, but the log deletes them, so the result lacks them',
  lacking: 'the log may write these keys, but the result lacks them',
  uncertain: 'the log may delete these keys, or have values for them that differ from the result',
  unproven:
    'the outcome of requests for these keys depends on lost data, so the keys may be outdated, missing, or deleted',
} as const;

const isCorrection = (kind: keyof typeof MESSAGES): boolean => ['altered', 'recovered', 'deleted'].includes(kind);

/**
 * Corrects a state with the log entries up to its index, then applies the later entries.
 * @param damaged the revision ranges in which the state is incomplete
 * @param known the result of comparing this state with the log, if that was done before
 */
export function* repairAndReplay(
  job: Job,
  database: Remains,
  start: MemberState,
  damaged: readonly RevisionRange[],
  known?: Evidence,
): Steps<Repaired> {
  const { work, log } = job;
  const tested = { ...start, buckets: database.buckets, damaged: database.damaged, isMigrated: database.isMigrated };
  const evidence = known ?? (yield* compareWithLog(work, log, tested));
  const { altered, outdated, missing, anchors } = evidence;
  const isWider = unexplainedLoss(evidence, damaged).length > 0;
  const holes = isWider ? mergeRanges([...damaged, ...compactedRevisions(start.buckets)]) : damaged;
  const suspect = [...evidence.unexplained, ...evidence.similar];
  const isComplete = start.index >= database.buckets.index && !database.damaged.has('lease') && holes.length === 0;
  if (!log.exists || (isComplete && altered.size + outdated.length + missing.length + suspect.length === 0))
    return { ...(yield* replay(job, start)), holes };

  const repair = new Repair(job, start, holes);
  for (const [row, put] of altered) repair.replaceValue(row, put);
  for (const row of suspect) repair.note('uncertain', work.records.keyId(row));
  if (outdated.length + missing.length + holes.length > 0) {
    const disproved = new Set([...missing, ...outdated.map((row) => work.records.keyId(row))]);
    const { writes, rejected } = yield* findLastWrites(work, log, tested, anchors, holes.at(-1)?.to !== maxInt64);
    const required = yield* requiredRevisions(job, start.index);
    // Remove the keys that the log contradicts but never writes. Such a key was put before the log began, and was
    // deleted when its lease was revoked.
    for (const id of disproved) if (!writes.has(id)) repair.remove(id, 0n);
    for (const [id, write] of writes) {
      if (work.step()) yield;
      repair.apply(id, write, disproved.has(id), required.get(id));
    }
    for (const [id, revision] of required)
      if ((writes.get(id) ?? NO_WRITE) === NO_WRITE) repair.addPlaceholder(id, revision);
    for (const [id, bounds] of rejected) repair.noteRejected(id, bounds);
  }
  const repaired = repair.state();
  const outcomes = new Outcomes(work.records, database, repaired, holes, repair.keys());
  const replayed = yield* replay(job, repaired, outcomes);
  return repair.finish(replayed, outcomes.unproven());
}

/**
 * Finds the keys whose next write after `index` is a transaction that compares the key's revision. Returns the compared
 * revision for each key id.
 */
function* requiredRevisions({ work, log }: Job, index: bigint): Steps<Map<number, bigint>> {
  const required = new Map<number, bigint>();
  const seen = new Set<number>();
  for (const entry of log.entries(index + 1n, log.reach(index))) {
    if (work.step()) yield;
    const { puts, deletes, compares } = operationsOf(entry);
    for (const { key } of [...puts, ...deletes]) {
      const id = work.records.idOf(key);
      const compare = seen.has(id) ? undefined : compares.find((each) => equalBytes(each.key, key));
      const revision = compare && requiredRevision(compare);
      if (revision && !puts.some((put) => put.ignore_value)) required.set(id, revision);
      seen.add(id);
    }
  }
  return required;
}

class Repair {
  readonly #job: Job;
  readonly #start: MemberState;
  readonly #holes: readonly RevisionRange[];
  readonly #live: Map<number, Row>;
  readonly #noted = new Map<number, keyof typeof MESSAGES>();
  /** `#dropped` holds the ids of the keys whose rows are dropped. `#replaced` holds the rows that get a new value. */
  readonly #dropped = new Set<number>();
  readonly #replaced = new Map<Row, Row>();
  /** For each key that gets a new value, the index of the log entry that holds the value. */
  readonly #alteredAt = new Map<number, bigint>();
  readonly #added: Row[] = [];
  readonly #addedAt = new Map<bigint, number>();
  /** Placeholder rows that stand in for lost rows during the replay. */
  readonly #placeholders = new Map<Row, Row | undefined>();
  /** The repair has removed or added records up to this revision, so the history before it is no longer complete. */
  #changedUpTo = 0n;

  constructor(job: Job, start: MemberState, holes: readonly RevisionRange[]) {
    const { records } = job.work;
    this.#job = job;
    this.#start = start;
    this.#holes = holes;
    this.#live = new Map(records.live(start.history).map((row) => [records.keyId(row), row]));
  }

  note(kind: keyof typeof MESSAGES, id: number): void {
    this.#noted.set(id, kind);
  }

  /** Returns a map from each reported key's id to true if the key is uncertain, or to false if it was corrected. */
  keys(): Map<number, boolean> {
    return new Map(Array.from(this.#noted, ([id, kind]) => [id, !isCorrection(kind)]));
  }

  /**
   * Handles a write that is assumed to have failed. The failure is proven only if the database is undamaged at the
   * revisions that the write could have created.
   */
  noteRejected(id: number, bounds: RevisionRange): void {
    if (!this.#noted.has(id) && this.#mayBeLost(bounds, true, this.#live.get(id))) this.note('unproven', id);
  }

  replaceValue(row: Row, put: { readonly index: bigint; readonly put: number }): void {
    const { records } = this.#job.work;
    const { createRevision, modRevision, version, lease } = records.read(row);
    const id = records.keyId(row);
    const fields = { createRevision, modRevision, version, lease };
    const replacement = this.#record(id, this.#valueAt(put), fields, records.sub(row));
    this.#replaced.set(row, replacement);
    this.#live.set(id, replacement);
    this.#alteredAt.set(id, put.index);
    this.note('altered', id);
  }

  /**
   * @param isDisproved whether the log proves that the database is wrong about the key
   * @param required the revision of the key according to a later entry
   */
  apply(id: number, write: LastWrite, isDisproved: boolean, required: bigint | undefined): void {
    switch (decideRepair(this.#evidenceFor(id, write, isDisproved))) {
      case 'keep':
        return;
      case 'uncertain':
        return this.note(this.#live.has(id) ? 'uncertain' : 'lacking', id);
      case 'remove':
        return this.remove(id, write.revision);
      case 'replace':
        return this.#replace(id, write, required);
    }
  }

  remove(id: number, revision: bigint): void {
    const { records } = this.#job.work;
    const row = this.#live.get(id);
    if (row === undefined) return this.note('lacking', id);
    this.#dropped.add(id);
    this.#changedUpTo = max(this.#changedUpTo, max(records.main(row), min(revision, this.#start.revision)));
    // Do not report the removal if the record was found on a free page, because free pages normally still hold records
    // of deleted keys.
    if (!records.is(row, Flag.UNLINKED)) this.note('deleted', id);
  }

  /**
   * Adds a temporary row in place of a lost record, so that a transaction that compares the record's revision succeeds.
   * Otherwise all later revisions would shift.
   */
  addPlaceholder(id: number, modRevision: bigint): void {
    const { records } = this.#job.work;
    const row = this.#live.get(id);
    if (!this.#isPast(modRevision) || !isInRanges(this.#holes, modRevision)) return;
    if (this.#dropped.has(id) || (row !== undefined && records.main(row) >= modRevision)) return;
    const { createRevision = modRevision, version = 0n } = row === undefined ? {} : records.read(row);
    const fields = { createRevision, modRevision, version: version + 1n, lease: 0n };
    this.#placeholders.set(this.#add(id, new Uint8Array(0), fields), row);
    this.note('recovered', id);
  }

  state(): MemberState {
    const { records } = this.#job.work;
    const kept = this.#start.history
      .filter((row) => !this.#dropped.has(records.keyId(row)))
      .map((row) => this.#replaced.get(row) ?? row);
    const history = this.#added.length > 0 ? kept.concat(this.#added).sort((a, b) => records.compare(a, b)) : kept;
    return { ...this.#start, history, revision: max(this.#start.revision, this.#changedUpTo) };
  }

  /**
   * Removes the rows that `addPlaceholder` added, and reports the repaired keys that are still uncertain after the
   * replay.
   */
  finish(replayed: Replayed, unproven: ReadonlySet<number>): Repaired {
    const { records } = this.#job.work;
    const history = replayed.history.filter((row) => !this.#placeholders.has(row));
    const latest = new Map(records.latest(replayed.history).map((row) => [records.keyId(row), row]));
    const keys = new Map<string, Uint8Array[]>();
    for (const id of new Set([...this.#noted.keys(), ...unproven])) {
      const noted = this.#noted.get(id) ?? 'unproven';
      const row = latest.get(id);
      const isRewritten = row !== undefined && records.main(row) > max(this.#start.revision, this.#changedUpTo);
      const isDeleted = isRewritten && records.is(row, Flag.TOMBSTONE);
      if (isDeleted && !unproven.has(id)) continue;
      let kind = isRewritten && noted !== 'altered' ? 'recovered' : noted;
      if (unproven.has(id) && isCorrection(kind)) kind = 'unproven';
      if (row !== undefined && this.#placeholders.has(row))
        kind = this.#placeholders.get(row) === undefined ? 'lacking' : 'uncertain';
      keys.getOrInsert(kind, []).push(Buffer.from(records.keyOf(id)));
    }
    const doubts: Doubt[] = Object.entries(MESSAGES).flatMap(([kind, message]) =>
      doubtAbout(keys.get(kind)?.sort(compareBytes) ?? [], 'value', message),
    );
    const changed = this.#changedUpTo;
    const isCovered = changed <= max(this.#holes.at(-1)?.to ?? 0n, this.#start.buckets.compactRevision);
    const holes = isCovered ? this.#holes : mergeRanges([...this.#holes, { from: changed, to: changed }]);
    return { ...replayed, history, holes, doubts: [...doubts, ...replayed.doubts] };
  }

  #evidenceFor(id: number, write: LastWrite, isDisproved: boolean): KeyEvidence {
    const { records } = this.#job.work;
    const { record, bounds, isLikely, isBeforeGap, conflictsAbove = maxInt64 } = write;
    const put = record?.value;
    const row = this.#live.get(id);
    const isStored = row !== undefined;
    const alteredAt = this.#alteredAt.get(id);
    return {
      isStored,
      write: record ? (put ? 'put' : 'put-of-older-value') : 'deletion',
      isLikely,
      isBeforeGap,
      isDisproved,
      mayBeLost: this.#mayBeLost(bounds, isLastWrite(write), row) || (isStored && records.is(row, Flag.UNLINKED)),
      mayBeNewer: isStored && records.main(row) <= bounds.to,
      mayConflict: isStored && records.main(row) > conflictsAbove,
      correction: alteredAt === undefined ? 'none' : put && put.index <= alteredAt ? 'current' : 'superseded',
      hasStoredValue: () => isStored && put !== undefined && equalBytes(this.#valueAt(put), records.read(row).value),
    };
  }

  /** Replaces all records of a key with the record of its last write. */
  #replace(id: number, write: LastWrite, required: bigint | undefined): void {
    const { record } = write;
    assert(record?.value !== undefined, 'the log has no value for a replaced key');
    const isEndLost = this.#holes.at(-1)?.to === maxInt64;
    const estimate = required !== undefined && this.#isPast(required) ? required : write.revision;
    const modRevision = isEndLost ? estimate : min(estimate, max(this.#start.revision, 2n));
    const createRevision = min(record.createRevision, modRevision);
    this.#dropped.add(id);
    this.#add(id, this.#valueAt(record.value), { ...record, createRevision, modRevision });
    this.note(write.isAssumed || !write.isLikely ? 'assumed' : 'recovered', id);
  }

  /**
   * Whether a write's record may have been lost. That is so if the database is damaged at a revision that the write may
   * have had and that is later than the key's stored record (`row`).
   */
  #mayBeLost(bounds: RevisionRange, isLikely: boolean, row: Row | undefined): boolean {
    const after = row === undefined ? 1n : this.#job.work.records.main(row) + 1n;
    // If this write probably failed, an earlier write may be the key's last, so check all revisions after the stored
    // record.
    return clipRanges(this.#holes, isLikely ? max(after, bounds.from + 1n) : after, bounds.to - 1n).length > 0;
  }

  #isPast(revision: bigint): boolean {
    return revision <= this.#start.revision;
  }

  #valueAt({ index, put }: { readonly index: bigint; readonly put: number }): Uint8Array {
    const [entry] = this.#job.log.entries(index, index);
    const value = entry && operationsOf(entry).puts[put]?.value;
    assert(value !== undefined, 'a put is no longer in the log');
    return value;
  }

  /** Adds a record, with a sub revision after those of the existing records of the same revision. */
  #add(id: number, value: Uint8Array, fields: PutFields): Row {
    const { records } = this.#job.work;
    const { history } = this.#start;
    const { modRevision } = fields;
    const last = history[records.countUpTo(history, modRevision) - 1];
    const stored = last !== undefined && records.main(last) === modRevision ? records.sub(last) + 1 : 0;
    const sub = this.#addedAt.get(modRevision) ?? stored;
    // The create revision and the mod revision were estimated separately. Make them equal for version 1, and keep the
    // create revision lower for later versions.
    const createRevision = fields.version === 1n ? modRevision : max(min(fields.createRevision, modRevision - 1n), 1n);
    const row = this.#record(id, value, { ...fields, createRevision }, sub);
    this.#addedAt.set(modRevision, sub + 1);
    this.#added.push(row);
    this.#changedUpTo = max(this.#changedUpTo, modRevision);
    return row;
  }

  #record(id: number, value: Uint8Array, fields: PutFields, sub: number): Row {
    const { work, spool } = this.#job;
    const key = work.records.keyOf(id);
    const bytes = Buffer.allocUnsafe(keyValueSize(key, value, fields));
    writeKeyValue(bytes, 0, key, value, fields);
    const record = new KeyValueReader();
    record.read(bytes, 0, bytes.length);
    const encoded = encodeRevisionKey(fields.modRevision, sub, false);
    const revision = new RevisionKey();
    revision.read(encoded, 0, encoded.length);
    return work.records.add(revision, record, spool, spool.append(bytes), bytes.length);
  }
}
