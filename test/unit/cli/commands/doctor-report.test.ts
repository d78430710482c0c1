/** The text of doctor's report. */
import { describe, expect, it } from 'vitest';
import { doctorReport } from '../../../../src/cli/command-parts/doctor-report.ts';
import { parseMetrics } from '../../../../src/client/inspect/index.ts';
import { isAnswering } from '../../../../src/operations/cluster/index.ts';
import { diagnose, type DoctorReport } from '../../../../src/operations/doctor/index.ts';
import { factsOf, up } from '../../operations/doctor/facts.ts';

const linesOf = (report: DoctorReport, columns?: number): string[] =>
  [...doctorReport(report, true).lines({ hex: false, columns })].map(String);

const FRESH_METRICS = parseMetrics(
  'etcd_server_slow_apply_total 0\netcd_debugging_mvcc_watcher_total 0\nprocess_open_fds 20\nprocess_max_fds 1024\n' +
    'etcd_server_quota_backend_bytes 2e9\netcd_mvcc_db_total_size_in_use_in_bytes 9000',
);

function freshCluster(version: string): Promise<DoctorReport> {
  const states = [1, 2, 3].map((id) => up(id, { version }));
  const metrics = async () =>
    states.filter(isAnswering).map((state) => ({ state, metrics: { url: '', samples: FRESH_METRICS } }));
  const statusesWithAlarms = async () => states.map(({ status }) => ({ ...status, alarms: [] }));
  return diagnose(factsOf(states, { metrics, statusesWithAlarms }), {}, 0);
}

describe.each(['3.3.15', '3.7.1'])('a fresh healthy cluster of etcd %s', (version) => {
  it('the report of a fresh healthy cluster takes at most 13 lines of a terminal', async () => {
    const lines = linesOf(await freshCluster(version), 80);
    expect(lines.length, lines.join('\n')).toBeLessThanOrEqual(13);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it('the checks that lack samples share one line, which has no fix', async () => {
    const lines = linesOf(await freshCluster(version), 80);
    const at = lines.findIndex((line) => line.startsWith('skip'));
    expect(lines.slice(at, at + 2)).toEqual([
      'skip  disk, network: too few samples so far',
      expect.stringMatching(/^ok /),
    ]);
  });
});

it('a check with advice is not also listed as ok in text, but keeps its ok entry in JSON', async () => {
  const report = await freshCluster('3.3.15');
  expect(linesOf(report).filter((line) => line.includes('versions'))).toEqual([
    expect.stringMatching(/^WARN +versions/),
  ]);
  expect(JSON.stringify(doctorReport(report).table({ hex: false, columns: undefined }))).not.toContain(
    '["versions","ok"',
  );
  expect(JSON.stringify(doctorReport(report).shape())).toContain('[["check","versions"],["level","ok"]');
});

it('thousands of findings of one kind are summarised, and still counted', async () => {
  const states = Array.from({ length: 2000 }, (_, at) => up(at + 1, {}, { peerURLs: [`http://10.0.0.1:${at + 1}`] }));
  const lines = linesOf(await diagnose(factsOf(states), { checks: ['transport'] }, 0));
  expect(lines).toHaveLength(22);
  expect(lines.slice(-2)).toEqual([
    'WARN  transport  1990 more findings have the code plaintext; --write-out=json lists all of them',
    expect.stringMatching(/^2000 warnings in /),
  ]);
});
