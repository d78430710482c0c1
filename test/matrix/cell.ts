/**
 * Runs commands against a cluster in a given state. Checks independently that each command ends, that no data is lost,
 * and that exit code 0 is justified.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { DEPTH } from '../support/depth.ts';
import { type Result, runInProcess, runProcess, stepVariables } from './execute.ts';
import type { Job, Row, Rows } from './row.ts';
import type { Route } from './routes.ts';
import { embedded, type StartServers } from './servers.ts';
import { type State, type StateName, states } from './states.ts';
import { APP_USER, type Keys, ROOT } from './store.ts';
import { checkUndo } from './undo.ts';
import { World } from './world.ts';

const SHORT_TIMEOUT_MS = 1500;
const LONG_TIMEOUT_MS = 8000;
const LONGEST_TIMEOUT_MS = 30_000;
const CELL_TIMEOUT_MS = 600_000;
const FEW_KEYS = 30;
const SEVERAL_TRANSACTIONS = 560;
/** Enough keys to overflow both one page of a range request and a pipe's buffer. */
const MANY_KEYS = 1100;
const DENIES_QUORUM =
  /(has|is|:) no quorum|(has|is) lost (its|the) quorum|quorum is lost|snapshot restore|force-new-cluster/i;
/** A command is killed or paused after this fraction of its writes. */
const MIDWAY = 0.6;

/**
 * The timeout is short in states in which commands run into it. A command that must succeed is retried with the
 * next longer timeout.
 */
const firstTimeoutMs = ({ lacks, run }: State): number =>
  run || lacks.includes('members') ? SHORT_TIMEOUT_MS : LONG_TIMEOUT_MS;
const secondTimeoutMs = (state: State): number =>
  firstTimeoutMs(state) === SHORT_TIMEOUT_MS ? LONG_TIMEOUT_MS : LONGEST_TIMEOUT_MS;

/** A column of the matrix: one state, on one kind of server, reached by one route. */
interface Column extends State, Pick<Route, 'balancer'> {
  readonly name: StateName;
  readonly start: StartServers;
}

function columnOf(name: StateName, start: StartServers, route?: Route): Column {
  const state: State = states[name];
  const lacks = [...state.lacks, ...(route?.lacks ?? [])];
  return { ...state, ...route, name, start, lacks, servers: { ...state.servers, ...route?.servers } };
}

type NamedRow = Row & { readonly name: string };
type Prepared = NamedRow & Job;
type Checked = Result & { readonly undoneWork: string | undefined; readonly mayFail: boolean | undefined };

const lineOf = ({ name, args = '' }: Prepared, { timeoutMs, directory }: World): string =>
  `${name.replace('TIMEOUT', `${timeoutMs}ms`).replaceAll('HOME', directory)} ${args}`.trimEnd();

async function inWorld<T>(
  rows: readonly NamedRow[],
  state: Column,
  use: (world: World, jobs: Prepared[]) => Promise<T>,
): Promise<T> {
  const world = new World(state.start, {
    ...state.servers,
    isOnDisk: state.replacesData ?? rows.some((row) => row.readsDataDirs),
  });
  try {
    const isLarge = state.run !== undefined && rows.some(({ changes }) => changes === undefined);
    await world.open(
      isLarge ? MANY_KEYS : state.run && rows[0]?.changes === 'keys' ? SEVERAL_TRANSACTIONS : FEW_KEYS,
      state.replacesData ?? false,
    );
    const jobs: Prepared[] = [];
    for (const row of rows) {
      const job = await row.prepare(world);
      jobs.push({ ...row, ...job });
    }
    await state.enter?.(world);
    if (state.balancer) await world.balance(state.balancer);
    return await use(world, jobs);
  } finally {
    await world.close();
  }
}

/** The number of steps (writes to sockets and files) that each command takes on a healthy cluster. */
const stepCounts = new Map<string, Promise<number>>();

function countSteps(rows: readonly NamedRow[]): Promise<number[]> {
  const missing = rows.filter(({ name }) => !stepCounts.has(name));
  if (missing.length > 0) {
    const counted = inWorld(missing, columnOf('twice at once', embedded), async (world, jobs) => {
      const counts = [];
      for (const job of jobs) {
        await runProcess(lineOf(job, world), { ...world.env, ...stepVariables(world.path('steps')) });
        counts.push(Number(readFileSync(world.path('steps'), 'utf8')));
      }
      return counts;
    });
    for (const [at, { name }] of missing.entries())
      stepCounts.set(
        name,
        counted.then((counts) => counts[at]!),
      );
  }
  return Promise.all(rows.map(({ name }) => stepCounts.get(name)!));
}

const describeResults = (results: readonly Result[]): string =>
  results.map(({ code, out, err }) => `exit code ${code}\n${out.slice(0, 500)}\n${err.slice(0, 1200)}`).join('\n');

const claimsSuccess = ({ disclaimer }: Row, { code, err }: Result): boolean => code === 0 && !disclaimer?.test(err);

