/**
 * Reads the files that Docker keeps for each container. They show what `docker inspect` shows, also while Docker's
 * daemon hangs or is stopped. Their format is private, so every field is optional.
 */
import { join, posix } from 'node:path';
import { attempt, type ShellCommand, systemCommand } from '../../../../base/index.ts';
import { listOf, type Mapping, mappingOf, textOf } from '../../definition/mapping.ts';
import { below, exists, namesIn, readBytes, statOf } from '../../files/node-root.ts';
import { cgroupsOf, commandOf } from '../../files/proc.ts';
import { writersOf } from '../../files/users.ts';
import type { ContainerRecord } from '../supervisor.ts';

export interface DockerContainer
  extends Pick<ContainerRecord, 'name' | 'state' | 'createdMs' | 'startedMs' | 'finishedMs'> {
  readonly id: string;
  /** Docker's data directory on the node, usually /var/lib/docker. */
  readonly dataRoot: string;
  /** The contents of config.v2.json and of hostconfig.json. */
  readonly config: Mapping;
  readonly hostConfig: Mapping;
  /** The /proc folder of the container's first process, if it runs and can be seen. */
  readonly process: string | undefined;
}

const USUAL_DATA_ROOTS = ['/var/lib/docker', '/var/snap/docker/common/var-lib-docker'];
const ID = /^[\da-f]{64}$/;

export const shortId = (id: string): string => id.slice(0, 12);

export const logCommandOf = (name: string): ShellCommand => systemCommand('docker', 'logs', '--tail=200', name);

export const readJson = (path: string): Mapping => mappingOf(attempt(() => JSON.parse(readBytes(path).toString())));

/**
 * Returns the container that a process's cgroup is named after. The containers of pods are the kubelet's. Below a
 * parent that the user has chosen, the cgroup's name is the bare ID, as it is for containers of other programs.
 */
export function cgroupContainerOf(process: string): { readonly id: string; readonly namesDocker: boolean } | undefined {
  const cgroups = cgroupsOf(process);
  // An ordinary user can give any name to a cgroup of that user's own.
  if (/kubepods|\/user\.slice\//.test(cgroups)) return undefined;
  const [, prefix, id] = /\/(docker[/-])?([\da-f]{64})(?:\.scope)?$/m.exec(cgroups) ?? [];
  return id === undefined ? undefined : { id, namesDocker: prefix !== undefined };
}

function dataRoots(root: string): string[] {
  const pid = attempt(() => /^\d+/.exec(readBytes(below(root, '/run/docker.pid')).toString())?.[0]);
  const daemon = pid === undefined ? undefined : below(root, `/proc/${pid}`);
  const words = daemon !== undefined && statOf(daemon)?.uid === 0 ? commandOf(daemon).join('\0') : '';
  const settingsFile = /\0--config-file[=\0](\/[^\0]*)/.exec(words)?.[1] ?? '/etc/docker/daemon.json';
  const settings = readJson(below(root, settingsFile));
  const named =
    /\0(?:--data-root|--graph|-g)[=\0](\/[^\0]*)/.exec(words)?.[1] ?? settings['data-root'] ?? settings['graph'];
  // After a move to another disk, the usual folder often still has the old containers.
  const folders = textOf(named).startsWith('/') ? [posix.resolve(textOf(named))] : USUAL_DATA_ROOTS;
  if (!settings['userns-remap'] && !words.includes('--userns-remap')) return folders;
  return folders.flatMap((folder) =>
    namesIn(below(root, folder)).flatMap((name) => (/^\d+\.\d+$/.test(name) ? `${folder}/${name}` : [])),
  );
}

/** Says by the text of its config.v2.json whether a container is wanted. */
type Filter = (text: string) => boolean;

export const isOfPod: Filter = (text) => text.includes('"io.kubernetes.pod.name"');

/**
 * Returns the containers that pass a filter. The list is empty if Docker's folder cannot be read, which only root can do.
 * @param otherRoots further data directories of Docker
 */
export function dockerContainers(
  root: string,
  isWanted: Filter,
  otherRoots: readonly string[] = [],
): DockerContainer[] {
  return [...new Set([...(attempt(() => dataRoots(root)) ?? []), ...otherRoots])].flatMap((dataRoot) =>
    (attempt(() => namesIn(below(root, `${dataRoot}/containers`))) ?? []).flatMap(
      (id) => attempt(() => readContainer(root, dataRoot, id, isWanted)) ?? [],
    ),
  );
}

export const containerWithId = (root: string, id: string): DockerContainer | undefined =>
  attempt(
    () =>
      dataRoots(root).flatMap(
        (dataRoot) => attempt(() => readContainer(root, dataRoot, id, (text) => !isOfPod(text))) ?? [],
      )[0],
  );

function readContainer(root: string, dataRoot: string, id: string, isWanted: Filter): DockerContainer | undefined {
  if (!ID.test(id)) return undefined;
  const file = below(root, `${dataRoot}/containers/${id}/config.v2.json`);
  const stats = statOf(file);
  // The file names the folders that are mounted, so whoever can write it could make root read any file.
  if (!stats?.isFile() || writersOf(root, stats).some(({ uid }) => uid !== process.geteuid?.())) return undefined;
  const text = readBytes(file).toString();
  if (!isWanted(text)) return undefined;
  const config = mappingOf(JSON.parse(text));
  const state = mappingOf(config['State']);
  if (state['Dead'] === true) return undefined;
  const folder = below(root, `/proc/${Number(state['Pid'])}`);
  const isSeen = cgroupContainerOf(folder)?.id === id;
  // Docker cannot record the end of a container if the node loses power.
  const isRunning = state['Running'] === true && (isSeen || !exists(below(root, '/proc/1/cmdline')));
  const name = /^\/(\w[\w.-]*)$/.exec(textOf(config['Name']))?.[1] ?? shortId(id);
  return {
    id,
    name,
    dataRoot,
    config,
    hostConfig: readJson(join(file, '../hostconfig.json')),
    state: state['Restarting'] === true ? 'restarting' : isRunning ? 'running' : 'stopped',
    process: isSeen ? folder : undefined,
    createdMs: timeMsOf(config['Created']) ?? 0,
    startedMs: timeMsOf(state['StartedAt']),
    finishedMs: timeMsOf(state['FinishedAt']),
  };
}

/** Go writes the year 1 for a time that is not set. */
export function timeMsOf(text: unknown): number | undefined {
  const timeMs = Date.parse(textOf(text));
  return timeMs > 0 ? timeMs : undefined;
}

/** The settings of `docker run` and of the image. */
export const runSettingsOf = ({ config }: DockerContainer): Mapping => mappingOf(config['Config']);

export const textsOf = (value: unknown): string[] => listOf(value).map(textOf);
