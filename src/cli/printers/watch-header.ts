import type { WatchUpdate } from '../../client/index.ts';
import type { ResponseHeader } from '../../protocol/wire/index.ts';

/**
 * Returns the header that etcd's Go client would report. It has none for a cancelled watch, unless
 * the reason was compaction.
 */
export function watchHeader(update: WatchUpdate): ResponseHeader | undefined {
  return update.canceled && update.compactRevision === 0n ? undefined : update.header;
}
