/** A model of a cluster that produces snapshots and database files for the backup tests. */
import { decodeMeta, encodeMeta } from '../../../../src/storage/bbolt/meta.ts';
import { encodeUint64 } from '../../../../src/base/index.ts';
import { withDigest } from '../../../support/offline/scratch.ts';
import { History } from '../../../support/offline/history.ts';

const PAGE_BYTES = 1024;

export class ClusterModel {
  readonly history = new History();
  #index = 4n;
  #transactions = 2n;
  readonly #release: '3.3' | '3.5';
  readonly #memberId: string;

  constructor(release: '3.3' | '3.5', memberId = 'a') {
    this.#release = release;
    this.#memberId = memberId;
  }

  /** Deletes the key if there is no value. */
  write(key: string, value?: string, lease?: bigint): this {
    this.history.commit([lease === undefined ? [key, value] : [key, value, lease]]);
    this.#index += 3n;
    return this;
  }

  /** A restore keeps the keys and starts a new log. */
  restore(): this {
    this.#index = 1n;
    return this;
  }

  /** The file of a member, which has unused space at its end. */
  database(): Buffer {
    return Buffer.concat([this.#pages(), Buffer.alloc(512)]);
  }

  /** From 3.5 on, etcd commits a transaction for each snapshot. */
  snapshot(): Buffer {
    if (this.#release === '3.5') this.#transactions += 2n;
    return withDigest(this.#pages());
  }

  #pages(): Buffer {
    const member = `{"id":${Number.parseInt(this.#memberId, 16)},"peerURLs":["http://localhost:2380"],"name":"m"}`;
    const term = this.#release === '3.5' ? { term: encodeUint64(2n) } : {};
    const files = this.history.write('/db', {
      cluster: { clusterVersion: Buffer.from(`${this.#release}.0`) },
      lease: { [Buffer.from(encodeUint64(1n)).toString('latin1')]: Buffer.from([0x08, 0x01, 0x10, 0x0a]) },
      members: { [this.#memberId]: Buffer.from(member) },
      meta: { consistent_index: encodeUint64(this.#index), ...term },
    });
    const pages = Buffer.from(files.bytes('/db'));
    pages.set(encodeMeta({ ...decodeMeta(pages.subarray(0, PAGE_BYTES)), txid: this.#transactions }));
    return pages;
  }
}
