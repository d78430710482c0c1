import type { Database } from '../../offline/snapshot/index.ts';
import type { Context } from '../program/context.ts';
import { type SourceOptions, withSource } from './snapshot-source.ts';

/** Opens a database to read its keys, and closes it after `work`. */
export async function withKeys<T>(
  context: Pick<Context, 'io' | 'note'>,
  source: SourceOptions,
  work: (database: Database, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { openDatabase } = await import('../../offline/snapshot/index.ts');
  return withSource(context, source, async (path, signal, files) => {
    const database = openDatabase(path, files);
    try {
      return await work(database, signal);
    } finally {
      database.close();
    }
  });
}
