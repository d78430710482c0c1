import { messageOf, TextError } from '../text/text-error.ts';

/** The IDs by which the kernel decides what a process may do with a file. */
export interface UserIds {
  readonly uid: number;
  readonly gid: number;
  /** The supplementary groups. */
  readonly groups: readonly number[];
}

export const isRoot = (): boolean => process.geteuid?.() === 0;

/**
 * Lets root do something with the rights of another user. The kernel then applies modes and access control lists, and
 * new files belong to that user. The rights of the whole process change, so `run` must be synchronous.
 * @throws TextError if this process may not change its user, as in a container without that capability
 */
export function asUser<T>({ uid, gid, groups }: UserIds, run: () => T): T {
  const { getegid, getgroups, setegid, seteuid, setgroups } = process;
  const undo: (() => void)[] = [];
  try {
    try {
      if (!getegid || !getgroups || !setegid || !seteuid || !setgroups) throw new Error('this system has no user IDs');
      const [ownGid, ownGroups] = [getegid(), getgroups()];
      setgroups([...groups]);
      undo.unshift(() => setgroups(ownGroups));
      setegid(gid);
      undo.unshift(() => setegid(ownGid));
      seteuid(uid);
      undo.unshift(() => seteuid(0));
    } catch (cause) {
      throw new TextError(`cannot act with the rights of user ${uid}: ${messageOf(cause)}`, { cause });
    }
    return run();
  } finally {
    for (const step of undo) step();
  }
}
