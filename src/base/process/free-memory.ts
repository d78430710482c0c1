/** Finds the memory that is left before Linux kills a process, which may be a member that shares our limit. */
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { attempt } from '../attempt.ts';

export interface MemoryLimit {
  readonly limitBytes: number;
  /** This includes the page cache, which the kernel can drop. Files in a tmpfs count as used. */
  readonly freeBytes: number;
}

type ReadText = (path: string) => string | undefined;

const CGROUP_V1 = {
  membership: /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m,
  mount: /^(?:\S+ ){3}(\S+) (\S+) .* - cgroup \S+ (?:\S*,)?memory(?:,\S*)?$/gm,
  limit: 'memory.limit_in_bytes',
  usage: 'memory.usage_in_bytes',
  cache: ['total_active_file', 'total_inactive_file'],
};
const CGROUP_V2 = {
  membership: /^0::(.*)$/m,
  mount: /^(?:\S+ ){3}(\S+) (\S+) .* - cgroup2 /gm,
  limit: 'memory.max',
  usage: 'memory.current',
  cache: ['active_file', 'inactive_file'],
};

const fieldOf = (text: string | undefined, name: string): number =>
  Number(new RegExp(`^${name}:?\\s+(\\d+)`, 'm').exec(text ?? '')?.[1]);

/**
 * Returns a function that measures the machine's limit, and the limits of our cgroup and its ancestors. Other systems
 * than Linux have no limit here, because they swap instead of killing a process.
 */
export function memoryGauge(
  read: ReadText = (path) => attempt(() => readFileSync(path, 'utf8')),
): () => readonly MemoryLimit[] {
  const memberships = read('/proc/self/cgroup') ?? '';
  const version = CGROUP_V1.membership.test(memberships) ? CGROUP_V1 : CGROUP_V2;
  const limitOf = (cgroup: string): number => Number(read(join(cgroup, version.limit)));
  // Without a limit, cgroup v2 has the word "max", and cgroup v1 has a huge number.
  const limited = cgroupsOf(version, memberships, read).filter((cgroup) => limitOf(cgroup) < Number.MAX_SAFE_INTEGER);
  const ofCgroup = (cgroup: string): MemoryLimit => {
    const stat = read(join(cgroup, 'memory.stat'));
    const cacheBytes = version.cache.reduce((sum, name) => sum + (fieldOf(stat, name) || 0), 0);
    const limitBytes = limitOf(cgroup);
    return { limitBytes, freeBytes: limitBytes - Number(read(join(cgroup, version.usage))) + cacheBytes };
  };
  return () => {
    const info = read('/proc/meminfo');
    const freeKib = fieldOf(info, 'MemAvailable') + (fieldOf(info, 'SwapFree') || 0);
    const machine = { limitBytes: 1024 * fieldOf(info, 'MemTotal'), freeBytes: 1024 * freeKib };
    return [machine, ...limited.map(ofCgroup)].filter(({ freeBytes }) => !Number.isNaN(freeBytes));
  };
}

/** Returns the directories of our cgroup and of the ancestors that we can see. A container may mount only its own part. */
function cgroupsOf(version: typeof CGROUP_V1, memberships: string, read: ReadText): string[] {
  const own = version.membership.exec(memberships)?.[1];
  if (own === undefined) return [];
  for (const [, root = '', mountPoint = ''] of (read('/proc/self/mountinfo') ?? '').matchAll(version.mount)) {
    const below = relative(root, own);
    if (below.startsWith('..')) continue;
    const directories = [mountPoint];
    for (let at = below; at !== '' && at !== '.'; at = dirname(at)) directories.push(join(mountPoint, at));
    return directories;
  }
  return [];
}
