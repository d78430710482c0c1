import { ClientError } from '../../../../src/client/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import type { ClusterAccess } from '../../../../src/operations/index.ts';
import type { Init, KeyValue, RangeRequest, TxnRequest } from '../../../../src/protocol/wire/index.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';

export const text = (bytes: Uint8Array = new Uint8Array(0)): string => Buffer.from(bytes).toString();
export const ALL = { key: Uint8Array.of(0), range_end: Uint8Array.of(0) };

/** A key space with revisions behind a fake client. */
export class FakeStore {
  /** A deletion has version 0. */
  readonly records: KeyValue[] = [];
  readonly leases = new Set<bigint>();
  revision = 1n;
  compacted = 0n;
  maxOps = 128;
  /** Runs before each transaction. */
  onTxn: (request: Init<TxnRequest>) => void = () => undefined;

  /** Commits a revision for each argument, such as `a=1 b=2=7 c`: puts a, puts b with lease 7, deletes c. */
  write(...revisions: string[]): this {
    for (const changes of revisions) {
      this.revision++;
      for (const [key = '', value, lease = 0] of changes.split(' ').map((change) => change.split('='))) {
        const version = value === undefined ? 0n : 1n;
        this.records.push({
          key: Buffer.from(key),
          value: Buffer.from(value ?? ''),
          lease: BigInt(lease),
          version,
          mod_revision: this.revision,
          create_revision: this.revision,
        });
      }
    }
    return this;
  }

  /** The current keys, in the notation that `write` accepts. */
  get state(): string {
    return this.#at(this.revision)
      .map(({ key, value, lease }) => `${text(key)}=${text(value)}${lease ? `=${lease}` : ''}`)
      .join(' ');
  }

  access(stubs: Stubs = {}): ClusterAccess {
    const client = fakeClient({
      kv: { range: (request) => this.#range(request), txn: (request) => this.#txn(request) },
      lease: { leaseTimeToLive: ({ ID = 0n }) => ({ TTL: this.leases.has(ID) ? 0n : -1n }) },
      maintenance: { status: { version: '3.7.1', leader: 1n } },
      cluster: { memberList: { members: [{ ID: 1n }] } },
      ...stubs,
    });
    return {
      endpoints: ['127.0.0.1:1'],
      requestTimeoutMs: 1000,
      client: async () => client,
      connect: async ({ endpoints }) => (endpoints?.length === 1 ? client : fakeClient()),
      freshBounds: () => ({}),
    };
  }

  #at(revision: bigint): KeyValue[] {
    const latest = new Map(this.records.filter((kv) => kv.mod_revision <= revision).map((kv) => [text(kv.key), kv]));
    return [...latest.values()].filter(({ version }) => version > 0n).sort((a, b) => Buffer.compare(a.key, b.key));
  }

  #range({ key, range_end, revision, limit }: Init<RangeRequest>) {
    if (revision && revision < this.compacted) {
      throw new ClientError('rpc', 'etcdserver: mvcc: required revision has been compacted', {
        code: StatusCode.OutOfRange,
      });
    }
    const end = text(range_end) || `${text(key)}\0`;
    const all = this.#at(revision || this.revision).filter(
      (kv) => text(kv.key) >= text(key) && (end === '\0' || text(kv.key) < end),
    );
    const kvs = all.slice(0, Number(limit || all.length));
    return { header: { revision: this.revision }, kvs, count: BigInt(all.length), more: kvs.length < all.length };
  }

  #txn(request: Init<TxnRequest>) {
    const { compare = [], success = [] } = request;
    if (success.length > this.maxOps) throw new ClientError('rpc', 'etcdserver: too many operations in txn request');
    if (request.failure?.some((op) => op.request_range?.key?.length === 0))
      return new ClientError('rpc', 'etcdserver: key is not provided');
    this.onTxn(request);
    const current = new Map(this.#at(this.revision).map((kv) => [text(kv.key), kv.mod_revision]));
    const succeeded = compare.every(({ key, mod_revision }) => (current.get(text(key)) ?? 0n) === mod_revision);
    const changes = success.map(({ request_put: put, request_delete_range: del }) =>
      put ? `${text(put.key)}=${text(put.value)}=${put.lease}` : text(del?.key),
    );
    if (succeeded && changes.length > 0) this.write(changes.join(' '));
    return { header: { revision: this.revision }, succeeded };
  }
}
