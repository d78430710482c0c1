import { onRelease } from '../../../base/index.ts';
import { EXPOSITION_CONTENT_TYPE, type Family, type Metrics, formatFamilies } from '../../metrics/index.ts';
import type { MemberApi } from '../../member/index.ts';
import type { HttpHandler } from '../http/answer.ts';
import { memberFamilies } from './member-metrics.ts';
import { processFamilies } from './process-metrics.ts';

/** Sources of metrics other than the member and the process. */
export type MetricsSources = readonly (() => readonly Family[])[];

/** GET /metrics. */
export function metricsHandler(member: MemberApi, metrics: Metrics, others: MetricsSources): HttpHandler {
  for (const code of ['200', '500', '503']) metrics.add('promhttp_metric_handler_requests_total', 0, code);
  return async () => {
    metrics.add('promhttp_metric_handler_requests_in_flight');
    using _inFlight = onRelease(() => metrics.add('promhttp_metric_handler_requests_in_flight', -1));
    const families = [
      ...(await memberFamilies(member)),
      ...metrics.families(),
      ...processFamilies(),
      ...others.flatMap((tell) => tell()),
    ];
    metrics.add('promhttp_metric_handler_requests_total', 1, '200');
    return { status: 200, headers: { 'content-type': EXPOSITION_CONTENT_TYPE }, body: formatFamilies(families) };
  };
}
