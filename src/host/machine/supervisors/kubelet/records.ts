/** Reads what the kubelet and the container runtime have recorded on the node about etcd's static pod. */
import { basename, dirname, join } from 'node:path';
import { attempt, type ShellCommand, shellWord, systemScript } from '../../../../base/index.ts';
import { cgroupsOf, processFolders } from '../../files/proc.ts';
import { givenValueOf, type SupervisedRun } from '../../facts/index.ts';
import { quoteLine } from '../../../etcd-log/index.ts';
import { type Mapping, mappingOf, textOf } from '../../definition/mapping.ts';
import { parseMapping } from '../../definition/yaml.ts';
import { purposeIn } from '../../find/candidate.ts';
import type { PodContainer, Reading, Recorded, Supervised } from '../supervisor.ts';
import { NamedFiles } from '../../files/named-files.ts';
import { below, hasFile, namesIn, resolveLinks, statOf } from '../../files/node-root.ts';
import { containerRun } from './containers.ts';
import { readRotatedEnd } from '../../logs/found-logs.ts';
import type { Journal, JournalEntry } from '../../logs/journal.ts';
import { etcdContainerOf } from '../../pods/container.ts';
import { limitsOf, listenersOf } from '../../pods/pod-spec.ts';
import { manifestFolders } from '../../pods/manifests.ts';
import { type PodState, recordsOfPod } from '../../pods/supervisor-records.ts';

const PODS = '/var/log/pods';
/** The kubelet keeps two logs of a container. More logs remain only if its garbage collection is behind. */
const MAX_LOGS = 6;
/** The kubelet repeats the error of a pod at least this often, because its longest delay is five minutes. */
const ERROR_LIFETIME_MS = 10 * 60_000;

export interface StaticPod {
  readonly namespace: string;
  /** The name in the manifest. The kubelet appends the node's name. */
  readonly name: string;
  /** The UID in the manifest. Without it, the UID of a static pod is a hash. */
  readonly uid?: string;
  readonly container: string;
  /** Undefined if the distribution generates the manifest, or if the manifest cannot be read. */
  readonly manifest: { readonly file: string; readonly pod: Mapping } | undefined;
  /** The service that runs the kubelet. */
  readonly unit: string;
  /** Whoever can edit the manifest chooses the pod's name, and with that name the files that are read. */
  readonly files: NamedFiles;
}

const label = (text: unknown, fallback: string): string => /^[a-z\d][a-z\d.-]*$/.exec(textOf(text))?.[0] ?? fallback;

/** @param usual the names that the distribution gives to the pod and to the kubelet's service */
export function staticPodOf(
  { nextStart, root }: Supervised,
  usual: Pick<StaticPod, 'namespace' | 'container' | 'unit'>,
): StaticPod {
  const pod =
    nextStart?.kind === 'pod'
      ? attempt(() => parseMapping(nextStart.files.readLines(nextStart.source), nextStart.source))
      : undefined;
  if (nextStart === undefined || pod === undefined)
    return { ...usual, name: 'etcd', manifest: undefined, files: new NamedFiles(root) };
  const metadata = mappingOf(pod['metadata']);
  return {
    namespace: label(metadata['namespace'], 'default'),
    name: label(metadata['name'], 'etcd'),
    uid: label(metadata['uid'], ''),
    container: label(etcdContainerOf(pod, '').name, usual.container),
    manifest: { file: nextStart.source, pod },
    unit: usual.unit,
    files: nextStart.files,
  };
}

/** The names have only characters that mean nothing to a shell, so the stars can stay unquoted. */
const logPattern = (root: string, { namespace, name, container }: StaticPod): string =>
  `${shellWord(join(root, PODS))}/${namespace}_${name}-*/${container}/*.log`;

const podLogCommand = (root: string, pod: StaticPod): ShellCommand =>
  systemScript(`tail -n 100 ${logPattern(root, pod)}`);

/** The cgroup driver systemd writes the dashes of a UID as underscores. */
export const isCgroupOf = (cgroup: string, uid: string): boolean => cgroup.replaceAll('_', '-').includes(`pod${uid}`);

/** Each version of the manifest has its own UID, and so its own folder. */
interface PodFolder {
  readonly uid: string;
  readonly createdMs: number;
  /** When a log was last written, or else the folder was created. */
  readonly activeMs: number;
  /** The paths on the node, the oldest first. */
  readonly logs: readonly string[];
  /** The containers of a runtime that keeps their logs itself, the oldest first. */
  readonly containers: readonly PodContainer[];
  readonly restartCount: number;
}

