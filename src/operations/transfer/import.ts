import { compareBytes, concatBytes, hasPrefix, prefixRange, quote } from '../../base/index.ts';
import type { Client } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { OperationError } from '../../base/operation-error.ts';
import { connectToCurrent } from '../keys/index.ts';
import type { Entry } from './format.ts';
import { type Finding, preview } from './preview.ts';
import { readExport } from './read-export.ts';
import type { Chunks } from './saved-lines.ts';
import { checkWritable, type GuardedChange, writeGuarded } from './write.ts';

interface ImportDependencies {
  readonly access: ClusterAccess;
  readonly onWarning: (text: string) => void;
  readonly onProgress: (step: 'comparing' | 'writing', done: number, total: number) => void;
}

export interface ImportOptions {
  readonly fromPrefix: Uint8Array;
  readonly toPrefix: Uint8Array;
  readonly ifExists: 'fail' | 'skip' | 'replace';
  /** With `fail`, accepts keys that exist and are equal. */
  readonly resume: boolean;
}

/** Numbers of keys. */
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

/**
 * Checks a whole export and compares it with the store. Changes nothing.
 * @throws OperationError `invalid-export`, `invalid-prefix`
 */
export async function planImport(
  { access, onWarning, onProgress }: ImportDependencies,
  input: Chunks,
  options: ImportOptions,
): Promise<ImportPlan> {
  const entries = (): Iterable<Entry> => renamed(readExport(input), options);
  // Noted during the first pass, so that an export without locks is not read once more.
  let hasLocks = false as boolean;
  const total = countUniqueKeys(function* () {
    for (const entry of entries()) {
      hasLocks ||= looksLikeLock(entry);
      yield entry;
    }
  });
  if (total === 0 && options.fromPrefix.length > 0) {
    throw new OperationError('invalid-prefix', `no key of the export begins with ${quote(options.fromPrefix)}`);
  }
  const [first = prefixRange(options.toPrefix)] = entries();
  const client = await connectToCurrent(access, first.key, onWarning);
  const findings = await preview(
    client,
    () => access.freshBounds(),
    entries(),
    (done) => onProgress('comparing', done, total),
  );
  const report = reportOf(findings, options);
  function* changes(): Generator<GuardedChange & Entry, undefined> {
    let at = 0;
    for (const entry of entries()) {
      const finding = findings[at++];
      const isWritten = finding?.kind === 'new' || (finding?.kind === 'differs' && options.ifExists !== 'skip');
      if (isWritten) yield { ...entry, modRevision: finding.modRevision, lease: finding.lease };
    }
  }
  const refusal = refusalOf(report, options);
  const warning = refusal === undefined && hasLocks ? lockWarning(changes()) : undefined;
  if (warning !== undefined) onWarning(warning);
  return { report, refusal, client, changes };
}

/**
 * Locks and elections name their keys after a lease ID, in hex or decimal. An export has no IDs, so other keys can look
 * the same, and none is left out.
 */
const looksLikeLock = ({ key, ttl }: Entry): boolean =>
  ttl !== undefined && /\/([\da-f]{14,16}|\d{17,19})$/.test(Buffer.from(key).toString('latin1'));

function lockWarning(changes: Iterable<GuardedChange & Entry>): string | undefined {
  let longest: Entry | undefined;
  let count = 0;
  for (const change of changes) {
    // A key that keeps its lease still has its owner.
    if (change.lease !== undefined || !looksLikeLock(change)) continue;
    count++;
    if ((change.ttl ?? 0n) > (longest?.ttl ?? 0n)) longest = change;
  }
  if (longest === undefined) return undefined;
  return (
    `keys that seem to belong to locks or elections: ${count}, such as ${quote(longest.key)}. ` +
    `Imported, they have no owner and block other clients for up to ${longest.ttl} s, unless you delete them`
  );
}

/** Writes the keys of a plan. @throws OperationError `exists`, `conflict`, `history-changed` */
export async function applyImport(
  { access, onProgress }: ImportDependencies,
  { report, refusal, client, changes }: ImportPlan,
): Promise<void> {
  if (refusal !== undefined) throw refusal;
  let done = 0;
  const onWritten = (count: number): void => onProgress('writing', (done += count), report.added + report.replaced);
  const writing = { client, bounds: () => access.freshBounds(), onWritten };
  await checkWritable(writing, changes());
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
    const key = concatBytes([toPrefix, entry.key.subarray(fromPrefix.length)]);
    if (key.length === 0) {
      throw new OperationError('invalid-prefix', `the key ${quote(entry.key)} has no name left: nothing was imported`, {
        details: ['hint: give --to-prefix'],
      });
    }
    yield { ...entry, key };
  }
}

/** Reads the whole export. Keys in ascending order, as `export` writes them, need not be remembered. */
function countUniqueKeys(entries: () => Iterable<Entry>): number {
  let count = 0;
  let previous: Uint8Array = new Uint8Array(0);
  for (const { key } of entries()) {
    if (compareBytes(previous, key) >= 0) return countUnsortedKeys(entries());
    previous = key;
    count++;
  }
  return count;
}

function countUnsortedKeys(entries: Iterable<Entry>): number {
  const seen = new Set<string>();
  for (const { key } of entries) {
    const text = Buffer.from(key).toString('latin1');
    if (seen.has(text))
      throw new OperationError('invalid-export', `the export has ${quote(key)} twice: nothing was imported`);
    seen.add(text);
  }
  return seen.size;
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
