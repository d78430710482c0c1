import { attempt, type LogSink } from '../../base/index.ts';
import type { WriteBucket } from '../../storage/bbolt/index.ts';
import { SnapshotError } from './errors.ts';
import {
  compareVersions,
  decodeUint64,
  formatVersion,
  META,
  META_BUCKET,
  parseVersion,
} from '../../storage/schema/index.ts';
import { formatMinor, V3_6, type Version, version } from './version.ts';
import type { KnownFiles } from '../../base/etcd/releases.ts';

/** Reads keys of the `meta` bucket, from a database or in a transaction. */
export interface MetaReader {
  get(key: string): Uint8Array | undefined;
}

/**
 * Returns the version of a database's schema. etcd 3.6 and later store the version in the database. A database with a
 * Raft term but no version is from etcd 3.5.
 * @throws SnapshotError `version` for older databases
 */
export function storageVersion(meta: MetaReader | undefined): Version {
  const stored = parseStoredVersion(meta?.get(META.storageVersion));
  if (stored) return stored;
  const term = decodeUint64(meta?.get(META.term) ?? new Uint8Array(0));
  if (!term) throw new SnapshotError('version', 'missing term information');
  return version(3, 5);
}

/** Returns the oldest release that supports a database, such as `3.7`. Only etcd 3.6 and later record that release. */
export function oldestRelease(meta: MetaReader | undefined): string | undefined {
  const stored = parseStoredVersion(meta?.get(META.storageVersion));
  return stored && compareVersions(stored, V3_6) >= 0 ? formatMinor(stored) : undefined;
}

/** etcd also ignores a version that it cannot parse. */
const parseStoredVersion = (bytes: Uint8Array | undefined): Version | undefined =>
  bytes && attempt(() => parseVersion(Buffer.from(bytes).toString()));

/** Whether we can migrate to a release's schema and back. etcd 3.6 added the stored version, and 3.7 changed nothing. */
const HAS_MIGRATION: Readonly<Record<string, boolean>> = {
  '3.3': false,
  '3.4': false,
  '3.5': false,
  '3.6': true,
  '3.7': true,
} satisfies Record<KnownFiles, boolean>;

/**
 * Returns the versions to migrate to one after the other. The last one is the target.
 * @throws SnapshotError `version`
 */
export function planMigration(from: Version, to: Version, log: LogSink): Version[] {
  if (from.major !== to.major) {
    const fields = { 'storage-version': formatVersion(from), 'target-storage-version': formatVersion(to) };
    log({ level: 'error', message: 'Changing major storage version is not supported', fields });
    throw noPlan('changing major storage version is not supported');
  }
  const plan: Version[] = [];
  const step = from.minor < to.minor ? 1n : -1n;
  for (let minor = from.minor; minor !== to.minor; minor += step) {
    // A downgrade from a version reverts the change that this version introduced.
    const changed = step > 0n ? minor + 1n : minor;
    if (!HAS_MIGRATION[formatMinor({ ...from, minor: changed })]) {
      throw noPlan(`version "${formatVersion({ ...from, minor: changed, patch: 0n })}" is not supported`);
    }
    plan.push({ major: from.major, minor: minor + step, patch: 0n });
  }
  return plan;
}

const noPlan = (reason: string): SnapshotError =>
  new SnapshotError('version', `cannot create migration plan: ${reason}`);

export function followPlan(root: WriteBucket, plan: readonly Version[], log: LogSink): void {
  for (const step of plan) {
    setStorageVersion(root, step);
    const fields = { 'new-storage-version': formatVersion(step) };
    log({ level: 'info', message: 'updated storage version', fields });
  }
}

/** Sets the storage version without checking the content of the database. */
export function forceVersion(root: WriteBucket, target: Version, log: LogSink): void {
  setStorageVersion(root, target);
  if (compareVersions(target, V3_6) < 0) {
    log({ level: 'warn', message: 'forcefully cleared storage version', fields: {} });
  } else {
    const fields = { 'storage-version': formatMinor(target) };
    log({ level: 'warn', message: 'forcefully set storage version', fields });
  }
}

/** etcd before 3.6 does not know the storage version field, so a migration to such a release deletes the field. */
function setStorageVersion(root: WriteBucket, target: Version): void {
  const meta = root.bucketOrCreate(META_BUCKET);
  if (compareVersions(target, V3_6) < 0) meta.delete(META.storageVersion);
  else meta.put(META.storageVersion, Buffer.from(formatVersion({ ...target, patch: 0n })));
}
