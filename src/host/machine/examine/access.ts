/** Finds the files that the member's user cannot read or write, from their owners and modes. */
import { basename, dirname } from 'node:path';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { ifReadable } from '../../../base/index.ts';
import { dataDirPaths } from '../../../offline/rescue/index.ts';
import { accessProblem } from '../../../offline/snapshot/index.ts';
import type { WriteProblem } from '../facts/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import type { LocalMember } from '../member/local-member.ts';
import { statOf } from '../files/node-root.ts';

export function deniedReader({ user, running }: LocalMember, path: string): string | undefined {
  const stats = ifReadable(() => statOf(path));
  if (user === undefined || user.uid === 0 || stats === undefined) return undefined;
  // An access control list may let etcd's user read the file, and the group bits then show the list's mask. To avoid a
  // false alarm, count the group bits for any running member, even if its user is not in the file's group.
  const mayUseGroup = running !== undefined || [user.gid, ...user.groups].includes(stats.gid);
  const readBits = stats.uid === user.uid ? 0o400 : mayUseGroup ? 0o044 : 0o004;
  return (stats.mode & readBits) === 0 ? (user.name ?? String(user.uid)) : undefined;
}

export function writeProblem({ user, running }: LocalMember, definition: MemberDefinition): WriteProblem | undefined {
  const { dataDir, walDir, kind } = definition;
  if (user === undefined || user.uid === 0 || dataDir === undefined) return undefined;
  // The parent folder is checked only outside containers, and only if its name contains "etcd". The suggested fix must
  // never give etcd's user a shared folder such as /var/lib.
  const parent = dirname(dataDir);
  const isOnNode = kind !== 'pod' && running === undefined;
  const parents = isOnNode && kind !== 'container' && basename(parent).includes('etcd') ? [parent] : [];
  return ifReadable(() => {
    const problem = accessProblem(nodeFiles, dataDirPaths(dataDir, walDir), user, parents);
    if (problem !== undefined) return problem;
    const above = isOnNode && statOf(dataDir) === undefined ? statOf(parent) : undefined;
    if (above === undefined || above.uid === user.uid || (above.mode & 0o022) !== 0) return undefined;
    return { user: user.name ?? String(user.uid), missingDir: dataDir };
  });
}
