/**
 * Compares our etcdutl with the recorded results of Go's etcdutl 3.7, on files that etcd 3.7 wrote. If Go's tool is
 * installed, it must give these results too. With REWRITE_RECORDINGS=1, its results replace the recordings.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { findReleases } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { run } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { databaseText } from './database-text.ts';
import { createMissingFiles, filesBelow, unpackFiles } from './files-of-37.ts';
import { databaseOf, migrateByOurs, migrateByTheirs, type Migration, TARGETS } from './migrations.ts';
import { has, LOCKS } from '../../../support/system.ts';

const RESULTS = new URL('testdata/etcdutl-3.7.json', import.meta.url);
const [newest] = findReleases(process.env, ['3.7']);

interface Etcdutl {
  run(words: readonly string[]): Promise<{ code: number; out: string }>;
  migrate(dataDir: string, target: string, force: boolean): Promise<Migration>;
}

const ours: Etcdutl = {
  run: (words) => runOffline('etcdutl', words).then(({ code, out }) => ({ code, out })),
  migrate: migrateByOurs,
};

const theirs: Etcdutl = {
  async run(words) {
    const { exitCode, stdout } = await run({ argv: [newest!.etcdutl!, ...words] });
    return { code: exitCode, out: stdout.toString() };
  },
  migrate: (...args) => migrateByTheirs(newest!.etcdutl!, ...args),
};

/** The folder is a data directory, and also holds `snapshot.db`. */
type Trial = (tool: Etcdutl, folder: string) => Promise<object>;

const sha256 = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex');

const THREE_MEMBERS = [
  '--name=m2',
  '--initial-advertise-peer-urls=http://127.0.0.2:2380',
  '--initial-cluster=m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380',
  '--initial-cluster-token=restored',
];

/** Hash the database's buckets instead of its bytes, because two correct writers arrange the pages differently. */
const restoring =
  (flags: readonly string[]): Trial =>
  async (tool, folder) => {
    const dataDir = join(folder, 'restored');
    const words = ['snapshot', 'restore', join(folder, 'snapshot.db'), `--data-dir=${dataDir}`, ...flags];
    const answer = await tool.run(words);
    const files: Record<string, string> = {};
    for (const name of await filesBelow(dataDir)) {
      const path = join(dataDir, name);
      // Go writes several members into the .snap file in a random order.
      if (name.endsWith('.snap') && flags === THREE_MEMBERS) files[name] = `${(await readFile(path)).length} bytes`;
      else files[name] = sha256(path === databaseOf(dataDir) ? databaseText(path).join('\n') : await readFile(path));
    }
    return { ...answer, files };
  };

const migrating =
  (target: string, force: boolean): Trial =>
  async (tool, folder) => {
    const hashed = ({ database, ...rest }: Migration): object => ({ ...rest, database: sha256(database.join('\n')) });
    const there = hashed(await tool.migrate(folder, target, force));
    return { there, back: hashed(await tool.migrate(folder, '3.7', true)) };
  };

const reading =
  (line: string): Trial =>
  (tool, folder) =>
    tool.run([...line.split(' '), join(folder, 'snapshot.db')]);

const RESTORE_FLAGS = [[], ['--bump-revision=1000000', '--mark-compacted'], THREE_MEMBERS];

const READING_LINES = ['snapshot status', 'hashkv', 'hashkv --rev=200'].flatMap((command) =>
  ['simple', 'json', 'fields', 'table'].map((format) => `${command} -w ${format}`),
);

const trials: (readonly [name: string, trial: Trial])[] = [
  ...RESTORE_FLAGS.map((flags) => [['snapshot restore', ...flags].join(' '), restoring(flags)] as const),
  ...TARGETS.map(
    ([target, force]) => [`migrate to ${target}${force ? ' by force' : ''}`, migrating(target, force)] as const,
  ),
  ...READING_LINES.map((line) => [line, reading(line)] as const),
];

async function resultOf(trial: Trial, tool: Etcdutl): Promise<object> {
  const folder = temporaryFolder('recorded-');
  await unpackFiles(folder);
  return await trial(tool, folder);
}

let recorded: Record<string, object> = {};

beforeAll(async () => {
  if (process.env.REWRITE_RECORDINGS === '1') {
    if (newest === undefined) throw new Error('REWRITE_RECORDINGS=1 needs etcd 3.7 in ETCD_BIN_37');
    await createMissingFiles(newest);
    for (const [name, trial] of trials) recorded[name] = await resultOf(trial, theirs);
    writeFileSync(RESULTS, `${JSON.stringify(recorded, undefined, 2)}\n`);
  }
  recorded = JSON.parse(readFileSync(RESULTS, 'utf8'));
});

describe.each(trials)('%s', (name, trial) => {
  it("our etcdutl gives the recorded result of Go's etcdutl 3.7", async ({ skip }) => {
    skip(name.startsWith('migrate') && !has(LOCKS), `needs ${LOCKS}`);
    expect(await resultOf(trial, ours)).toEqual(recorded[name]);
  });

  it("Go's etcdutl 3.7 still gives the recorded result", async ({ skip }) => {
    skip(newest === undefined, 'needs etcdutl 3.7');
    expect(await resultOf(trial, theirs)).toEqual(recorded[name]);
  });
});
