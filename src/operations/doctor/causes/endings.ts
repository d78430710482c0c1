/** The causes that end etcd from outside, or keep it from being started. etcd's own log says little about them. */
import { formatSize } from '../../../base/index.ts';
import { roughDuration } from '../../../base/time/rough-duration.ts';
import { isLoopback, urlOf } from '../../../base/etcd/member-urls.ts';
import { endFix, endText, thenStart } from '../advice/endings.ts';
import {
  atEnd,
  describePossibleLoop,
  lastEndText,
  mayBeOver,
  readLog,
  reasonText,
  stateText,
} from '../advice/restart-loop.ts';
import { type Detections, failure, forEach } from '../cause.ts';
import {
  type History,
  histories,
  isKilledForOthers,
  memoryKillsOf,
  neededBytes,
  otherMemoryKillsOf,
} from '../evidence/histories.ts';
import { mismatchOf, type ProbeMismatch } from '../evidence/probe-target.ts';
import {
  type Probe,
  type Probing,
  runSystemctl,
  type StopReason,
  unitStartProblem,
} from '../../../host/machine/facts/index.ts';
import { isSeriesOfProbes, isUnderPresentSettings, type RestartLoop } from '../evidence/restart-loop.ts';
import { type Fix, phrase } from '../fix.ts';

const HOUR_MS = 3600_000;
const GIB = 2 ** 30;

export const restartLoop = failure('restart-loop', {
  summary:
    "etcd ends and is started again and again, even if it runs at this moment. It has ended three times, with at most 30 minutes between two ends, or was shut down by a signal five times. If a probe of its pod has caused the signals, three are enough. Reboots and planned restarts never count. It is a warning if the records leave a doubt, for example because they do not show when the restarts in the supervisor's counter happened.",
  explains: ['member-stopped', 'frequent-elections'],
  log: forEach(histories, (history, { now }) => [
    history.loop && describeLoop(history, history.loop, now.getTime()),
    history.possibleLoop && describePossibleLoop(history, history.possibleLoop, now.getTime()),
  ]),
});

function describeLoop(history: History, loop: RestartLoop, clockMs: number): Detections {
  const { count, periodMs, spanMs, overAfterMs, last } = loop;
  const { current, condition } = history;
  const span = spanMs === undefined ? '' : ` within ${roughDuration(spanMs)}`;
  const period = periodMs === undefined ? '' : `, about every ${roughDuration(periodMs)}`;
  const isExplained =
    (!isKilledForOthers(last) && memoryKillsOf(history)) || failingProbe(history) || differingDrivers(history);
  const fix = isExplained ? undefined : loopFix(history, last.end);
  const over =
    current === undefined ? '' : `. The loop counts as over once etcd has run for ${roughDuration(overAfterMs)}`;
  const isPast = mayBeOver(history, loop, clockMs);
  // Without the supervisor's records, the signals may have come from an operator.
  const mayBePlanned = last.end.kind === 'signal' && !last.isSupervised && condition !== 'down';
  const ends = `etcd has ended ${count} times${span}${period}, most recently${lastEndText(loop)}.`;
  const state = isPast
    ? ' It has started again, and the loop may be over: a healthy etcd logs nothing, so the log does not show its uptime.'
    : stateText(history);
  return {
    level: isPast || mayBePlanned ? 'warn' : 'fail',
    text: `${isPast ? 'was' : 'is'} in a restart loop: ${ends}${state} ${reasonText(history, loop)}`,
    brief: isPast
      ? undefined
      : {
          text: isSeriesOfProbes(loop.runs, history.supervisor)
            ? 'the kubelet keeps ending etcd, probably because a probe fails'
            : 'it is in a restart loop, and doctor does not know the cause',
          quotes: [],
        },
    fix: fix && phrase`${thenStart(history, fix)}${over}`,
    values: { count, reason: last.end.kind, ...(periodMs !== undefined && { period_ms: Math.round(periodMs) }) },
  };
}

function loopFix(history: History, end: RestartLoop['last']['end']): Fix | undefined {
  if (recentStop(history)?.kind === 'sandbox')
    return "the kubelet has replaced the pod's sandbox, as it does if its cgroup driver differs from the container runtime's: compare cgroupDriver in the kubelet's configuration with SystemdCgroup in containerd's";
  const { supervisor, loop } = history;
  if (supervisor?.removesRuns && end.kind === 'unknown' && loop?.last.logged === undefined)
    return `${supervisor.title} no longer has the last run's log, so run doctor again if etcd ends once more`;
  if (loop?.last.logged?.wasReady !== false && isSeriesOfProbes(loop?.runs ?? [], supervisor))
    return `a probe in ${supervisor?.probing?.place} probably fails: try it by hand while etcd runs, and correct the probe or the fault that it reports`;
  const isLogSilent = end.kind === 'unknown' || (end.kind === 'error' && end.line === undefined);
  const isOwnError = history.current !== undefined && (end.kind === 'error' || end.kind === 'panic');
  return endFix(history, end) ?? (isLogSilent || isOwnError ? readLog(history) : undefined);
}

