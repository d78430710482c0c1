/** Finds out whether the disk with the member's data is where etcd needs it. */
import { join } from 'node:path';

import { attempt, sleep } from '../../../base/index.ts';
import { dataDirPaths } from '../../../offline/rescue/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import type { DiskFault } from '../facts/index.ts';
import { below, inodeOf, isWithin, linkTarget, readLines, resolveLinks } from '../files/node-root.ts';
import { mountsOf, mountWith, unescaped } from '../files/proc.ts';
import type { LocalMember } from '../member/local-member.ts';
import { pathsIn } from './data-directory.ts';

export async function diskFault(local: LocalMember, next: MemberDefinition): Promise<DiskFault | undefined> {
  const unmounted = attempt(() => unmountedDisk(next, local.root));
  if (unmounted !== undefined || hiddenDatabase(local, next) === undefined) return unmounted;
  // etcd opens a received snapshot right after it has given that file the database's name.
  await sleep(1000);
  return hiddenDatabase(local, next);
}

function unmountedDisk({ dataDir, walDir }: MemberDefinition, root: string): DiskFault | undefined {
  const mounts = mountsOf(below(root, '/proc/1'));
  if (dataDir === undefined || mounts.length === 0) return undefined;
  const { database, walDir: log } = dataDirPaths(dataDir, walDir);
  const lines = readLines(below(root, '/etc/fstab')).matchAll(/^[ \t]*[^#\s]\S*[ \t]+(\/\S*)(.*)/gm);
  const entries = [...lines].map(([, at = '', rest = '']) => ({ point: resolveLinks(root, unescaped(at)), rest }));
  const [entry] = [database, log].flatMap((path) => {
    const onNode = resolveLinks(root, path.slice(root.length));
    const wanted = mountWith(entries, onNode);
    return wanted && wanted.point.length > (mountWith(mounts, onNode)?.point ?? '/').length ? wanted : [];
  });
  return entry && { path: dataDir, database, mountPoint: entry.point, isManual: /\bnoauto\b/.test(entry.rest) };
}

function hiddenDatabase({ running, root }: LocalMember, next: MemberDefinition): DiskFault | undefined {
  if (running?.dataDir === undefined) return undefined;
  // A container keeps its volume after a mount on the node has covered that folder.
  const path = isWithin(running.dataDir, running.source) ? next.dataDir : running.dataDir;
  const atPath = path && inodeOf(dataDirPaths(path).database);
  // Below --local-root, a volume of the node may just be out of sight.
  if (path === undefined || (atPath === undefined && root !== '')) return undefined;
  const open = pathsIn(join(running.source, 'fd')).filter((fd) => /\/snap\/db(?!\.tmp)/.test(linkTarget(fd) ?? ''));
  return open[0] && open.every((fd) => (inodeOf(fd) ?? atPath) !== atPath) ? { path, database: open[0] } : undefined;
}
