/**
 * The users of a node. They are read from the node's own /etc files, because with `--local-root` this process may run
 * in a container that has different users.
 */
import { readFileSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import type { UserIds } from '../../../base/process/as-user.ts';

export interface NodeUser extends UserIds {
  /** Undefined if /etc/passwd does not list the user. */
  readonly name: string | undefined;
}

/** The ID of the user `nobody` and of its group. They have only the rights that everybody has. */
const NOBODY = 65534;

export const NOBODY_USER: NodeUser = { name: 'nobody', uid: NOBODY, gid: NOBODY, groups: [] };

function rowsOf(root: string, file: string): string[][] {
  const text = attempt(() => readFileSync(join(root, file), 'utf8'));
  return text?.split('\n').map((line) => line.split(':')) ?? [];
}

export function userWithId(root: string, uid: number): NodeUser {
  const [name, , , gid = NOBODY] = rowsOf(root, '/etc/passwd').find((row) => row[2] === String(uid)) ?? [];
  const groups = rowsOf(root, '/etc/group').filter(([, , , members]) => name && members?.split(',').includes(name));
  return { name, uid, gid: Number(gid), groups: groups.map((row) => Number(row[2])) };
}

/** @param text a name or a number */
export function userNamed(root: string, text: string): NodeUser | undefined {
  const listed = rowsOf(root, '/etc/passwd').find(([name]) => name === text)?.[2];
  const uid = /^\d+$/.test(text) ? text : (listed ?? (text === 'root' ? '0' : undefined));
  return uid === undefined ? undefined : userWithId(root, Number(uid));
}

export const homeOf = (root: string, { name }: NodeUser): string | undefined =>
  rowsOf(root, '/etc/passwd').find((row) => row[0] === name)?.[5];

/** Returns the users other than root who can change a file. */
export function writersOf(root: string, { uid, gid, mode }: Stats): NodeUser[] {
  const writers = [userWithId(root, uid)];
  if ((mode & 0o020) !== 0) {
    const members = rowsOf(root, '/etc/group').find((row) => row[2] === String(gid))?.[3] ?? '';
    const primary = rowsOf(root, '/etc/passwd').flatMap(([name = '', , , own]) => (own === String(gid) ? name : []));
    writers.push(...[...members.split(','), ...primary].flatMap((name) => (name && userNamed(root, name)) || []));
  }
  if ((mode & 0o002) !== 0) writers.push(NOBODY_USER);
  return writers.filter((user) => user.uid !== 0);
}

export const userText = ({ name, uid }: NodeUser): string => `user ${name ?? uid}`;
