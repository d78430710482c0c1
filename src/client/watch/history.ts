import { equalBytes } from '../../base/index.ts';
import { GrpcError } from '../../protocol/grpc/index.ts';
import {
  Event_EventType,
  WatchCreateRequest_FilterType as Filter,
  type Init,
  type KeyValue,
  type RangeRequest,
  type RangeResponse,
  type ResponseHeader,
  type WatchResponse,
} from '../../protocol/wire/index.ts';
import { mayBeLost } from '../retry.ts';

export type Read = (request: Init<RangeRequest>) => Promise<RangeResponse>;

/**
 * Remembers the latest response header and put that a watch has seen, in order to detect that the cluster was restored
 * or wiped. etcd itself reports no error in that case: the cluster often keeps its ID, and accepts a watch that resumes
 * at a revision from before the restore.
 */
export class History {
  #header: ResponseHeader | undefined;
  #lastPut: KeyValue | undefined;
  readonly #seesDeletions: boolean;

  constructor(header?: ResponseHeader, filters: readonly Filter[] = []) {
    this.#header = header;
    this.#seesDeletions = !filters.includes(Filter.NODELETE);
  }

  record({ header, events }: WatchResponse): void {
    // etcd's gRPC proxy makes up some headers, which have no cluster ID.
    if (header?.cluster_id && header.revision >= (this.#header?.revision ?? 0n)) this.#header = header;
    const at = events.findLastIndex(({ type }) => type === Event_EventType.PUT);
    const put = events[at]?.kv;
    if (put === undefined) return;
    // A put whose key the same transaction has deleted cannot be read at any revision.
    if (events.slice(at + 1).some(({ kv }) => kv?.mod_revision === put.mod_revision && equalBytes(kv.key, put.key)))
      return;
    // Copy the bytes, because the program that gets the event may change them.
    this.#lastPut = { ...put, key: new Uint8Array(put.key), value: new Uint8Array(put.value) };
  }

  /**
   * Checks whether the cluster has been restored or wiped since the watch last received data. Returns a description of
   * the evidence, or undefined if there is none.
   * @param key a key that the user may read
   * @throws GrpcError if the cluster did not respond
   */
  async difference(header: ResponseHeader | undefined, key: Uint8Array, read: Read): Promise<string | undefined> {
    const seen = this.#header;
    if (seen === undefined || header === undefined) return undefined;
    if (header.cluster_id !== 0n && header.cluster_id !== seen.cluster_id) return 'its cluster ID has changed';
    try {
      if (header.revision < seen.revision) {
        // The revision went back, but perhaps only because this member is lagging. A linearizable read returns the
        // revision of the whole cluster.
        const { revision } = (await read({ key, count_only: true })).header ?? seen;
        if (revision < seen.revision) return `its revision went back from ${seen.revision} to ${revision}`;
      }
      // A restored cluster may already have grown past the revision that the watch last saw. So also check that the
      // last put that the watch saw is still stored at its revision.
      const put = this.#lastPut;
      if (put === undefined) return undefined;
      const [stored] = (await read({ key: put.key, revision: put.mod_revision })).kvs;
      if (stored === undefined && !this.#seesDeletions) return undefined;
      const isSame = stored?.mod_revision === put.mod_revision && equalBytes(stored.value, put.value);
      return isSame ? undefined : `its revision ${put.mod_revision} has other contents`;
    } catch (error) {
      // If the server refuses the read, for example because the revision is compacted, there is no evidence of a
      // restore.
      if (error instanceof GrpcError && !mayBeLost(error)) return undefined;
      throw error;
    }
  }
}
