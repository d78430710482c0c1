import type { KeyRange } from '../../base/index.ts';
import type { KeySource, ScannedKey } from './key-source.ts';

/** The keys of `range` that match. */
export interface Narrowing {
  readonly range: KeyRange;
  readonly matches: (key: Uint8Array) => boolean;
}

/** What is needed to sum keys up. */
export type ScanSource = Pick<KeySource, 'scan' | 'eachRecord'>;

/**
 * Returns a source that scans only the selected keys, whichever range it is asked for.
 * @param narrowingOf undefined selects all keys
 */
export async function narrow(
  source: KeySource,
  narrowingOf: ((source: KeySource) => Promise<Narrowing>) | undefined,
): Promise<ScanSource> {
  if (narrowingOf === undefined) return source;
  const { range, matches } = await narrowingOf(source);
  function* matching(page: Iterable<ScannedKey>): Generator<ScannedKey> {
    for (const scanned of page) if (matches(scanned.key)) yield scanned;
  }
  return {
    async *scan(_range, keysOnly) {
      for await (const page of source.scan(range, keysOnly)) yield matching(page);
    },
    async eachRecord(_range, visit) {
      await source.eachRecord?.(range, (key, valueSize) => {
        if (matches(key)) visit(key, valueSize);
      });
    },
  };
}
