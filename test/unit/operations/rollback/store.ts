import type { ClusterAccess } from '../../../../src/operations/index.ts';
import { Event_EventType } from '../../../../src/protocol/wire/index.ts';
import { stream, type Stubs } from '../../../support/fakes/fake-client.ts';
import { FakeStore, text } from '../history/fake-store.ts';

/** A FakeStore whose watches deliver its history. */
export class WatchedStore extends FakeStore {
  /** If set, a watch omits the events after this revision but still reports that it has caught up. */
  lastWatched: bigint | undefined;
  /** If set, a watch throws this error instead of reporting that it has caught up. */
  endOfWatch: Error | undefined;

  override access(stubs: Stubs = {}): ClusterAccess {
    const watch = (spec: { key: Uint8Array; rangeEnd?: Uint8Array; startRevision?: bigint }) => {
      const { startRevision = 0n } = spec;
      if (startRevision < this.compacted) return stream([{ events: [], compactRevision: this.compacted }]);
      const end = text(spec.rangeEnd) || `${text(spec.key)}\0`;
      const events = this.records
        .filter(({ mod_revision: at }) => at >= startRevision && at <= (this.lastWatched ?? at))
        .filter(({ key }) => text(key) >= text(spec.key) && (end === '\0' || text(key) < end))
        .map((kv) => ({ type: kv.version === 0n ? Event_EventType.DELETE : Event_EventType.PUT, kv }));
      const header = { revision: this.revision };
      return stream([{ header, events }, this.endOfWatch ?? { header, events: [], isProgressNotify: true }]);
    };
    // A check of the quota reads the metrics at this address, through a real connection.
    return super.access({ endpoints: ['127.0.0.1:1'], watch: { watch }, ...stubs });
  }
}
