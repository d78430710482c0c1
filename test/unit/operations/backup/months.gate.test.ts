// @not mutation: the simulation is too long to repeat for each mutant
/** Simulates months of nightly backups with failures, and compares the verdicts with what the simulation knows. */
import { expect, it, vi } from 'vitest';
import type { BackupCheck } from '../../../../src/operations/backup/check/index.ts';
import { DEPTH, SEED } from '../../../support/depth.ts';
import { Random } from '../../../support/random.ts';
import {
  ADVICE,
  ADVISED_SCHEME,
  FAILURES,
  type Failure,
  folderOf,
  HOUR,
  isWrongCluster,
  Job,
  MAX_AGE_MS,
  MINUTE,
  nameAt,
  type Run,
  useStrictCheck,
} from './job-model.ts';

const checkAt = useStrictCheck();

const DAYS = 110;

/** The date formats in the file names, in the notation of date(1). */
const SCHEMES = [
  'etcd-%Y-%m-%d_%H%M%S.db',
  'etcd-%Y%m%d.db',
  'etcd-%d-%m-%Y.db',
  'etcd-%m-%d-%Y-%H-%M.db',
  'snapshot-%d.%m.%y_%H%M',
  'etcd-%y%m%d.db.gz',
  'etcd-%m%d%y%H%M.db',
  'etcd-%d%b%Y.db',
  '%b-%d-%y/snapshot.db',
  '%Y/%m/%d/snapshot.db',
  'etcd-%s.snapshot',
  'etcd-%a.db',
  'etcd-%Y-%m-%d_%H%M%z.db',
  '%Y%m%d-%H%M%S_%Z/snapshot.db',
  '%Z/etcd-%Y%m%d-%H%M.db',
];
const ZONES = ['UTC', 'Asia/Tokyo', 'America/Los_Angeles', 'Europe/Berlin'];
/** A twin is a second cluster with the same member IDs. Its backups are in the same folder, with this prefix. */
const TWINS = [undefined, 'twin/', 'twin-'];

/** How a folder was made, and how it reaches the check. */
interface Situation {
  readonly scheme: string;
  readonly release: string;
  readonly twin: string | undefined;
  readonly jobs: readonly Job[];
  readonly nowMs: number;
  readonly zone: string;
  /** The zone in which the check runs. */
  readonly checkZone: string;
  readonly isCopied: boolean;
}

/** Findings that a healthy job cannot avoid, and the advice that they must give. */
interface Exception {
  readonly codes: readonly string[];
  readonly advice: RegExp;
}

const isRepeat = (run: Run, other: Run): boolean => run !== other && run.bytes.equals(other.bytes);

function inZone<T>(zone: string, read: () => T): T {
  vi.stubEnv('TZ', zone);
  return read();
}

/** The earliest time at which a job can have started a run that leaves the same name and mtime. */
function earliestMsOf({ startMs }: Run, { scheme, zone, checkZone, isCopied }: Situation): number {
  const inName = (format: string): string => inZone(zone, () => nameAt(format, startMs));
  if (scheme.includes('%a')) return isCopied ? -Infinity : startMs;
  const asRead = (format: string): number => {
    const clock = inName(format);
    return inZone(checkZone, () => Date.parse(clock));
  };
  if (!/%[HzZs]/.test(scheme))
    return isCopied || asRead('%Y-%m-%dT23:59:59') < startMs ? asRead('%Y-%m-%dT00:00') : startMs;
  if (!/%[zZs]/.test(scheme)) return Math.min(startMs, asRead('%Y-%m-%dT%H:%M'));
  // PST is also the time of the Philippines.
  return isCopied && scheme.includes('%Z') && inName('%Z') === 'PST' ? startMs - 16 * HOUR : startMs;
}

/**
 * Returns the findings that a healthy job cannot avoid in a situation, because a failed job can leave exactly the same
 * folder. look-alikes.gate.test.ts builds such a failed job for each case.
 */
