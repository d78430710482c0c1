import { ClientError } from '../../../../src/client/index.ts';
import { type Disk, localDisk } from '../../../../src/operations/backup/disk.ts';
import { type BackupOptions, saveBackup } from '../../../../src/operations/backup/index.ts';
import { type FakeClient, fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { MadeUpMachine } from '../../../support/fakes/temporary-space.ts';
import { History, lengthField } from '../../../support/offline/history.ts';
import { uint64, withDigest } from '../../offline/snapshot/sample-snapshot.ts';

/** A snapshot after changes such as `a=1 b=2 -a compact`. `a=1=7` has lease 7. */
export function snapshotAfter(
  changes: string,
  { otherEntries = 10, term = 2, version = '', users = [] as string[], authRevision = 1, isCorrupt = false } = {},
): Uint8Array {
  const history = new History();
  history.dropsTombstones = true;
  for (const change of changes.split(' ').filter(Boolean)) {
    const [key = '', value, lease = 0] = change.replace('-', '').split('=');
    if (key === 'compact') history.compact(history.revision, value === undefined ? undefined : Number(value));
    else history.commit([[key, value, BigInt(lease)]]);
  }
  const meta = { consistent_index: uint64(Number(history.revision) + otherEntries), term: uint64(term) };
  const lease = { [uint64(7).toString('latin1')]: Uint8Array.of(8, 7, 16, 60) };
  const cluster = version === '' ? {} : { cluster: { clusterVersion: Buffer.from(version) } };
  const authUsers = Object.fromEntries(users.map((name) => [name, lengthField(1, Buffer.from(name))]));
  const auth = { authRevision: uint64(authRevision) };
  const alarm = isCorrupt ? { '\x08\x01\x10\x02': new Uint8Array(0) } : {};
  return withDigest(history.write('/db', { meta, alarm, lease, auth, authUsers, ...cluster }).bytes('/db'));
}

export const flipped = (bytes: Uint8Array, at = bytes.length - 1): Uint8Array => bytes.with(at, bytes[at]! ^ 1);

export const diskWith = (freeBytes: number, totalBytes = 1e12): Disk => ({
  ...localDisk,
  volumeOf: () => ({ freeBytes, totalBytes }),
});

type Dependencies = Parameters<typeof saveBackup>[0];

/** A backup directory in memory, and a member that sends any snapshot. */
export class BackupBench {
  readonly files = new MemoryFiles();
  clusterId = 0xabcn;
  nowMs = Date.UTC(2027, 0, 1);
  isCurrent = true;
  statusErrors: string[] = [];
  endpoints = ['127.0.0.1:1'];
  version = '3.6.0';
  alarms: { memberID: bigint; alarm: 2 }[] = [];
  /** The revision that a linearizable read and the status report. */
  revision = 0n;
  appliedIndex = 0n;
  /**
   * The member answers the next snapshot requests with these, one each, before it sends the snapshot given to `save`.
   */
  earlier: (Uint8Array | Error)[] = [];
  compress = false;
  /** Has the temporary files. */
  machine = new MadeUpMachine();
  client: FakeClient = fakeClient();
  /** Runs once, in the middle of the next download. */
  midway: (() => unknown) | undefined;

  constructor() {
    this.files.makeDirectories('/b');
    this.files.syncDirectory('/');
  }

  save(snapshot: string | Uint8Array, last = 0, more: Partial<Dependencies & BackupOptions> = {}) {
    const header = { cluster_id: this.clusterId, revision: this.revision };
    const bytes = typeof snapshot === 'string' ? snapshotAfter(snapshot) : snapshot;
    const client = fakeClient({
      kv: { range: this.isCurrent ? { header } : new ClientError('rpc', 'context deadline exceeded') },
      cluster: { memberList: {} },
      maintenance: {
        status: {
          header,
          leader: 1n,
          version: this.version,
          dbSize: 1000n,
          raftAppliedIndex: this.appliedIndex,
          errors: this.statusErrors,
        },
        alarm: { alarms: this.alarms },
        snapshot: () => stream(this.#send(this.earlier.shift() ?? bytes)),
      },
    });
    this.client = client;
    const refused = new ClientError('rpc', 'connection refused');
    const down = fakeClient({ kv: { range: refused }, maintenance: { status: refused } });
    const wallMs = (this.nowMs += 60_000);
    const access: Dependencies['access'] = {
      endpoints: this.endpoints,
      requestTimeoutMs: 1000,
      client: async () => fakeClient(),
      connect: async ({ endpoints }) => (endpoints?.join() === '127.0.0.1:1' ? client : down),
      freshBounds: () => ({}),
    };
    return saveBackup(
      {
        access,
        inspector: { page: async () => ({ status: 404, text: '' }) },
        files: this.files,
        disk: diskWith(1e12),
        temporarySpace: this.machine.space,
        clock: { wallMs: () => wallMs },
        ...more,
      },
      { directory: '/b', minFree: undefined, compress: this.compress, keep: { last, daily: 0, weekly: 0 }, ...more },
    );
  }

  /** The visible file names in the directory, without the cluster ID and the time, such as `r2` or `h2-r5`. */
  names(files = this.files): string[] {
    const visible = files.list('/b').filter((name) => !name.startsWith('.'));
    return visible.map((name) =>
      name.replace(/^etcd-.*Z-/, '').replace(/(\.managed\.db\.gz|\.sealed\.db\.gz\.age|\.db)$/, ''),
    );
  }

  async *#send(bytes: Uint8Array | Error) {
    if (bytes instanceof Error) throw bytes;
    yield { blob: bytes.subarray(0, 100), remaining_bytes: BigInt(bytes.length - 100) };
    const { midway } = this;
    this.midway = undefined;
    await midway?.();
    yield { blob: bytes.subarray(100) };
  }
}
