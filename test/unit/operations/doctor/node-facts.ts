/** Builds a fake node for the tests. By default it is the healthy node of m1 in a cluster of three members. */
import { FileError } from '../../../../src/base/index.ts';
import type { DataDirectory, LocalNode, NodeNetwork } from '../../../../src/host/machine/facts/local-node.ts';
import type { StoredHistory } from '../../../../src/offline/snapshot/index.ts';
import { memberOf } from './facts.ts';
import type { MemberSettings } from '../../../../src/host/machine/facts/settings.ts';

export type Flags = Readonly<Record<string, string | undefined>>;

export const three = [1, 2, 3].map((id) => memberOf(id));

export function settingsOf(changes: Flags = {}, configFile?: string): MemberSettings {
  const flags: Flags = {
    name: 'm1',
    'listen-client-urls': 'https://127.0.0.1:2379,https://10.0.0.1:2379',
    'advertise-client-urls': 'https://10.0.0.1:2379',
    'listen-peer-urls': 'https://10.0.0.1:2380',
    'initial-advertise-peer-urls': 'https://10.0.0.1:2380',
    'initial-cluster': three.map(({ name, peerURLs }) => `${name}=${peerURLs[0]}`).join(),
    ...changes,
  };
  // etcd needs certificates for its https URLs. Unless a test names them, their paths are known only when etcd starts.
  const unknown = ['cert-file', 'key-file', 'peer-cert-file', 'peer-key-file'].map(
    (flag) => [flag, undefined] as const,
  );
  const set = [...unknown, ...Object.entries(flags).filter(([, value]) => value !== undefined)];
  const kind = configFile === undefined ? 'flag' : 'key';
  const settings = set.map(([flag, value]) => ({ kind, name: `--${flag}`, flag, value, file: 'etcd.yaml' }) as const);
  return { kind: 'pod', source: 'etcd.yaml', configFile, settings, gaps: [], pathOf: (path) => path };
}

/** The history of a sound member at revision 400. */
export const historyOf = (changes: Partial<StoredHistory> = {}): StoredHistory => ({
  position: { revision: 400n, compacted: 0n, index: 9000n, term: 2n, precision: 'lower-bound' },
  commit: 9000n,
  keyCount: 110,
  isWhole: true,
  hasOtherData: false,
  damage: undefined,
  sampleAt: () => [],
  createRevisionOf: () => undefined,
  [Symbol.dispose]: () => undefined,
  ...changes,
});

/** Unless the changes say otherwise, a directory without a log, or with a blank log, has no history. */
export function dataOf(clusterId: bigint, changes: Partial<DataDirectory> = {}): DataDirectory {
  const data: DataDirectory = {
    path: '/var/lib/etcd',
    walDir: undefined,
    read: () => ({ kind: 'member', memberId: 1n, clusterId, restoredAt: undefined }),
    readList: () => ({ kind: 'list', members: three, isRemoved: false, isBlank: false }),
    databaseGap: () => undefined,
    databaseLead: () => undefined,
    async openHistory() {
      const [stored, list] = [data.read(), data.readList()];
      const isBlank = stored.kind === 'member' && !stored.restoredAt && list.kind === 'list' && list.isBlank;
      return historyOf(stored.kind === 'empty' || isBlank ? { position: undefined, commit: 0n, keyCount: 0 } : {});
    },
    clusterVersion: () => undefined,
    lockHolder: () => undefined,
    staleDefragCopy: () => undefined,
    volumes: () => [],
    ...changes,
  };
  return data;
}

export const networkOf = (changes: Partial<NodeNetwork> = {}): NodeNetwork => ({
  resolve: async (host) => [
    { localhost: '127.0.0.1', 'm1.example': '10.0.0.1', 'm2.example': '10.0.0.2' }[host] ?? host,
  ],
  hasAddress: async (address) => ['127.0.0.1', '10.0.0.1'].includes(address),
  addresses: () => ['10.0.0.1'],
  sourceAddress: async () => '10.0.0.1',
  acceptsConnections: async () => false,
  ...changes,
});

export const nodeOf = (
  changes: Partial<LocalNode> = {},
  files: ReadonlyMap<string, string> = new Map(),
): LocalNode => ({
  settings: settingsOf(),
  process: undefined,
  isStopped: false,
  isGenerated: false,
  clientUrl: 'https://127.0.0.1:2379',
  differences: [],
  definitionError: undefined,
  refusedSettings: [],
  mistakes: () => [],
  duplicates: [],
  data: undefined,
  network: networkOf(),
  apiServer: undefined,
  toolPairs: [],
  advice: {
    change: (edits) => ({
      kind: 'edit',
      edits,
      text: Object.entries(edits)
        .map(([flag, value]) => (value === undefined ? `remove --${flag}` : `set --${flag}=${value}`))
        .join(', '),
    }),
    stop: { kind: 'stop', text: 'stop' },
    start: { kind: 'start', text: 'start' },
    restart: { kind: 'restart', text: 'restart' },
  },
  readFile(path) {
    const text = files.get(path);
    if (text === undefined) throw new FileError('open', path, 'ENOENT', 'no such file or directory');
    return Buffer.from(text);
  },
  openFiles: () => undefined,
  proxyVariable: () => undefined,
  deniedReader: () => undefined,
  writeProblem: () => undefined,
  tryCertificate: async () => 'accepted',
  askPeer: async () => undefined,
  ...changes,
});
