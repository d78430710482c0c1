/** Reads a container's log, and what Docker has recorded about its runs. */
import { join } from 'node:path';
import { attempt, inline, joinAdvice, systemCommand } from '../../../../base/index.ts';
import { quoteLine, type Run } from '../../../etcd-log/index.ts';
import { listOf, mappingOf, textOf } from '../../definition/mapping.ts';
import type { SupervisedEnd, SupervisedRun, SupervisorAdvice, SupervisorRecords } from '../../facts/index.ts';
import { NamedFiles } from '../../files/named-files.ts';
import { below, statOf } from '../../files/node-root.ts';
import { readRotatedEnd } from '../../logs/found-logs.ts';
import { entriesIn } from '../../logs/journal.ts';
import { containerEnd, KILLED_STATUS } from '../../logs/container-end.ts';
import type { Reading } from '../supervisor.ts';
import { type DockerContainer, timeMsOf } from './containers.ts';
import { cgroupsOf, textIn } from '../../files/proc.ts';

/** Docker notes a start, and writes its files, some time after the event. */
const RECORDING_MS = 10_000;

export async function readContainer(
  container: DockerContainer,
  root: string,
  reading: Reading,
): Promise<SupervisorRecords> {
  const { name, config, hostConfig, state, createdMs } = container;
  if (!reading.logsOnlyToFiles) await addLog(container, root, reading);
  const { log } = await reading.logs.read();
  const logged = (log?.members ?? []).flatMap(({ runs }) => runs).toSorted((a, b) => startOf(a) - startOf(b));
  // Docker counts a restart as soon as it begins to wait for it, and resets the count when somebody starts the container.
  const restartCount = Math.max(0, (Number(config['RestartCount']) || 0) - Number(state === 'restarting'));
  const writtenMs = attempt(() => statOf(below(root, `${folderOf(container)}/hostconfig.json`))?.mtimeMs) ?? 0;
  const runs = runsOf(container, logged, { restartCount, writtenMs, root });
  const changedMs = runs[runs.length - 1 - restartCount]?.startMs;
  const bytes = Number(hostConfig['Memory']);
  const limitChangedMs = isUpdated(container, writtenMs, root) ? writtenMs : changedMs;
  const limit = { bytes, setting: '--memory', place: `the container ${name}`, changedMs: limitChangedMs };
  return {
    title: 'Docker',
    runs,
    sinceMs: reading.bootMs,
    changedMs,
    showsEdits: false,
    removesRuns: false,
    restarts: {
      count: restartCount,
      sinceMs: Math.max(createdMs, reading.bootMs ?? 0),
      isBackingOff: state === 'restarting',
    },
    willStart: state === 'restarting',
    memoryLimit: bytes > 0 ? { ...limit, mayHaveChanged: true } : undefined,
    advice: adviceFor(container),
  };
}

function adviceFor({ name, hostConfig }: DockerContainer): SupervisorAdvice {
  return {
    raiseLimit({ bytes }, gib) {
      // Docker refuses a limit above the limit for memory and swap together.
      const swapRatio = Number(hostConfig['MemorySwap']) / bytes;
      const swap = swapRatio > 0 ? `${Math.ceil(gib * swapRatio)}g` : '-1';
      const update = systemCommand('docker', 'update', `--memory=${gib}g`, `--memory-swap=${swap}`, name);
      return [
        joinAdvice([
          'run ',
          inline(update),
          ", and raise or remove the limit in the container's Compose file or `docker run` command too",
        ]),
      ];
    },
    startProblem(error) {
      if (error === undefined) return undefined;
      const steps = ["correct the cause of this error, on the node or in the container's settings"];
      return { text: `Docker cannot start the container ${name}: ${error}`, steps };
    },
    findSender:
      'find the script or program that sends the signal, and stop it. Docker has restarted the container by itself, so the signal did not come from `docker stop`',
  };
}

const folderOf = ({ dataRoot, id }: DockerContainer): string => `${dataRoot}/containers/${id}`;
const startOf = ({ first }: Run): number => first.timeMs ?? 0;

/** Only `docker logs` can read the formats of the other logging drivers. */
export async function addLog(container: DockerContainer, root: string, { logs, journal }: Reading): Promise<void> {
  const { id, name, hostConfig } = container;
  const driver = mappingOf(hostConfig['LogConfig'])['Type'];
  // Any user can write the field with the ID, but only the journal writes the fields with an underscore.
  if (driver === 'journald')
    return logs.add(`the journal of the container ${name}`, async () =>
      asJsonFile(await journal.json([`CONTAINER_ID_FULL=${id}`, '_UID=0'])),
    );
  if (driver !== 'json-file') return undefined;
  const file = below(root, `${folderOf(container)}/${id}-json.log`);
  return logs.add(file, () => readRotatedEnd(new NamedFiles(root), file));
}

/** Docker gives all of etcd's lines the priority of an error, and the container's ID in place of a program's name. */
function asJsonFile(json: Buffer): Buffer {
  const lines = entriesIn(json).map(({ message, timeMs }) => ({
    log: `${message}\n`,
    stream: 'stderr',
    time: new Date(timeMs),
  }));
  return Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
}

/** The time within which Docker before 25 writes its files after a health check. */
const HEALTH_RECORDING_MS = 2000;

/**
 * Guesses whether `docker update` has written the container's files. Docker also writes them at each start and end of
 * the container, at a pause, when its daemon starts, and before its release 25 at each health check.
 */
