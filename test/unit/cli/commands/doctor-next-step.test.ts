/** The marks and the next step on doctor's screen. */
import { expect, it } from 'vitest';
import { doctorReport } from '../../../../src/cli/command-parts/doctor/report.ts';
import { wrapFix } from '../../../../src/cli/command-parts/doctor/screen/fix-lines.ts';
import { listenFlag } from '../../../../src/operations/doctor/advice/reach.ts';
import { inline, phrase } from '../../../../src/operations/doctor/fix.ts';
import { diagnose, type DoctorReport } from '../../../../src/operations/doctor/index.ts';
import { fixLines } from '../../../support/advice.ts';
import { failing, metrics, servingNode, withThird } from '../../operations/doctor/causes/scenes.ts';
import { factsOf, up } from '../../operations/doctor/facts.ts';
import { smallScreen } from '../../operations/doctor/screen-rules.ts';

type Finding = DoctorReport['findings'][number];

const QUORUM = { checks: ['members', 'leader', 'alarms'] } as const;

const screenWith = async (findings: readonly Finding[]): Promise<string> =>
  smallScreen({ ...(await diagnose(factsOf(), QUORUM, 0)), isOk: false, findings });

const failures = (count: number): Finding[] =>
  Array.from({ length: count }, (_, at) => ({
    check: 'certificates',
    code: 'certificate-expired',
    level: 'fail',
    text: `file ${at} has expired`,
    fix: 'renew them',
  }));

it('the screen for a member that is down begins with the step that changes nothing, and has each way back under its condition', async () => {
  const report = await diagnose(withThird(failing(3))(), QUORUM, 0);
  const screen = smallScreen(report);
  expect(screen).toMatch(/^members [^]*^FAIL +m3: [^]*^fix +on m3: .*\n +etcdctl doctor --local\n/m);
  expect(screen).toMatch(/If only its data is lost.*member replace[^]*installed again.*\n +etcdctl member remove 3\n/);
  expect(screen.split('\n').length).toBeLessThanOrEqual(20);
});

it('doctor --local does not advise doctor --local for the member of its own host', async () => {
  const { findings } = await diagnose(servingNode({}, [failing(1), up(2), failing(3)])(), QUORUM, 0);
  expect(findings.filter(({ fix }) => fix?.includes('doctor --local')).map(({ member }) => member)).toEqual(['m3']);
});

it('a healthy screen has no mark, even with advice about the release', async () => {
  const facts = factsOf([1, 2, 3].map((id) => up(id, { version: '3.3.15' })));
  const screen = smallScreen(await diagnose(facts, { checks: ['members', 'versions'] }, 0));
  expect(screen).toMatch(/^note +this etcd release/m);
  expect(screen).not.toMatch(/FAIL|WARN/);
});

it('advice is a note on the screen, in its count, in a pipe and in a table', async () => {
  const diagnosed = await diagnose(factsOf([up(1, { version: '3.3.15' })]), { checks: ['versions'] }, 0);
  const report = doctorReport(diagnosed);
  expect(smallScreen(diagnosed)).toMatch(/^note +this etcd release[^]*^1 note;/m);
  expect([...report.lines({ hex: false, columns: undefined })].join('\n')).toMatch(/^note +versions[^]*^1 note in /m);
  expect(report.table({ hex: false, columns: undefined })).toMatchObject({
    rows: [['versions', 'note', 'm1', expect.anything(), expect.anything()]],
  });
});

it.each([80, undefined])(
  'only --verbose shows the figures of the disk, the load and the network in %s columns',
  async (columns) => {
    const histogram = (name: string, labels = '') => [
      `${name}_bucket{${labels}le="0.002"} 500`,
      `${name}_bucket{${labels}le="+Inf"} 500`,
    ];
    const facts = metrics([
      ...histogram('etcd_disk_wal_fsync_duration_seconds'),
      ...histogram('etcd_network_peer_round_trip_time_seconds', 'To="2",'),
      'etcd_server_slow_apply_total 1',
      'etcd_mvcc_put_total 700',
    ])();
    const report = await diagnose(facts, { checks: ['disk', 'load', 'network'] }, 0);
    const textIf = (showsAll: boolean): string =>
      [...doctorReport(report, { showsAll }).lines({ hex: false, columns })].join('\n');
    expect(textIf(true)).toMatch(/disk +m1: 99% of 500 syncs of the log took at most 2 ms/);
    expect(textIf(true)).toMatch(/load +m1: 1 of 700 requests were slow/);
    expect(textIf(true)).toMatch(/network +m1: 99% of 500 round trips to m2 took at most 2 ms/);
    expect(textIf(false)).not.toContain('99%');
  },
);

it('failures with one cure share one fix, and take the room of the routine evidence', async () => {
  const screen = await screenWith(failures(19));
  expect(screen.match(/^(FAIL|fix|members)/gm)).toEqual([...failures(19).map(() => 'FAIL'), 'fix']);
});

it('the last line has the mark of a warning that does not fit on the screen', async () => {
  const warning = { check: 'members', code: 'even-voters', level: 'warn', text: 'even' } as const;
  expect(await screenWith([...failures(30), warning])).toMatch(
    /\nfix +renew them\nWARN +the warnings are not shown\n30 failures, 1 warning.*$/,
  );
});

it("a user's text that looks like a command is wrapped as text", () => {
  const text = 'rm -rf one two three four five';
  expect(wrapFix(fixLines(`the key \`${text}\`: ${text}`), 20).join(' ')).toBe(`the key \`${text}\`: ${text}`);
});

it('a command that contains backticks stays one command', () => {
  const lines = wrapFix(fixLines(phrase`run ${inline("etcdctl del 'a`b c`d' --prefix")}, and wait`), 28);
  expect(lines).toEqual(['run', "  etcdctl del 'a`b c`d' \\", '    --prefix', 'and wait']);
});

it.each(['client', 'peer'] as const)('no fix puts a host name into --listen-%s-urls', (side) => {
  expect(listenFlag(side, ['http://10.0.0.1:1'])).toBe(`--listen-${side}-urls=http://10.0.0.1:1`);
  expect(listenFlag(side, ['http://10.0.0.1:1', 'http://m1.example:1'])).not.toContain('=');
});

it('the report has no password when it leaves the operation', async () => {
  const facts = factsOf([up(1, {}, { clientURLs: ['http://root:s3cr3t@10.0.0.1:2379'] })]);
  const report = JSON.stringify(await diagnose(facts, { checks: ['transport'] }, 0));
  expect(report).toContain('***@10.0.0.1');
  expect(report).not.toContain('s3cr3t');
});
