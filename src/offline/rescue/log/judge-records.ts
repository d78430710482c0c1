/** Sorts the current records of a database by what the log says about them. */
import type { Records, Row } from '../records.ts';
import type { Alignment } from './alignment.ts';
import { type Position, type PutPosition, type Trace, Traces } from './traces.ts';

/**
 * A stored value is probably a damaged copy of a put's value if it has at least `minLength` bytes, and at most
 * `maxDifferentBytes` of them differ.
 */
const SIMILAR = { minLength: 32, maxDifferentBytes: 4 } as const;

export interface Comparison {
  readonly records: Records;
  readonly traces: Traces;
  /** The database's revision. */
  readonly revision: bigint;
  /** Whether every revision of the database comes from an entry of the log. */
  readonly hasAllWrites: boolean;
}

export interface JudgedRecords {
  /** The database records whose value appears in a put in the log. */
  readonly confirmed: readonly Row[];
  /**
   * The confirmed records that match an update of an earlier revision, after which the log has as many writes as the
   * database has revisions.
   */
  readonly updated: readonly Row[];
  /** The database records that a put in the log wrote, but whose stored value differs from that put's value. */
  readonly altered: ReadonlyMap<Row, PutPosition>;
  /**
   * The database records whose key was changed or deleted by a later log entry, although the database does not show
   * that change.
   */
  readonly outdated: readonly Row[];
  /** The database records that are newer than the start of the log, but match no put in the log. */
  readonly unexplained: readonly Row[];
  /**
   * The database records that resemble a put in the log. Each record is either a damaged copy of that put, or an
   * unrelated write from before the log began.
   */
  readonly similar: readonly Row[];
}

type Verdict =
  | { readonly kind: 'altered'; readonly put: PutPosition }
  | { readonly kind: 'outdated'; readonly refutation: Position }
  | { readonly kind: 'confirmed' | 'unexplained' | 'similar' };

/** @returns also `lostAt`, the entries that prove the `outdated` records wrong */
export function judgeRecords(
  comparison: Comparison,
  live: readonly Row[],
  { firstInLog, fitting }: Alignment,
): JudgedRecords & { readonly lostAt: readonly Position[] } {
  const { records, traces } = comparison;
  const rows: Record<Exclude<Verdict['kind'], 'altered'>, Row[]> = {
    confirmed: [],
    outdated: [],
    unexplained: [],
    similar: [],
  };
  const altered = new Map<Row, PutPosition>();
  const lostAt: Position[] = [];
  for (const [at, row] of live.entries()) {
    const verdict = verdictOf(comparison, row, at >= firstInLog, fitting.has(row));
    if (verdict === undefined) continue;
    if (verdict.kind === 'altered') altered.set(row, verdict.put);
    else rows[verdict.kind].push(row);
    if (verdict.kind === 'outdated') lostAt.push(verdict.refutation);
  }
  const updated = rows.confirmed.filter((row) =>
    isCounted(comparison, row, traces.byKey.get(records.keyId(row))?.equalUpdate),
  );
  return { ...rows, updated, altered, lostAt };
}

/**
 * Returns undefined if the log says nothing about the record.
 * @param isInLog whether the record is newer than the start of the log
 * @param fitsClosest whether the put with the closest value lies where the record's revision belongs
 */
function verdictOf(comparison: Comparison, row: Row, isInLog: boolean, fitsClosest: boolean): Verdict | undefined {
  const { records, traces, hasAllWrites } = comparison;
  const trace = traces.byKey.get(records.keyId(row));
  const put = fitsClosest && !trace?.lastEqualIndex ? trace?.closest : undefined;
  const refutation = trace?.isRefuted ? traces.refutationOf(trace) : undefined;
  if (refutation) return put ? { kind: 'altered', put } : { kind: 'outdated', refutation };
  if (trace?.lastEqualIndex) return { kind: 'confirmed' };
  if (trace?.mayKeepValue) return undefined;
  if (put === undefined) return isInLog ? { kind: 'unexplained' } : undefined;
  if (isInLog || hasAllWrites) return { kind: 'altered', put };
  // An update of an existing key usually succeeds, because it fails only in a race with another client.
  const mayBeCopy = isSimilar(records, row, put) || put.isUpdate || isCounted(comparison, row, put);
  return mayBeCopy ? { kind: 'similar' } : undefined;
}

/** A put has probably succeeded if the log has as many writes after it as the database has revisions after the record. */
const isCounted = ({ records, traces, revision }: Comparison, row: Row, put: Position | undefined): boolean =>
  put !== undefined && revision - records.main(row) === BigInt(traces.position.writes - put.writes);

const isSimilar = (records: Records, row: Row, { differentBytes }: NonNullable<Trace['closest']>): boolean =>
  differentBytes <= SIMILAR.maxDifferentBytes && records.read(row).value.length >= SIMILAR.minLength;
