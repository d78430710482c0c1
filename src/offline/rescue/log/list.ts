import { etcdutl, hint, type KeyOrRange, type Message, rangeContains, utf8Decode } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { refusePackedFile, unusedPath } from '../../snapshot/index.ts';
import { salvageCommand } from '../advice.ts';
import { findLog } from '../paths.ts';
import { type RescueDependencies, Workspace } from '../workspace.ts';
import { type LogEntry, operationsOf } from './requests.ts';
import { SurvivingLog } from './surviving-log.ts';

export interface ListOptions {
  readonly dataDir: string;
  readonly walDir?: string | undefined;
  readonly fromIndex?: bigint | undefined;
  readonly toIndex?: bigint | undefined;
  /** Selects the entries that write, delete or compare a key in this range. */
  readonly keys?: KeyOrRange | undefined;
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

/**
 * Passes the selected log entries to `onEntry`, and continues after damaged parts of the log. Returns the locations of
 * the damage and a hint on how to proceed. Does not lock the database.
 */
export async function listEntries(
  dependencies: RescueDependencies,
  options: ListOptions,
  onEntry: (entry: ListedEntry) => void,
): Promise<{ damages: readonly string[]; fix: Message }> {
  refusePackedFile(dependencies.files, options.dataDir);
  const { dataDir, walDir } = findLog(dependencies.files, options.dataDir, options.walDir);
  using work = new Workspace(dependencies);
  const log = await work.run(SurvivingLog.read(work, walDir));
  for (const entry of log.entries(options.fromIndex, options.toIndex)) {
    if (options.keys && !touches(entry, options.keys)) continue;
    const { index, term, kind, request } = entry;
    const user = request?.header?.username ?? '';
    onEntry({ index, term, kind, user, isCommitted: index <= log.commit, content: contentOf(entry) });
  }
  const missing = log.commit > log.lastIndex ? [`committed entries after index ${log.lastIndex} are missing`] : [];
  const output = unusedPath(work.files, 'salvaged', '.db', [dataDir ?? walDir]);
  const fix =
    dataDir === undefined
      ? hint`apply the surviving entries to a backup: ${salvageCommand({ source: walDir, base: 'BACKUP', output })}`
      : hint`for advice on how to recover, run: ${etcdutl`inspect ${dataDir} ${{ walDir: options.walDir }}`}`;
  return { damages: [...log.damages, ...missing], fix };
}

function contentOf({ kind, request, change, v2 }: LogEntry): object {
  // Users and roles of the v2 API, with their password hashes, are keys below /2.
  if (v2)
    return {
      method: v2.Method,
      path: v2.Path,
      value: Buffer.from(v2.Path?.startsWith('/2') && v2.Val ? '***' : (v2.Val ?? '')),
    };
  if (change) return { change: change.type, member: formatId(change.nodeId), context: utf8Decode(change.context) };
  const content: unknown = request && Reflect.get(request, kind);
  const fields: [string, unknown][] = Object.entries(content ?? {});
  return Object.fromEntries(fields.map(([name, value]) => [name, SECRET_FIELD.test(name) && value ? '***' : value]));
}

export function touches(entry: LogEntry, keys: KeyOrRange): boolean {
  const { puts, deletes, compares } = operationsOf(entry);
  return [...puts, ...deletes, ...compares].some(
    (range) => rangeContains(range, keys.key) || rangeContains(keys, range.key),
  );
}
