import { compareBytes } from '../../base/index.ts';
import { type Permission, Permission_Type } from '../../protocol/wire/index.ts';
import { KeyRanges } from './key-ranges.ts';

/** The keys that a set of permissions allows to read and to write. */
export class KeyPermissions {
  readonly read: KeyRanges;
  readonly write: KeyRanges;

  constructor(permissions: readonly Permission[]) {
    const { READ, WRITE, READWRITE } = Permission_Type;
    this.read = new KeyRanges(permissions.filter(({ permType }) => permType === READ || permType === READWRITE));
    this.write = new KeyRanges(permissions.filter(({ permType }) => permType === WRITE || permType === READWRITE));
  }
}

/** Whether a permission can be granted for this range: a single key, a non-empty range, or all keys from `key` on. */
export function isPermissionRange(key: Uint8Array, rangeEnd: Uint8Array): boolean {
  if (key.length === 0) return false;
  if (rangeEnd.length === 0 || compareBytes(key, rangeEnd) < 0) return true;
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}
