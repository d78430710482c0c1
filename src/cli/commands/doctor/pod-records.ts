/** Reads the logs and the status of etcd's pods through kubectl. Loaded only with `--kube-pod`. */
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { kubectl as kubectlCommand } from '../../../base/index.ts';
import { objectAt, objectsAt, textAt } from '../../../ecosystem/kubernetes/fields.ts';
import type { MemberRecords, StopReason, SupervisedRun, SupervisorRecords } from '../../../host/machine/facts/index.ts';
import { quoteLine } from '../../../host/etcd-log/index.ts';
import { getJson, type Kubectl, type Pod, type Pods } from '../../connection/kubectl/index.ts';
import {
  containerEnd,
  FoundLogs,
  LAST_LINES,
  limitsOf,
  listenersOf,
  recordsOfPod,
} from '../../../host/machine/examine/index.ts';

type Runner = Pick<Kubectl, 'output'>;

const MAX_PODS = 7;
const RECENT_MS = 24 * 3600_000;
/** The kubelet forgets its delay after a container has run for ten minutes. */
const BACKOFF_MS = 10 * 60_000;
/** A pod usually starts within this time after its creation. */
const SCHEDULING_MS = 60_000;
/** These reasons for waiting are a normal part of a start, or the result of earlier exits. */
const ORDINARY_WAITS = new Set(['', 'ContainerCreating', 'PodInitializing', 'CrashLoopBackOff']);

const statusOf = ({ object, container }: Pod): JsonObject =>
  objectsAt(object, 'status', 'containerStatuses').find(({ name }) => name === container) ?? {};

const timeMsAt = (object: JsonObject, ...path: readonly string[]): number => Date.parse(textAt(object, ...path));

/** Each call of kubectl is slow, so the pods that have run without trouble are not read, except the named pod. */
export function podRecords(
  kubectl: Runner,
  { named, all }: Pods,
  nowMs: number = Date.now(),
): Promise<MemberRecords[]> {
  const isTroubled = (pod: Pod): boolean =>
    !pod.isReady || nowMs - timeMsAt(statusOf(pod), 'lastState', 'terminated', 'finishedAt') < RECENT_MS;
  const pods = [named, ...all.filter((pod) => pod.name !== named.name && isTroubled(pod))].slice(0, MAX_PODS);
  return Promise.all(pods.map((pod) => readPod(kubectl, pod, isTroubled(pod), nowMs)));
}

async function readPod(kubectl: Runner, pod: Pod, isTroubled: boolean, nowMs: number): Promise<MemberRecords> {
  const status = statusOf(pod);
  const state = objectAt(status, 'state');
  // While the pod waits for its next start, `kubectl logs` already prints the container that ended last.
  const hasPrevious = isTroubled && 'terminated' in objectAt(status, 'lastState') && !('waiting' in state);
  const container = `--container=${pod.container}`;
  const outputs = (hasPrevious ? [['--previous'], []] : [[]]).map((flags) => ({
    place: ['kubectl logs', pod.name, ...flags].join(' '),
    reading: kubectl.output('logs', `pod/${pod.name}`, container, '--timestamps', `--tail=${LAST_LINES}`, ...flags),
  }));
  const [events] = await Promise.all([
    isTroubled ? eventsOf(kubectl, pod) : [],
    Promise.allSettled(outputs.map(({ reading }) => reading)),
  ]);
  const logs = new FoundLogs();
  for (const { place, reading } of outputs) await logs.add(place, () => reading);
  const flags = { namespace: pod.namespace, container: pod.container, previous: hasPrevious };
  return {
    name: /^[^$]+$/.exec(pod.setting('name'))?.[0] ?? pod.name,
    isRunning: Object.keys(state).length === 0 ? undefined : 'running' in state,
    ...(await logs.read()),
    logCommand: kubectlCommand`logs ${pod.name} ${flags}`,
    supervisor: kubeletOf(pod, events, nowMs),
  };
}

