/**
 * Builds pairs of a healthy and a failed backup job that leave the same folder. No check can pass the first and fail the
 * second, so these folders are the exceptions of months.gate.test.ts.
 */
import { describe, expect, it, vi } from 'vitest';
import { ADVICE, type Failure, type Folder, folderOf, HOUR, Job, MINUTE, useStrictCheck } from './job-model.ts';
import { ClusterModel } from './cluster-model.ts';

const checkAt = useStrictCheck();

const DAY = 24 * HOUR;
const TIMED = 'etcd-%Y-%m-%d_%H%M.db';
/** The healthy jobs run for the last time at 22:00 UTC, and are checked 12 hours later. */
const LAST_MS = Date.UTC(2026, 0, 20, 22);
const NOW_MS = LAST_MS + 12 * HOUR;
const COPIED_MS = NOW_MS - 10 * MINUTE;

type Night = Failure | 'idle' | 'good';
const WEEK = Array<Night>(7).fill('good');

function jobOf(
  scheme: string,
  nights: readonly Night[],
  { lastMs = LAST_MS, zone = 'UTC', everyMs = DAY, name = 'main' } = {},
): Job {
  vi.stubEnv('TZ', zone);
  const job = new Job(scheme, '3.3', name);
  for (const [at, night] of nights.entries()) {
    const failure = night === 'idle' || night === 'good' ? undefined : night;
    job.run(lastMs - (nights.length - 1 - at) * everyMs, failure, night === 'idle');
  }
  return job;
}

const copied = (job: Job): Folder => folderOf([job], COPIED_MS);

const copiedAfter = (delayMs: number, folder: Folder): Folder =>
  Object.fromEntries(
    Object.entries(folder).map(([name, file]) => [name, { ...file, modifiedMs: file.modifiedMs + delayMs }]),
  );

/** The folder of a job that has saved one of these clusters each night. Every cluster is written to each night. */
function savedInTurn(clusters: readonly ClusterModel[], nameOf = (night: number) => `etcd-${night}.db`): Folder {
  return Object.fromEntries(
    clusters.map((cluster, night) => {
      for (const each of new Set(clusters)) each.write('night', String(night));
      return [nameOf(night), { bytes: cluster.snapshot(), modifiedMs: LAST_MS - (clusters.length - 1 - night) * DAY }];
    }),
  );
}

const clusterOf = (memberId: string): ClusterModel => new ClusterModel('3.5', memberId).write('name', memberId);

/** The folder of a job that should save the cluster with the member `ownId`. A night marked `x` saves `otherId`. */
function withWrongNights(nights: string, ownId: string, otherId: string): Folder {
  const [own, other] = [clusterOf(ownId), clusterOf(otherId)];
  return savedInTurn(nights.split('').map((night) => (night === 'x' ? other : own)));
}

interface Pair {
  readonly healthy: () => Folder;
  readonly failed: () => Folder;
  readonly advice: RegExp;
  readonly zone?: string;
}

const PAIRS: Readonly<Record<string, Pair>> = {
  'an idle etcd 3.3, and a job that copies an old file': {
    healthy: () => folderOf([jobOf(TIMED, ['good', 'good', 'idle', 'idle'])]),
    failed: () => folderOf([jobOf(TIMED, ['good', 'good', 'copies an old file', 'copies an old file'])]),
    advice: ADVICE.idle,
  },
  'copied files without a time of day, and a job that ran early in the day and has missed a night': {
    healthy: () => copied(jobOf('etcd-%Y%m%d.db', WEEK)),
    failed: () => copied(jobOf('etcd-%Y%m%d.db', WEEK, { lastMs: LAST_MS - 21 * HOUR })),
    advice: ADVICE.time,
  },
  'copied files without dates, and a job that stopped a week ago': {
    healthy: () => copied(jobOf('etcd-%a.db', WEEK)),
    failed: () => copied(jobOf('etcd-%a.db', WEEK, { lastMs: LAST_MS - 7 * DAY })),
    advice: ADVICE.time,
  },
  'two copied files with an ambiguous date, and a yearly job that stopped years ago': {
    healthy: () => copied(jobOf('etcd-%d.%m.%y.db', ['good', 'good'])),
    failed: () =>
      copied(jobOf('etcd-%y.%m.%d.db', ['good', 'good'], { lastMs: Date.UTC(2020, 0, 26), everyMs: 365 * DAY })),
    advice: ADVICE.time,
  },
  'copied files from Los Angeles, and a job in Manila that has missed a night': {
    healthy: () => copied(jobOf('etcd-%Y%m%d-%H%M_PST.db', WEEK, { zone: 'America/Los_Angeles' })),
    failed: () => copied(jobOf('etcd-%Y%m%d-%H%M_PST.db', WEEK, { zone: 'Asia/Manila', lastMs: LAST_MS - 16 * HOUR })),
    advice: ADVICE.time,
  },
  'a job in another time zone, and a job that has missed a night and whose files are copied 17 hours later': {
    healthy: () => folderOf([jobOf(TIMED, WEEK, { zone: 'America/Los_Angeles' })]),
    failed: () =>
      copiedAfter(17 * HOUR, folderOf([jobOf(TIMED, WEEK, { zone: 'Asia/Tokyo', lastMs: LAST_MS - 17 * HOUR })])),
    advice: ADVICE.zone,
    zone: 'Asia/Tokyo',
  },
  'the first backup of a twin, and a job that was renamed and now saves the wrong cluster': {
    healthy: () => {
      const [main, twin] = [clusterOf('a'), new ClusterModel('3.5').write('name', 'twin')];
      const files = [
        ['etcd.db', main.snapshot(), LAST_MS],
        ['twin.db', twin.snapshot(), LAST_MS + 5 * MINUTE],
      ] as const;
      return Object.fromEntries(files.map(([name, bytes, modifiedMs]) => [name, { bytes, modifiedMs }]));
    },
    failed: () => {
      const job = { name: 'etcd.db', cluster: clusterOf('a') };
      const run = (modifiedMs: number): Folder => ({ [job.name]: { bytes: job.cluster.snapshot(), modifiedMs } });
      const before = run(LAST_MS);
      Object.assign(job, { name: 'twin.db', cluster: new ClusterModel('3.5').write('name', 'twin') });
      return { ...before, ...run(LAST_MS + 5 * MINUTE) };
    },
    advice: ADVICE.twin,
  },
  'a job whose oldest backups are of the wrong cluster, and a job whose newest backups are': {
    healthy: () => withWrongNights('xx.....', 'a', 'b'),
    failed: () => withWrongNights('..xxxxx', 'b', 'a'),
    advice: ADVICE.leftovers,
  },
  'a job that saved the wrong cluster on most nights, and a job that has failed for the second time': {
    healthy: () => withWrongNights('.xxxx..', 'a', 'b'),
    failed: () => withWrongNights('x....xx', 'b', 'a'),
    advice: ADVICE.leftovers,
  },
};

