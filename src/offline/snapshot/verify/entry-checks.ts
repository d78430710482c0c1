import { parseJson } from '../../../base/text/parse-json.ts';
import { bugBehind } from '../../../base/bugs.ts';
import { asBuffer, equalBytes, isError, messageOf } from '../../../base/index.ts';
import {
  AUTH,
  CLUSTER,
  decodeConfState,
  decodeMemberRecord,
  META,
  parseVersion,
  RevisionKey,
} from '../../../storage/schema/index.ts';
import { AlarmMember, LeaseRecord, RoleRecord, UserRecord } from '../../../protocol/wire/disk.ts';
import { quoteStart } from '../quote-start.ts';

/** Returns what is wrong with an entry, or undefined if it is valid. */
export type EntryCheck = (key: Uint8Array, value: Uint8Array) => string | undefined;

/** The checks for the entries of etcd's buckets, except bucket `key`. Entries of unknown buckets are not checked. */
export const ENTRY_CHECKS: Readonly<Record<string, EntryCheck>> = {
  lease: (key, value) => {
    if (key.length !== 8) return `a lease id of ${key.length} bytes`;
    const id = BigInt.asUintN(64, LeaseRecord.decode(value).ID);
    return id === Buffer.from(key).readBigUInt64BE() ? undefined : `is of another lease, ${id.toString(16)}`;
  },
  alarm: (key) => void AlarmMember.decode(key),
  auth: (key, value) => {
    const size = text(key) === AUTH.enabled ? 1 : 8;
    return value.length === size ? undefined : `has ${value.length} bytes in place of ${size}`;
  },
  authUsers: (key, value) => checkName(key, UserRecord.decode(value).name),
  authRoles: (key, value) => checkName(key, RoleRecord.decode(value).name),
  members: (key, value) => {
    const { id } = decodeMemberRecord(value);
    return id.toString(16) === text(key) ? undefined : `is of another member, ${id.toString(16)}`;
  },
  cluster: (key, value) => {
    if (text(key) === CLUSTER.version) parseVersion(text(value));
    else if (text(key) === CLUSTER.downgrade) parseJson(text(value));
    return undefined;
  },
  meta: (key, value) => (Object.hasOwn(META_CHECKS, text(key)) ? META_CHECKS[text(key)]?.(value) : undefined),
};

const META_CHECKS: Readonly<Record<string, (value: Uint8Array) => string | undefined>> = {
  [META.consistentIndex]: eightBytes,
  [META.term]: eightBytes,
  [META.confState]: (value) => void decodeConfState(value),
  [META.finishedCompaction]: revision,
  [META.scheduledCompaction]: revision,
  [META.storageVersion]: (value) => (value.length > 0 ? void parseVersion(text(value)) : undefined),
};

const FIXED_KEYS: Readonly<Record<string, readonly string[]>> = {
  meta: Object.values(META),
  auth: Object.values(AUTH),
  cluster: Object.values(CLUSTER),
};

/** Whether a bucket whose keys are fixed names has a name that we do not know. Several releases have added such keys. */
export const isUnknownKey = (bucket: string, key: Uint8Array): boolean =>
  Object.hasOwn(FIXED_KEYS, bucket) && !FIXED_KEYS[bucket]?.includes(text(key));

/** Runs a check, and returns its exception as a problem. @throws a bug of ours */
export function checkEntry(check: EntryCheck, key: Uint8Array, value: Uint8Array): string | undefined {
  try {
    return check(key, value);
  } catch (error) {
    if (bugBehind(error)) throw error;
    if (isError(error) && error.name === 'RangeError') return `cannot be decoded: ${error.message}`;
    return `cannot be read: ${messageOf(error)}`;
  }
}

function checkName(key: Uint8Array, name: Uint8Array): string | undefined {
  return equalBytes(name, key) ? undefined : `is of another name, ${quoteStart(name)}`;
}

function eightBytes(value: Uint8Array): string | undefined {
  return value.length === 8 ? undefined : `has ${value.length} bytes in place of 8`;
}

function revision(value: Uint8Array): string | undefined {
  return new RevisionKey().read(value, 0, value.length);
}

const text = (bytes: Uint8Array): string => asBuffer(bytes).toString();
