/** Reads the files of a process in /proc. Each function takes the folder `/proc/PID`. The process may end at any time. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { isWithin, namesIn, readBytes } from './node-root.ts';

export const processFolders = (proc: string): string[] =>
  namesIn(proc).flatMap((pid) => (/^\d+$/.test(pid) ? join(proc, pid) : []));

/** Returns an empty text if the file cannot be read. */
export const textIn = (folder: string, name: string): string =>
  attempt(() => readFileSync(join(folder, name), 'utf8')) ?? '';

/** Reads `cmdline` or `environ`. @throws {FileError} */
export const wordsIn = (file: string): string[] => readBytes(file).toString().replace(/\0$/, '').split('\0');

/** Returns the words of a process's command line; none if it has ended. */
export const commandOf = (folder: string): string[] => attempt(() => wordsIn(join(folder, 'cmdline'))) ?? [];

export const cgroupsOf = (folder: string): string => textIn(folder, 'cgroup');

/**
 * Returns when a process started, in clock ticks since boot: the 22nd field of /proc/PID/stat. Fields are counted from
 * the `)` after the program's name, because the name may contain spaces.
 */
export const startTicksOf = (folder: string): number =>
  Number(textIn(folder, 'stat').split(') ').at(-1)?.split(' ')[19] ?? 0);

/** /proc gives a process's start time in ticks since boot, with 100 ticks per second. */
const TICK_MS = 10;

export function startTimeMs(folder: string): number | undefined {
  const bootSeconds = /^btime (\d+)$/m.exec(textIn(dirname(folder), 'stat'))?.[1];
  const ticks = startTicksOf(folder);
  return bootSeconds === undefined || ticks === 0 ? undefined : Number(bootSeconds) * 1000 + ticks * TICK_MS;
}

export interface MountEntry {
  readonly device: string;
  /** The mounted folder, as a path within its file system. */
  readonly subtree: string;
  readonly point: string;
  readonly type: string;
}

export const unescaped = (path: string): string =>
  path.replaceAll(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));

export const mountsOf = (folder: string): MountEntry[] =>
  [...textIn(folder, 'mountinfo').matchAll(/^\S+ \S+ (\S+) (\S+) (\S+) .* - (\S+) /gm)].map(
    ([, device = '', subtree = '', point = '', type = '']) => ({
      device,
      subtree: unescaped(subtree),
      point: unescaped(point),
      type,
    }),
  );

/** Returns the mount that has a path. Of several mounts at one point, the last hides the others. */
export const mountWith = <Mount extends { point: string }>(mounts: readonly Mount[], path: string): Mount | undefined =>
  mounts
    .filter(({ point }) => isWithin(path, point))
    .toSorted((a, b) => a.point.length - b.point.length)
    .at(-1);

/** Returns the paths at which the node's first process may see a file that another process has in a mounted volume. */
export function pathsOnNode(folder: string, path: string): string[] {
  const mount = mountWith(mountsOf(folder), path);
  if (mount === undefined || mount.point === '/') return [];
  const inFileSystem = join(mount.subtree, path.slice(mount.point.length));
  return mountsOf(join(dirname(folder), '1'))
    .filter(({ device, subtree }) => device === mount.device && isWithin(inFileSystem, subtree))
    .map(({ point, subtree }) => join(point, inFileSystem.slice(subtree.length)));
}

/** Returns the IPv4 addresses in a process's network, without loopback. Undefined if they cannot be read. */
export function addressesOf(folder: string): string[] | undefined {
  const table = textIn(folder, 'net/fib_trie');
  if (table === '') return undefined;
  const local = [...table.matchAll(/-- ([\d.]+)\n\s+\/32 host LOCAL/g)].flatMap(([, address]) => address ?? []);
  return [...new Set(local)].filter((address) => !address.startsWith('127.'));
}

/** Whether a process's network has a route to an IPv4 address that leads over no gateway. */
export function isNeighbour(folder: string, address: string): boolean {
  // The table has the addresses in the machine's byte order.
  const [wanted = 0] = new Uint32Array(Uint8Array.from(address.split('.'), Number).buffer);
  return [...textIn(folder, 'net/route').matchAll(/^\S+\t(\w{8})\t0{8}\t(?:\S+\t){4}(\w{8})\t/gm)].some(
    ([, network = '', mask = '']) =>
      Number.parseInt(mask, 16) !== 0 && (wanted & Number.parseInt(mask, 16)) >>> 0 === Number.parseInt(network, 16),
  );
}
