import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { OperationError } from '../../../src/operations/index.ts';
import { inspectDataDirs, listEntries } from '../../../src/rescue/index.ts';
import { describeEtcd } from '../../support/describe-etcd.ts';
import { ROOT } from '../../support/etcd-auth.ts';
import { type EtcdCluster, startCluster } from '../../support/etcd-server.ts';
import { Gateway } from '../../support/gateway.ts';
import { peakKib } from '../../support/peak-memory.mjs';
import { Random } from '../../support/random.ts';
import { damaged, DATABASE_DAMAGES, destroyFreelist, LOG_DAMAGES, PAGE } from './damage.ts';
import {
  DB,
  FLAGS,
  FREE_LOG_BYTES,
  type History,
  readModel,
  restoreWithGo,
  type Tree,
  WAL,
  writeHistory,
} from './history.ts';
import { filesOf, noLock, readSnapshot, salvaged } from './salvaged.ts';

const SEED = Number(process.env.RESCUE_SEED ?? 1);
const ROUNDS = Number(process.env.RESCUE_ROUNDS ?? 1);
const TIMEOUT_MS = 300_000 * ROUNDS;
/** Of the whole test process, with its copies of the data directories. */
const MAX_MEMORY_KIB = 1024 * 1024;
const PAIRS = Object.entries(DATABASE_DAMAGES).flatMap((database) =>
  Object.entries(LOG_DAMAGES).map((log) => [...database, ...log] as const),
);

/** Returns the verdict, and the guarantees that the result breaks. */
async function judge(history: History, tree: Tree, database: string, log: string): Promise<[string, string[]]> {
  const result = await salvaged(filesOf(tree)).catch((error: unknown) => {
    if (error instanceof OperationError) return error;
    throw error;
  });
  const isLogWhole = log === 'none' && !history.isRestored;
  if (result instanceof OperationError) {
    const isJustified = !isLogWhole && (database === 'missing' || result.reason === 'auth');
    return [`refused (${result.reason})`, isJustified ? [] : [result.message]];
  }
  const { verdict, model, doubts } = result;
  const isEqual = isDeepStrictEqual(model, history.model) && result.isAuthEnabled;
  const original = history.tree.get(DB)!;
  const { pages } = readSnapshot(filesOf(history.tree), `/data/${DB}`);
  const lost = Object.keys(history.model.keys).filter((key) => {
    const [first, last] = pages.get(key)!;
    const span = [first * PAGE, (last + 1) * PAGE] as const;
    return (
      model.keys[key] !== history.model.keys[key] &&
      tree
        .get(DB)
        ?.subarray(...span)
        .equals(original.subarray(...span))
    );
  });
  const mayBeUndetectable = /bit|overflow|random/.test(database);
  const broken = {
    'called exact': verdict === 'exact' && !isEqual,
    'called complete': verdict === 'unverified' && !isEqual && !mayBeUndetectable,
    'differs from the model': (isLogWhole || /meta|none/.test(database)) && !isEqual,
    'not exact with a whole log': isLogWhole && verdict !== 'exact' && !database.startsWith('bit'),
    'doubts without damage': database === 'none' && log === 'none' && doubts.length > 0,
    'names nothing':
      !mayBeUndetectable &&
      !isDeepStrictEqual(model.keys, history.model.keys) &&
      !doubts.some(({ keys, revisions }) => keys ?? revisions),
    [`lost ${lost.length} intact records`]: lost.length > 0,
    'authentication off in silence': !result.isAuthEnabled && !result.warnings.join().includes('authentication is OFF'),
  };
  const kinds = doubts.map(({ kind }) => kind).join();
  return [
    `${verdict}, ${isEqual ? 'equal' : 'different'}`,
    Object.keys(broken).flatMap((name) => (broken[name] ? `${name} (${kinds})` : [])),
  ];
}

