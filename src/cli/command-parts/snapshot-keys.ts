import type { FileSystem, KeyRange } from '../../base/index.ts';
import { type Database, withDatabase } from '../../offline/snapshot/index.ts';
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
  context: Context,
  options: KeysOptions,
  work: (database: Database, signal: AbortSignal, files: FileSystem) => Promise<T>,
): Promise<T> {
  const exemption = options.skipHashCheck ? 'skip-hash-check' : undefined;
  return withSource(context, { ...options, exemption }, (path, signal, files) =>
    withDatabase(files, path, (database) => work(database, signal, files)),
  );
}