async function runJob(world: World, job: Prepared, state: Column, step: number): Promise<Checked[]> {
  const { lacks, run } = state;
  const memberIds = async () => (await world.store.members()).map(({ ID }) => ID).sort();
  const [before, members] = await Promise.all([world.store.keys(), memberIds(), job.beforeRun?.()]);
  const env = lacks.includes('agreement') && !job.choosesMember ? world.envFor([0, 1]) : world.env;
  const interruptMs = job.waits && lacks.includes('endpoints') ? 3 * world.timeoutMs : undefined;
  const line = lineOf(job, world);
  const isUndone = job.changes === 'keys' && !job.printsNoUndo && !run;
  const results = run
    ? await run(world, line, step)
    : [await runInProcess(line, env, { interruptMs, isWatched: isUndone })];
  try {
    const after = await world.store.keys();
    const others = (keys: Keys) => Object.entries(keys).filter(([key]) => !job.writes || !key.startsWith(job.writes));
    expect(others(after).join('\n'), 'the keys that must not change').toBe(others(before).join('\n'));
    if (job.changes !== 'members') expect(await memberIds()).toEqual(members);
    const checked: Checked[] = [];
    for (const result of results) {
      const outcome = { ...result, state: state.name, lacks, before, after };
      const text = result.out + result.err;
      for (const { password } of [ROOT, APP_USER]) expect(text).not.toContain(password);
      expect(result.err, 'a crash').not.toMatch(/TypeError|Cannot read prop|is not a function|\n {4}at .*:\d+:\d+/);
      await job.safety?.(outcome);
      checked.push({ ...result, mayFail: job.mayFail, undoneWork: job.undoneWork?.(outcome) });
      if (claimsSuccess(job, result)) await job.goal(outcome);
      else if (result.code !== 130) expect(text, 'a failure names its cause').not.toBe('');
      if (isUndone && result.code === 0) await checkUndo(world, env, outcome, line.includes('--save-first'));
    }
    return checked;
  } catch (error) {
    if (error instanceof Error) error.message += `\n${describeResults(results)}`;
    throw error;
  }
}

/** Runs several rows in one cluster. Returns the finished run of each row. */
async function runRows(rows: readonly NamedRow[], state: Column, timeoutMs: number) {
  const counts = state.run ? await countSteps(rows) : [];
  return inWorld(rows, state, async (world, jobs) => {
    world.timeoutMs = timeoutMs;
    const runs: Promise<Checked[]>[] = [];
    for (const [at, job] of jobs.entries()) {
      runs.push(runJob(world, job, state, Math.ceil(MIDWAY * (counts[at] ?? 0))));
      // An event applies to one command, so wait for the earlier commands first.
      if (state.run) await Promise.allSettled(runs);
    }
    await Promise.allSettled(runs);
    return runs;
  });
}

/**
 * Checks for false alarms, since a command that refuses everything would be safe too. A command must succeed if nothing
 * that it needs is missing, must do its share of the work if it fails, and must not report a lost quorum that exists.
 * On a busy machine, these checks may need a longer timeout.
 */
async function checkAlarms(row: NamedRow, state: Column, first: Checked[]): Promise<void> {
  const { name, lacks } = state;
  const mustSucceed = (row.succeedsIn ?? name) === name && !row.needs.some((need) => lacks.includes(need));
  const hasQuorum = !row.isOffline && !lacks.includes('quorum') && !lacks.includes('solitude');
  const falseAlarm = (results: Checked[]): string | undefined => {
    if (mustSucceed && !results.some((result) => result.mayFail || claimsSuccess(row, result))) return 'has to succeed';
    if (hasQuorum && results.some(({ out, err }) => DENIES_QUORUM.test(out + err))) return 'denies the quorum';
    return results.find(({ undoneWork }) => undoneWork !== undefined)?.undoneWork;
  };
  if (falseAlarm(first) === undefined) return;
  const second = await (await runRows([row], state, secondTimeoutMs(state)))[0]!;
  expect(falseAlarm(second), describeResults(second)).toBeUndefined();
}

function isInGate({ isVariant, changes, stores }: Row, name: StateName): boolean {
  if (isVariant) return name === 'healthy';
  const { inGate }: State = states[name];
  return inGate === 'all' || (inGate === 'writers' && Boolean(changes || stores));
}

/** Defines a test for each selected cell. The commands that change nothing share the cluster of a state. */
export function testCells(
  table: Rows,
  start = embedded,
  isSelected = (_row: NamedRow, _state: StateName) => true,
  route?: Route,
): void {
  const rows = Object.entries(table).map(([name, row]) => ({ ...row, name }));
  const applies = (row: NamedRow, state: StateName) =>
    (!row.isOffline || 'isLocal' in states[state]) &&
    (DEPTH !== 'gate' || isInGate(row, state)) &&
    (start !== embedded || !('needsRealEtcd' in states[state])) &&
    isSelected(row, state);
  const started = new Map<string, ReturnType<typeof runRows>>();
  for (const row of rows) {
    for (const state of (Object.keys(states) as StateName[]).filter((name) => applies(row, name))) {
      const group = row.changes ? [row] : rows.filter((other) => !other.changes && applies(other, state));
      const column = columnOf(state, start, route);
      const id = `${group[0]!.name}: ${state}`;
      it.concurrent(`${row.name}: ${state}`, { timeout: CELL_TIMEOUT_MS }, async () => {
        if (!started.has(id)) started.set(id, runRows(group, column, firstTimeoutMs(column)));
        await checkAlarms(row, column, await (await started.get(id)!)[group.indexOf(row)]!);
      });
    }
  }
}