/** Returns the folders that have the logs of etcd's container, each with the UID of its pod. */
const logFolders = (root: string, pod: StaticPod): { uid: string; path: string }[] =>
  namesIn(below(root, PODS)).flatMap((folder) => {
    const [, namespace, name = '', uid = ''] = /^([^_]+)_([^_]+)_([^_]+)$/.exec(folder) ?? [];
    // Other pods, such as those of a backup job, have a UID with dashes.
    if (!/^[\da-f]{32,64}$/.test(uid) && uid !== pod.uid) return [];
    if (namespace !== pod.namespace || !name.startsWith(`${pod.name}-`) || purposeIn(name) !== purposeIn(pod.name))
      return [];
    const path = `${PODS}/${folder}/${pod.container}`;
    return statOf(below(root, path)) === undefined ? [] : { uid, path };
  });

/** Returns the folders of the pod, with the current folder last. */
function podFolders(root: string, pod: StaticPod, cgroups: string, reading: Reading): PodFolder[] {
  const found = logFolders(root, pod);
  // A runtime's logs are read with root's rights, so a user who can edit the manifest must not choose them.
  const all = pod.files.isRestricted || found.length === 0 ? [] : reading.podContainers(found.map(({ path }) => path));
  const folders = found.map(({ uid, path }): PodFolder => {
    const containers = all.filter(({ log }) => dirname(log) === path);
    const names = [...namesIn(below(root, path)), ...containers.map(({ log }) => basename(log))];
    const numbers = [...new Set(names.flatMap((name) => /^(\d+)\.log(?:\.[\d-]+)?$/.exec(name)?.[1] ?? []))]
      .map(Number)
      .toSorted((a, b) => a - b);
    const logs = numbers.slice(-MAX_LOGS).map((number) => `${path}/${number}.log`);
    const createdMs = statOf(below(root, dirname(path)))?.mtimeMs ?? 0;
    // If an edit is undone, the pod gets its earlier UID and folder back, so the newest log counts.
    const writtenMs = names.map((name) => attempt(() => statOf(below(root, `${path}/${name}`))?.mtimeMs) ?? 0);
    const activeMs = Math.max(createdMs, ...writtenMs, ...containers.map(({ run }) => run.startMs));
    return { uid, createdMs, activeMs, logs, containers, restartCount: numbers.at(-1) ?? 0 };
  });
  const isRunning = ({ uid }: PodFolder): number => Number(isCgroupOf(cgroups, uid));
  return folders.toSorted((a, b) => isRunning(a) - isRunning(b) || a.activeMs - b.activeMs);
}

/**
 * The kubelet creates a file for each start. These files outlast the pod if its manifest is moved away and put back at
 * once. The numbers of the logs then begin again, so the newest number says how many starts belong to the present pod.
 */
function startTimesMs(root: string, { container }: StaticPod, { uid, restartCount, activeMs }: PodFolder): number[] {
  const folder = below(root, `/var/lib/kubelet/pods/${uid}/containers/${container}`);
  const all = namesIn(folder)
    .flatMap((name) => statOf(join(folder, name))?.mtimeMs ?? [])
    .toSorted((a, b) => a - b);
  const withoutLog = all.filter((startMs) => startMs > activeMs);
  return all.slice(-(restartCount + 1 + withoutLog.length));
}

function runsOf(startsMs: readonly number[], containers: readonly SupervisedRun[]): SupervisedRun[] {
  if (startsMs.length === 0) return [...containers];
  return startsMs.map((startMs, at) => {
    const nextMs = startsMs[at + 1] ?? Number.POSITIVE_INFINITY;
    return { ...containers.find((each) => each.startMs >= startMs && each.startMs < nextMs), startMs };
  });
}

/**
 * The kubelet's systemd driver names a cgroup `SLICE:cri-containerd:ID`. Only a runtime that does not use that driver
 * takes these words for a path. All containers show the difference, so etcd need not be running.
 */
function differingDrivers({ root, running }: Supervised): PodState['differingDrivers'] {
  const cgroups = (running ? [running.source] : processFolders(below(root, '/proc')))
    .map(cgroupsOf)
    .find((text) => text.includes('.slice:cri-containerd:'));
  return cgroups === undefined ? undefined : { cgroupVersion: /^[1-9]/m.test(cgroups) ? 1 : 2 };
}

