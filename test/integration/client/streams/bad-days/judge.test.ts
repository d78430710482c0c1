/** Crosses the long jobs with bad conditions. Whatever Go's etcdctl achieves on real etcd, ours has to achieve beside it. */
import { readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { attempt } from '../../../../../src/base/index.ts';
import { Background } from '../../../../support/processes/background.ts';
import { type EtcdRelease, findReleases } from '../../../../support/servers/binaries.ts';
import { describeReleases } from '../../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../../support/servers/etcd-server.ts';
import { Link } from '../../../../support/servers/link.ts';
import { needs } from '../../../../support/skipped.ts';
import { subject } from '../../../../support/processes/subject.ts';
import { eventually, until } from '../../../../support/until.ts';
import { Scene } from '../scene.ts';
import { type Condition, CONDITIONS, type Day, GOOD_DAY } from './conditions.ts';
import { type Cell, EVENTS, type Job, JOBS, LAST_KEY, OBSERVED_SECONDS, WATCHED } from './jobs.ts';
import { needsWholeMachine } from '../../../../support/budget/share.ts';

// Leases have to outlast the restarts of members, which take many times as long on a busy machine.
needsWholeMachine();

vi.setConfig({ testTimeout: 300_000 });

/** Each tool has two watches and a mirror. */
const WATCHES = 6;
/** A condition mostly waits, so one test runs several conditions, each on its own cluster. */
const AT_ONCE = 4;

interface Run {
  readonly job: Job;
  readonly isOurs: boolean;
  readonly cell: Cell;
  readonly command: Background;
  readonly achieved: Set<string>;
}

/** Suspends a command as soon as it has opened its connection or its snapshot. */
async function suspendMidway(command: Background): Promise<void> {
  const folder = `/proc/${command.child.pid}/fd`;
  const isOpen = (name: string) => /^socket:|\.db$/.test(readlinkSync(join(folder, name)));
  await until(() => command.ending !== null || attempt(() => readdirSync(folder).some(isOpen)) === true);
  command.child.kill('SIGSTOP');
}

async function writeEvents(scene: Scene, { compacts, fillsPipe }: Condition): Promise<void> {
  const value = 'v'.repeat(compacts ? 20_000 : 700);
  for (let at = 0; at < (compacts || fillsPipe ? 800 : EVENTS); at++) await scene.put(WATCHED + at, value);
  await scene.put(LAST_KEY, 'v');
  if (!compacts) return;
  await sleep(5000);
  const { header } = await scene.call<{ header: { revision: string } }>('kv/put', { key: btoa('other') });
  await scene.call('kv/compaction', { revision: header.revision });
}

async function check(runs: readonly Run[], when: 'during' | 'after'): Promise<void> {
  for (const { job, cell, command, achieved } of runs) {
    for (const [name, holds] of Object.entries(job[when] ?? {})) {
      if (await holds(cell, command)) achieved.add(name);
      else achieved.delete(name);
    }
  }
}

const missing = ({ job, achieved }: Run): string[] =>
  Object.keys({ ...job.during, ...job.after }).filter((name) => !achieved.has(name));

/** The outcomes that Go's etcdctl has achieved, and ours has not. */
const worseCells = (runs: readonly Run[]): string[] =>
  runs.flatMap((run) => {
    const go = runs.find(({ job, isOurs }) => job === run.job && !isOurs)!;
    const said = `exit ${run.command.ending}, ${run.command.read('stderr').slice(-400)}`;
    return missing(run).flatMap((name) => (go.achieved.has(name) ? `${run.job.name}: ${name} (${said})` : []));
  });

async function liveThrough(condition: Condition, release: EtcdRelease, day: Day & { commands: Background[] }) {
  const { scene, destination, link, commands } = day;
  const endpoints = `--endpoints=127.0.0.1:${link.port}`;
  const snapshot = join(scene.cluster.directory, 'given.db');
  await scene.put('first', 'v');
  const saving = new Background([release.etcdctl, endpoints, '--dial-timeout=30s', 'snapshot', 'save', snapshot]);
  await until(() => saving.ending === 0);
  const runs: Run[] = [];
  async function start(job: Job, isOurs: boolean): Promise<void> {
    const cell = { scene, destination, id: 100 + runs.length, ttlSeconds: condition.ttlSeconds ?? 10, snapshot };
    await job.prepare?.(cell);
    const program = isOurs ? subject('etcdctl') : release.etcdctl;
    const command = new Background([program, endpoints, ...job.words(cell)], condition.breakage);
    commands.push(command);
    runs.push({ job, isOurs, cell, command, achieved: new Set() });
    if (job.isReady) await eventually(() => command.ending !== null || job.isReady!(cell, command));
    else if (condition.strikesMidway) await suspendMidway(command);
  }
  async function startAll(areEndless: boolean): Promise<void> {
    for (const job of JOBS.filter(({ isReady }) => (isReady !== undefined) === areEndless))
      for (const isOurs of [false, true]) await start(job, isOurs);
  }

  await startAll(true);
  await eventually(async () => (await scene.cluster.gateway.metric('etcd_debugging_mvcc_watcher_total')) >= WATCHES);
  if (condition.strikesMidway) await startAll(false);
  await condition.begin?.(day);
  if (condition.strikesMidway) for (const { child } of commands) child.kill('SIGCONT');
  else await startAll(false);
  await condition.recover?.(day);
  await writeEvents(scene, condition);
  await sleep(OBSERVED_SECONDS * 1000);
  await check(runs, 'during');

  link.answerDelayMs = 0;
  for (const { job, command } of runs) {
    job.end?.(command);
    command.touch('trigger');
  }
  // Some outcomes are out of reach for both tools, such as printing to a full disk. Only ours gets more time than that.
  for (let seconds = 0; seconds < (worseCells(runs).length > 0 || condition.compacts ? 60 : 8); seconds++) {
    await sleep(1000);
    await check(runs, 'after');
    if (runs.every((run) => missing(run).every((name) => run.job.during?.[name]))) break;
  }
  return runs;
}

async function checkCondition(condition: Condition, release: EtcdRelease): Promise<void> {
  const scene = new Scene(await startCluster({ release, members: 3 }));
  const destination = new Scene(await startCluster({ release }));
  const link = await Link.to(Number(new URL(scene.endpoints[0]!).port));
  const commands: Background[] = [];
  try {
    const runs = await liveThrough(condition, release, { scene, destination, link, commands });
    expect.soft(worseCells(runs), condition.name).toEqual([]);
    const unreached = runs.flatMap((run) => (run.isOurs ? [] : missing(run).map((name) => `${run.job.name}: ${name}`)));
    // A check that Go's etcdctl never passes would compare nothing.
    if (condition === GOOD_DAY) expect.soft(unreached).toEqual([]);
    else if (unreached.length > 0) console.log(`With ${condition.name}, Go misses: ${unreached.join('; ')}`);
  } finally {
    for (const command of commands) command.stop();
    link.close();
    await Promise.all([scene.stop(), destination.stop()]);
  }
}

describeReleases(findReleases(process.env, ['3.3', '3.5']), 'bad days beside etcd', (release) => {
  needs('Linux with Python');
  for (let first = 0; first < CONDITIONS.length; first += AT_ONCE) {
    const conditions = CONDITIONS.slice(first, first + AT_ONCE);
    it(`no job does worse than in Go with ${conditions.map(({ name }) => name).join('; ')}`, async () => {
      const results = await Promise.allSettled(conditions.map((condition) => checkCondition(condition, release)));
      for (const result of results) if (result.status === 'rejected') throw result.reason;
    });
  }
});