export const memoryLimit = failure('memory-limit', {
  summary:
    'etcd was killed at the memory limit of its pod, unit or container. A single kill of a member that runs again is a warning. Kills count for a day. If no record gives the reason for a kill, a limit below 256 MiB plus four times the database is the probable reason.',
  explains: ['restart-loop', 'member-killed'],
  log: forEach(histories, describeMemoryKills),
});

function describeMemoryKills(history: History): Detections {
  const found = memoryKillsOf(history);
  if (found === undefined) return undefined;
  const { limit, kills, isCertain } = found;
  const { databaseBytes, stopped, loop, supervisor, nowMs = 0 } = history;
  const isRepeated = !limit.mayHaveChanged && kills.filter(({ endMs = 0 }) => nowMs - endMs < HOUR_MS).length > 1;
  const isAcute = isRepeated || loop !== undefined || (stopped !== undefined && kills.includes(stopped));
  const when = `${kills.length > 1 ? ` ${kills.length} times, most recently` : ''}${atEnd(kills.at(-1))}`;
  const killed = isCertain ? `was killed for lack of memory${when}` : `was killed${when}, probably at its memory limit`;
  const database = databaseBytes === undefined ? '' : `, and its database has ${formatSize(databaseBytes)}`;
  const suggestedGib = Math.ceil(Math.max(2 * limit.bytes, 2 * neededBytes(databaseBytes)) / GIB);
  const isRoomy = limit.bytes >= 2 * neededBytes(databaseBytes);
  const isConfirmed = kills.some(({ end }) => end.kind === 'out-of-memory' && end.shortage === 'own-limit');
  const elsewhere =
    isRoomy && !isConfirmed ? '. The limit is generous, so also check whether the node itself ran out of memory' : '';
  return {
    level: isAcute ? 'fail' : 'warn',
    text: `etcd ${killed}: ${limit.setting} is ${formatSize(limit.bytes)}${database}`,
    fix: phrase`${thenStart(history, ...(supervisor?.advice.raiseLimit(limit, suggestedGib) ?? []))}${elsewhere}`,
    values: { limit_bytes: limit.bytes, kills: kills.length, ...(databaseBytes && { db_size: databaseBytes }) },
  };
}

export const memberKilled = failure('member-killed', {
  summary:
    'etcd is down because it was killed, or because systemd ended a start that took too long. A recent kill for lack of memory is a warning if etcd runs again.',
  explains: ['member-stopped'],
  log: forEach(histories, (history) => {
    const { stopped, loop, supervisor } = history;
    if (stopped === undefined && loop === undefined) return describeRecentKills(history);
    if (stopped === undefined || loop !== undefined || !isUnderPresentSettings(stopped, supervisor)) return undefined;
    if (memoryKillsOf(history)?.kills.includes(stopped) || describeFailedStart(history)) return undefined;
    const { end } = stopped;
    if (!['killed', 'silent', 'out-of-memory', 'start-timeout'].includes(end.kind)) return undefined;
    const fix = thenStart(history, endFix(history, end));
    return { text: `etcd is down: its last run ended${atEnd(stopped)}, and ${endText(end)}`, fix };
  }),
});

function describeRecentKills(history: History): Detections {
  const all = otherMemoryKillsOf(history);
  const last = all.at(-1);
  if (last === undefined) return undefined;
  const kills = all.filter(({ end }) => endText(end) === endText(last.end));
  const when = `${kills.length > 1 ? ` ${kills.length} times, most recently` : ''}${atEnd(last)}`;
  return {
    level: 'warn',
    text: `etcd ${endText(last.end)}${when}`,
    fix: endFix(history, last.end),
    values: { kills: kills.length },
  };
}

export const neverStarted = failure('never-started', {
  summary: 'systemd, the kubelet or the container runtime cannot start etcd, or the kubelet is not running.',
  explains: ['restart-loop'],
  log: forEach(histories, (history) => history.current === undefined && describeFailedStart(history)),
});

function describeFailedStart(history: History): Detections {
  const { supervisor, stopped } = history;
  const recorded = stopped?.end.kind === 'never-started' && isUnderPresentSettings(stopped, supervisor);
  const error = recorded ? stopped.end.error : undefined;
  const ofLog = error === undefined ? undefined : unitStartProblem(error);
  const problem = supervisor === undefined ? ofLog : supervisor.advice.startProblem(error);
  return problem && { text: problem.text, fix: thenStart(history, ...problem.steps) };
}

