import { formatJson } from '../../../base/go/json.ts';
import { attempt, messageOf } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { alarmName, type MemberApi } from '../../member/index.ts';
import type { Metrics } from '../../metrics/index.ts';
import { metricsHandler, type MetricsSources } from '../metrics/handler.ts';
import { failure, getOnly, type HttpAnswer, type HttpHandler, notFound, text } from './answer.ts';
import { MemberChecks } from './member-checks.ts';
import { probeHandlers } from './probes.ts';

/** Answers a request by its method and target. Never throws. */
export type HttpRouter = (method: string, target: string) => Promise<HttpAnswer>;

export function makeRouter(member: MemberApi, metrics: Metrics, others: MetricsSources): HttpRouter {
  const checks = new MemberChecks(member);
  const handlers = new Map<string, HttpHandler>([
    ['/health', healthHandler(checks, metrics)],
    ...probeHandlers(checks, metrics),
    ['/version', getOnly(() => version(member))],
    ['/debug/vars', getOnly(() => variables(member))],
    ['/metrics', metricsHandler(member, metrics, others)],
  ]);
  return async (method, target) => {
    const mark = target.indexOf('?');
    const path = mark < 0 ? target : target.slice(0, mark);
    const query = new URLSearchParams(mark < 0 ? '' : target.slice(mark + 1));
    if (method === 'OPTIONS') return text('');
    try {
      return (await handlers.get(path)?.({ method, path, query })) ?? notFound;
    } catch (error) {
      return failure(503, messageOf(error));
    }
  };
}

const METRICS_PATHS = /^\/(metrics|health|livez|readyz)(\/|\?|$)/;

/** Serves only metrics and health paths, for etcd's --listen-metrics-urls. */
export const metricsOnly =
  (route: HttpRouter): HttpRouter =>
  (method, target) =>
    METRICS_PATHS.test(target) ? route(method, target) : Promise.resolve(notFound);

/** Answers /debug/vars with those variables of Go's expvar package that this server can provide. */
async function variables(member: MemberApi): Promise<HttpAnswer> {
  // On Linux, Node.js reads the figures from /proc, which may be missing.
  const memory = attempt(() => process.memoryUsage());
  const { member_id: id, raft_term: term } = member.header();
  const { leader, raftAppliedIndex, raftIndex } = await member.maintenance.status({ asRoot: true });
  const body = formatJson({
    memstats: memory === undefined ? {} : { Sys: memory.rss, HeapSys: memory.heapTotal, HeapInuse: memory.heapUsed },
    'raft.status': {
      id: formatId(id),
      term,
      lead: formatId(leader),
      commit: raftIndex,
      applied: raftAppliedIndex,
    },
  });
  return { status: 200, headers: { 'content-type': 'application/json; charset=utf-8' }, body: `${body}\n` };
}

async function version(member: MemberApi): Promise<HttpAnswer> {
  const status = await member.maintenance.status({ asRoot: true });
  const body = JSON.stringify({
    etcdserver: status.version,
    etcdcluster: member.clusterVersion?.() ?? 'not_decided',
    // etcd releases before 3.6 do not report a storage version.
    storage: /^3\.[0-5]\./.test(status.version) ? undefined : status.storageVersion || 'unknown',
  });
  return { status: 200, headers: { 'content-type': 'application/json' }, body };
}

/** GET /health. `exclude=NOSPACE` ignores that alarm; `serializable=true` checks only this member. */
function healthHandler(checks: MemberChecks, metrics: Metrics): HttpHandler {
  return getOnly(async ({ query }) => {
    const reason = await findProblem(checks, new Set(query.getAll('exclude')), query.get('serializable') === 'true');
    const isHealthy = reason === undefined;
    metrics.add(isHealthy ? 'etcd_server_health_success' : 'etcd_server_health_failures');
    const body = JSON.stringify({ health: String(isHealthy), reason: reason ?? '' });
    return isHealthy ? text(body) : failure(503, body);
  });
}

async function findProblem(
  checks: MemberChecks,
  excluded: ReadonlySet<string>,
  serializable: boolean,
): Promise<string | undefined> {
  const raised = checks.alarms.map(({ alarm }) => alarmName(alarm) ?? 'UNKNOWN');
  const name = raised.find((alarm) => !excluded.has(alarm));
  if (name !== undefined) return `ALARM ${name}`;
  if (!serializable && !checks.hasLeader) return 'RAFT NO LEADER';
  const failed = await checks.readFailure(serializable);
  return failed === undefined ? undefined : `RANGE ERROR:${failed}`;
}
