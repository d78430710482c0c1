import { type Advice, assert, equalBytes, hint, latin1, prefixRange, quote, singleKey } from '../../base/index.ts';
import type { Message } from '../../base/advice/message.ts';
import { List } from '../../base/collections/list.ts';
import type { Spool } from '../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../base/files/spooled-list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { Renaming } from '../keys/index.ts';
import {
  type GuardedChange,
  isApiServerObject,
  isInRegistry,
  openStore,
  type Outcome,
  preflight,
  type PreflightDependencies,
  type RunControl,
  type WriteStore,
} from '../guarded-writer/index.ts';
import { surveyingOnce, takesReadingTxns } from '../cluster/index.ts';
import { storeOn } from '../history/index.ts';
import {
  type AdmitDependencies,
  type AdmitOptions,
  type Admission,
  admitWrites,
  exempt,
  writingOrder,
} from '../many-keys/index.ts';
import { type Change, changeOf } from '../object-guards/change.ts';
import type { Entry } from './format.ts';
import { guardLeases, type LeaseOptions } from './leases.ts';
import { type Finding, preview } from './preview.ts';
import { type Prefixes, renamedKey, requireSelected } from './prefixes.ts';
import { planPruning } from './prune.ts';
import { type Replacing, valueKeeper } from './replaced-values.ts';
import { requireUniqueKeys } from './unique-keys.ts';

const MAX_EXAMPLES = 3;

interface ImportDependencies extends Omit<PreflightDependencies, 'onWarning'>, AdmitDependencies {
  /** Holds the keys of the input, and the kept values, until the keys are written. */
  readonly spool: Spool;
  readonly onProgress: (step: 'comparing' | 'writing', done: number, total: number) => void;
}

export interface ImportOptions extends LeaseOptions, AdmitOptions, Prefixes {
  /** How to run the command with prefixes that end with a slash. */
  readonly withSlashes?: Advice;
  /** How to run the command so that it accepts existing keys. */
  readonly wholeLine?: Message;
  readonly ifExists: 'fail' | 'skip' | 'replace';
  /** If `ifExists` is `fail`, still accepts keys that exist with the same content. */
  readonly resume: boolean;
  /** The keys below these prefixes that the input lacks are deleted. */
  readonly prune: readonly Uint8Array[];
  /** The plan will not be applied, so making it must not raise an alarm. */
  readonly dryRun?: boolean;
  /** Keep each value that is replaced or deleted in the plan, so that it can be shown. */
  readonly keepsValues?: boolean;
}

/** The number of keys for each outcome of an import. */
interface ImportReport {
  readonly added: number;
  readonly replaced: number;
  readonly equal: number;
  /** Keys that differ and are left as they are. */
  readonly skipped: number;
}

/** The maps and lists of the input that become one value each: their number, and the first few. */
interface NestedValues {
  count: number;
  readonly examples: Entry[];
}

export interface ImportPlan {
  readonly report: ImportReport;
  /** The number of keys that are not imported because they belong to a lock, or because their lease is gone. */
  readonly leftOut: number;
  readonly renaming: Renaming;
  readonly nested: NestedValues;
  /** Why the plan cannot be applied. */
  readonly refusal: OperationError | undefined;
  /** Set if the import has to fail after it has written the other keys. */
  readonly incompleteness: OperationError | undefined;
  readonly store: WriteStore;
  readonly admission: Admission;
  /** The deletions come last, so that a failed write prevents them. */
  readonly changes: List<GuardedChange & Replacing>;
  /** The number of deletions. Undefined without `prune`. */
  readonly deleted: number | undefined;
}

/** A TTL or a lease ID of 0 encodes "none", because no real lease has either. */
const entryPacking: Packing<Entry> = {
  pack: ({ key, value, ttl = 0n, lease = 0n, isLock }) => ({
    bytes: [key, value],
    numbers: [ttl, lease, isLock ? 1n : 0n],
  }),
  unpack: (fields) => ({
    key: fields.bytes(),
    value: fields.bytes(),
    ttl: fields.number() || undefined,
    lease: fields.number() || undefined,
    isLock: fields.number() === 1n,
  }),
};

/**
 * Checks the whole input and compares it with the store. Changes nothing.
 * @throws OperationError `invalid-export`, `invalid-prefix`, and those of `admitWrites`
 */