function isUpdated(
  { config, startedMs = 0, finishedMs = 0 }: DockerContainer,
  writtenMs: number,
  root: string,
): boolean {
  const { Health: health, Paused: isPaused } = mappingOf(config['State']);
  const checkedMs = timeMsOf(mappingOf(listOf(mappingOf(health)['Log']).at(-1))['End']) ?? 0;
  const daemonMs = attempt(() => statOf(below(root, '/run/docker.pid'))?.mtimeMs) ?? 0;
  return (
    isPaused !== true &&
    writtenMs > Math.max(startedMs, finishedMs) + RECORDING_MS &&
    writtenMs > checkedMs + HEALTH_RECORDING_MS &&
    !(writtenMs >= daemonMs && writtenMs < daemonMs + RECORDING_MS)
  );
}

/** Whether the kernel has killed a process in the container's present run. Its counter begins anew with each run. */
function hasKillInPresentRun({ process }: DockerContainer, root: string): boolean {
  const cgroups = process === undefined ? '' : cgroupsOf(process);
  const [v1, v2] = [/^\d+:memory:(.*)$/m.exec(cgroups)?.[1], /^0::(.*)$/m.exec(cgroups)?.[1]];
  const [folder, file] = v1 === undefined ? [v2, 'memory.events'] : [`/memory${v1}`, 'memory.oom_control'];
  return folder !== undefined && /^oom_kill [1-9]/m.test(textIn(join(root, '/sys/fs/cgroup', folder), file));
}

interface Circumstances {
  /** How many of the earlier runs Docker has followed with a start of its own accord. */
  readonly restartCount: number;
  /** When Docker last wrote the container's files. */
  readonly writtenMs: number;
  readonly root: string;
}

/** Docker records only the latest start and the latest end, so the earlier runs come from the log. */
function runsOf(container: DockerContainer, logged: readonly Run[], { restartCount, writtenMs, root }: Circumstances) {
  const { startedMs, finishedMs, state } = container;
  const recorded = mappingOf(container.config['State']);
  const isOver =
    startedMs !== undefined &&
    finishedMs !== undefined &&
    state !== 'running' &&
    finishedMs >= startedMs - RECORDING_MS &&
    recorded['Pid'] === 0;
  const last = logged.at(-1);
  const hasLogged =
    last !== undefined &&
    (isOver ? (last.last.timeMs ?? 0) >= startedMs - RECORDING_MS : startOf(last) > (finishedMs ?? 0));
  const before = hasLogged ? logged.slice(0, -1) : logged;
  const runs = before.map((run, at): SupervisedRun => {
    const isRequested = at < before.length - restartCount && ['signal', 'closed'].includes(run.ending.kind);
    return { startMs: startOf(run), end: isRequested ? { kind: 'planned' } : undefined };
  });
  if (!isOver && finishedMs !== undefined && (runs.length > 0 || restartCount > 0)) {
    const previous = runs.pop() ?? { startMs: finishedMs };
    // Docker 20 keeps this flag while the next run lasts. From Docker 24 on, it is about the present run.
    const isKilled = recorded['OOMKilled'] === true && !hasKillInPresentRun(container, root);
    runs.push({ ...previous, endMs: finishedMs, end: isKilled ? { kind: 'out-of-memory' } : previous.end });
  }
  if (startedMs !== undefined) {
    const startMs = hasLogged ? Math.min(startedMs, startOf(last)) : startedMs;
    const isRecorded = isOver && !recorded['Error'];
    runs.push(
      isRecorded ? { startMs, endMs: finishedMs, end: endOf(container, hasLogged ? last : undefined) } : { startMs },
    );
  }
  if (state !== 'running' && textOf(recorded['Error']) !== '') {
    const error = quoteLine(textOf(recorded['Error']));
    runs.push({ startMs: writtenMs, endMs: writtenMs, end: { kind: 'never-started', error } });
  }
  return runs;
}

/** Docker writes this exit code for a container that it finds gone when its daemon starts, as after a power loss. */
const GONE_STATUS = 255;

export function recordedEnd({ config, state, startedMs = 0, finishedMs = 0 }: DockerContainer): SupervisedEnd {
  const { OOMKilled: hasKill, ExitCode: status } = mappingOf(config['State']);
  // A program that cannot be executed can give that code too. It fails at once, or Docker is about to start it again.
  if (status === GONE_STATUS && state !== 'restarting' && finishedMs - startedMs > RECORDING_MS)
    return { kind: 'reboot' };
  // Docker sets `OOMKilled` if the kernel has killed any process of the container, such as that of a `docker exec`.
  return containerEnd(Number(status), hasKill === true && status === KILLED_STATUS ? 'OOMKilled' : '', '');
}

/** The exit codes of etcd after SIGTERM and SIGINT. As a container's first process, etcd exits with 0. */
const STOPPED_STATUSES: ReadonlySet<number> = new Set([0, 130, 143]);

/**
 * Each `docker kill -s SIGNAL` sets `HasBeenManuallyStopped`, also if etcd runs on. So the flag counts only for an end
 * that a request to stop brings about.
 * @param logged the run in etcd's log, if it is there
 */
function endOf(container: DockerContainer, logged: Run | undefined): SupervisedEnd {
  const { config, state } = container;
  const end = recordedEnd(container);
  const isBySignal = end.kind === 'killed' || (end.kind === 'exited' && STOPPED_STATUSES.has(end.status));
  const hasFailed = logged?.ending.kind === 'error' || logged?.ending.kind === 'panic';
  const isRequested = state === 'stopped' && config['HasBeenManuallyStopped'] === true;
  return isRequested && isBySignal && !hasFailed ? { kind: 'planned' } : end;
}
