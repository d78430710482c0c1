// @also mutation
/** How the log, the supervisor's records, the process and the member's answer combine into its runs and its state. */
import { describe, expect, it } from 'vitest';
import type { SupervisedRun } from '../../../../src/host/machine/facts/index.ts';
import { histories } from '../../../../src/operations/doctor/evidence/histories.ts';
import { pastRuns } from '../../../../src/operations/doctor/evidence/past-runs.ts';
import { onlyMember, read } from '../../host/etcd-log/read.ts';
import { ago, HOUR, logOf, NO_RECORDS, READY, TERMINATED, unit } from './causes/past-runs.ts';
import { factsOf, up } from './facts.ts';

describe("the runs of a log within the supervisor's runs", () => {
  const sinceBeforeTheLog = { startMs: ago(HOUR + 10) };

  it("if a unit restarts etcd by itself, each etcd is a run, and only the last run has the unit's end", async () => {
    const { runs } = await onlyMember(logOf([READY], [READY], [READY]));
    const supervisor = unit([{ ...sinceBeforeTheLog, endMs: ago(60), end: { kind: 'out-of-memory' } }]);
    expect(pastRuns(runs, supervisor)).toMatchObject([
      { startMs: ago(HOUR), end: { kind: 'silent' }, endedByMs: ago(HOUR - 30), isSupervised: false },
      { startMs: ago(HOUR - 30), end: { kind: 'silent' }, endedByMs: ago(HOUR - 60), isSupervised: false },
      { startMs: ago(HOUR - 60), end: { kind: 'out-of-memory' }, endMs: ago(60), isSupervised: true, logged: runs[2] },
    ]);
  });

  it("a command that only prints etcd's version before the start is no run", async () => {
    const { runs } = await onlyMember(logOf([], [READY]));
    expect(pastRuns(runs, unit([sinceBeforeTheLog]))).toMatchObject([{ ...sinceBeforeTheLog, logged: runs.at(-1) }]);
  });

  it('a run has no start time if the record of its start was rotated away', () => {
    expect(pastRuns([], unit([{ startMs: 0, endMs: ago(5), end: { kind: 'killed' } }]))).toMatchObject([
      { startMs: undefined, endMs: ago(5) },
    ]);
  });

  it.each([
    ['may still be stopping', undefined, true],
    ['has stopped once the supervisor has seen the exit', ago(5), false],
  ])('a run that has received a signal %s', async (_, endMs, mayBeStopping) => {
    const { runs } = await onlyMember(logOf([READY, TERMINATED]));
    expect(pastRuns(runs, unit([{ ...sinceBeforeTheLog, endMs }]))).toMatchObject([
      { end: { kind: 'signal' }, mayBeStopping },
    ]);
  });
});

describe('the state of a member', () => {
  interface Scene {
    readonly log?: string;
    readonly runs?: readonly SupervisedRun[];
    readonly isRunning?: boolean;
    readonly searchedMs?: number;
    readonly answers?: boolean;
  }

  async function historyIn({ log, runs, isRunning, searchedMs = 0, answers }: Scene) {
    const records = {
      ...NO_RECORDS,
      name: 'm1',
      isRunning,
      searchedMs,
      log: log === undefined ? undefined : await read(log),
      supervisor: runs && unit(runs),
    };
    const [history] = await histories(factsOf(answers ? [up(1)] : [], { records: async () => [records] }));
    return history;
  }

  const signalled = logOf([READY, TERMINATED]);

  it.each<[string, string, Scene]>([
    ['serving', 'its log says that it is ready', { log: logOf([READY]), isRunning: true }],
    ['serving', 'it answers although no process was found', { log: logOf([]), isRunning: false, answers: true }],
    ['serving', 'it answers an hour after the signal in its log', { log: signalled, isRunning: true, answers: true }],
    ['serving', 'it answers and has no records', { answers: true }],
    ['starting', 'its log has only a start', { log: logOf([]), isRunning: true }],
    ['stopping', 'it has a process after a signal', { log: signalled, isRunning: true }],
    ['down', 'it has no process after a signal', { log: signalled, isRunning: false }],
    ['down', 'it has no process and no records', { isRunning: false }],
    ['unknown', 'it has only a process', { isRunning: true }],
    ['unknown', 'nothing is known about it', {}],
  ])('a member is %s if %s', async (condition, _, scene) => {
    expect(await historyIn(scene)).toMatchObject({ condition });
  });

  it.each([
    ['ended without a record', 10, [{ end: { kind: 'unknown' } }]],
    ['not ended if the supervisor has only just started it', 9, []],
  ])('the last run of a member without a process has %s', async (_, seconds, ended) => {
    expect(await historyIn({ runs: [{ startMs: ago(seconds) }], isRunning: false })).toMatchObject({
      condition: 'down',
      ended,
    });
  });

  it.each([
    ['ended if it had logged before', 1, [{ end: { kind: 'silent' } }]],
    ['not ended if it has logged only after', 6, []],
  ])('a run that began just now has %s the search for its process', async (_, seconds, ended) => {
    const log = `${JSON.stringify({ level: 'info', ts: new Date(ago(4)), caller: 'embed/serve.go:103', msg: 'ready to serve client requests' })}\n`;
    const scene = { log, runs: [{ startMs: ago(5) }], isRunning: false, searchedMs: ago(seconds) };
    expect(await historyIn(scene)).toMatchObject({ condition: 'down', ended });
  });

  it('a run has ended silently if its log has no shutdown and the member has no process', async () => {
    expect(await historyIn({ log: logOf([READY]), isRunning: false })).toMatchObject({
      condition: 'down',
      stopped: { end: { kind: 'silent' } },
    });
  });
});
