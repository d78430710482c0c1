import { onRelease } from '../../../src/base/index.ts';
import { type ConfChangeV1, encodeConfChange } from '../../../src/server/raft/index.ts';
import { salvage, type SalvageOptions } from '../../../src/offline/rescue/index.ts';
import { encodeMemberRecord, segmentFileName } from '../../../src/storage/schema/index.ts';
import { encodeHardState, encodeMemberIds, encodeSnapshotMark } from '../../../src/storage/wal/messages.ts';
import { RecordEncoder, RecordType } from '../../../src/storage/wal/records.ts';
import { EntryType, InternalRaftRequest, StoreRequest } from '../../../src/protocol/wire/disk.ts';
import { MemoryFiles } from '../fakes/memory-files.ts';
import { encodeEntry } from '../wal/encode-entry.ts';

export const DB = '/data/member/snap/db';
export const WAL = `/data/member/wal/${segmentFileName(0n, 0n)}`;

export type Request = NonNullable<Parameters<typeof InternalRaftRequest.create>[0]>;

export const put = (key: string, value = `value of ${key}`): Request => ({
  put: { key: Buffer.from(key), value: Buffer.from(value) },
});

export const ENABLE_AUTH: Request[] = [
  { auth_user_add: { name: 'root', hashedPassword: btoa('$2a$secret') } },
  { auth_user_grant_role: { user: 'root', role: 'root' } },
  { auth_enable: {} },
];

/** Builds the first segment of member 1. */
export class Log {
  index = 0n;
  term = 1n;
  #isRestored = false;
  readonly #encoder = new RecordEncoder();
  readonly #frames: Uint8Array[] = [];

  constructor({ members = 1n, clusterId = 9n } = {}) {
    this.#record(RecordType.CRC);
    this.#record(RecordType.METADATA, encodeMemberIds({ memberId: 1n, clusterId }));
    this.#record(RecordType.SNAPSHOT, encodeSnapshotMark({ index: 0n, term: 0n }));
    for (let id = 1n; id <= members; id++) this.change('ConfChangeAddNode', id);
    this.commit().term = 2n;
  }

  change(type: ConfChangeV1['type'], id: bigint): this {
    const isLearner = type === 'ConfChangeAddLearnerNode';
    const context = encodeMemberRecord({
      id,
      name: `m${id}`,
      peerUrls: [`http://127.0.0.1:${id}`],
      clientUrls: [],
      isLearner,
    });
    this.#entry(EntryType.CONF_CHANGE, encodeConfChange({ id, type, nodeId: id, context }).data);
    return this;
  }

  add(...requests: Request[]): this {
    for (const request of requests)
      this.#entry(
        EntryType.NORMAL,
        InternalRaftRequest.encode(InternalRaftRequest.create({ header: { ID: 1n }, ...request })).finish(),
      );
    return this;
  }

  /** Adds a request with a field that no known release has. */
  addWithUnknownField(request: Request): this {
    const known = InternalRaftRequest.encode(InternalRaftRequest.create({ header: { ID: 1n }, ...request }));
    this.#entry(
      EntryType.NORMAL,
      known
        .uint32(900 << 3)
        .uint32(1)
        .finish(),
    );
    return this;
  }

  /** Adds a request of the v2 API. */
  addV2(request: StoreRequest): this {
    this.#entry(EntryType.NORMAL, StoreRequest.encode({ ID: 1n, ...request }).finish());
    return this;
  }

  remove(id: bigint): this {
    const change = { id, type: 'ConfChangeRemoveNode', nodeId: id, context: new Uint8Array() } as const;
    this.#entry(EntryType.CONF_CHANGE, encodeConfChange(change).data);
    return this;
  }

  commit(): this {
    this.#record(RecordType.STATE, encodeHardState({ term: this.term, vote: 1n, commit: this.index }));
    return this;
  }

  /** Marks the entries so far as written by `snapshot restore`. */
  restored(): this {
    this.#isRestored = true;
    this.#record(RecordType.SNAPSHOT, encodeSnapshotMark({ index: this.index, term: 1n }));
    return this;
  }

  snapshot(): this {
    this.#record(RecordType.SNAPSHOT, encodeSnapshotMark({ index: this.index, term: this.term }));
    return this;
  }

  /** Returns the current segment, and starts the next segment. */
  cut(): Buffer {
    const segment = Buffer.concat(this.#frames.splice(0));
    this.#record(RecordType.CRC);
    return segment;
  }

  bytes(): Buffer {
    return Buffer.concat([...this.#frames, Buffer.alloc(64)]);
  }

  files(): MemoryFiles {
    const files = new MemoryFiles();
    files.put(WAL, this.bytes());
    return files;
  }

  /** The database of a member that has applied this log. */
  async database(): Promise<Buffer> {
    const files = this.files();
    await run(files, { allEntries: this.#isRestored });
    return Buffer.from(files.bytes('/out.db').subarray(0, -32));
  }

  #entry(type: EntryType, data: Uint8Array): void {
    this.#record(RecordType.ENTRY, encodeEntry({ type, term: this.term, index: ++this.index, data }));
  }

  #record(type: number, data?: Uint8Array): void {
    this.#frames.push(this.#encoder.encode(type, data));
  }
}

export const dependenciesOf = (files: MemoryFiles) => ({
  files,
  lock: async () => ({ held: true, ...onRelease(() => undefined) }),
});

export const run = (files: MemoryFiles, options: Partial<SalvageOptions> = {}) =>
  salvage(dependenciesOf(files), { source: '/data', output: '/out.db', lockTimeoutMs: 0, ...options });

/** Changes the first byte of a text in a file. */
export function corrupt(files: MemoryFiles, path: string, text: string): void {
  const bytes = Buffer.from(files.bytes(path));
  bytes.writeUInt8(0x21, bytes.indexOf(text));
  files.put(path, bytes);
}
