/** Judges `doctor --log` on the sequences that the judge has recorded on real etcd, and gives the judge wrong reports. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { groupBy } from '../../../../src/base/collections/group-by.ts';
import { runCli } from '../../../support/cli.ts';
import { OWN_FOLDERS, recordedCheckpoints } from '../../../support/doctor-judge/recorded.ts';
import { Tally } from '../../../support/doctor-judge/tally.ts';
import type { Checkpoint } from '../../../support/doctor-judge/truth.ts';
import { describeFaults, judge, judgeBetween, linesOf, type Report } from '../../../support/doctor-judge/verdict.ts';

const recorded = recordedCheckpoints();

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

describe('the recorded logs', () => {
  const tally = new Tally();

  it.each([...groupBy(recorded, ({ setup }) => String(setup.seed))])(
    "doctor's verdicts on the recorded logs of seed %s agree with real etcd",
    async (_, checkpoints) => {
      const faults: string[] = [];
      for (const at of checkpoints) {
        vi.useFakeTimers({ toFake: ['Date'], now: at.nowMs });
        vi.stubEnv('TZ', at.setup.zone);
        tally.addState(at);
        for (const view of ['log', ...at.tails] as const) {
          const stdin = linesOf(at.log, view);
          const { code, out } = await runCli(['doctor', '--log=-', '-w=json'], undefined, { stdin });
          const judgement = judge(at, view, { exitCode: code, output: out });
          tally.addReport(judgement);
          faults.push(...describeFaults(at, out, judgement));
        }
      }
      expect(faults.length, faults.join('\n\n')).toBe(0);
    },
  );

  it('the recording has each fault at least four times, and needs no excuse more often than its ceiling allows', () => {
    expect(tally.rarelyReached(4), String(tally)).toEqual([]);
    expect(tally.overused(), String(tally)).toEqual([]);
  });

  it('the recording has logs from the real Docker, kubelet and systemd, and no folders of the machine that made it', () => {
    const real = recorded.flatMap(({ setup }) => (setup.isSupervisorReal ? setup.supervisor : []));
    expect(new Set(real)).toEqual(new Set(['docker', 'docker-local', 'kubelet', 'systemd']));
    expect(recorded.flatMap(({ log }) => log.match(OWN_FOLDERS) ?? [])).toEqual([]);
  });
});

const reportOf = (exitCode: number, level?: string, code?: string): Report => ({
  exitCode,
  output: JSON.stringify({ checks: level === undefined ? [] : [{ level, code }] }),
});
const OK = reportOf(0);
const UNKNOWN = reportOf(1, 'unknown', 'not-checked');
const LOOP = reportOf(1, 'fail', 'restart-loop');

const isBroken = ({ truth }: Checkpoint): boolean => !truth.writes;
const isCalm = ({ truth }: Checkpoint): boolean => truth.standing.length === 0 && !truth.happened.includes('loop');
const isLoopOnly = ({ truth, setup }: Checkpoint): boolean =>
  truth.standing.join() === 'loop' && (setup.supervisor !== 'systemd' || setup.isSupervisorReal);

const isDatedLoop = (at: Checkpoint): boolean => isLoopOnly(at) && !at.truth.lacksRecords;

describe('wrong reports', () => {
  it.each([
    ['"ok" for a cluster that refuses writes', OK, isBroken, ['local', 'endpoints']],
    ['"?" for a cluster that refuses writes', UNKNOWN, isBroken, ['local', 'endpoints']],
    ['"restart loop" at the endpoints of a cluster that refuses writes', LOOP, isBroken, ['endpoints']],
    ['"?" for a healthy cluster', UNKNOWN, isCalm, ['local', 'endpoints']],
    ['"restart loop" for a cluster that has had no loop', LOOP, isCalm, ['local', 'endpoints', 'log', 10]],
    ['"ok" for a member that serves between the kills of a loop', OK, isLoopOnly, ['local']],
    ['a mere warning about a loop that stands', reportOf(0, 'warn', 'restart-loop'), isDatedLoop, ['local']],
  ] as const)('the judge rejects %s in every recorded state', (_, report, isMeant, views) => {
    const states = recorded.filter(isMeant);
    expect(states.length).toBeGreaterThanOrEqual(4);
    const accepted = states.filter((at) => views.some((view) => judge(at, view, report).faults.length === 0));
    expect(accepted.map(({ setup, steps }) => `${setup.seed}: ${steps.join(', ')}`)).toEqual([]);
  });

  it.each([
    ['ok', OK],
    ['?', UNKNOWN],
    ['restart loop', LOOP],
  ])('the judge rejects a doctor that says "%s" about every log, in at least a quarter of the states', (_, report) => {
    const rejected = recorded.filter((at) => judge(at, 'log', report).faults.length > 0);
    expect(rejected.length).toBeGreaterThan(recorded.length / 4);
  });

  it('the end of a shutdown while doctor runs does not excuse exit code 0', () => {
    const at = recorded.find(({ truth }) => truth.standing.join() === 'stop')!;
    const before = { ...at, truth: { ...at.truth, process: 'stopping' as const } };
    const { faults } = judgeBetween(before, { ...at.truth, process: 'down' }, 'local', OK);
    expect(faults).toEqual(['local: doctor exits with 0 in spite of: stop']);
  });

  it('a restart loop stands for a stop only if the node lacks the records of counted ends', () => {
    const at = recorded.find(({ truth }) => truth.standing.join() === 'stop' && truth.process === 'down')!;
    const faultsWith = (lacksRecords: boolean) =>
      judge({ ...at, truth: { ...at.truth, recentCrashes: 0, countedEnds: 5, lacksRecords } }, 'local', LOOP).faults;
    expect(faultsWith(true)).toEqual([]);
    expect(faultsWith(false)).toContain('local: doctor has no failure that names the fault: stop');
  });

  it('the tally names an excuse that is needed for every report, and a fault that was never reached', () => {
    const tally = new Tally();
    for (let count = 0; count < 50; count++) tally.addReport({ faults: [], excuses: ['state changed'] });
    expect([tally.overused(), tally.rarelyReached(1, ['loop'])]).toEqual([['state changed'], ['loop']]);
  });
});
