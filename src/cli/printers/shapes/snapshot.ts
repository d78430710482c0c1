import type {
  KeyChange,
  KvHash,
  RestoredMember,
  SnapshotStatus,
  Verification,
} from '../../../offline/snapshot/index.ts';
import type { ListedGroup } from '../listed-group.ts';
import { changedKey, changeKind, readKeyValue } from '../stored.ts';
import { hex } from '../text.ts';
import { type Field, given, type Shape, Struct } from './struct.ts';

export const snapshotShape = ({ hash, revision, liveKeys, totalSize, version }: SnapshotStatus): Shape =>
  new Struct([
    ['hash', hash],
    ['revision', revision],
    ['totalKey', liveKeys],
    ['totalSize', totalSize],
    ['version', version],
  ]);

export const offlineHashShape = ({ hash, hashRevision, compactRevision }: KvHash): Shape =>
  new Struct([
    ['hash', hash],
    ['hashRevision', hashRevision],
    ['compactRevision', compactRevision],
  ]);

export const verificationShape = (verification: Verification): Shape =>
  new Struct([
    ['sound', verification.isSound],
    ['digest', verification.digest],
    ['pages', verification.pages],
    ['records', verification.records],
    ['leases', verification.leases],
    ['problemCount', verification.problemCount],
    ['problems', verification.problems],
  ]);

export const restoredShape = (restored: RestoredMember): Shape =>
  new Struct([
    ['member', restored.name],
    [
      'members',
      restored.members.map(
        ({ name, peerUrls }) =>
          new Struct([
            ['name', name],
            ['peer_urls', peerUrls],
          ]),
      ),
    ],
    ['learners_left_out', restored.learners],
    ['revision', restored.revision],
    ['revision_now', restored.revisionNow],
    ['cluster_id', hex(restored.clusterId)],
    ['moved_aside', restored.movedAside.dataDir ?? ''],
    ...(restored.movedAside.walDir === undefined ? [] : [['wal_moved_aside', restored.movedAside.walDir] as const]),
  ]);

/** A changed key with its previous and current state, in the structure that `get` uses for keys. */
export function changeShape(change: KeyChange): Shape {
  const fields: Field[] = [
    ['change', changeKind(change)],
    ['key', changedKey(change)],
  ];
  if (change.before) fields.push(['before', readKeyValue(change.before)]);
  if (change.after) fields.push(['after', readKeyValue(change.after)]);
  return new Struct(fields);
}

export const groupShape = ({ name, isPrefix, keys, bytes, modRevision }: ListedGroup): Shape =>
  new Struct([
    ['name', name],
    ['prefix', isPrefix],
    ...given('keys', keys),
    ...given('size', bytes),
    ...given('modRevision', modRevision),
  ]);
