/**
 * Real etcd judges doctor's verdict. A seed picks a set-up and a sequence of planned work, faults and cures. After each
 * step, Go's etcdctl tells what is true, and doctor runs once on each kind of evidence.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, it } from 'vitest';
import { endpointsOf } from '../../integration/operations/doctor/incidents/scene.ts';
import { type EtcdRelease, findReleases, SERIES } from '../../support/binaries.ts';
import { byDepth, seeds } from '../../support/depth.ts';
import { record } from '../../support/doctor-judge/recorded.ts';
import { type Checkpoint, type Setup, WRAPPERS } from '../../support/doctor-judge/truth.ts';
import {
  describeFaults,
  judge,
  type Judgement,
  linesOf,
  type Report,
  titleOf,
  type View,
} from '../../support/doctor-judge/verdict.ts';
import { Random } from '../../support/random.ts';
import { run } from '../../support/run.ts';
import { skipped } from '../../support/skipped.ts';
import { subject } from '../../support/subject.ts';
import { written } from './diary.ts';
import { takeStep } from './steps.ts';
import { World } from './world.ts';

const STEPS = 6;
const SEEDS = Number(process.env['JUDGE_SEEDS'] || byDepth({ full: 10, soak: 200 }));
const releases = findReleases(process.env, SERIES);
const checkpoints: Checkpoint[] = [];
const excuses = new Map<string, number>();

function setupOf(seed: number, { series }: EtcdRelease, random: Random): Setup {
  const size = random.below(4) === 0 ? 3 : 1;
  const isQuiet = random.below(4) === 0 && series !== '3.3';
  return { seed, release: series, size, isQuiet, wrapper: random.pick([...WRAPPERS, 'systemd']) };
}

async function doctor(world: World, at: Checkpoint, view: View): Promise<Report> {
  const { through = [], args = [] } = view === 'local' ? world.member.writeNode() : {};
  // A healthy member must not time out on a busy machine, and a broken member should not be waited for.
  const timeout = at.truth.serves && !at.truth.standing.includes('peer') ? '20s' : '1s';
  const live = ['--skip=disk,load,network', `--command-timeout=${timeout}`, `--dial-timeout=${timeout}`];
  const isLive = view === 'local' || view === 'endpoints';
  const flags = isLive ? [...live, ...(view === 'local' ? args : [endpointsOf(...world.hosts)])] : ['--log=-'];
  const [program = '', ...words] = [...through, subject('etcdctl'), 'doctor', '-w=json', ...flags];
  const { exitCode, stdout, stderr } = await run({
    argv: [program, ...words],
    env: { PATH: process.env['PATH'], HOME: world.scene.directory },
    stdin: isLive ? 'empty' : { text: linesOf(at.log, view) },
  });
  if (stdout.length === 0) throw new Error(`doctor printed no document: ${String(stderr)}`);
  return { exitCode, output: String(stdout) };
}

/** Returns a description of each fault, with the report that has it. */
async function judgeStep(world: World, steps: readonly string[], tail: number): Promise<string[]> {
  const truth = await world.settle();
  const epoch = await world.epoch();
  world.member.collect();
  const log = written(world.member.diary.current, world.setup.wrapper);
  const at = { setup: world.setup, steps: [...steps], nowMs: Date.now(), truth, log, tails: [10, tail] };
  const judged: (Judgement & Report)[] = [];
  // A rotated log of a healthy member is empty.
  for (const view of ['local', 'endpoints', ...(log === '' ? [] : ['log' as const, ...at.tails])] as const) {
    const report = await doctor(world, at, view);
    const judgement = judge(at, view, report);
    const isLive = view === 'local' || view === 'endpoints';
    const hasChanged = isLive && judgement.faults.length > 0 && (await world.hasChanged(epoch));
    judged.push({ ...report, ...(hasChanged ? { faults: [], excuses: ['state changed'] } : judgement) });
  }
  if (log !== '') checkpoints.push(at);
  for (const excuse of judged.flatMap((each) => each.excuses)) excuses.set(excuse, (excuses.get(excuse) ?? 0) + 1);
  const faults = judged.flatMap((each) => describeFaults(at, each.output, each));
  if (faults.length === 0) return [];
  // A fault may depend on the timing of this run, so the log is kept.
  const path = join(mkdtempSync(join(tmpdir(), 'judge-')), 'etcd.log');
  writeFileSync(path, log);
  return faults.map((fault) => `${fault}\n  the log is in ${path}`);
}

if (releases.length === 0) skipped("real etcd agrees with doctor's verdicts", 'needs a real etcd');

for (const seed of releases.length === 0 ? [] : seeds(SEEDS)) {
  it.concurrent(`real etcd agrees with doctor's verdicts in the sequence of seed ${seed}`, {
    timeout: 600_000,
  }, async ({ expect, onTestFinished }) => {
    const random = new Random(seed);
    const release = releases[seed % releases.length]!;
    const world = new World(setupOf(seed, release, random), release);
    onTestFinished(() => world.end());
    const steps: string[] = [];
    const faults: string[] = [];
    try {
      await world.begin();
      while (steps.length < STEPS) {
        await takeStep(world, random, (name) => steps.push(name));
        faults.push(...(await judgeStep(world, steps, 2 + random.below(40))));
      }
    } catch (error) {
      throw new Error(`${titleOf({ setup: world.setup, steps })}: the step failed`, { cause: error });
    }
    expect(faults.length, faults.join('\n\n')).toBe(0);
  });
}

afterAll(() => {
  console.log(`${checkpoints.length} states with a log were judged. Excused:`, Object.fromEntries(excuses));
  if (process.env['REWRITE_RECORDINGS'] === '1') record(checkpoints);
});
