import type { Event, WatchResponse } from '../../protocol/wire/index.ts';
import type { WatchUpdate } from '../api.ts';
import type { ClientError } from '../errors.ts';

const COMPACTED = 'etcdserver: mvcc: required revision has been compacted';

/** Converts a server's response to an update that contains only the new events. */
export function updateOf(response: WatchResponse, events: readonly Event[]): WatchUpdate {
  const { header, created, canceled, compact_revision: compactRevision } = response;
  return {
    header,
    events,
    created,
    canceled,
    compactRevision,
    cancelReason: compactRevision === 0n ? response.cancel_reason : COMPACTED,
    isProgressNotify: isProgress(response),
  };
}

/**
 * Whether a response is a progress notification, which means that all events up to its header's revision have been
 * sent.
 */
export function isProgress({ header, events, created, canceled, compact_revision }: WatchResponse): boolean {
  return (
    events.length === 0 &&
    !created &&
    !canceled &&
    compact_revision === 0n &&
    header !== undefined &&
    header.revision > 0n
  );
}

/** Creates the last update of a watch that would go on at the compacted revision. */
export const endedAtCompaction = (compactRevision: bigint): WatchUpdate => ({
  ...ended(COMPACTED),
  compactRevision,
  lacksDeletions: true,
});

/** Creates the last update of a watch whose stream failed permanently, or which the server refused to create. */
export function ended(cancelReason: string, error?: ClientError): WatchUpdate {
  return {
    header: undefined,
    events: [],
    created: false,
    canceled: true,
    compactRevision: 0n,
    cancelReason,
    isProgressNotify: false,
    ...(error && { error }),
  };
}
