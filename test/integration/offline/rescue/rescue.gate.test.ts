import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inspectDataDirs, listEntries } from '../../../../src/offline/rescue/index.ts';
import { textOf } from '../../../support/advice.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { byDepth, DEPTH, SEED } from '../../../support/depth.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { peakKib } from '../../../support/processes/peak-memory.mjs';
import { Random } from '../../../support/random.ts';
import {
  changeValue,
  damaged,
  DATABASE_DAMAGES,
  destroyFreelist,
  emptyRoot,
  firstInLog,
  LOG_DAMAGES,
  recordBefore,
} from './damage.ts';
import {
  FLAGS,
  FREE_LOG_BYTES,
  type History,
  restoreWithGo,
  statusWithGo,
  type Tree,
  WAL,
  writeHistory,
} from './history.ts';
import { judge, wrongKeys } from './judge.ts';
import { filesOf, noLock, salvaged } from './salvaged.ts';
import { followAdvice, serve, writeTree } from './served.ts';

const ROUNDS = byDepth({ full: 1, soak: 3 });
const TIMEOUT_MS = 300_000 * ROUNDS;
/** The memory limit for the whole test process, including its copies of the data directories. */
const MAX_MEMORY_KIB = 1024 * 1024;
const PAIRS = Object.entries(DATABASE_DAMAGES).flatMap((database) =>
  Object.entries(LOG_DAMAGES).map((log) => [...database, ...log] as const),
);

/** Except in a soak, the cases are divided among the releases. */
const RELEASES = [findRelease('3.3') ?? [], findReleases(process.env, ['3.4', '3.5', '3.6', '3.7'])].flat();

