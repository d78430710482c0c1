/** Finds what a release of etcd that we do not know has added to its files. Such additions are no damage. */
import { printable } from '../../base/index.ts';
import { InternalRaftRequest, KeyValueRecord, LeaseRecord, RoleRecord, UserRecord } from '../../protocol/wire/disk.ts';
import { isUnknownKey } from '../snapshot/index.ts';
import type { Buckets } from './database/buckets.ts';
import type { Remains } from './database/remains.ts';
import type { SurvivingLog } from './log/surviving-log.ts';
import type { Steps, Workspace } from './workspace.ts';

interface Codec<Message> {
  decode(bytes: Uint8Array): Message;
  encode(message: Message): { finish(): Uint8Array };
}

/** Decoding drops the fields that we do not know, so such a message is shorter when it is encoded again. */
const hasUnknownFields = <Message>(codec: Codec<Message>, bytes: Uint8Array): boolean =>
  codec.encode(codec.decode(bytes)).finish().length < bytes.length;

/** The records under keys that we do not know, in the buckets whose keys are fixed names. */
export const unknownRecords = (buckets: Buckets) =>
  (['meta', 'auth', 'cluster'] as const).flatMap((bucket) =>
    buckets.records(bucket).flatMap(([key, value]) => (isUnknownKey(bucket, key) ? { bucket, key, value } : [])),
  );

export const unknownKeysText = (buckets: Buckets): string =>
  unknownRecords(buckets)
    .map(({ bucket, key }) => `${printable(key)} in the bucket ${bucket}`)
    .join(', ');

/** Returns the names of the buckets whose records have fields that we do not know. */
export function* bucketsWithUnknownFields(work: Workspace, { buckets, history }: Remains): Steps<string[]> {
  const has = <Message>(name: 'lease' | 'authUsers' | 'authRoles', codec: Codec<Message>): string[] =>
    buckets.records(name).some(([, value]) => hasUnknownFields(codec, value)) ? [name] : [];
  const names = [...has('lease', LeaseRecord), ...has('authUsers', UserRecord), ...has('authRoles', RoleRecord)];
  work.begin('looking for unknown fields', history.length);
  for (const row of history) {
    if (work.step()) yield;
    if (hasUnknownFields(KeyValueRecord, work.records.bytes(row))) return ['key', ...names];
  }
  return names;
}

/** Returns the index of the first entry in a range of the log that we understand only in part, or not at all. */
export function* firstUnknownEntry(
  work: Workspace,
  log: SurvivingLog,
  from: bigint,
  to: bigint,
): Steps<bigint | undefined> {
  work.begin('looking for unknown fields', Number(to - from));
  for (const { index, kind, request, data } of log.entries(from, to, { reusesMemory: true })) {
    if (work.step()) yield;
    if (kind === 'unknown' || (request && data && hasUnknownFields(InternalRaftRequest, data))) return index;
  }
  return undefined;
}