/** The events only add detail, and the user may lack the right to list them. The oldest event comes first. */
async function eventsOf(kubectl: Runner, { name }: Pod): Promise<JsonObject[]> {
  const list = await getJson(kubectl, 'events', `--field-selector=involvedObject.name=${name}`).catch(() => ({}));
  return objectsAt(list, 'items').toSorted((a, b) => timeMsAt(a, 'lastTimestamp') - timeMsAt(b, 'lastTimestamp'));
}

function runOf(state: JsonObject): SupervisedRun[] {
  if ('running' in state) return [{ startMs: timeMsAt(state, 'running', 'startedAt') }];
  const ended = objectAt(state, 'terminated');
  const endMs = timeMsAt(ended, 'finishedAt');
  if (Number.isNaN(endMs)) return [];
  const end = containerEnd(Number(ended['exitCode']), textAt(ended, 'reason'), textAt(ended, 'message'));
  // A container that never started has the year 1970 as its start.
  return [{ startMs: timeMsAt(ended, 'startedAt') || endMs, endMs, end }];
}

function stopReasonOf(events: readonly JsonObject[]): StopReason | undefined {
  const last = (pattern: RegExp): JsonObject | undefined =>
    events.findLast((event) => pattern.test(textAt(event, 'message')));
  const stop = last(/failed (?:liveness|startup) probe|^Pod sandbox changed/);
  if (stop === undefined) return undefined;
  const kind = textAt(stop, 'reason') === 'SandboxChanged' ? 'sandbox' : 'probe';
  const detail = kind === 'probe' ? last(/^(?:Liveness|Startup) probe failed/) : undefined;
  return { kind, timeMs: timeMsAt(stop, 'lastTimestamp'), message: quoteLine(textAt(detail ?? stop, 'message')) };
}

function kubeletOf(pod: Pod, allEvents: readonly JsonObject[], nowMs: number): SupervisorRecords {
  const { object } = pod;
  // A pod that was replaced leaves its events behind. The events of a static pod name the hash of its manifest.
  const uids = [
    textAt(object, 'metadata', 'uid'),
    textAt(object, 'metadata', 'annotations', 'kubernetes.io/config.hash'),
  ];
  const events = allEvents.filter((event) => uids.includes(textAt(event, 'involvedObject', 'uid')));
  const status = statusOf(pod);
  const runs = ['lastState', 'state'].flatMap((field) => runOf(objectAt(status, field)));
  const waiting = objectAt(status, 'state', 'waiting');
  const reason = textAt(waiting, 'reason');
  const end = runs.at(-1)?.end;
  const lastError = end?.kind === 'never-started' ? end.error : undefined;
  const isRecentBackOff = (event: JsonObject): boolean =>
    textAt(event, 'message').startsWith('Back-off restarting') && nowMs - timeMsAt(event, 'lastTimestamp') < BACKOFF_MS;
  const startMs = timeMsAt(object, 'status', 'startTime');
  // The API server has only a copy of a static pod, and an edit of that copy has no effect.
  const isStatic = 'kubernetes.io/config.mirror' in objectAt(object, 'metadata', 'annotations');
  const definition = isStatic ? `etcd's manifest on the node ${pod.node}` : `the pod ${pod.name}`;
  return recordsOfPod({
    definition,
    service: undefined,
    ...limitsOf(object, definition),
    runs,
    sinceMs: startMs || undefined,
    restarts: {
      count: Number(status['restartCount'] ?? 0),
      // The kubelet gives a static pod a new start time after a reboot, but keeps its count.
      sinceMs:
        startMs - timeMsAt(object, 'metadata', 'creationTimestamp') > SCHEDULING_MS ? undefined : startMs || undefined,
      isBackingOff: reason === 'CrashLoopBackOff' || events.some(isRecentBackOff),
    },
    startError: ORDINARY_WAITS.has(reason) ? lastError : quoteLine(`${reason}: ${textAt(waiting, 'message')}`),
    // A start script or a ConfigMap can add settings, but cannot override a flag on etcd's own command line.
    listeners:
      pod.setting('listen-metrics-urls') && pod.setting('listen-client-urls')
        ? listenersOf((flag) => pod.setting(flag))
        : undefined,
    stopReason: stopReasonOf(events),
  });
}
