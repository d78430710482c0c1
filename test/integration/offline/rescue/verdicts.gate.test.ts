/** Judges the verdicts of salvage, inspect and compact by what real etcd has served, on histories with few writes. */
import { isDeepStrictEqual } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { OperationError } from '../../../../src/base/operation-error.ts';
import { planCompaction } from '../../../../src/offline/rescue/compact/plan.ts';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { Workspace } from '../../../../src/offline/rescue/workspace.ts';
import { RoleRecord, UserRecord } from '../../../../src/protocol/wire/disk.ts';
import { openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { dataDirPaths } from '../../../../src/storage/schema/index.ts';
import { byDepth, DEPTH, seeds } from '../../../support/depth.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type Access, type EventfulHistory, type Traits, writeEventful } from './eventful.ts';
import { DB } from './history.ts';
import { filesOf, noLock, salvaged } from './salvaged.ts';

const SEEDS = seeds(byDepth({ gate: 3, full: 8, soak: 48 }));
const RELEASES = [findRelease('3.3') ?? [], findReleases(process.env, ['3.4', '3.5', '3.6', '3.7'])].flat();

const traitsOf = (seed: number): Traits => ({
  isOrdinary: seed % 3 === 0,
  hasAuth: seed % 8 < 6,
  isRestored: seed % 2 === 0,
});

function accessIn(files: MemoryFiles): Access {
  const database = openDatabase('/out.db', files);
  const access: Record<string, readonly string[]> = {};
  const [users, roles] = [database.bucket('authUsers')!.cursor(), database.bucket('authRoles')!.cursor()];
  for (let isValid = users.first(); isValid; isValid = users.next())
    access[`user ${users.key.toString()}`] = UserRecord.decode(users.value).roles;
  for (let isValid = roles.first(); isValid; isValid = roles.next())
    access[`role ${roles.key.toString()}`] = RoleRecord.decode(roles.value).keyPermission.map(({ key }) =>
      Buffer.from(key).toString(),
    );
  delete access['role root'];
  return access;
}

/** Returns the verdict, and whether the result is what etcd had. */
async function outcomeOf(history: EventfulHistory, hasDatabase: boolean, base: Buffer | undefined) {
  const tree = new Map(history.tree);
  if (!hasDatabase) tree.delete(DB);
  const files = filesOf(base ? tree.set('old.db', base) : tree);
  const result = await salvaged(files, { base: base && '/data/old.db' }).catch((error: unknown) => {
    if (!(error instanceof OperationError)) throw error;
  });
  if (!result) return { verdict: 'refused', isEqual: false, doubts: '' };
  const { model, access, isAuthEnabled } = history;
  const isEqual = isDeepStrictEqual(
    [result.model, accessIn(files), result.isAuthEnabled],
    [model, access, isAuthEnabled],
  );
  return { verdict: result.verdict, isEqual, doubts: result.doubts.map(({ message }) => message).join('; ') };
}

async function faultsOfHealthy({ tree }: EventfulHistory): Promise<string[]> {
  const dependencies = { files: filesOf(tree), lock: noLock };
  const { starts, findings } = (await inspectDataDirs(dependencies, [{ dataDir: '/data' }], 0)).members[0]!;
  const work = new Workspace(dependencies);
  const refusal = await work.run(planCompaction(work, dataDirPaths('/data'))).then(() => [], String);
  work.close();
  return [starts === 'yes' ? [] : findings.map(({ message }) => `inspect: ${message}`), refusal].flat();
}

describeReleases(RELEASES, 'verdicts on eventful histories of etcd', (release) => {
  const counts: Record<string, number> = {};
  afterAll(() => void (DEPTH === 'soak' && console.log(release.version, counts)));

  it.each(SEEDS)(
    'salvage calls only a right result exact, and a healthy member is not condemned (seed %i)',
    async (seed) => {
      const traits = traitsOf(seed);
      const history = await writeEventful(release, seed, traits);
      const faults = await faultsOfHealthy(history);
      const later = history.backups.map((backup, at) => [`backup ${at}`, backup] as const);
      const origin = history.origin ? [['the origin', history.origin] as const] : [];
      for (const [name, base] of [['no backup', undefined] as const, ...origin, ...later]) {
        for (const hasDatabase of history.origin && !base ? [true] : [true, false]) {
          const { verdict, isEqual, doubts } = await outcomeOf(history, hasDatabase, base);
          const what = `${name}, ${hasDatabase ? 'with' : 'without'} the database: ${verdict} (${doubts})`;
          if (!isEqual && (verdict === 'exact' || verdict === 'unverified')) faults.push(`wrong, with ${what}`);
          // Without the database, nothing may confirm a backup. A restored member's database has no checksum.
          const isProvable = history.origin ? hasDatabase && base !== undefined : hasDatabase || base === undefined;
          if (traits.isOrdinary && isProvable && verdict !== 'exact') faults.push(`not exact, with ${what}`);
          if (traits.isOrdinary && doubts.startsWith('entry '))
            faults.push(`an ordinary entry is doubted, with ${what}`);
          const kind = `${traits.isOrdinary ? 'ordinary' : 'awkward'}, ${verdict}, ${isEqual ? 'right' : 'wrong'}`;
          counts[kind] = (counts[kind] ?? 0) + 1;
        }
      }
      expect(faults, history.steps.join(', ')).toEqual([]);
    },
  );
});
