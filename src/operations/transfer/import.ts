import { compareBytes, hasPrefix, prefixRange, quote } from '../../base/index.ts';
import type { Spool } from '../../base/spool.ts';
import { type Packing, SpooledList } from '../../base/spooled-list.ts';
import type { Client } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { OperationError } from '../../base/operation-error.ts';
import { connectToCurrent } from '../keys/index.ts';
import { MAX_TXN_OPS } from './batches.ts';
import type { Entry } from './format.ts';
import { type Finding, preview } from './preview.ts';
import { checkManyPuts, checkWritable, type GuardedChange, writeGuarded } from './write.ts';

interface ImportDependencies {
  readonly access: ClusterAccess;
  /** Holds the keys of the export until they are written. */
  readonly spool: Spool;
  readonly onWarning: (text: string) => void;
  readonly onProgress: (step: 'comparing' | 'writing', done: number, total: number) => void;
}

export interface ImportOptions {
  readonly fromPrefix: Uint8Array;
  readonly toPrefix: Uint8Array;
  readonly ifExists: 'fail' | 'skip' | 'replace';
  /** If `ifExists` is `fail`, still accepts keys that exist with the same content. */
  readonly resume: boolean;
}

/** The number of keys for each outcome of an import. */
export interface ImportReport {
  readonly added: number;
  readonly replaced: number;
  readonly equal: number;
  /** Keys that differ and are left as they are. */
  readonly skipped: number;
}

interface ImportPlan {
  readonly report: ImportReport;
  /** Why the plan cannot be applied. */
  readonly refusal: OperationError | undefined;
  readonly client: Client;
  readonly changes: () => Iterable<GuardedChange>;
}

/** A TTL of 0 encodes "no lease", because no real lease has that TTL. */
const entryPacking: Packing<Entry> = {
  pack: ({ key, value, ttl = 0n }) => ({ bytes: [key, value], numbers: [ttl] }),
  unpack: (fields) => ({ key: fields.bytes(), value: fields.bytes(), ttl: fields.number() || undefined }),
};

/**
 * Checks a whole export and compares it with the store. Changes nothing.
 * @throws OperationError `invalid-export`, `invalid-prefix`
 */
export async function planImport(
  { access, spool, onWarning, onProgress }: ImportDependencies,
  input: AsyncIterable<readonly Entry[]>,
  options: ImportOptions,
): Promise<ImportPlan> {
  // The keys are needed several times, and parsing the text costs more than all other steps together.
  const parsed = new SpooledList(entryPacking, spool);
  let hasLocks = false;
  const hasPrefixes = options.fromPrefix.length > 0 || options.toPrefix.length > 0;
  for await (const batch of input) {
    for (const entry of hasPrefixes ? renamed(batch, options) : batch) {
      hasLocks ||= looksLikeLock(entry);
      parsed.push(entry);
    }
  }
  const entries = parsed.items();
  requireUniqueKeys(entries);
  const total = entries.length;
  if (total === 0 && options.fromPrefix.length > 0) {
    throw new OperationError('invalid-prefix', `no key of the export begins with ${quote(options.fromPrefix)}`);
  }
  const [first = prefixRange(options.toPrefix)] = entries;
  const client = await connectToCurrent(access, first.key, onWarning);
  const findings = await preview(
    client,
    () => access.freshBounds(),
    entries,
    (done) => onProgress('comparing', done, total),
  );
  const report = reportOf(findings, options);
  function* changes(): Generator<GuardedChange & Entry, undefined> {
    let at = 0;
    for (const { key, value, ttl } of entries) {
      const finding = findings[at++];
      const isWritten = finding?.kind === 'new' || (finding?.kind === 'differs' && options.ifExists !== 'skip');
      if (isWritten) yield { key, value, ttl, modRevision: finding.modRevision, lease: finding.lease };
    }
  }
  const refusal = refusalOf(report, options);
  const warning = refusal === undefined && hasLocks ? lockWarning(changes()) : undefined;
  if (warning !== undefined) onWarning(warning);
  return { report, refusal, client, changes };
}

/**
 * Locks and elections name their keys after a lease ID, in hex or decimal. An export contains no lease IDs, so this
 * test can match ordinary keys too. Matching keys therefore cause a warning, but are still imported.
 */
