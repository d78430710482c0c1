import { allKeys, type FileSystem, type KeyRange } from '../../base/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import type { Context } from '../program/context.ts';
import { type SourceOptions, withSource } from './snapshot-source.ts';

export interface KeysOptions extends SourceOptions {
  readonly skipHashCheck: boolean;
  /** The keys that are read. Default: all keys. */
  readonly range?: KeyRange | undefined;
  /** The revision that is read. Default, and 0: the latest. */
  readonly revision?: bigint | undefined;
}

/**
 * Opens a database to read its keys, and closes it after `work`. Refuses a snapshot whose digest differs, and a data
 * directory whose log has newer values.
 */
export async function withKeys<T>(
  context: Pick<Context, 'io' | 'report'>,
  options: KeysOptions,
  work: (database: Database, signal: AbortSignal, files: FileSystem) => Promise<T>,
): Promise<T> {
  const { path: given, skipHashCheck, range = allKeys(), revision = 0n } = options;
  const { dataDirPaths, lockForReading, openDatabase } = await import('../../offline/snapshot/index.ts');
  const { requireOwnDigest } = await import('../../offline/snapshot/verify/verify.ts');
  return withSource(context, options, async (path, signal, files) => {
    const database = openDatabase(path, files);
    try {
      if (!skipHashCheck) await requireOwnDigest(files, path, signal);
      if (revision <= 0n && path === dataDirPaths(given).database) {
        const { refuseNewerLog } = await import('../../offline/rescue/index.ts');
        await refuseNewerLog({ files, lock: lockForReading, signal }, given, database, range);
      }
      return await work(database, signal, files);
    } finally {
      database.close();
    }
  });
}
