import { compareBytes, utf8Decode } from '../../base/index.ts';
import { formatId } from '../../base/member-ids.ts';
import { findDataDir, type RescueDependencies, requireLog, Workspace } from '../workspace.ts';
import { type LogEntry, operationsOf } from './requests.ts';
import { SurvivingLog } from './surviving-log.ts';

/** As in requests: an empty end means one key, and a zero byte means all keys from `key` on. */
interface KeyRange {
  readonly key: Uint8Array;
  readonly range_end?: Uint8Array;
}

export interface ListOptions {
  readonly dataDir: string;
  readonly walDir?: string | undefined;
  readonly fromIndex?: bigint | undefined;
  readonly toIndex?: bigint | undefined;
  /** Selects the entries that write, delete or compare a key in this range. */
  readonly keys?: KeyRange | undefined;
}

export interface ListedEntry {
  readonly index: bigint;
  readonly term: bigint;
  readonly isCommitted: boolean;
  readonly kind: string;
  readonly user: string;
  /** The fields of the request, with passwords, their hashes and tokens masked. */
  readonly content: object;
}

const SECRET_FIELD = /password|token/i;

/** Passes the selected entries to `onEntry`, also those after damage. Returns the damaged places. Takes no lock. */
export async function listEntries(
  dependencies: RescueDependencies,
  options: ListOptions,
  onEntry: (entry: ListedEntry) => void,
): Promise<readonly string[]> {
  const { walDir } = findDataDir(dependencies.files, options.dataDir, options.walDir);
  requireLog(dependencies.files, walDir);
  const work = new Workspace(dependencies);
  try {
    const log = await work.run(SurvivingLog.read(work, walDir));
    for (const entry of log.entries(options.fromIndex, options.toIndex)) {
      if (options.keys && !touches(entry, options.keys)) continue;
      const { index, term, kind, request } = entry;
      const user = request?.header?.username ?? '';
      onEntry({ index, term, kind, user, isCommitted: index <= log.commit, content: contentOf(entry) });
    }
    const missing = log.commit > log.lastIndex ? [`committed entries after index ${log.lastIndex} are missing`] : [];
    return [...log.damages, ...missing];
  } finally {
    work.close();
  }
}

function contentOf({ kind, request, change }: LogEntry): object {
  if (change) return { change: change.type, member: formatId(change.nodeId), context: utf8Decode(change.context) };
  const content: unknown = request && Reflect.get(request, kind);
  const fields: [string, unknown][] = Object.entries(content ?? {});
  return Object.fromEntries(fields.map(([name, value]) => [name, SECRET_FIELD.test(name) && value ? '***' : value]));
}

function touches(entry: LogEntry, keys: KeyRange): boolean {
  const { puts, deletes, compares } = operationsOf(entry);
  return [...puts, ...deletes, ...compares].some((range) => contains(range, keys.key) || contains(keys, range.key));
}

function contains({ key: start, range_end: end }: KeyRange, key: Uint8Array): boolean {
  if (!end?.length) return compareBytes(key, start) === 0;
  return compareBytes(key, start) >= 0 && ((end.length === 1 && end[0] === 0) || compareBytes(key, end) < 0);
}
