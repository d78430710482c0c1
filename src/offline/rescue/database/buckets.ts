import type { Record } from '../../../server/backend/index.ts';
import { utf8Decode } from '../../../base/index.ts';
import {
  AUTH,
  type BucketName,
  CLUSTER,
  decodeMainRevision,
  decodeMemberRecord,
  decodeUint64,
  type MemberRecord,
  META,
} from '../../../storage/schema/index.ts';
import { checkEntry, ENTRY_CHECKS, isUnknownKey, readPosition, type StoredPosition } from '../../snapshot/index.ts';
import { AlarmMember, UserRecord } from '../../../protocol/wire/disk.ts';
import { max } from '../ranges.ts';
import { laterReleaseOf } from '../../../base/etcd/releases.ts';

type Key = Uint8Array | string;

/** Converts a key to a string. Latin-1 is used because it preserves every byte and the sort order. */
const textOf = (key: Key): string => (typeof key === 'string' ? key : Buffer.from(key).toString('latin1'));

/** All buckets except `key`. They are small enough to be kept in memory. */
export class Buckets {
  readonly #buckets = new Map<BucketName, Map<string, Uint8Array>>();

  get(bucket: BucketName, key: Key): Uint8Array | undefined {
    return this.#buckets.get(bucket)?.get(textOf(key));
  }

  put(bucket: BucketName, key: Key, value: Uint8Array): void {
    this.#buckets.getOrInsert(bucket, new Map()).set(textOf(key), Buffer.from(value));
  }

  delete(bucket: BucketName, key: Key): void {
    this.#buckets.get(bucket)?.delete(textOf(key));
  }

  clear(bucket: BucketName): void {
    this.#buckets.delete(bucket);
  }

  count(bucket: BucketName): number {
    return this.#buckets.get(bucket)?.size ?? 0;
  }

  /** In key order. */
  records(bucket: BucketName): Record[] {
    const records = [...(this.#buckets.get(bucket) ?? [])].sort(([a], [b]) => (a < b ? -1 : 1));
    return records.map(([key, value]) => [Buffer.from(key, 'latin1'), value]);
  }

  copy(): Buckets {
    const copy = new Buckets();
    for (const [name, records] of this.#buckets) copy.#buckets.set(name, new Map(records));
    return copy;
  }

  /** Returns a record's value as a number, or 0 if the record is missing. */
  number(bucket: BucketName, key: string): bigint {
    const value = this.get(bucket, key);
    return (value && decodeUint64(value)) ?? 0n;
  }

  get position(): StoredPosition {
    return readPosition((bucket, key) => this.get(bucket, key));
  }

  /** The buckets have all entries up to this index. `position` says whether they may have later entries too. */
  get index(): bigint {
    return this.position.index;
  }

  /** 0 if nothing was compacted. */
  get compactRevision(): bigint {
    const values = [META.scheduledCompaction, META.finishedCompaction].map((key) => this.get('meta', key));
    return values.map((value) => (value ? decodeMainRevision(value) : 0n)).reduce(max);
  }

  get isAuthEnabled(): boolean {
    return this.get('auth', AUTH.enabled)?.[0] === 1;
  }

  set isAuthEnabled(isEnabled: boolean) {
    this.put('auth', AUTH.enabled, Uint8Array.of(isEnabled ? 1 : 0));
  }

  get hasRootUser(): boolean {
    const root = this.get('authUsers', 'root');
    return root !== undefined && UserRecord.decode(root).roles.includes('root');
  }

  get members(): MemberRecord[] {
    return this.records('members').map(([, value]) => decodeMemberRecord(value));
  }

  get alarms(): AlarmMember[] {
    return this.records('alarm').map(([key]) => AlarmMember.decode(key));
  }

  /** Such as `3.5.0`. */
  get clusterVersion(): string | undefined {
    const value = this.get('cluster', CLUSTER.version);
    return value && utf8Decode(value);
  }

  /** The release that wrote the database, if we do not know it. */
  get laterRelease(): string | undefined {
    const storageVersion = this.get('meta', META.storageVersion);
    return laterReleaseOf(this.clusterVersion, storageVersion && textOf(storageVersion));
  }
}

/** Whether a server can load this record. */
export function isValidRecord(bucket: BucketName, key: Uint8Array, value: Uint8Array): boolean {
  if (key.length === 0) return false;
  if (bucket === 'members_removed') return /^[0-9a-f]{1,16}$/.test(textOf(key));
  if (bucket === 'auth' && value.length === 1 && (value[0] ?? 0) > 1) return false;
  if (bucket === 'meta' && isUnknownKey(bucket, key)) return false;
  const check = ENTRY_CHECKS[bucket];
  return check === undefined || checkEntry(check, key, value) === undefined;
}

/**
 * Guesses from a record's content which bucket it belongs to. This is needed for pages that cannot be reached from the
 * root page, because a page does not name its bucket.
 */
export function guessBucket(key: Uint8Array, value: Uint8Array): BucketName | undefined {
  const bucket = (['lease', 'members', 'authUsers'] as const).find((name) => isValidRecord(name, key, value));
  if (bucket !== 'authUsers') return bucket;
  // A role record can also be decoded as a user. Only a real user has options or a bcrypt hash.
  const { password, options } = UserRecord.decode(value);
  if (options !== undefined || textOf(password).startsWith('$2')) return bucket;
  return isValidRecord('authRoles', key, value) ? 'authRoles' : undefined;
}
