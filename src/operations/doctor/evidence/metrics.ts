/** Reads the members' metrics. Counters and histograms start at zero when a member starts. */
import { type ClientError, hasReason } from '../../../client/index.ts';
import {
  type AnsweringMember,
  findMetrics,
  type FoundMetrics,
  type MetricsDependencies,
  metricValue,
  type MissingMetrics,
  showsDefragmentation,
} from '../../cluster/index.ts';

export interface MemberMetrics {
  readonly state: AnsweringMember;
  readonly metrics: FoundMetrics | MissingMetrics;
}

/**
 * Members behind the same balancer are read one at a time. With parallel requests, a round-robin balancer could miss a
 * member in every attempt.
 */
export function readMetricsOfEach(deps: MetricsDependencies, states: AnsweringMember[]): Promise<MemberMetrics[]> {
  const previous = new Map<string, Promise<unknown>>();
  return Promise.all(
    states.map(async (state) => {
      const found = Promise.resolve(previous.get(state.endpoint)).then(() => findMetrics(deps, state));
      previous.set(state.endpoint, found);
      return { state, metrics: await found };
    }),
  );
}

/** For each member whose metrics can be read, whether it has a leader. The map's keys are member IDs. */
export async function readLeaderGauges({ access, inspector }: MetricsDependencies): Promise<Map<string, boolean>> {
  const likely = await Promise.all(access.endpoints.map((endpoint) => inspector.likelyMetricsUrls(endpoint)));
  const urls = new Set([
    ...inspector.metricsUrls,
    ...likely.flatMap(({ declared, usual }) => [declared, ...usual].flat()),
  ]);
  const gauges = await Promise.all(
    [...urls].map(async (url) => {
      const samples = await inspector.metrics(url, access.requestTimeoutMs).catch(() => []);
      const id = samples.find(({ name }) => name === 'etcd_server_id')?.labels.get('server_id');
      const hasLeader = metricValue(samples, 'etcd_server_has_leader');
      return id === undefined || hasLeader === undefined ? [] : [[id, hasLeader === 1] as const];
    }),
  );
  return new Map(gauges.flat());
}

/** Whether a request was sent over a working connection, and got no answer. */
export const isUnanswered = ({ obstacle, message }: ClientError): boolean =>
  obstacle === undefined && hasReason(message, 'deadline-exceeded');

/**
 * A member that is being defragmented does not even return its status, but still serves its metrics.
 * @param id the member's ID. Without it, only the endpoint and the member's own metrics URLs can be asked.
 */
export async function isDefragmenting(deps: MetricsDependencies, endpoint: string, id?: bigint): Promise<boolean> {
  const timeoutMs = Math.min(deps.access.requestTimeoutMs, SILENT_METRICS_MS);
  if (id !== undefined) {
    const { samples = [] } = await findMetrics(deps, { endpoint, status: { header: { member_id: id } } }, timeoutMs);
    return showsDefragmentation(samples) === true;
  }
  const { declared } = await deps.inspector.likelyMetricsUrls(endpoint);
  const urls = [endpoint, ...(deps.access.endpoints.length === 1 ? declared : [])];
  const pages = await Promise.all(urls.map((url) => deps.inspector.metrics(url, timeoutMs).catch(() => [])));
  return pages.some(showsDefragmentation);
}

/** A member that hangs does not serve its metrics either, and has already cost one whole timeout. */
const SILENT_METRICS_MS = 1500;
