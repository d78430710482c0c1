/** The report of `doctor` as metrics. */
import { groupBy } from '../../../base/collections/group-by.ts';
import type { DoctorReport } from '../../../operations/doctor/report.ts';
import type { Gauge, MetricFinding, ReportMetrics } from '../../printers/report.ts';

export const doctorMetrics = (report: DoctorReport): ReportMetrics => ({
  findings: [
    ...report.findings,
    ...report.results.flatMap(({ skipped }) => skipped.map((skip) => ({ ...skip, level: 'skipped' }))),
  ].map(metricFinding),
  gauges: [certificateExpiry(report)],
});

export const metricFinding = ({ level, code, member }: MetricFinding): MetricFinding => ({
  level,
  code,
  member: member && withoutLogin(member),
});

/** A member whose name is unknown is named by a URL. */
const withoutLogin = (name: string): string => (/:.*@/s.test(name) ? addressOf(name) : name);

/** Returns only the scheme, the host and the port of an endpoint, because the other parts may hold a secret. */
export function addressOf(endpoint: string): string {
  if (/^unixs?:/.test(endpoint)) return endpoint.replace(/\/\/[^/]*:.*@/s, '//');
  const [, scheme = '', host = '', port = ''] = /^(\w+:\/\/+)?(?:.*@)?(\[.*?\]|[^:/?#]*)(:\d+)?/s.exec(endpoint) ?? [];
  return scheme + host + port;
}

/** A valid certificate is a measurement, and a certificate that needs attention is a finding. Both have its dates. */
function certificateExpiry({ results }: DoctorReport): Gauge {
  const certificates = results
    .flatMap(({ measured, findings }) => [...measured, ...findings])
    .flatMap(({ member, values: { not_after: notAfter, url, path } = {} }) => {
      if (notAfter === undefined) return [];
      const source = url === undefined ? String(path) : addressOf(String(url));
      const labels = { ...(member !== undefined && { member: withoutLogin(member) }), source };
      return { labels, value: new Date(notAfter).getTime() / 1000 };
    });
  const bySource = groupBy(certificates, ({ labels }) => JSON.stringify(labels));
  return {
    name: 'etcdctl_doctor_certificate_expiry_timestamp_seconds',
    help: 'When the first certificate of this file or URL expires, in Unix time.',
    samples: [...bySource.values()].map((all) => all.reduce((a, b) => (b.value < a.value ? b : a))),
  };
}