function exceptionsIn(situation: Situation): Exception[] {
  const { scheme, release, twin, jobs, nowMs, isCopied } = situation;
  const mayBeStale = (run: Run): boolean => nowMs - earliestMsOf(run, situation) > MAX_AGE_MS;
  return jobs.flatMap((job) => {
    const runs = [...job.runs.values()];
    const [oldest, newest] = [runs[0]!, runs.at(-1)!];
    const identical = runs.filter(({ bytes }) => bytes.equals(newest.bytes));
    const sound = runs.filter(({ failure }) => failure !== 'cut short');
    const wrong = runs.filter(isWrongCluster);
    const hasNoOrder = isCopied && scheme.includes('%a');
    const cases: [boolean, Exception][] = [
      // An idle etcd 3.3 looks like a job that copies an old file. Files that were cut short show no earlier content.
      [
        release === '3.3' && identical.length > 1 && (identical.length === sound.length || identical.some(mayBeStale)),
        { codes: ['copy'], advice: ADVICE.idle },
      ],
      // Without its mtime, the newest backup looks like an older backup that has the same name. An mtime after the day
      // in the name looks like the mtime of a copy.
      [(isCopied || !scheme.includes('%H')) && mayBeStale(newest), { codes: ['age'], advice: ADVICE.time }],
      // Such a copy of undated files does not even show whether an earlier failure or an idle night came last.
      [
        hasNoOrder && runs.some((run) => run.failure !== undefined || runs.some((each) => isRepeat(run, each))),
        { codes: ['copy', 'empty', 'history', 'cluster'], advice: /etcd-[A-Z][a-z]{2}\.db/ },
      ],
      // It takes three names to show which number is the day.
      [isCopied && runs.length < 3 && /%d.?%m|%m.?%d.?%[yY]|%y/.test(scheme), { codes: ['age'], advice: ADVICE.time }],
      // A job in another zone looks like a job whose files are copied some hours after each backup.
      [
        !isCopied && mayBeStale(newest),
        { codes: twin === undefined ? ['stale'] : ['stale', 'cluster'], advice: ADVICE.zone },
      ],
      // The first backup of a twin looks like a job that was renamed and now saves the wrong cluster. Earlier
      // files that were cut short do not show which cluster they come from.
      [
        twin !== undefined &&
          sound.length === 1 &&
          (!(twin + scheme).includes('/') || (!isCopied && mayBeStale(newest))),
        { codes: ['history', 'lost'], advice: ADVICE.twin },
      ],
      // A job that has recovered looks like a job that has just failed, unless the folder shows which cluster is right.
      [
        isWrongCluster(oldest) ? oldest.failure === 'other cluster' : wrong.length >= runs.length / 2,
        { codes: ['history', 'cluster'], advice: ADVICE.leftovers },
      ],
    ];
    return cases.filter(([applies]) => applies).map(([, exception]) => exception);
  });
}

const findingsOf = ({ problems, warnings }: BackupCheck) => [...problems, ...warnings];

const unexcused = (check: BackupCheck, exceptions: readonly Exception[]) =>
  findingsOf(check).filter(
    ({ code, message }) => !exceptions.some(({ codes, advice }) => codes.includes(code) && advice.test(message)),
  );

/** Returns the files of a job after the user has removed the damaged backups and the backups of wrong clusters. */
const tidied = ({ runs, drill }: Job) => ({
  runs: new Map([...runs].filter(([, run]) => run.dataMs !== undefined)),
  drill,
});

/** Set SEED in the environment to simulate other months. An even SEED swaps the etcd releases. */
const CASES = SCHEMES.map(
  (scheme, at) =>
    ({
      scheme,
      release: (SEED + at) % 2 === 0 ? '3.3' : '3.5',
      twin: TWINS[(SEED + at) % TWINS.length],
      seed: SEED * 100 + at,
    }) as const,
);

/** The job of etcd 3.3 copies yesterday's file, and neither its name nor an mtime has the time of day. */
const COPY_WITHOUT_TIME = { scheme: 'etcd-%Y%m%d.db', release: '3.3', twin: 'twin/', seed: 52_873_122_901 } as const;

/** The twin's files are cut short for six nights, so that the folder then has only one sound backup of the twin. */
const ONE_SOUND_TWIN = { scheme: 'etcd-%d%b%Y.db', release: '3.5', twin: 'twin-', seed: 34_759_577_807 } as const;

/** A folder with a repeated file is copied in Tokyo's morning, when yesterday's name still has today's date in UTC. */
const EARLY_COPY = { scheme: '%Y/%m/%d/snapshot.db', release: '3.3', twin: 'twin-', seed: 88_351_196_909 } as const;

/** Five files are cut short, and the only two sound backups are identical because the cluster was idle. */
const IDLE_AFTER_DAMAGE = {
  scheme: 'etcd-%Y-%m-%d_%H%M%z.db',
  release: '3.3',
  twin: 'twin/',
  seed: 16_734_580_612,
} as const;

