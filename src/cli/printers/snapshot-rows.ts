import { formatSize } from '../../base/index.ts';
import type {
  KeyChange,
  KvHash,
  LiveKey,
  RestoredMember,
  SnapshotStatus,
  Verification,
} from '../../offline/snapshot/index.ts';
import type { ListedGroup } from './listed-group.ts';
import type { Rows } from './rows.ts';
import { changedKey, changeKind, keyText } from './stored.ts';
import { hex } from './text.ts';

export const snapshotRows = ({ hash, revision, liveKeys, totalSize, version }: SnapshotStatus): Rows => ({
  head: ['HASH', 'REVISION', 'TOTAL KEYS', 'TOTAL SIZE', 'VERSION'],
  rows: [[hash.toString(16), String(revision), String(liveKeys), formatSize(BigInt(totalSize)), version]],
});

export const offlineHashRows = ({ hash, hashRevision, compactRevision }: KvHash): Rows => ({
  head: ['HASH', 'HASH REVISION', 'COMPACT REVISION'],
  rows: [[String(hash), String(hashRevision), String(compactRevision)]],
});

export const verificationRows = ({ isSound, digest, pages, records, leases, problemCount }: Verification): Rows => ({
  head: ['SOUND', 'DIGEST', 'PAGES', 'RECORDS', 'LEASES', 'PROBLEMS'],
  rows: [[isSound, digest, pages, records, leases, problemCount].map(String)],
});

export const restoredRows = (restored: RestoredMember): Rows => ({
  head: ['MEMBER', 'MEMBERS', 'REVISION', 'REVISION NOW', 'CLUSTER ID', 'MOVED ASIDE'],
  rows: [
    [
      restored.name,
      restored.members.map(({ name }) => name).join(', '),
      String(restored.revision),
      String(restored.revisionNow),
      hex(restored.clusterId),
      restored.movedAside.dataDir ?? '',
    ],
  ],
});

export const problemRows = ({ problems }: Verification): Rows => ({
  head: ['PROBLEM'],
  rows: problems.map((problem) => [problem]),
});

export const changeRows = (changes: readonly KeyChange[], isHex: boolean): Rows => ({
  head: ['CHANGE', 'KEY', 'OLD REVISION', 'OLD SIZE', 'NEW REVISION', 'NEW SIZE'],
  rows: changes.map((change) => [
    changeKind(change),
    keyText(changedKey(change), isHex),
    ...sideCells(change.before),
    ...sideCells(change.after),
  ]),
});

const sideCells = (key: LiveKey | undefined): string[] =>
  key === undefined ? ['', ''] : [String(key.modRevision), formatSize(key.valueSize)];

export const groupRows = (groups: readonly ListedGroup[], isHex: boolean): Rows => ({
  head: ['NAME', 'KEYS', ...(groups.every(({ bytes }) => bytes !== undefined) ? ['SIZE', 'MOD REVISION'] : [])],
  rows: groups.map(({ name, keys, bytes, modRevision }) => [
    groupName(name, isHex),
    String(keys),
    ...(bytes === undefined ? [] : [formatSize(bytes), String(modRevision)]),
  ]),
});

/** Only the total has an empty name. */
const groupName = (name: Uint8Array, isHex: boolean): string => (name.length === 0 ? 'total' : keyText(name, isHex));
