import { equalBytes, prefixEnd, rawTextBytes } from '../../../base/index.ts';
import type { Permission } from '../../../protocol/wire/index.ts';
import type { Printer } from '../printer.ts';
import { keyText } from '../keys-and-values.ts';
import { permissionTypeName } from '../text.ts';
import type { Show } from './show.ts';

type Methods = 'authStatus' | Extract<keyof Printer, `user${string}` | `role${string}`>;

export function authTables(show: Show, isHex: boolean): Pick<Printer, Methods> {
  const showResult = (result: string, names: Readonly<Record<string, string>>): void =>
    show({ head: [...Object.keys(names), 'RESULT'], rows: [[...Object.values(names), result]] });
  const rangeEnd = (key: Uint8Array, end: Uint8Array): string => rangeEndText(key, end, isHex);
  return {
    authStatus: ({ header, enabled, authRevision }) =>
      show({
        head: ['ENABLED', 'AUTH REVISION'],
        rows: [[String(enabled), header !== undefined || authRevision > 0n ? String(authRevision) : '']],
      }),
    userAdd: (user) => showResult('created', { USER: user }),
    userGet: (user, { roles }) => show({ head: ['USER', 'ROLES'], rows: [[user, roles.join('\n')]] }),
    userList: ({ users }) => show({ head: ['USER'], rows: users.map((user) => [user]) }),
    userDelete: (user) => showResult('deleted', { USER: user }),
    userChangePassword: () => show({ head: ['PASSWORD'], rows: [['updated']] }),
    userGrantRole: (user, role) => showResult('granted', { USER: user, ROLE: role }),
    userRevokeRole: (user, role) => showResult('revoked', { USER: user, ROLE: role }),
    roleAdd: (role) => showResult('created', { ROLE: role }),
    roleGet: (role, { perm }) =>
      show({
        head: ['ROLE', 'PERMISSION', 'KEY', 'RANGE END'],
        rows: permissionsOf(role, perm).map(({ permType, key, range_end: end }) => [
          role,
          permissionTypeName(permType),
          keyText(key, isHex),
          rangeEnd(key, end),
        ]),
        texts: ['KEY', 'RANGE END'],
      }),
    roleList: ({ roles }) => show({ head: ['ROLE'], rows: roles.map((role) => [role]) }),
    roleDelete: (role) => showResult('deleted', { ROLE: role }),
    roleGrantPermission: (role) => showResult('updated', { ROLE: role }),
    roleRevokePermission: (role, key, end) =>
      show({
        head: ['ROLE', 'KEY', 'RANGE END', 'RESULT'],
        rows: [[role, keyText(rawTextBytes(key), isHex), rangeEnd(rawTextBytes(key), rawTextBytes(end)), 'revoked']],
        texts: ['KEY', 'RANGE END'],
      }),
  };
}

const readWrite = 2;
const toTheEnd = Uint8Array.of(0);

/** The root role has access to all keys without any granted permission. */
const permissionsOf = (role: string, permissions: readonly Permission[]): readonly Permission[] =>
  role === 'root' && permissions.length === 0
    ? [{ permType: readWrite, key: new Uint8Array(), range_end: toTheEnd }]
    : permissions;

/** Formats a range end, and marks prefix ranges and open ranges, which are hard to recognize from their bytes. */
function rangeEndText(key: Uint8Array, end: Uint8Array, isHex: boolean): string {
  if (end.length === 0) return '';
  if (equalBytes(end, toTheEnd)) return '<open ended>';
  const text = keyText(end, isHex);
  return key.length > 0 && equalBytes(prefixEnd(key), end) ? `${text} (prefix)` : text;
}
