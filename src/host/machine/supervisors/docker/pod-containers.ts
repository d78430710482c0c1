/** Reads the containers that Docker runs for a kubelet, as it does with dockershim and cri-dockerd. */
import { join, posix } from 'node:path';
import { attempt } from '../../../../base/index.ts';
import { mappingOf, textOf } from '../../definition/mapping.ts';
import type { SupervisedRun } from '../../facts/index.ts';
import { below, linkTarget, namesIn } from '../../files/node-root.ts';
import { containerEnd } from '../../logs/container-end.ts';
import type { PodContainer } from '../supervisor.ts';
import { type DockerContainer, dockerContainers, isOfPod, logCommandOf, runSettingsOf, shortId } from './containers.ts';
import { addLog, recordedEnd } from './records.ts';

/**
 * The containers are found by a label, because the kubelet's folder has a link only to a log that is a file. It has none
 * for the logging driver journald, or for a container that could not be started.
 */
export function podContainers(root: string, logFolders: readonly string[]): PodContainer[] {
  const isWanted = (text: string): boolean => isOfPod(text) && logFolders.some((folder) => text.includes(folder));
  const found = dockerContainers(
    root,
    isWanted,
    attempt(() => linkedRoots(root, logFolders)),
  );
  const containers = found.flatMap((container): PodContainer | [] => {
    const log = textOf(mappingOf(runSettingsOf(container)['Labels'])['io.kubernetes.container.logpath']);
    if (!logFolders.includes(posix.dirname(log))) return [];
    const logCommand = logCommandOf(shortId(container.id));
    return { log, run: runOf(container), logCommand, addLog: (reading) => addLog(container, root, reading) };
  });
  return containers.toSorted((a, b) => a.run.startMs - b.run.startMs);
}

/** The links show Docker's data directory, even if only the command line of a stopped daemon names it. */
const linkedRoots = (root: string, logFolders: readonly string[]): string[] =>
  logFolders
    .map((folder) => below(root, folder))
    .flatMap((folder) => namesIn(folder).map((name) => linkTarget(join(folder, name)) ?? ''))
    .flatMap((target) => /^(\/.*)\/containers\/[\da-f]{64}\//.exec(target)?.[1] ?? []);

function runOf(container: DockerContainer): SupervisedRun {
  const { createdMs: startMs, startedMs, finishedMs } = container;
  const { ExitCode: status, Error: error } = mappingOf(container.config['State']);
  // A container that could not be started has an exit code, but no time of its end.
  if (startedMs === undefined && Number(status) > 0)
    return {
      startMs,
      endMs: finishedMs ?? startMs,
      end: containerEnd(Number(status), 'ContainerCannotRun', textOf(error)),
    };
  return finishedMs === undefined ? { startMs } : { startMs, endMs: finishedMs, end: recordedEnd(container) };
}