/** Returns the kubelet's latest complaint since a time, about the pod, its manifest, or the kubelet's own start. */
async function kubeletError(
  journal: Journal,
  pod: StaticPod,
  root: string,
  sinceMs: number,
): Promise<string | undefined> {
  const manifest = pod.manifest?.file.slice(root.length);
  const concernsPod = (message: string): boolean =>
    message.includes('Error syncing pod') &&
    (message.includes(`pod="${pod.namespace}/${pod.name}-`) || message.includes(`("${pod.name}-`)) &&
    // A delay is the result of earlier exits, and the log tells why these happened.
    !message.includes('CrashLoopBackOff');
  const entries = await journal.entries(`--unit=${pod.unit}`);
  const complaints = entries.filter(
    ({ timeMs, message }) =>
      timeMs > sinceMs &&
      (concernsPod(message) ||
        (manifest !== undefined && message.includes(`${manifest}: `)) ||
        /"command failed"|failed to run Kubelet|level=fatal/.test(message)),
  );
  // Between two attempts to pull an image, the kubelet only repeats that it waits. The attempt's line has the reason.
  const last = complaints.findLast(({ message }) => !message.includes('ImagePullBackOff')) ?? complaints.at(-1);
  if (last === undefined) return undefined;
  // Without a valid certificate, the kubelet ends by complaining about a file that healthy nodes lack too.
  const isExpiry = ({ pid, message }: JournalEntry): boolean =>
    pid === last.pid && /certificate.* is expired/.test(message);
  const entry = (last.message.includes('bootstrap') && entries.findLast(isExpiry)) || last;
  const error = /\b(?:err|msg)="((?:[^"\\]|\\.)*)/.exec(entry.message)?.[1] ?? entry.message;
  return quoteLine(error.replaceAll(/(?<!\\)\\+"/g, '"'));
}

function listenersOfManifest({ nextStart }: Supervised): PodState['listeners'] {
  if (nextStart === undefined || nextStart.gaps.length > 0) return undefined;
  const isKnown = nextStart.settings.every(({ flag, value }) => value !== undefined || !flag.startsWith('listen-'));
  return isKnown ? listenersOf((flag) => givenValueOf(nextStart, flag) ?? '') : undefined;
}

export async function readStaticPod(
  local: Supervised,
  pod: StaticPod,
  reading: Reading,
): Promise<Pick<Recorded, 'supervisor' | 'logCommand'>> {
  const { journal, logs, bootMs } = reading;
  const { root, running } = local;
  let folders: PodFolder[] = [];
  try {
    folders = podFolders(root, pod, running ? cgroupsOf(running.source) : '', reading);
    if (folders.every((folder) => folder.logs.length === 0)) logs.miss(logPattern(root, pod));
  } catch (error) {
    logs.miss(logPattern(root, pod), error);
  }
  const current = folders.at(-1);
  const startsMs = (current && attempt(() => startTimesMs(root, pod, current))) ?? [];
  const containerOf = (log: string) => folders.flatMap((each) => each.containers).findLast((each) => each.log === log);
  const containers = (current?.logs ?? []).flatMap(
    (log) => containerOf(log)?.run ?? containerRun(root, pod.files, log) ?? [],
  );
  const runs = runsOf(startsMs, containers);
  const last = runs.at(-1);
  const editedMs = attempt(() => pod.manifest && statOf(pod.manifest.file)?.mtimeMs) ?? 0;
  const errorsSinceMs = Math.max(editedMs, last?.startMs ?? 0, Date.now() - ERROR_LIFETIME_MS);
  const [service, error] = running
    ? []
    : await Promise.all([
        journal.properties(pod.unit, 'LoadState', 'ActiveState'),
        kubeletError(journal, pod, root, errorsSinceMs),
      ]);
  const startError = last?.end?.kind === 'never-started' ? last.end.error : error;
  // The log of an earlier manifest would blame an error that has been corrected, if the present pod cannot start.
  const relevant = startError === undefined ? folders : folders.slice(-1);
  for (const log of relevant.flatMap((folder) => folder.logs).slice(-MAX_LOGS)) {
    const container = containerOf(log);
    if (container === undefined || hasFile(root, log))
      await logs.add(join(root, log), () => readRotatedEnd(pod.files, join(root, resolveLinks(root, log))));
    else if (container.run.end?.kind !== 'never-started') await container.addLog(reading);
  }
  const withoutFile = current?.logs.some((log) => hasFile(root, log)) ? undefined : current?.containers.at(-1);
  const createdMs = startsMs[0] ?? current?.createdMs ?? 0;
  const definition = pod.manifest?.file ?? "etcd's manifest";
  const supervisor = recordsOfPod({
    definition,
    isMovedAway: dirname(definition) === manifestFolders(root).stopped,
    ...limitsOf(pod.manifest?.pod ?? {}, definition),
    runs,
    sinceMs: Math.max(bootMs ?? 0, createdMs),
    restarts: {
      count: startsMs.length > 0 ? startsMs.length - 1 : (current?.restartCount ?? 0),
      sinceMs: createdMs < (bootMs ?? 0) ? undefined : createdMs,
      isBackingOff: false,
    },
    startError,
    service: {
      unit: pod.unit,
      isStopped: service?.get('LoadState') === 'loaded' && service.get('ActiveState') !== 'active',
    },
    listeners: listenersOfManifest(local),
    differingDrivers: attempt(() => differingDrivers(local)),
  });
  return { supervisor, logCommand: withoutFile?.logCommand ?? podLogCommand(root, pod) };
}