const looksLikeLock = ({ key, ttl }: Entry): boolean =>
  ttl !== undefined && /\/([\da-f]{14,16}|\d{17,19})$/.test(Buffer.from(key).toString('latin1'));

function lockWarning(changes: Iterable<GuardedChange & Entry>): string | undefined {
  let longest: Entry | undefined;
  let count = 0;
  for (const change of changes) {
    // No warning is needed if the key keeps its existing lease, because the lock then still has its owner.
    if (change.lease !== undefined || !looksLikeLock(change)) continue;
    count++;
    if ((change.ttl ?? 0n) > (longest?.ttl ?? 0n)) longest = change;
  }
  if (longest === undefined) return undefined;
  return (
    `keys that seem to belong to locks or elections: ${count}, such as ${quote(longest.key)}. ` +
    `Once imported, they have no owner and block other clients for up to ${longest.ttl} s, unless you delete them`
  );
}

/** Writes the keys of a plan. @throws OperationError `exists`, `conflict`, `history-changed` */
export async function applyImport(
  { access, onProgress }: ImportDependencies,
  { report, refusal, client, changes }: ImportPlan,
): Promise<void> {
  if (refusal !== undefined) throw refusal;
  let done = 0;
  const total = report.added + report.replaced;
  const onWritten = (count: number): void => onProgress('writing', (done += count), total);
  const writing = { client, bounds: () => access.freshBounds(), onWritten };
  await (total > MAX_TXN_OPS ? checkManyPuts(writing, changes) : checkWritable(writing, changes()));
  onWritten(0);
  try {
    await writeGuarded(writing, changes());
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    throw new OperationError(String(error.reason), `import stopped: ${error.message}`, { details: error.details });
  }
}

/** Yields the keys with the prefix to import, under their new names. */
function* renamed(entries: Iterable<Entry>, { fromPrefix, toPrefix }: ImportOptions): Generator<Entry, undefined> {
  for (const entry of entries) {
    if (!hasPrefix(entry.key, fromPrefix)) continue;
    const key = Buffer.concat([toPrefix, entry.key.subarray(fromPrefix.length)]);
    if (key.length === 0) {
      throw new OperationError(
        'invalid-prefix',
        `the key ${quote(entry.key)} would be empty without its prefix: nothing was imported`,
        {
          details: ['hint: give --to-prefix=PREFIX'],
        },
      );
    }
    yield { ...entry, key };
  }
}

/**
 * Rejects duplicate keys. Keys in ascending order, as `export` writes them, can be checked without remembering them.
 */
function requireUniqueKeys(entries: Iterable<Entry>): void {
  let previous: Uint8Array = new Uint8Array(0);
  for (const { key } of entries) {
    if (compareBytes(previous, key) >= 0) return requireUniqueUnsortedKeys(entries);
    previous = key;
  }
}

function requireUniqueUnsortedKeys(entries: Iterable<Entry>): void {
  const seen = new Set<string>();
  for (const { key } of entries) {
    const text = Buffer.from(key).toString('latin1');
    if (seen.has(text))
      throw new OperationError('invalid-export', `the export has ${quote(key)} twice: nothing was imported`);
    seen.add(text);
  }
}

function reportOf(findings: readonly Finding[], { ifExists }: ImportOptions): ImportReport {
  const counts = { new: 0, differs: 0, equal: 0 };
  for (const { kind } of findings) counts[kind]++;
  const skipped = ifExists === 'skip' ? counts.differs : 0;
  return { added: counts.new, replaced: counts.differs - skipped, equal: counts.equal, skipped };
}

function refusalOf(
  { added, replaced, equal }: ImportReport,
  { ifExists, resume }: ImportOptions,
): OperationError | undefined {
  const count = resume ? replaced : replaced + equal;
  if (ifExists !== 'fail' || count === 0) return undefined;
  const how = resume ? ' with other values or leases' : '';
  const hint = resume ? '' : '; --resume continues an interrupted import';
  return new OperationError(
    'exists',
    `${count} of the ${added + replaced + equal} keys exist${how}: nothing was imported`,
    {
      details: [`hint: --if-exists=skip leaves them as they are, --if-exists=replace replaces them${hint}`],
    },
  );
}
