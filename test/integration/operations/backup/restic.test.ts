/** Judges the rules of the retention by `restic forget --dry-run`, for seeded series of times and seeded rules. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parsePeriod, rulesKeeping } from '../../../../src/operations/backup/retention.ts';
import { byDepth, seeds } from '../../../support/depth.ts';
import { Random } from '../../../support/random.ts';
import { needs } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

needs('restic');

const HOUR_MS = 3_600_000;
const SNAPSHOTS = 40;
/** A snapshot of restic takes a second to make, so the series of one seed share theirs, and are told apart by tags. */
const SERIES = 40;

interface Group {
  readonly reasons: readonly { readonly snapshot: { readonly time: string }; readonly matches: readonly string[] }[];
}

/** Returns whole hours, the newest first. They end soon after a new year or a leap day, where weeks and years are uneven. */
function timesOf(random: Random): Date[] {
  let ms = random.pick([Date.UTC(2021, 0, 5), Date.UTC(2024, 2, 1, 3), Date.UTC(2025, 0, 2)]);
  return Array.from(
    { length: SNAPSHOTS },
    () => new Date((ms -= HOUR_MS * random.pick([1, 1, 5, 12, 24, 24, 71, 168, 700, 2190]))),
  );
}

function rulesOf(random: Random): Record<string, number | string> {
  const counts = ['last', 'daily', 'weekly', 'monthly'].map((rule) => [rule, 1 + random.below(8)] as const);
  const within = random.pick(['1h', '6h', '24h', '2d', '7d12h', '30d', '1y', '1y7d']);
  const rules = [...counts, ['within', within] as const];
  const chosen = random.pick(rules);
  return Object.fromEntries(rules.filter((rule) => rule === chosen || random.below(3) === 0));
}

it.each(seeds(byDepth({ gate: 1, full: 1, soak: 10 })))('the retention keeps what restic keeps (seed %i)', (seed) => {
  const random = new Random(seed);
  const folder = temporaryFolder('restic-');
  // Our days, weeks and months are those of UTC. restic takes the zone that each snapshot was made in.
  const env = {
    PATH: process.env['PATH'],
    TZ: 'UTC',
    RESTIC_REPOSITORY: join(folder, 'repository'),
    RESTIC_PASSWORD: 'x',
  };
  const restic = (...words: string[]): string =>
    execFileSync('restic', ['--no-cache', ...words], { cwd: folder, env, stdio: 'pipe' }).toString();
  restic('init');
  writeFileSync(join(folder, 'file'), '');
  const times = timesOf(random);
  const series = Array.from({ length: SERIES }, () => times.filter(() => random.below(4) > 0));
  for (const time of times) {
    const tags = series.flatMap((each, at) => (each.includes(time) ? `--tag=s${at}` : []));
    restic('backup', 'file', `--time=${time.toISOString().slice(0, 19).replace('T', ' ')}`, ...tags);
  }
  let removals = 0;
  for (const [at, each] of series.entries()) {
    const rules = rulesOf(random);
    const flags = Object.entries(rules).map(([rule, value]) => `--keep-${rule}=${value}`);
    const [{ reasons }] = JSON.parse(restic('forget', '--dry-run', '--json', `--tag=s${at}`, ...flags)) as [Group];
    // Later releases of restic also keep the oldest snapshot while a rule has not used up its count.
    const theirs = reasons.filter(({ matches }) => matches.some((match) => !match.startsWith('oldest')));
    const files = each.map((savedAt) => ({
      path: '',
      clusterId: '',
      history: 1,
      revision: 1n,
      isCompressed: false,
      savedAt,
    }));
    const keeping = rulesKeeping(files, { ...rules, within: parsePeriod(String(rules['within'])) }, each[0]!);
    const kept = files.filter((file) => keeping.get(file)!.length > 0);
    expect(
      kept.map(({ savedAt }) => savedAt),
      flags.join(' '),
    ).toEqual(theirs.map(({ snapshot }) => new Date(snapshot.time)));
    removals += files.length - kept.length;
  }
  expect(removals).toBeGreaterThan(SERIES);
});
