/** Describes the kubelet's work on a pod for `doctor`, whether the pod was read on its node or through kubectl. */
import {
  type Probing,
  type RestartCounter,
  runSystemctl,
  type StartProblem,
  type SupervisorRecords,
} from '../facts/index.ts';

export interface PodState
  extends Pick<SupervisorRecords, 'runs' | 'sinceMs' | 'memoryLimit' | 'stopReason' | 'differingDrivers'>,
    Omit<Probing, 'place'> {
  /** The manifest, or `the pod NAME` if the pod is not static. */
  readonly definition: string;
  /** Whether the manifest lies in the folder of stopped pods, which the kubelet does not read. */
  readonly isMovedAway?: boolean | undefined;
  /** The service that runs the kubelet. Undefined if doctor does not run on the node. */
  readonly service: { readonly unit: string; readonly isStopped: boolean } | undefined;
  /** Why the kubelet does not start etcd at present, in the words of the kubelet or the container runtime. */
  readonly startError: string | undefined;
  /** The kubelet keeps only the last two runs, but counts all runs of the pod's life. */
  readonly restarts: RestartCounter;
}

export function recordsOfPod(pod: PodState): SupervisorRecords {
  const { definition, isMovedAway, service, startError, probes, listeners, deadlines, ...recorded } = pod;
  return {
    ...recorded,
    title: 'the kubelet',
    changedMs: undefined,
    showsEdits: false,
    removesRuns: true,
    willStart: !isMovedAway,
    probing: { place: definition, probes, listeners, deadlines },
    advice: {
      raiseLimit: ({ setting, place }, gib) => [`set ${setting} to ${gib}Gi in ${place}, or remove the limit`],
      startProblem: () => startProblemOf({ definition, isMovedAway, service, startError }),
      findSender: "The pod's events and the kubelet's log tell why the kubelet has ended etcd",
    },
  };
}

function startProblemOf({
  definition,
  isMovedAway,
  service,
  startError,
}: Pick<PodState, 'definition' | 'isMovedAway' | 'service' | 'startError'>): StartProblem | undefined {
  if (service?.isStopped) {
    const start = runSystemctl('start', service.unit);
    const text = `nothing starts etcd, because ${service.unit} is not running`;
    if (startError === undefined) return { text, steps: [start] };
    return { text: `${text}: ${startError}`, steps: ['correct the cause of this error', start] };
  }
  if (startError === undefined) return undefined;
  const thenStarts = isMovedAway ? '' : '. The kubelet then starts etcd by itself';
  return {
    text: `the kubelet cannot start etcd: ${startError}`,
    steps: [`correct the cause of this error, in ${definition} or on the node${thenStarts}`],
  };
}