it.each(Object.entries(PAIRS))(
  'the strict check fails with advice on the folder that both of these leave: %s',
  async (_, { healthy, failed, advice, zone = 'UTC' }) => {
    expect(healthy()).toEqual(failed());
    const { ok, problems, warnings } = await checkAt(NOW_MS, zone, healthy());
    expect(ok).toBe(false);
    expect([...problems, ...warnings].map(({ message }) => message)).toEqual([expect.stringMatching(advice)]);
  },
);

describe('folders that show that the job is healthy', () => {
  const codesOf = async (folder: Folder, zone = 'UTC', nowMs = NOW_MS): Promise<string[]> => {
    const { problems, warnings } = await checkAt(nowMs, zone, folder);
    return [...problems, ...warnings].map(({ code }) => code);
  };

  it.each(['..xx...', '.....x.', '.xxx...'])(
    'the strict check passes a job that has returned to its cluster, and marks the other backups: %s',
    async (nights) => {
      const { ok, backups } = await checkAt(NOW_MS, 'UTC', withWrongNights(nights, 'a', 'b'));
      const marks = backups.toReversed().map(({ detail }) => (detail.includes('another history') ? 'x' : '.'));
      expect({ ok, marks: marks.join('') }).toEqual({ ok: true, marks: nights });
    },
  );

  it('the strict check fails if a backup of another cluster was saved in addition to the runs of the job', async () => {
    const stopped = { bytes: clusterOf('b').snapshot(), modifiedMs: LAST_MS - 2.5 * DAY };
    expect(await codesOf({ ...withWrongNights('.....', 'a', 'b'), 'etcd-9.db': stopped })).toEqual(['cluster']);
  });

  it('the strict check does not read the year and the time of day in 01-20-2026-01-21 as a date', async () => {
    const lastMs = Date.UTC(2026, 0, 21, 1, 21);
    const jobUntil = (ms: number): Job => jobOf('etcd-%m-%d-%Y-%H-%M.db', WEEK, { lastMs: ms });
    expect(await codesOf(copied(jobUntil(lastMs)))).toEqual([]);
    expect(await codesOf(copied(jobUntil(lastMs - 3 * DAY)))).toEqual(['stale']);
  });

  it('the strict check passes a file without a time of day that was saved just after midnight UTC', async () => {
    const [zone, lastMs] = ['America/Los_Angeles', Date.UTC(2026, 0, 21, 0, 5)];
    expect(
      await codesOf(folderOf([jobOf('etcd-%Y%m%d.db', WEEK, { zone, lastMs })]), zone, lastMs + 20 * HOUR),
    ).toEqual([]);
  });

  it('the strict check follows two jobs whose folders are renamed when summer time begins', async () => {
    const [zone, lastMs] = ['Europe/Berlin', Date.UTC(2026, 3, 3, 12)];
    const jobs = ['main', 'twin'].map((name, at) =>
      jobOf(`${name}/%Z/${TIMED}`, WEEK, { zone, name, lastMs: lastMs + at * 5 * MINUTE }),
    );
    expect(await codesOf(folderOf(jobs), zone, lastMs + HOUR)).toEqual([]);
  });

  it('the check doubts only the ages of two jobs whose undated files were copied together', async () => {
    const jobs = ['main', 'twin'].map((name) => jobOf(`${name}-%a.db`, WEEK, { name }));
    expect(await codesOf(folderOf(jobs, COPIED_MS))).toEqual(['age', 'age']);
  });
});
