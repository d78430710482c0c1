/**
 * Real etcd judges doctor's verdict. A seed picks a set-up and a sequence of planned work, faults and cures. After each
 * step, Go's etcdctl tells what is true, and doctor runs once on each kind of evidence.
 */
import { describe, expect, it, vi } from 'vitest';
import { endpointsOf, Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import { type EtcdRelease, findReleases, SERIES } from '../../support/servers/binaries.ts';
import { byDepth, seeds } from '../../support/depth.ts';
import { type JudgedNode, hear } from '../../support/doctor-judge/hearing.ts';
import { record } from '../../support/doctor-judge/recorded.ts';
import { Tally } from '../../support/doctor-judge/tally.ts';
import { type Checkpoint, FAULTS, type Setup, WRAPPERS } from '../../support/doctor-judge/truth.ts';
import { titleOf } from '../../support/doctor-judge/verdict.ts';
import { Random } from '../../support/random.ts';
import { run } from '../../support/processes/run.ts';
import { skipped } from '../../support/skipped.ts';
import { subject } from '../../support/processes/subject.ts';
import { written } from './diary.ts';
import { judgeSplit, SPLITS } from './newest-data.ts';
import { canStall, GOALS, takeStep } from './steps.ts';
import { WAYS_BACK } from './ways-back.ts';
import { World } from './world.ts';

// etcd has to log in UTC, because the diary moves its times into the zone of each set-up.
vi.stubEnv('TZ', 'UTC');

const STEPS = 6;
const SEEDS = Number(process.env['JUDGE_SEEDS'] || byDepth({ full: FAULTS.length, soak: 200 }));
const releases = findReleases(process.env, SERIES);
const checkpoints: Checkpoint[] = [];
const tally = new Tally();

/** The seeds take turns in the fault with which they begin, so that even a short run reaches each fault. */
const goalOf = (seed: number) => GOALS[FAULTS[seed % FAULTS.length]!];

function setupOf(seed: number, { series }: EtcdRelease, random: Random): Setup {
  const goal = goalOf(seed);
  const size = goal.size ?? (random.below(8) === 0 ? 3 : 1);
  const isQuiet = random.below(4) === 0 && series !== '3.3';
  const wrapper = goal.wrapper ?? random.pick([...WRAPPERS, 'systemd', 'docker']);
  const docker = random.pick(['docker', 'docker-local'] as const);
  const supervisor = wrapper === 'systemd' ? wrapper : wrapper === 'docker' ? docker : 'kubelet';
  const zone = random.pick(['UTC', 'Asia/Tokyo', 'Pacific/Honolulu'] as const);
  return { seed, release: series, size, isQuiet, wrapper, supervisor, isSupervisorReal: false, zone };
}

const doctorIn =
  (world: World): JudgedNode['doctor'] =>
  async (view, flags, text) => {
    const { through = [], args = [] } = view === 'local' ? world.member.writeNode() : {};
    const connection = view === 'endpoints' ? [endpointsOf(...world.hosts)] : args;
    const [program = '', ...words] = [...through, subject('etcdctl'), 'doctor', ...flags, ...connection];
    const { exitCode, stdout, stderr } = await run({
      argv: [program, ...words],
      env: { PATH: process.env['PATH'], HOME: world.scene.directory, TZ: world.setup.zone },
      stdin: text === undefined ? 'empty' : { text },
    });
    if (stdout.length === 0) throw new Error(`doctor printed no document: ${String(stderr)}`);
    return { exitCode, output: String(stdout) };
  };

/** @param isCounted whether the step belongs to the seeded sequences, which are counted and recorded */
async function judgeStep(world: World, steps: readonly string[], tail: number, isCounted = true): Promise<string[]> {
  const { setup, member } = world;
  const truth = await world.settle();
  const epoch = await world.epoch();
  member.collect();
  const log = written(member.diary.current, setup.wrapper, setup.zone);
  const at = { setup, steps: [...steps], nowMs: Date.now(), truth, log, tails: [10, tail] };
  if (isCounted) checkpoints.push(at);
  return hear(
    at,
    { doctor: doctorIn(world), truthNow: () => world.truthAfter(truth, epoch) },
    isCounted ? tally : new Tally(),
  );
}

async function faultsIn(world: World, random: Random): Promise<string[]> {
  const steps: string[] = [];
  const faults: string[] = [];
  try {
    await world.begin();
    while (steps.length < STEPS) {
      const wanted = steps.length === 0 ? goalOf(world.setup.seed).step : undefined;
      await takeStep(world, random, (name) => steps.push(name), wanted);
      faults.push(...(await judgeStep(world, steps, 2 + random.below(40))));
    }
  } catch (error) {
    throw new Error(`${titleOf({ setup: world.setup, steps })}: the step failed`, { cause: error });
  }
  return faults;
}

if (releases.length === 0) skipped("real etcd agrees with doctor's verdicts", 'needs a real etcd');
else
  describe('the judge', () => {
    for (const seed of seeds(SEEDS)) {
      it.concurrent(`real etcd agrees with doctor's verdicts in the sequence of seed ${seed}`, {
        timeout: 600_000,
      }, async (test) => {
        const random = new Random(seed);
        const release = random.pick(releases);
        const world = new World(setupOf(seed, release, random), release);
        test.onTestFinished(() => world.end());
        const faults = await faultsIn(world, random);
        test.expect(faults.length, faults.join('\n\n')).toBe(0);
      });
    }

    it('the sequences have reached each fault, and have needed no excuse more often than its ceiling allows', () => {
      console.log(String(tally));
      record('checkpoints', checkpoints);
      const possible = FAULTS.filter((fault) => fault !== 'stall' || canStall);
      expect(tally.rarelyReached(Math.floor(SEEDS / FAULTS.length), possible)).toEqual([]);
      expect(tally.overused()).toEqual([]);
    });
  });

const oldest = releases.find(({ series }) => series === '3.3');
if (oldest === undefined) skipped("a member comes back by doctor's screens", 'needs a real etcd 3.3');
else
  for (const [title, way] of Object.entries(WAYS_BACK)) {
    it.concurrent(`on etcd 3.3, ${title}`, { timeout: 600_000 }, async (test) => {
      const node = { wrapper: 'cri', supervisor: 'kubelet', isSupervisorReal: false, zone: 'UTC' } as const;
      const world = new World({ ...node, seed: 0, release: '3.3', size: 3, isQuiet: false }, oldest);
      test.onTestFinished(() => world.end());
      const third = world.scene.host(3);
      await world.begin();
      await third.go('put', 'kept', 'value');
      await way.cause(world, third);
      test.expect(await judgeStep(world, [title], 20, false)).toEqual([]);
      await way.cure(world, third);
      await third.serves();
      world.ledger.cure('peer');
      test.expect(await judgeStep(world, [title, 'follow the screens'], 20, false)).toEqual([]);
      test.expect(await third.go('get', 'kept', '--consistency=s')).toContain('value');
    });
  }

if (oldest === undefined) skipped('no fix gives up the newest data', 'needs a real etcd 3.3');
else
  for (const split of SPLITS) {
    const state = `the third member ${split.isThirdNewest ? 'has' : 'lacks'} the last write, and ${split.event}`;
    it.concurrent(`no fix gives up a write or hits a serving member if ${state}`, {
      timeout: 600_000,
    }, async (test) => {
      const results = await judgeSplit(oldest, split);
      test.expect(results.filter(({ harm }) => harm.length > 0)).toEqual([]);
      // Each of these states has a fault, so a judge that has read no fix has judged nothing.
      test.expect(results.flatMap(({ fixes }) => fixes)).not.toEqual([]);
    });
  }

if (oldest === undefined) skipped('no fix gives up the keys of the v2 API', 'needs a real etcd 3.3');
else
  for (const hasV2Keys of [true, false]) {
    const title = hasV2Keys
      ? 'the facts about two clusters name the keys of the v2 API, which their revisions do not show'
      : 'the facts about two clusters name no keys of the v2 API if there are none';
    it.concurrent(title, async (test) => {
      const scene = new Scene(oldest);
      test.onTestFinished(() => scene.end());
      const [first, second] = [await scene.one(), scene.host(2)];
      second.start();
      await second.serves();
      await first.go('put', 'key', 'value');
      if (hasV2Keys) await fetch(`${second.clientUrl}/v2/keys/service/leader?value=db1`, { method: 'PUT' });
      const { firstFix = '' } = await scene.doctor(endpointsOf(first, second));
      test.expect(firstFix).toMatch(/revision 1, 0 keys.*help recovery/);
      test.expect(firstFix.includes('v2 keys'), firstFix).toBe(hasV2Keys);
    });
  }