describeEtcd('rescue of data written by etcd', (release) => {
  let plain: History;
  let restored: History;
  let cluster: EtcdCluster;
  const treeWith = (history: History, database: keyof typeof DATABASE_DAMAGES, log: keyof typeof LOG_DAMAGES): Tree =>
    damaged(history, new Random(SEED), DATABASE_DAMAGES[database], LOG_DAMAGES[log]);

  beforeAll(async () => {
    cluster = await startCluster({ release, flags: FLAGS });
    await cluster.members[0]!.kill();
    [plain, restored] = await Promise.all([
      writeHistory(release, SEED, false),
      writeHistory(release, SEED + 1000, true),
    ]);
  }, TIMEOUT_MS);
  afterAll(() => cluster.stop());

  it('keeps its guarantees for pairs of database and log damage', { timeout: TIMEOUT_MS }, async () => {
    const failures: string[] = [];
    const counts: Record<string, number> = {};
    for (let i = 0; i < 2 * ROUNDS * PAIRS.length; i++) {
      if (!process.env.RESCUE_ROUNDS && i % 5 > 1) continue;
      const history = i % 2 === 0 ? plain : restored;
      const [database, damageDatabase, log, damageLog] = PAIRS[(i >> 1) % PAIRS.length]!;
      const tree = damaged(history, new Random(SEED * 100_000 + i), damageDatabase, damageLog);
      const [verdict, broken] = await judge(history, tree, database, log).catch(
        (error: Error) => ['crashed', [error.stack]] as const,
      );
      counts[verdict] = (counts[verdict] ?? 0) + 1;
      failures.push(...broken.map((what) => `case ${i}, database: ${database}, log: ${log}: ${what}`));
    }
    if (process.env.RESCUE_ROUNDS) console.log(release.version, counts, `${peakKib()} KiB`);
    expect(failures).toEqual([]);
    // A damaged size or count must not decide how much is allocated.
    expect(peakKib()).toBeLessThan(MAX_MEMORY_KIB);
  });

  it('calls a snapshot exact only if its digest matches, and needs no freelist', async () => {
    const files = filesOf(new Map([['s.db', plain.snapshot]]));
    expect(await salvaged(files, { source: '/data/s.db' })).toMatchObject({ verdict: 'exact', model: plain.model });
    const broken = destroyFreelist(Buffer.from(files.bytes('/out.db')), new Random(SEED), plain)!;
    const result = await salvaged(filesOf(new Map([['s.db', broken]])), { source: '/data/s.db' });
    expect(result).toMatchObject({ verdict: 'doubtful', doubts: [{ kind: 'digest' }], model: plain.model });
  });

  it('rolls a backup forward, also the one that the cluster was restored from', async () => {
    for (const [history, tree] of [
      [plain, treeWith(plain, 'missing', 'early sector')],
      [restored, treeWith(restored, 'cut', 'none')],
    ] as const) {
      const result = await salvaged(filesOf(tree.set('old.db', history.backup)), { base: '/data/old.db' });
      expect(result).toMatchObject({ doubts: [], verdict: 'exact', members: 1 });
      expect(result.model).toEqual(history.model);
    }
  });

  it('refuses the backup of another cluster with the same ids', async () => {
    for (const tree of [
      treeWith(plain, 'missing', 'none').set('old.db', restored.backup),
      treeWith(restored, 'none', 'none').set('old.db', plain.backup),
    ]) {
      await expect(salvaged(filesOf(tree), { base: '/data/old.db' })).rejects.toMatchObject({
        reason: 'other-history',
      });
    }
  });

  it('stops before a deletion that was compacted since', async () => {
    for (const { tree, backup, beforeAccident, isRestored } of [plain, restored]) {
      const files = filesOf(new Map(tree).set('old.db', backup));
      const toRevision = beforeAccident.revision;
      if (isRestored) await expect(salvaged(files, { toRevision })).rejects.toThrow('is compacted');
      const result = await salvaged(files, { toRevision, base: isRestored ? '/data/old.db' : undefined });
      expect([result.doubts, result.verdict, result.model]).toEqual([[], 'exact', beforeAccident]);
    }
  });

  it('lists the log without passwords', async () => {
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
  ] as const)('etcd restores and serves the result (database: %s, log: %s)', async (database, log) => {
    const files = filesOf(treeWith(plain, database, log));
    const { model } = await salvaged(files);
    const path = join(cluster.directory, 'salvaged.db');
    writeFileSync(path, files.bytes('/out.db'));
    restoreWithGo(cluster, path);
    cluster.members[0]!.start();
    // etcd 3.4 does not answer a request with a token from before the restore.
    const gateway = new Gateway(cluster.endpoints[0]!);
    try {
      await cluster.waitHealthy(0);
      await gateway.login(ROOT);
      expect(await readModel(gateway)).toEqual(model);
    } finally {
      gateway.close();
      await cluster.members[0]!.kill();
    }
  });

  it('inspect predicts whether etcd starts', { timeout: TIMEOUT_MS }, async () => {
    const member = cluster.members[0]!;
    const single = PAIRS.filter(([database, , log]) => database === 'none' || log === 'none');
    const cases = single.map(
      ([database, one, log, other], i) =>
        [`${database}/${log}`, damaged(plain, new Random(SEED * 100 + i), one, other)] as [string, Tree],
    );
    const snaps = [...plain.tree.keys()].filter((name) => name.endsWith('.snap'));
    cases.push(
      ['restored', restored.tree],
      ['broken .snap', new Map(plain.tree).set(snaps.at(-1)!, Buffer.from('broken'))],
      ['no .snap', new Map([...plain.tree].filter(([name]) => !snaps.includes(name)))],
    );
    // After a power failure: the length of the last record is on the disk, its content is not.
    const torn = Buffer.from(plain.tree.get(WAL)!);
    torn.writeUInt32LE(2048, torn.length - FREE_LOG_BYTES);
    cases.push(['torn write', new Map(plain.tree).set(WAL, torn)]);
    const outcomes: string[] = [];
    for (const [name, tree] of cases) {
      const { members } = await inspectDataDirs({ files: filesOf(tree), lock: noLock }, [{ dataDir: '/data' }], 0);
      const { starts, findings } = members[0]!;
      if (starts === 'unsafe') continue;
      rmSync(member.dataDirectory, { recursive: true, force: true });
      for (const [file, bytes] of tree) {
        mkdirSync(dirname(join(member.dataDirectory, file)), { recursive: true });
        writeFileSync(join(member.dataDirectory, file), bytes);
      }
      member.start();
      const started = await cluster.waitHealthy(0).then(
        () => 'yes',
        () => 'no',
      );
      await member.kill();
      expect.soft(starts, `${name}: ${findings[0]?.message}`).toBe(started);
      outcomes.push(`${name}: ${starts}`);
    }
    expect(outcomes).toEqual(
      expect.arrayContaining([
        'none/none: yes',
        'restored: yes',
        'torn write: yes',
        'both meta pages/none: no',
        'stale/none: no',
      ]),
    );
  });
});
