/** The text of doctor's report. */
import { describe, expect, it } from 'vitest';
import { doctorReport } from '../../../../src/cli/command-parts/doctor/report.ts';
import { parseMetrics } from '../../../../src/client/inspect/index.ts';
import { REVIEWED_UNTIL } from '../../../../src/ecosystem/upgrade/index.ts';
import { isAnswering } from '../../../../src/operations/cluster/index.ts';
import { diagnose, type DoctorReport } from '../../../../src/operations/doctor/index.ts';
import type { Finding } from '../../../../src/operations/doctor/report.ts';
import { failing, stoppedNode } from '../../operations/doctor/causes/scenes.ts';
import { factsOf, up } from '../../operations/doctor/facts.ts';

const linesOf = (report: DoctorReport, columns?: number, showsAll = false): string[] =>
  [...doctorReport(report, { hasOnlyEndpoints: true, showsAll }).lines({ hex: false, columns })].map(String);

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

describe.each(['3.3.15', '3.7.5'])('a fresh healthy cluster of etcd %s', (version) => {
  it('the report of a fresh healthy cluster takes at most 16 lines of a terminal', async () => {
    const lines = linesOf(await freshCluster(version), 80);
    expect(lines.length, lines.join('\n')).toBeLessThanOrEqual(16);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it('the report says that the cluster is healthy, before any advice', async () => {
    const lines = linesOf(await freshCluster(version), 80);
    expect(lines[0]).toMatch(/^the cluster is healthy: 3 of 3/);
  });

  it('--verbose and the JSON say how old the knowledge of the releases is', async () => {
    const report = await freshCluster(version);
    const note = `doctor knows etcd's releases and their faults up to ${REVIEWED_UNTIL}`;
    for (const columns of [undefined, 80]) {
      expect(linesOf(report, columns, true).join('\n')).toContain(note);
      expect(linesOf(report, columns).join('\n')).not.toContain(note);
    }
    expect(JSON.stringify(doctorReport(report).shape())).toContain(`["reviewed_until","${REVIEWED_UNTIL}"]`);
  });

  it('the checks that lack samples share one line, which has no fix', async () => {
    const lines = linesOf(await freshCluster(version), 80);
    const at = lines.findIndex((line) => line.startsWith('skip'));
    expect(lines.slice(at, at + 2)).toEqual([
      'skipped     disk, network: too few samples so far',
      expect.stringMatching(/^skipped +the nodes/),
    ]);
  });
});

it('a check that was skipped for one member is not also listed as ok in text', () => {
  const skipped = [{ code: 'too-little-evidence', member: 'm2', text: 'too few syncs' }] as const;
  const results = [{ check: 'disk', findings: [], skipped, measured: [{ member: 'm1', values: {} }] }] as const;
  const lines = linesOf({ isOk: true, results, findings: [], tookMs: 0 });
  expect(lines.filter((line) => line.includes('disk'))).toEqual([expect.stringMatching(/^skip /)]);
});

it('a check with advice is not also listed as ok in text, but keeps its ok entry in JSON', async () => {
  const report = await freshCluster('3.3.15');
  expect(linesOf(report).filter((line) => line.includes('versions'))).toEqual([
    expect.stringMatching(/^note +versions/),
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

describe('the report of an incident', () => {
  const withoutQuorum = () => diagnose(factsOf([up(1, { leader: 0n }), failing(2), failing(3)]), {}, 0);

  it('on a terminal, the consequences of a cause share one line, and have no fixes of their own', async () => {
    const text = linesOf(await withoutQuorum(), 200).join('\n');
    expect(text).toMatch(
      /^FAIL +m2: does not answer.*\nFAIL +m3: .*\nfix +on m2, m3: [^]*^effects +no leader, member without leader \(m1\)$/m,
    );
    expect(text).not.toContain('there is no leader');
    expect(text).toMatch(/--verbose shows other fixes$/);
  });

  it('a pipe and --verbose get each consequence as a finding', async () => {
    const report = await withoutQuorum();
    for (const lines of [linesOf(report), linesOf(report, 200, true)]) {
      expect(lines.join('\n')).toMatch(/there is no leader[^]*not checked: it does not answer/);
      expect(lines.join('\n')).not.toMatch(/effects |--verbose/);
    }
  });

  it('on a terminal, the connection error of a stopped member is not repeated for the checks', async () => {
    const report = await diagnose(stoppedNode()(), {}, 0);
    expect(linesOf(report).join()).toContain('deadline exceeded');
    expect(linesOf(report, 80).join()).not.toContain('deadline exceeded');
  });

  it.each([
    ['no quorum: m2 and m3 do not answer, so nothing can be written', [up(1, { leader: 0n }), failing(2), failing(3)]],
    ['no quorum: m1, m2, m3 have no leader, so nothing can be written', [1, 2, 3].map((id) => up(id, { leader: 0n }))],
    ['one more failure may lose the quorum: m3 does not answer', [up(1), up(2), failing(3)]],
    ['the quorum stands, but m5 does not answer', [up(1), up(2), up(3), up(4), failing(5)]],
    ['writes are refused: the database is full', [up(1, { errors: ['memberID:1 alarm:NOSPACE '] })]],
  ])('the first line says "%s"', async (verdict, states) => {
    expect(linesOf(await diagnose(factsOf(states), {}, 0), 80)[0]).toBe(verdict);
  });

  it('the advice to turn on TLS is one line at the end, and never the first step', async () => {
    const plain = [1, 2, 3].map((id) => up(id, {}, { peerURLs: [`http://10.0.0.${id}:2380`] }));
    const lines = linesOf(await diagnose(factsOf(plain), { checks: ['transport'] }, 0), 80);
    expect(lines.filter((line) => /plaintext|^fix/.test(line))).toEqual([lines.at(-2)]);
  });

  it("no format has the password in a member's URL", async () => {
    const member = up(1, {}, { peerURLs: ['http://root:hunter2@10.0.0.1:2380'] });
    const report = await diagnose(factsOf([member]), { checks: ['transport'] }, 0);
    const own = doctorReport(report);
    for (const output of [
      linesOf(report),
      linesOf(report, 80, true),
      own.shape(),
      own.table({ hex: false, columns: 80 }),
    ]) {
      expect(JSON.stringify(output)).toContain('http://***@10.0.0.1');
      expect(JSON.stringify(output)).not.toContain('hunter2');
    }
  });

  it("a failure is not hidden behind a warning, and a stopped member's start is not hidden behind its cause", async () => {
    const report = await diagnose(stoppedNode({ duplicates: ['/etc/kubernetes/manifests/etcd.bak'] })(), {}, 0);
    expect(linesOf(report, 200).join('\n')).toMatch(/^FAIL +m1: etcd does not run.*\nfix +on m1: start/m);
  });
});

describe('the list of certificates', () => {
  const measured = Array.from({ length: 30 }, (_, at) => ({
    member: 'm1',
    values: {
      ...(at === 0 ? { url: 'https://m1:2379' } : { path: `/pki/${at}.crt` }),
      not_after: '2031-02-03T04:05:06Z',
      days_left: 300,
    },
  }));
  const listed = (findings: Finding[], columns?: number, listsCertificates = true): string[] => {
    const results = [{ check: 'certificates', findings, skipped: [], measured }] as const;
    const all = findings.map((each) => ({ ...each, check: 'certificates' as const }));
    const report = { isOk: findings.length === 0, results, findings: all, tookMs: 0 };
    return [...doctorReport(report, { listsCertificates }).lines({ hex: false, columns })].map(String);
  };

  it('a terminal gets a table with the last day and the days left, also of a certificate that has a finding', () => {
    const values = { path: '/pki/old.crt', not_after: '2030-01-01T00:00:00Z', days_left: -3 };
    const lines = listed([{ level: 'fail', code: 'certificate-expired', text: 'has expired', values }], 80);
    expect(lines.join('\n')).toContain(
      '  LAST DAY  DAYS LEFT  CERTIFICATE\n2030-01-01         -3  /pki/old.crt\n2031-02-03        300  m1 at https://m1:2379\n',
    );
    expect(lines.filter((line) => line.startsWith('2031'))).toHaveLength(30);
    expect(listed([], 80, false).join()).not.toContain('2031');
  });

  it('in a pipe, each healthy certificate has a line with its last day', () => {
    const lines = listed([]).filter((line) => line.endsWith(' is valid until 2031-02-03'));
    expect(lines).toHaveLength(30);
    expect(lines.slice(0, 2).join('\n')).toMatch(/m1: https:\/\/m1:2379 .*\n.*m1: \/pki\/1\.crt /);
    expect(listed([], undefined, false).join()).not.toContain('2031');
  });

  it('beside a failure of the check, a valid certificate is not marked ok', () => {
    const lines = listed([{ level: 'fail', code: 'certificate-expired', text: 'has expired' }]);
    expect(new Set(lines.slice(0, -1).map((line) => line.slice(0, 4)))).toEqual(new Set(['FAIL', 'note']));
  });
});
