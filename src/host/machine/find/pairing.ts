/** Finds out which running etcd process was started from which manifest, unit or settings file. */
import { join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { isSameFile, statOf } from '../files/node-root.ts';
import { nameOf } from './candidate.ts';
import { seenThrough } from './processes.ts';
import { givenValueOf } from '../facts/index.ts';
import type { Candidate } from '../supervisors/supervisor.ts';

type Evidence = (file: Candidate, process: Candidate) => boolean;

const inBoth =
  (read: (view: MemberDefinition) => string | undefined, isSame = (a: string, b: string) => a === b): Evidence =>
  (file, process) => {
    const [defined, running] = [file.nextStart && read(file.nextStart), process.running && read(process.running)];
    return defined !== undefined && running !== undefined && isSame(defined, running);
  };

/**
 * Restricts a matching rule to processes in our network namespace. A process in another namespace, such as a kind
 * (Kubernetes in Docker) node, can have the same address or distribution by coincidence.
 */
const inOurNetwork =
  (evidence: Evidence): Evidence =>
  (file, process) =>
    !process.isIsolated && evidence(file, process);

const hasSameContainer: Evidence = (file, process) =>
  file.container !== undefined && file.container.id === process.container?.id;

const hasSameService: Evidence = (file, process) =>
  file.supervisor?.service !== undefined && file.supervisor.service === process.supervisor?.service;

/**
 * The rules that match a process with its manifest, unit or settings file, the most reliable first. Several are needed,
 * because any setting in the file may have been edited since the process started.
 */
const evidences: readonly Evidence[] = [
  hasSameContainer,
  hasSameService,
  inBoth(({ dataDir }) => dataDir, isSameFile),
  inBoth(({ configFile }) => configFile, isSameFile),
  inOurNetwork(inBoth((view) => givenValueOf(view, 'listen-peer-urls'))),
  inOurNetwork(inBoth((view) => givenValueOf(view, 'listen-client-urls'))),
  inOurNetwork((file, process) => nameOf(file) === nameOf(process)),
];

/**
 * Whether the process runs as a user that could belong to this manifest or unit. Any user can start a process with the
 * member's arguments, and such a process must not be taken for the member.
 */
function mayBeStartedBy(file: Candidate, process: Candidate): boolean {
  // The containers of one Compose file have much the same settings, so only the cgroup tells them apart.
  if (file.container !== undefined) return hasSameContainer(file, process) && process.running !== undefined;
  const uid = process.running?.user?.uid;
  if (uid === undefined) return false;
  const { user, dataDir } = file.nextStart ?? {};
  if (uid === 0 || uid === user?.uid || hasSameService(file, process)) return true;
  const paths = [file.source, dataDir, dataDir && join(dataDir, 'member')];
  return attempt(() => paths.some((path) => path && statOf(path)?.uid === uid)) ?? false;
}

/**
 * Pairs each manifest, unit or settings file with its running process, if it has one. The result also includes the
 * processes that match no file.
 */
export function withProcesses(files: readonly Candidate[], processes: readonly Candidate[], root: string): Candidate[] {
  const processOf = new Map<Candidate, Candidate>();
  const unpaired = new Set(processes);
  for (const evidence of evidences) {
    for (const file of files.filter((each) => !processOf.has(each))) {
      const process = [...unpaired].find((each) => evidence(file, each) && mayBeStartedBy(file, each));
      if (process === undefined) continue;
      processOf.set(file, process);
      unpaired.delete(process);
    }
  }
  const members = files.map((file) => {
    const process = processOf.get(file);
    return process === undefined ? file : joined(file, process, root);
  });
  // A container is one member, even if its process cannot be read, or somebody has started a second etcd in it.
  const apart = [...unpaired].filter((process) => !files.some((file) => hasSameContainer(file, process)));
  const others = apart.map((process) => {
    const isLookalike = files.some((file) => !file.isFallback && evidences.some((each) => each(file, process)));
    return isLookalike ? { ...process, isFallback: true, isLookalike } : process;
  });
  return [...members, ...others];
}

function joined({ error, ...file }: Candidate, process: Candidate, root: string): Candidate {
  return {
    ...file,
    running: (file.nextStart && seenThrough(process, file.nextStart, root)) ?? process.running,
    nextStartError: error,
    pid: process.pid,
    isIsolated: process.isIsolated,
    container: file.container ?? process.container,
    alias: process.alias,
    isFallback: file.container !== undefined && process.isFallback === true,
  };
}
