import type { WatchUpdate } from '../../client/index.ts';
import type { ResponseHeader } from '../../protocol/wire/index.ts';

/**
 * Returns the header that etcd's Go client would report. Go's client reports no header for a cancelled watch, unless a
 * compaction cancelled it.
 */
export function watchHeader(update: Omit<WatchUpdate, 'events'>): ResponseHeader | undefined {
  return update.canceled && update.compactRevision === 0n ? undefined : update.header;
}