export async function planImport(
  dependencies: ImportDependencies,
  input: AsyncIterable<readonly Entry[]>,
  options: ImportOptions,
): Promise<ImportPlan> {
  const { access, spool, onWarning, onProgress } = dependencies;
  const { all, needsLeaseGuards, hasObjects, isWholeRegistry, nested, renaming } = await collect(input, spool, options);
  const [first = prefixRange(options.toPrefix)] = all;
  const opened = await openStore({ access, onWarning }, first.key);
  const store = options.dryRun ? surveyingOnce(dependencies, opened) : opened;
  const { entries, expired, warnings } = needsLeaseGuards
    ? await guardLeases(store, all, options)
    : { entries: all, expired: 0, warnings: [] };
  const usesTxns = !options.dryRun || (await takesReadingTxns(dependencies, store));
  const keep = valueKeeper(spool, options.keepsValues ?? false);
  const onCompared = (done: number): void => onProgress('comparing', done, entries.length);
  const findings = await preview(store, entries, { usesTxns, keep, onCompared });
  const report = reportOf(findings, options);
  const planned = changesOf(entries, findings, options);
  const refusal = refusalOf(report, options);
  for (const each of warnings) onWarning(each);
  const { withSlashes = 'end both with a slash' } = options;
  const writes = {
    names: { renaming, labels: ['--from-prefix', '--to-prefix'] as const, withSlashes },
    objects: {
      store: () => storeOn(store.client, access, singleKey(first.key)),
      changes: planned.slice(0, hasObjects && !refusal ? planned.length : 0).map(objectChangeOf),
    },
    locks: options.includeLocks ? exempt('--include-locks') : needsLeaseGuards ? planned : [],
  };
  const admission = await admitWrites(dependencies, writes, { ...options, isWholeRegistry });
  const rankOf = admission.objects && writingOrder(dependencies, admission.objects);
  const puts = rankOf ? planned.sortedByInt64(({ key }) => rankOf(key) ?? 0n) : planned;
  const incompleteness = expired > 0 && options.expiredLeases === 'fail' ? expiredError(expired) : undefined;
  const pruned = options.prune.length > 0 ? await planPruning(store, all, options.prune, keep) : undefined;
  // An import that cannot write all keys deletes nothing.
  const deletions = incompleteness ? pruned && [] : pruned;
  const changes = deletions ? followedBy<GuardedChange & Replacing>(puts, deletions) : puts;
  const leftOut = all.length - entries.length;
  return {
    report,
    leftOut,
    renaming,
    nested,
    refusal,
    incompleteness,
    store,
    admission,
    changes,
    deleted: deletions?.length,
  };
}

const followedBy = <Item>(first: List<Item>, last: readonly Item[]): List<Item> =>
  new List((at) => {
    const change = at < first.length ? first.at(at) : last[at - first.length];
    assert(change !== undefined, 'the change is in one of the lists');
    return change;
  }, first.length + last.length);

function objectChangeOf({ key, value, modRevision, readCurrent }: PlannedChange): Change {
  const current = readCurrent?.();
  // The guards must decide the same with and without `keepsValues`.
  const currentValue = current && isApiServerObject(key, current) ? current : undefined;
  return { ...changeOf(key, undefined, { value }), modRevision, currentValue };
}

/** Every cluster has these two namespaces, so an input with both is taken for a whole registry. */
const BUILT_IN_NAMESPACE = /\/namespaces\/(default|kube-system)$/;

/** Stores the keys under their new names, and notes which checks they need. */
async function collect(input: AsyncIterable<readonly Entry[]>, spool: Spool, options: ImportOptions) {
  // The keys are needed several times, and parsing the text costs more than all other steps together.
  const parsed = new SpooledList(entryPacking, spool);
  const found = { needsLeaseGuards: false, hasObjects: false };
  const namespaces = new Set<string>();
  const nested: NestedValues = { count: 0, examples: [] };
  const renaming = new Renaming(options.fromPrefix, options.toPrefix);
  const hasPrefixes = options.fromPrefix.length > 0 || options.toPrefix.length > 0;
  const keepsNames = equalBytes(options.fromPrefix, options.toPrefix);
  for await (const batch of input) {
    for (const entry of hasPrefixes ? renamed(batch, options, renaming) : batch) {
      found.needsLeaseGuards ||= entry.lease !== undefined || entry.isLock === true;
      // Under its old key, an object may belong to an API server with another prefix. Under a new key, it is a copy.
      found.hasObjects ||= isInRegistry(entry.key) || (keepsNames && isApiServerObject(entry.key, entry.value));
      const namespace = found.hasObjects ? BUILT_IN_NAMESPACE.exec(latin1(entry.key))?.[1] : undefined;
      if (namespace !== undefined) namespaces.add(namespace);
      if (entry.nested !== undefined && nested.count++ < MAX_EXAMPLES) nested.examples.push(entry);
      parsed.push(entry);
    }
  }
  const all = parsed.items();
  requireUniqueKeys(all);
  requireSelected(all.length, options);
  return { all, nested, renaming, isWholeRegistry: namespaces.size === 2, ...found };
}

