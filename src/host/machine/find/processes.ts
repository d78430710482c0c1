import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { recordOf } from '../../../ecosystem/distributions/index.ts';
import { splitAssignment } from '../../../ecosystem/shell/index.ts';
import { isEtcdProgram, startsMember } from '../definition/command-line.ts';
import { definitionOf, type MemberDefinition, type Variables } from '../definition/definition.ts';
import { distributionOf } from '../definition/distributions.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below, exists, inodeOf, linkTarget } from '../files/node-root.ts';
import { commandOf, pathsOnNode, processFolders, startTicksOf, textIn, wordsIn } from '../files/proc.ts';
import { type NodeUser, userWithId } from '../files/users.ts';
import { candidatesOrError, purposeIn } from './candidate.ts';
import { givenValueOf } from '../facts/index.ts';
import type { Candidate } from '../supervisors/supervisor.ts';
import { finders } from '../supervisors/registry.ts';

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
    return candidatesOrError('process', source, () => [ofProcess(source, root)]).map((each) => ({
      ...withSupervisors(each, root),
      pid: basename(source),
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
 * the node. Returns undefined if the process has exited.
 */
export const seenThrough = ({ source }: Candidate, nextStart: MemberDefinition, root: string) =>
  attempt(() => runningView(source, root, nextStart));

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

/** Several supervisors can know one process, as when a service starts a container. */
const withSupervisors = (process: Candidate, root: string): Candidate =>
  Object.assign({}, process, ...finders.map((finder) => finder.recognize?.(process, root)));

function ofProcess(source: string, root: string): Candidate {
  const running = runningView(source, root, undefined);
  const distribution = distributionOf(running) ?? 'process';
  const purpose = recordOf(distribution).hasPurposeInName ? purposeIn(givenValueOf(running, 'name') ?? '') : undefined;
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
    const isSame = (each: string): boolean => inodeOf(each) === inodeOf(inProcess);
    const inVolume = () => pathsOnNode(source, inProcess.slice(ownRoot.length)).map((each) => join(root, each));
    const found = [mounted, onNode].find(isSame) ?? inVolume().find(isSame) ?? inProcess;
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