describeReleases(RELEASES, 'rescue of data written by etcd', (release) => {
  const isInShare = (i: number, every: number): boolean =>
    DEPTH === 'soak' || i % every === RELEASES.indexOf(release) % every;
  let plain: History;
  let restored: History;
  let kubernetes: History;
  let cluster: EtcdCluster;
  const treeWith = (history: History, database: keyof typeof DATABASE_DAMAGES, log: keyof typeof LOG_DAMAGES): Tree =>
    damaged(history, new Random(SEED), DATABASE_DAMAGES[database], LOG_DAMAGES[log]);

  beforeAll(async () => {
    cluster = await startCluster({ release, flags: FLAGS });
    await cluster.members[0]!.kill();
    [plain, restored, kubernetes] = await Promise.all([
      writeHistory(release, SEED, 'plain'),
      writeHistory(release, SEED + 1000, 'restored'),
      writeHistory(release, SEED + 2000, 'kubernetes'),
    ]);
  }, TIMEOUT_MS);
  afterAll(() => cluster.stop());

  it('salvage keeps its guarantees for every combination of database damage and WAL damage', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const failures: string[] = [];
    const counts: Record<string, number> = {};
    for (let i = 0; i < 3 * ROUNDS * PAIRS.length; i++) {
      const history = [plain, restored, kubernetes][i % 3]!;
      const [database, damageDatabase, log, damageLog] = PAIRS[Math.floor(i / 3) % PAIRS.length]!;
      if (!isInShare(i, log === 'none' && history !== plain ? 1 : 7)) continue;
      const tree = damaged(history, new Random(SEED * 100_000 + i), damageDatabase, damageLog);
      const [verdict, broken] = await judge(history, tree, database, log).catch(
        (error: Error) => ['crashed', [error.stack]] as const,
      );
      counts[verdict] = (counts[verdict] ?? 0) + 1;
      failures.push(...broken.map((what) => `case ${i}, ${history.kind}, database: ${database}, log: ${log}: ${what}`));
    }
    if (DEPTH === 'soak') console.log(release.version, counts, `${peakKib()} KiB`);
    expect(failures).toEqual([]);
    // A damaged size or count must not decide how much is allocated.
    expect(peakKib()).toBeLessThan(MAX_MEMORY_KIB);
  });

  it('salvage reports a key as doubtful if its value in the database differs from its first write in the WAL', async () => {
    const { key, value } = firstInLog(kubernetes);
    const tree = damaged(kubernetes, new Random(SEED), (bytes) => changeValue(bytes, value, 0), LOG_DAMAGES.none);
    const { doubts } = await salvaged(filesOf(tree));
    expect(doubts).toMatchObject([{ kind: 'value', keys: [Buffer.from(key, 'base64')] }]);
  });

  it('salvage reports an intact snapshot as exact, and recovers all keys from a snapshot with a destroyed freelist but reports that result as doubtful', async () => {
    const files = filesOf(new Map([['s.db', plain.snapshot]]));
    expect(await salvaged(files, { source: '/data/s.db' })).toMatchObject({ verdict: 'exact', model: plain.model });
    const broken = destroyFreelist(Buffer.from(files.bytes('/out.db')), new Random(SEED), plain)!;
    const result = await salvaged(filesOf(new Map([['s.db', broken]])), { source: '/data/s.db' });
    expect(result).toMatchObject({ verdict: 'doubtful', doubts: [{ kind: 'digest' }], model: plain.model });
  });

  it('salvage replays the WAL on top of a backup, even if the cluster was restored from that backup', async () => {
    for (const [history, tree] of [
      [plain, treeWith(plain, 'missing', 'early sector')],
      [restored, treeWith(restored, 'cut', 'none')],
      [kubernetes, treeWith(kubernetes, 'none', 'none')],
    ] as const) {
      const result = await salvaged(filesOf(tree.set('old.db', history.backup)), { base: '/data/old.db' });
      expect(result).toMatchObject({ doubts: [], verdict: 'exact', members: 1 });
      expect(result.model).toEqual(history.model);
    }
  });

  it('salvage never gives a wrong result for a restored cluster, whenever its --base backup was taken', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const failures: string[] = [];
    const damages = ['none', 'missing', 'leaf page', 'cut', 'torn copy', 'reused root of the keys'] as const;
    for (const history of [restored, kubernetes]) {
      const bases = Object.entries({ ...history.others, origin: history.backup });
      for (const [i, [name, base]] of bases.entries()) {
        for (const database of damages.filter((damage, j) => damage === 'none' || isInShare(i + j, 3))) {
          const files = filesOf(treeWith(history, database, 'none').set('old.db', base));
          const result = await salvaged(files, { base: '/data/old.db' }).catch((error: unknown) => {
            expect(error).toMatchObject({ reason: 'other-history' });
          });
          const isEqual = isDeepStrictEqual(result?.model, history.model);
          const isRight = name === 'after' || name === 'origin';
          const isUsed = result?.database === '/data/old.db';
          const hasKeys = database !== 'missing' && database !== 'reused root of the keys';
          const broken = {
            refused: isRight && !result,
            // A restored log may repeat the values of an earlier backup, so only the database's keys can confirm the backup.
            'not exact': name === 'after' && hasKeys && result?.verdict !== 'exact',
            'not equal': name === 'after' && !isEqual,
            'called complete': result && result.verdict !== 'doubtful' && !isEqual,
            'unused in silence': result && !isUsed && !result.warnings.map(textOf).join().includes('old.db'),
            'lacks keys of the log':
              result && isRight && database !== 'missing' && wrongKeys(history, result.model).length > 0,
          };
          for (const what of Object.keys(broken))
            if (broken[what as keyof typeof broken]) failures.push(`${history.kind}, ${name}, ${database}: ${what}`);
        }
      }
    }
    expect(failures).toEqual([]);
  });

  it('salvage refuses the backup of another cluster that has the same IDs', async () => {
    for (const tree of [
      treeWith(plain, 'missing', 'none').set('old.db', restored.backup),
      treeWith(restored, 'none', 'none').set('old.db', plain.backup),
    ]) {
      await expect(salvaged(filesOf(tree), { base: '/data/old.db' })).rejects.toMatchObject({
        reason: 'other-history',
      });
    }
  });

  it('salvage --to-rev recovers the state before an accidental deletion, even if that revision has been compacted', async () => {
    for (const { tree, backup, beforeAccident, kind } of [plain, restored, kubernetes]) {
      const isRestored = kind !== 'plain';
      const files = filesOf(new Map(tree).set('old.db', backup));
      const toRevision = beforeAccident.revision;
      if (isRestored) await expect(salvaged(files, { toRevision })).rejects.toThrow('is compacted');
      const result = await salvaged(files, { toRevision, base: isRestored ? '/data/old.db' : undefined });
      expect([result.doubts, result.verdict, result.model]).toEqual([[], 'exact', beforeAccident]);
    }
  });

  it('etcdutl wal lists the log without passwords', async () => {
    const contents: object[] = [];
    await listEntries({ files: filesOf(plain.tree), lock: noLock }, { dataDir: '/data' }, ({ kind, content }) => {
      if (kind.startsWith('auth')) contents.push(content);
    });
    expect(JSON.stringify(contents)).toMatch(/"alice".*"\*\*\*"/);
    expect(JSON.stringify(contents)).not.toMatch(/rootpw|alicepw|JDJh|\$2a/);
  });

  it.each([
    ['missing', 'none'],
    ['both meta pages', 'missing'],
    ['branch pages', 'early sector'],
    ['leaf page', 'cut'],
  ] as const)(
    'etcd restores and serves the salvaged snapshot (database damage: %s, log damage: %s)',
    async (database, log) => {
      const files = filesOf(treeWith(plain, database, log));
      const { model } = await salvaged(files);
      const path = join(cluster.directory, 'salvaged.db');
      writeFileSync(path, files.bytes('/out.db'));
      restoreWithGo(cluster, path);
      expect(await serve(cluster, plain)).toEqual(model);
    },
  );

  it('etcd works again after the user runs the commands that inspect suggests', { timeout: TIMEOUT_MS }, async () => {
    const cases = [
      [kubernetes, 'reused root of the keys', 'none'],
      [restored, 'missing', 'none'],
      [plain, 'both meta pages', 'missing'],
      [kubernetes, 'changed values', 'none'],
      [plain, 'stale', 'none'],
      [restored, 'branch pages', 'bit'],
      [kubernetes, 'none', 'early sector'],
      [kubernetes, 'cut', 'cut'],
      [plain, 'missing', 'early sector'],
    ] as const;
    for (const [history, database, log] of cases.filter((_, i) => isInShare(i, 3))) {
      writeTree(cluster, treeWith(history, database, log));
      const commands = await followAdvice(cluster, history);
      const model = await serve(cluster, history);
      expect(model, `${database}/${log}: ${commands.join('; ')}`).toBeDefined();
      if (log === 'none') expect(wrongKeys(history, model!), commands.join('; ')).toEqual([]);
    }
  });

  it('inspect predicts whether etcd starts', { timeout: TIMEOUT_MS }, async () => {
    const single = PAIRS.filter(([database, , log]) => database === 'none' || log === 'none');
    const rounds = Array.from({ length: ROUNDS }, () => single).flat();
    const cases = rounds.flatMap(([database, one, log, other], i): [string, Tree, History?][] =>
      [plain, kubernetes]
        .filter(
          (history) =>
            (history === plain && /none|meta|stale/.test(database) && log === 'none') ||
            isInShare(i + Number(history === plain), 4),
        )
        .map((history) => [`${database}/${log}`, damaged(history, new Random(SEED * 100 + i), one, other), history]),
    );
    const snaps = [...plain.tree.keys()].filter((name) => name.endsWith('.snap'));
    cases.push(
      ['restored', restored.tree, restored],
      ['empty root page', damaged(kubernetes, new Random(SEED), emptyRoot, LOG_DAMAGES.none), kubernetes],
      ['broken .snap', new Map(plain.tree).set(snaps.at(-1)!, Buffer.from('broken'))],
      ['no .snap', new Map([...plain.tree].filter(([name]) => !snaps.includes(name)))],
    );
    // After a power failure: the length of the last record is on the disk, its content is not.
    const torn = Buffer.from(plain.tree.get(WAL)!);
    torn.writeUInt32LE(2048, torn.length - FREE_LOG_BYTES);
    cases.push(['torn write', new Map(plain.tree).set(WAL, torn)]);
    const shortened = Buffer.from(plain.tree.get(WAL)!);
    const last = recordBefore(shortened, shortened.length - FREE_LOG_BYTES);
    shortened.writeUInt32LE(shortened.readUInt32LE(last) - 1, last);
    cases.push(['shortened hard state', new Map(plain.tree).set(WAL, shortened)]);
    const intact = new Map([plain, kubernetes].map((history) => [history, statusWithGo(cluster, history.tree)]));
    expect([...intact.values()]).not.toContain('');
    const outcomes: string[] = [];
    const counts: Record<string, number> = {};
    for (const [name, tree, history = plain] of cases) {
      const { members } = await inspectDataDirs({ files: filesOf(tree), lock: noLock }, [{ dataDir: '/data' }], 0);
      const { starts, findings } = members[0]!;
      writeTree(cluster, tree);
      const model = await serve(cluster, history, { mayBeStuck: starts !== 'yes' });
      const found = !model ? 'no' : isDeepStrictEqual(model, history.model) ? 'yes' : 'wrong data';
      // The verdict does not cover damage that the log does not reveal.
      const isHidden =
        found === 'wrong data' &&
        history.kind !== 'plain' &&
        wrongKeys(history, model!).length === 0 &&
        !name.includes('torn');
      // etcd may start with a page or an element out of bounds. The harm comes later, as when bbolt allocates that page.
      const isLatent = /^(torn copy|bit)/.test(name) && findings.some(({ message }) => /(of|its) bounds/.test(message));
      // The model has only the current keys, but a flipped bit may hit an old revision. Go's hash covers all records.
      const isBeyondModel = name.startsWith('bit') && statusWithGo(cluster, tree) !== intact.get(history);
      const allowed = {
        no: ['no', 'unsafe'],
        yes: isLatent ? ['unsafe'] : isBeyondModel ? ['yes', 'unsafe'] : ['yes'],
        'wrong data': isHidden ? ['yes', 'unsafe'] : ['unsafe'],
      }[found];
      expect
        .soft(allowed, `${history.kind} ${name}: ${found}; ${findings.map(({ message }) => message).join('; ')}`)
        .toContain(starts);
      counts[`${starts}, found: ${found}`] = (counts[`${starts}, found: ${found}`] ?? 0) + 1;
      outcomes.push(`${name}: ${starts}`);
    }
    if (DEPTH === 'soak') console.log(release.version, counts);
    expect(outcomes).toEqual(
      expect.arrayContaining([
        'none/none: yes',
        'restored: yes',
        'torn write: yes',
        `shortened hard state: ${release.series === '3.7' ? 'no' : 'yes'}`,
        'both meta pages/none: no',
        'stale/none: no',
      ]),
    );
  });
});