type PlannedChange = GuardedChange & Entry & Replacing;

function changesOf(
  entries: List<Entry>,
  findings: readonly Finding[],
  { ifExists }: ImportOptions,
): List<PlannedChange> {
  const isWritten = (at: number): boolean =>
    findings[at]?.kind === 'new' || (findings[at]?.kind === 'differs' && ifExists !== 'skip');
  return new List((at) => at, entries.length).filter(isWritten).map((at) => {
    const [entry, finding] = [entries.at(at), findings[at]];
    assert(entry !== undefined && finding !== undefined && finding.kind !== 'equal', 'the key is written');
    const { key, value, ttl, lease = finding.lease } = entry;
    const { modRevision, readCurrent } = finding;
    return { key, value, ttl, modRevision, lease, currentLease: finding.lease, readCurrent };
  });
}

const expiredError = (count: number): OperationError =>
  new OperationError('lease-expired', `keys are left out because their lease is gone: ${count}`, {
    details: [
      hint`to write them without a lease, so that they never expire, add --expired-leases=permanent --resume`,
      hint`to accept that they are left out, add --expired-leases=skip`,
    ],
  });

/**
 * Checks that a plan can be written: that it is not refused, that it fits under the quota, and that the user may write
 * its keys. Changes no key.
 * @throws OperationError `exists`, `no-space`; ClientError
 */
export async function checkImport(
  dependencies: ImportDependencies,
  { refusal, store, changes }: ImportPlan,
  isDryRun = false,
): Promise<void> {
  if (refusal !== undefined) throw refusal;
  await preflight(dependencies, store, changes, { isDryRun });
}

/** Writes the keys of a plan that `checkImport` has accepted, and stops at the first conflict. */
export async function applyImport(
  { onProgress }: ImportDependencies,
  { store, admission, changes }: ImportPlan,
  control: RunControl = {},
): Promise<Outcome & { readonly written: number }> {
  const writeChanges = await admission.confirm();
  let written = 0;
  const onWritten = (batch: readonly GuardedChange[]): void =>
    onProgress('writing', (written += batch.length), changes.length);
  onWritten([]);
  return { ...(await writeChanges(store, changes, { ...control, onWritten })), written };
}

/** Yields the keys with the prefix to import, under their new names. */
function* renamed(entries: Iterable<Entry>, options: ImportOptions, renaming: Renaming): Generator<Entry, undefined> {
  for (const entry of entries) {
    const key = renamedKey(entry.key, options);
    if (key !== undefined) {
      renaming.add(entry.key);
      yield { ...entry, key };
    } else if (options.prune.length > 0) {
      const problem = `--from-prefix leaves out ${quote(entry.key)}, so the input is not all that --prune has to keep`;
      throw new OperationError('invalid-prefix', `${problem}: nothing was changed`, {
        details: [hint`import a file that has only the keys with that prefix`],
      });
    }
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
  { ifExists, resume, wholeLine }: ImportOptions,
): OperationError | undefined {
  const count = resume ? replaced : replaced + equal;
  if (ifExists !== 'fail' || count === 0) return undefined;
  const how = resume ? ' with other values or leases' : '';
  const fix = resume ? '' : '; --resume continues an interrupted import';
  const details =
    replaced === 0
      ? ['their values are equal to the values in the input', hint`--resume accepts keys with equal values`]
      : [hint`--if-exists=skip leaves them as they are, --if-exists=replace replaces them${fix}`];
  const problem = `${count} of the ${added + replaced + equal} keys exist${how}: nothing was imported`;
  return new OperationError('exists', problem, { details: wholeLine ? [...details, wholeLine] : details });
}