/** Returns the reason that the pod's events give for the last end, unless etcd has run well since. */
function recentStop({ supervisor, ended, loop, stopped }: History): StopReason | undefined {
  const reason = supervisor?.stopReason;
  const last = loop === undefined ? stopped : ended.at(-1);
  return reason !== undefined && reason.timeMs >= (last?.startMs ?? Number.POSITIVE_INFINITY) ? reason : undefined;
}

export const probeFails = failure('probe-fails', {
  summary:
    "A liveness or startup probe of etcd's pod fails, so the kubelet ends etcd. It asks an address, scheme or path that etcd does not serve, or the pod's events name it.",
  explains: ['restart-loop'],
  log: forEach(histories, failingProbe),
});

function failingProbe(history: History): Detections {
  const { supervisor, current, version } = history;
  const probing = supervisor?.probing;
  if (probing === undefined) return undefined;
  const { probes, listeners } = probing;
  // If etcd has outlasted the probes, something else answers them, such as a proxy on the node.
  const hasSurvived = (current?.uptimeMs ?? 0) > probes.reduce((sum, { patienceMs }) => sum + patienceMs, 0);
  const isEdited = (history.situation?.node.differences.length ?? 0) > 0;
  for (const probe of hasSurvived && !isEdited ? [] : probes) {
    const mismatch = listeners && mismatchOf(probe, listeners, version);
    if (mismatch !== undefined) return describeMismatch(history, probing, probe, mismatch);
  }
  const stop = recentStop(history);
  if (stop?.kind !== 'probe') return undefined;
  return {
    text: `the kubelet has ended etcd because a probe failed: ${stop.message}`,
    fix: `a probe fails while the member has no quorum, is overloaded or needs long to start, so cure the other findings first. If etcd only needs more time, raise the probe's failureThreshold in ${probing.place}`,
  };
}

function describeMismatch(history: History, probing: Probing, probe: Probe, mismatch: ProbeMismatch): Detections {
  const { name, scheme, host, port, path } = probe;
  const url = urlOf(scheme === 'tcp' ? 'http' : scheme, host ?? 'POD_ADDRESS', String(port));
  const finding = (problem: string, fix: Fix): Detections => ({
    text: `its ${name} asks ${url}${path}, ${problem}, so the kubelet ends etcd after each start`,
    fix,
    values: { probe: name, port },
  });
  const inProbes = `in the probes of ${probing.place}`;
  if (mismatch.kind === 'path')
    return finding(`which etcd ${mismatch.version} does not serve`, `use the path /health ${inProbes}`);
  if (mismatch.kind === 'scheme')
    return finding(
      `but etcd listens at ${mismatch.listener}`,
      `use the scheme ${scheme === 'http' ? 'HTTPS' : 'HTTP'} ${inProbes}, or change the scheme of that URL`,
    );
  const metrics = probing.listeners?.metrics ?? [];
  const problem = `but etcd does not listen there (--listen-metrics-urls is ${metrics.join(',') || 'not set'})`;
  // A further listener is only suggested on loopback, because the metrics need no authentication.
  if (scheme === 'https' || !isLoopback(host ?? ''))
    return finding(problem, `use the host and port of one of etcd's --listen-metrics-urls ${inProbes}`);
  const value = [...metrics, url].join(',');
  const change = history.situation?.node.advice.change({ 'listen-metrics-urls': value });
  return finding(problem, change ?? `set --listen-metrics-urls=${value} in ${probing.place}`);
}

export const cgroupDriversDiffer = failure('cgroup-drivers-differ', {
  summary:
    'The kubelet and containerd use different cgroup drivers with cgroup v2, so the kubelet keeps replacing its pods.',
  explains: ['restart-loop'],
  log: forEach(histories, differingDrivers),
});

/** With cgroup v1, a node with different drivers keeps its pods. */
function differingDrivers({ supervisor, ended, nowMs = 0 }: History): Detections {
  if (supervisor?.differingDrivers?.cgroupVersion !== 2) return undefined;
  const last = ended.at(-1);
  const wasEnded = last?.end.kind === 'signal' && nowMs - (last.endMs ?? 0) < HOUR_MS;
  return {
    level: wasEnded ? 'fail' : 'warn',
    text: "the kubelet uses systemd's cgroup driver and containerd does not. With cgroup v2, this makes the kubelet end etcd and the other pods every few minutes",
    fix: phrase`set SystemdCgroup = true in the options of the runtime runc in /etc/containerd/config.toml; then ${runSystemctl('restart', 'containerd', 'kubelet')}`,
  };
}