it.each(
  DEPTH === 'gate' ? CASES.slice(7, 8) : [...CASES, COPY_WITHOUT_TIME, ONE_SOUND_TWIN, EARLY_COPY, IDLE_AFTER_DAMAGE],
)(
  'the strict backup check passes no failed job, and fails no healthy job: $scheme, etcd $release, twin $twin, seed $seed',
  async ({ scheme, release, twin, seed }) => {
    const random = new Random(seed);
    const zone = random.pick(ZONES);
    const otherZone = random.pick(ZONES.filter((each) => each !== zone));
    const job = new Job(scheme, release, 'main');
    const jobs = twin === undefined ? [job] : [job, new Job(twin + scheme, release, 'twin')];
    // These jobs have the same failures, but follow all advice: they write a key before each snapshot, put the time and
    // the zone in their names, and have a folder each.
    const advised = jobs.map((_, at) => new Job(ADVISED_SCHEME, release, at === 0 ? 'main' : 'twin'));
    // Names with a zone are always checked in another zone. Other names are checked in both zones.
    const routes = /%[zZs]/.test(scheme)
      ? [false, true].map((isCopied) => ({ checkZone: otherZone, isCopied }))
      : [
          ...[false, true].map((isCopied) => ({ checkZone: zone, isCopied })),
          { checkZone: otherZone, isCopied: false },
        ];
    const startMs = Date.UTC(2024, 0, 1 + random.below(1000), random.below(24), random.below(50));
    const judged = { failed: 0, healthy: 0 };
    let failure: Failure | undefined;
    let failing = job;
    let daysLeft = 10;
    // The simulation is long enough for every kind of failure to occur.
    let episodes = random.below(FAILURES.length);
    for (let day = 0; day < DAYS; day++) {
      if (daysLeft-- === 0) {
        failure = failure === undefined ? FAILURES[episodes++ % FAILURES.length] : undefined;
        failing = random.pick(jobs);
        // A failure ends before it has replaced every backup, and the folder then recovers.
        daysLeft = failure === undefined ? 8 + random.below(6) : 1 + random.below(5);
      }
      const runMs = startMs + day * 24 * HOUR;
      vi.stubEnv('TZ', zone);
      for (const [at, each] of jobs.entries()) {
        const [jobMs, ownFailure] = [runMs + at * 5 * MINUTE, each === failing ? failure : undefined];
        each.run(jobMs, ownFailure, random.below(5) === 0);
        advised[at]!.run(jobMs, ownFailure, false);
      }
      if (random.below(10) === 0) {
        const name = random.pick(['default.etcd', nameAt('drill-%Y%m%d', runMs)]);
        for (const each of [job, advised[0]!]) each.rehearse(runMs + HOUR / 2, name);
      }
      if (day > 0 && random.below(failure === undefined ? 5 : 2) > 0) continue;
      // The half minute keeps every age away from the limit, where the seconds of a save would decide.
      const waitMs = day === 0 ? 11 * HOUR : Math.floor(random.below(22 * HOUR) / MINUTE) * MINUTE;
      const nowMs = runMs + HOUR + waitMs + MINUTE / 2;
      const copiedAtMs = nowMs - 10 * MINUTE;
      const isStale = [...failing.runs.values()].every(({ dataMs = 0 }) => nowMs - dataMs > MAX_AGE_MS);
      const hasFailed = isStale || isWrongCluster({ failure });
      // A job that has just begun to fail still has a recent backup, so either verdict is right.
      if (!hasFailed && failure !== undefined) continue;
      judged[hasFailed ? 'failed' : 'healthy']++;
      const hasDamage = jobs.some((each) => [...each.runs.values()].some((run) => run.failure === 'cut short'));
      const lastMs = [...failing.runs.values()].at(-1)?.dataMs ?? 0;
      const overlaps = jobs.every((each) => each === failing || ([...each.runs.values()][0]?.dataMs ?? 0) < lastMs);
      const names = jobs.flatMap((each) => [...each.runs].map(([name, run]) => `${name} (${run.failure ?? 'good'})`));
      const story = `day ${day}, ${failure}, now ${new Date(nowMs).toString()}: ${names.join(' ')}`;
      let needsAdvice = false;
      for (const { checkZone, isCopied } of routes) {
        const check = await checkAt(nowMs, checkZone, folderOf(jobs, isCopied ? copiedAtMs : undefined));
        const told = `${isCopied ? 'copied' : 'with mtimes'}, checked in ${checkZone}, ${story}`;
        expect(check.ok, told).toBe(!hasFailed && findingsOf(check).length === 0);
        // These failures do not need --strict. But a job that is older than all backups of its twin may have been replaced.
        const isPlain = failure === 'wiped cluster' || (failure === 'stopped' && overlaps);
        if (isPlain && checkZone === routes[0]?.checkZone && !isCopied) expect(check.problems, told).not.toEqual([]);
        if (hasFailed) continue;
        // A damaged file is a fault of the folder, so it fails the check until it is deleted.
        const damage = hasDamage ? [{ codes: ['damaged'], advice: /backups damaged/ }] : [];
        const exceptions = exceptionsIn({ scheme, release, twin, jobs, nowMs, zone, checkZone, isCopied });
        expect.soft(unexcused(check, [...exceptions, ...damage]), told).toEqual([]);
        needsAdvice ||= !check.ok;
      }
      for (const atMs of needsAdvice ? [undefined, copiedAtMs] : []) {
        const check = await checkAt(nowMs, otherZone, ...advised.map((each) => folderOf([tidied(each)], atMs)));
        expect(findingsOf(check), `with all advice followed, ${story}`).toEqual([]);
      }
    }
    expect(Math.min(judged.failed, judged.healthy)).toBeGreaterThan(0);
  },
);
