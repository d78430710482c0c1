/** Judges `snapshot save --dir --keep-last=N` by the true histories of its backups, on etcd 3.3 and on the newest release. */
import { expect, it, onTestFinished } from 'vitest';
import { byDepth, seeds } from '../../../support/depth.ts';
import { Random } from '../../../support/random.ts';
import { type EtcdRelease, findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { type Backup, type Mishap, type Packing, type Saved, Sequence } from './sequence.ts';

const SEEDS = seeds(byDepth({ gate: 1, full: 4, soak: 30 }));
const ROUNDS = byDepth({ gate: 14, full: 24 });
const FOLDERS = byDepth({ gate: ['mixed'], full: ['plain', 'compressed', 'encrypted', 'mixed'] });
const CASES = SEEDS.flatMap((seed) => FOLDERS.map((folder) => [seed, folder] as const));
const PACKINGS: readonly Packing[] = ['plain', 'compressed', 'encrypted'];
const MISHAPS: readonly Mishap[] = ['kill', 'kill', 'full disk'];
const FLAGS = ['--heartbeat-interval=20', '--election-timeout=200'];
const RELEASES = [findRelease('3.3') ?? [], findReleases().slice(-1)].flat();

const seriesOf = (name: string): string => /-h(\d+)-/.exec(name)?.[1] ?? '1';
const lacking = (older: readonly string[], newer: readonly string[]): string[] =>
  older.filter((each) => !newer.includes(each));
const valuesOf = ({ model }: Backup): string[] =>
  Object.entries(model.keys).map(([key, record]) => `key ${atob(key)}=${atob(record.split(' ')[4]!)}`);
const namesOf = ({ model }: Backup): string[] => [
  ...model.users.map((name) => `user ${name}`),
  ...model.roles.map((name) => `role ${name}`),
];

/** The keys, users and roles that only the removed backup had, unless the limit in architecture.md excuses their loss. */
function lossOf(removed: Backup, saved: Backup): string[] {
  if (removed.changes.every((change, at) => saved.changes[at] === change)) return [];
  const revisions = saved.model.revision - removed.model.revision;
  const hasCaughtUp = revisions >= 0n && saved.index - removed.keyIndex >= revisions;
  const [names, newNames] = [lacking(namesOf(removed), namesOf(saved)), lacking(namesOf(saved), namesOf(removed))];
  const hidesKeys = hasCaughtUp && revisions > 0n && saved.compacted >= removed.model.revision;
  const hidesNames = hasCaughtUp && saved.authChanges - removed.authChanges >= names.length + newNames.length;
  // If the new history has repeated the same writes, its keys do continue the removed backup.
  const hasSameWrites = removed.writes.every((write, at) => saved.writes[at] === write);
  const values = hasSameWrites ? [] : lacking(valuesOf(removed), valuesOf(saved));
  return [...(hidesKeys ? [] : values), ...(hidesNames ? [] : names)];
}

function lossesOf({ backup, removed, unopened }: Saved): string[] {
  return removed.flatMap((each) => {
    if (backup === undefined) return `${each.name} is removed, although nothing was saved`;
    const gap = unopened.find(
      ({ name, model }) =>
        name === each.name || (seriesOf(name) === seriesOf(each.name) && model.revision > each.model.revision),
    );
    if (gap) return `${each.name} is removed, although ${gap.name} could not be opened`;
    return lossOf(each, backup).map((what) => `${each.name} is removed with its ${what}`);
  });
}

/** The faults of a run that has ended in order, but has kept too much. */
function laxnessOf(
  { backup, previous, removed, names, unopened }: Saved,
  keepLast: number,
  { series }: EtcdRelease,
): string[] {
  if (backup === undefined) return ['nothing was saved'];
  const hasGap = ({ name }: Backup): boolean => unopened.some((gap) => seriesOf(gap.name) === seriesOf(name));
  const own = names.filter((name) => seriesOf(name) === seriesOf(backup.name));
  const faults = own.length > keepLast && !hasGap(backup) ? [`the series of ${backup.name} is not rotated`] : [];
  if (previous?.epoch !== backup.epoch || hasGap(previous) || seriesOf(previous.name) === seriesOf(backup.name))
    return faults;
  // After a restore, a later state may also continue the backup of another series, which lossesOf has judged.
  if (own.length > 1 || removed.length > 0) return faults;
  // The members of an idle etcd 3.3 may store different indexes. A backup without keys is continued by several series.
  const isExcused =
    previous.model.revision === 1n || (series === '3.3' && previous.model.revision === backup.model.revision);
  return isExcused ? faults : [...faults, `${backup.name} begins a series, although nothing was restored`];
}

describeReleases(RELEASES, 'the rotation of backups of etcd', (release) => {
  it.each(CASES)(
    'the rotation removes only backups that the new backup continues (seed %i, %s)',
    async (seed, folder) => {
      const cluster = await startCluster({ release, members: seed % 2 === 0 ? 3 : 1, flags: FLAGS });
      onTestFinished(() => cluster.stop());
      const random = new Random(seed);
      const sequence = new Sequence(cluster, random);
      await sequence.keyring.change(false);
      const faults: string[] = [];
      for (let round = 0; round < ROUNDS; round++) {
        if (round > 1 && random.below(3) === 0) await sequence.disturb();
        for (let count = random.pick([0, 0, 1, 1, 2, 6]); count > 0; count--) await sequence.use();
        if (folder !== 'plain' && random.below(3) === 0) await sequence.meddle();
        const packing = PACKINGS.find((each) => each === folder) ?? random.pick(PACKINGS);
        const mishap = round > 1 && random.below(6) === 0 ? random.pick(MISHAPS) : undefined;
        const keepLast = random.pick([1, 1, 3]);
        const saved = await sequence.save(packing, keepLast, mishap);
        faults.push(...lossesOf(saved), ...(mishap ? [] : laxnessOf(saved, keepLast, release)));
        if (folder === 'encrypted') faults.push(...saved.readable.map((path) => `${path} has a value`));
      }
      expect(faults, sequence.steps.join('\n')).toEqual([]);
    },
  );
});
