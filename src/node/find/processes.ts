import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { recordOf } from '../../distributions/index.ts';
import { splitAssignment } from '../../shell/index.ts';
import { isEtcdProgram, startsMember } from '../definition/command-line.ts';
import { definitionOf, type MemberDefinition, valueOf, type Variables } from '../definition/definition.ts';
import { distributionOf } from '../definition/distributions.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below, exists, inodeOf, linkTarget, namesIn, readBytes } from '../files/node-root.ts';
import { type NodeUser, userWithId } from '../files/users.ts';
import { attempt, type Candidate, purposeIn } from './candidate.ts';

export const processFolders = (proc: string): string[] =>
  namesIn(proc).flatMap((pid) => (/^\d+$/.test(pid) ? join(proc, pid) : []));

/**
 * Finds the running members, oldest first. k0s, kops and Bitnami's image keep no settings file, so only the process
 * shows their settings.
 */
export function processes(root: string): Candidate[] {
  const proc = below(root, '/proc');
  const ownNetwork = linkTarget(join(proc, 'self/ns/net'));
  const found = processFolders(proc).flatMap((source) => {
    const [program = '', ...args] = commandOf(source);
    if (!isEtcdProgram(program) || !startsMember(args)) return [];
    const network = linkTarget(join(source, 'ns/net'));
    const isIsolated = network !== undefined && ownNetwork !== undefined && network !== ownNetwork;
    return attempt('process', source, () => [ofProcess(source, root)]).map((each) => ({
      ...each,
      pid: basename(source),
      unit: unitOf(source),
      isIsolated,
      isFallback: isIsolated || each.distribution === 'process',
    }));
  });
  // If two processes use the same data directory, the older one is the member and the newer one is waiting for the
  // lock.
  return found.toSorted((a, b) => startTicksOf(a.source) - startTicksOf(b.source));
}

/**
 * Reads a process's settings again, and uses the mounts in its pod manifest to translate container paths to paths on
 * the node.
 */
export function seenThrough({ source }: Candidate, nextStart: MemberDefinition, root: string) {
  try {
    return runningView(source, root, nextStart);
  } catch {
    return undefined; // The process has exited.
  }
}

/** Returns the words of a process's command line; none if it has ended. */
export function commandOf(folder: string): string[] {
  try {
    return wordsIn(join(folder, 'cmdline'));
  } catch {
    return []; // The process has exited.
  }
}

const wordsIn = (file: string): string[] => readBytes(file).toString().replace(/\0$/, '').split('\0');

function textIn(folder: string, name: string): string {
  try {
    return readFileSync(join(folder, name), 'utf8');
  } catch {
    return '';
  }
}

/**
 * Reads a process's systemd unit from its cgroup. Only systemd creates cgroups directly in system.slice. Seen from a
 * container, the cgroup path starts with `/..`.
 */
const unitOf = (folder: string): string | undefined =>
  /^\d+:[^:]*:(?:\/\.\.)*\/system\.slice\/([^/\n]+\.service)$/m.exec(textIn(folder, 'cgroup'))?.[1];

/**
 * Returns when a process started, in clock ticks since boot: the 22nd field of /proc/PID/stat. Fields are counted from
 * the `)` after the program's name, because the name may contain spaces.
 */
const startTicksOf = (folder: string): number => Number(textIn(folder, 'stat').split(') ').at(-1)?.split(' ')[19] ?? 0);

/** /proc gives a process's start time in ticks since boot, with 100 ticks per second. */
const TICK_MS = 10;

/** @param folder `/proc/PID` */
export function startTimeMs(folder: string): number | undefined {
  const bootSeconds = /^btime (\d+)$/m.exec(textIn(dirname(folder), 'stat'))?.[1];
  const ticks = startTicksOf(folder);
  return bootSeconds === undefined || ticks === 0 ? undefined : Number(bootSeconds) * 1000 + ticks * TICK_MS;
}

/**
 * Returns the user who started a process. It uses the real IDs instead of the effective IDs, because an unprivileged
 * user chooses the arguments of a set-user-ID root program.
 */
function userOf(folder: string, root: string): NodeUser {
  const status = textIn(folder, 'status');
  const numbers = (field: string): number[] | undefined =>
    new RegExp(`^${field}:(.*)$`, 'm').exec(status)?.[1]?.match(/\d+/g)?.map(Number);
  const owner = statSync(folder);
  return {
    ...userWithId(root, numbers('Uid')?.[0] ?? owner.uid),
    gid: numbers('Gid')?.[0] ?? owner.gid,
    groups: numbers('Groups') ?? [],
  };
}

function ofProcess(source: string, root: string): Candidate {
  const running = runningView(source, root, undefined);
  const distribution = distributionOf(running) ?? 'process';
  const purpose = recordOf(distribution).hasPurposeInName ? purposeIn(valueOf(running, 'name') ?? '') : undefined;
  return { distribution, source, running, purpose };
}

function runningView(source: string, root: string, nextStart: MemberDefinition | undefined): MemberDefinition {
  const [, ...args] = wordsIn(join(source, 'cmdline'));
  const env: Variables = new Map();
  for (const [name, value = ''] of wordsIn(join(source, 'environ')).map(splitAssignment)) {
    env.set(name, { value, file: source });
  }
  const ownRoot = join(source, 'root');
  const innerPaths = new Map<string, string>();
  const pathOf = (path: string): string => {
    // kops mounts the node's file system at /rootfs in its pods.
    const onNode = below(root, path.replace(/^\/rootfs\//, '/'));
    const mounted = nextStart?.pathOf(path) ?? onNode;
    if (!exists(ownRoot)) return mounted;
    // A path on the node is preferred to a path in /proc, because it stays valid after the process exits.
    const inProcess = below(ownRoot, path);
    const found = [mounted, onNode].find((each) => inodeOf(each) === inodeOf(inProcess)) ?? inProcess;
    innerPaths.set(found, path);
    return found;
  };
  const user = userOf(source, root);
  const files = new NamedFiles(root, [{ user, source }], (path) => {
    const [found, inner] = [...innerPaths].find(([each]) => `${path}/`.startsWith(`${each}/`)) ?? [];
    return found === undefined ? undefined : [ownRoot, inner + path.slice(found.length)];
  });
  const cwd = linkTarget(join(source, 'cwd'));
  return definitionOf({ kind: 'process', source, args, env, user, files, pathOf, ...(cwd !== undefined && { cwd }) });
}
