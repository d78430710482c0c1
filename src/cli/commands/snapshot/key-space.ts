import type { Database, KeyRange } from '../../../offline/snapshot/index.ts';
import type { Context } from '../../program/context.ts';
import type { KeyRange as WireRange } from '../../shared/ranges.ts';
import { type AnySource, withSource } from './source.ts';

/** Opens a database to read its keys, and closes it after `work`. */
export async function withKeys<T>(
  context: Pick<Context, 'io'>,
  source: AnySource,
  work: (database: Database, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { openDatabase } = await import('../../../offline/snapshot/index.ts');
  return withSource(context, source, async (path, signal) => {
    const database = openDatabase(path);
    try {
      return await work(database, signal);
    } finally {
      database.close();
    }
  });
}

/**
 * Converts a range from etcd's API (empty end: one key; zero byte: to the last key) to a range for
 * a database file.
 */
export function storedRange({ key, range_end: end }: WireRange): KeyRange {
  if (end.length === 0) return { start: key, end: Buffer.concat([key, Uint8Array.of(0)]) };
  return { start: key, end: end.length === 1 && end[0] === 0 ? undefined : end };
}
