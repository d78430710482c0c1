/** Reads the buckets that are small enough for memory. Each function throws BboltError if a page is damaged. */
import { AlarmMember } from '../../../protocol/wire/disk.ts';
import type { AlarmType } from '../../../protocol/wire/index.ts';
import type { Cursor, Database } from '../../../storage/bbolt/index.ts';
import {
  CLUSTER,
  CLUSTER_BUCKET,
  decodeMemberRecord,
  type MemberRecord,
  MEMBERS_BUCKET,
} from '../../../storage/schema/index.ts';

/** A missing bucket counts as empty. */
function mapBucket<T>(database: Database, bucket: string, read: (entry: Cursor) => T): T[] {
  const items: T[] = [];
  const cursor = database.bucket(bucket)?.cursor();
  if (cursor === undefined) return items;
  for (let isValid = cursor.first(); isValid; isValid = cursor.next()) items.push(read(cursor));
  return items;
}

/** Returns the keys of a bucket, as Latin-1. */
export const keysOf = (database: Database, bucket: string): string[] =>
  mapBucket(database, bucket, ({ key }) => key.toString('latin1'));

export const readMembers = (database: Database): MemberRecord[] =>
  mapBucket(database, MEMBERS_BUCKET, ({ value }) => decodeMemberRecord(value));

export const readAlarmTypes = (database: Database): AlarmType[] =>
  mapBucket(database, 'alarm', ({ key }) => AlarmMember.decode(key).alarm);

export const readClusterVersion = (database: Database): string | undefined =>
  database.bucket(CLUSTER_BUCKET)?.get(CLUSTER.version)?.toString();
