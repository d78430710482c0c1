/** What `/proc` and the manifest show about the file systems and the program of a member. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/index.ts';
import type { LocalNode } from '../facts/index.ts';
import { valueOf } from '../definition/definition.ts';
import type { LocalMember } from '../member/local-member.ts';
import { below, exists, linkTarget } from '../files/node-root.ts';

const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder.replace(/\/$/, '')}/`);

/** Whether a path of a process is on no mount but its root, and that root is the writable layer of a container. */
function isInLayer(process: string, path: string): boolean {
  // The process may have ended.
  const table = attempt(() => readFileSync(join(process, 'mountinfo'), 'utf8')) ?? '';
  const mounts = [...table.matchAll(/^(?:\S+ ){4}(\S+) .* - (\S+) /gm)].map(([, point = '', type]) => ({
    point: point.replaceAll(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8))),
    type,
  }));
  const covering = mounts.filter(({ point }) => isWithin(path, point));
  return covering.every(({ point }) => point === '/') && covering.some(({ type }) => type?.endsWith('overlay'));
}

export function unmountedData({ running, nextStart }: LocalMember): LocalNode['unmountedData'] {
  if (running?.dataDir !== undefined) {
    // A data directory that the node has too is not given by its path in /proc.
    const ownRoot = join(running.source, 'root');
    const path = running.dataDir.slice(ownRoot.length);
    if (isWithin(running.dataDir, ownRoot) && isInLayer(running.source, path)) return { path, isInUse: true };
  }
  // If the process already runs with a directory of that name, its mounts have decided above.
  const inUse = ['data-dir', 'wal-dir'].map((flag) => running && valueOf(running, flag));
  const path = nextStart?.containerOnlyDirectories.find((each) => !inUse.includes(each));
  return path === undefined ? undefined : { path, isInUse: false };
}

/** Linux marks the program of a process as deleted if another file has taken its place. */
export function replacedProgram({ running }: LocalMember): string | undefined {
  const path = running && /^(\/.*) \(deleted\)$/s.exec(linkTarget(join(running.source, 'exe')) ?? '')?.[1];
  return running && path !== undefined && exists(below(join(running.source, 'root'), path)) ? path : undefined;
}
