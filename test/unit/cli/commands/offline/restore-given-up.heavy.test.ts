/** `snapshot restore --replace` warns about data that only the old member had, and about nothing else. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { Log, put, WAL } from '../../../offline/rescue/fixture.ts';
import { History } from '../../../offline/snapshot/history.ts';
import { databaseOf, useScratch, withDigest } from './scratch.ts';

const scratch = useScratch();
let count = 0;

const KEYS = Array.from({ length: 300 }, (_, at) => `key-${at}-`);

/** Each key is written in a revision of its own. The records of `lost` keys are missing, as after a salvage. */
function historyOf(lost: readonly string[] = [], keys = KEYS): History {
  const history = new History();
  for (const key of keys) {
    if (lost.includes(key)) history.revision++;
    else history.commit([[key, 'v'.repeat(100)]]);
  }
  return history;
}

function changed(change: (history: History) => void): History {
  const history = historyOf();
  change(history);
  return history;
}

function restore(database: Uint8Array, dataDir: string, name = 'm') {
  const file = scratch.put(`${count++}.db`, withDigest(database));
  return runOffline('etcdutl', ['snapshot', 'restore', file, `--as=${name}`, `--data-dir=${dataDir}`, '--replace']);
}

/** Restores a snapshot over a member that has the given database, and returns the warnings. */
async function warningsOf(old: Uint8Array | undefined, snapshot: History): Promise<string> {
  const dataDir = scratch.path(`member-${count++}`);
  await restore(databaseOf(historyOf()), dataDir);
  if (old !== undefined) writeFileSync(join(dataDir, 'member/snap/db'), old);
  const { code, out, err } = await restore(databaseOf(snapshot), dataDir);
  expect(code, err).toBe(0);
  if (err !== '') expect(err).toContain(`kept in "${/the old data is in (.*)/.exec(out)?.[1]}"`);
  return err;
}

function withoutPage(database: Uint8Array, text: string): Buffer {
  const bytes = Buffer.from(database);
  const start = Math.floor(bytes.indexOf(text) / 4096) * 4096;
  return bytes.fill(0, start, start + 4096);
}

it('a restore warns if the old member had a later revision, and names the kept directory', async () => {
  const old = databaseOf(changed((history) => history.commit([['later', 'v']])));
  expect(await warningsOf(old, historyOf())).toMatch(/^Warning: .*newer data.*revision 302.*revision 301/);
});

it('a restore warns about keys that the snapshot lacks at the same revision', async () => {
  const snapshot = historyOf(['key-150-', 'key-151-']);
  snapshot.compact(160n);
  expect(await warningsOf(databaseOf(historyOf()), snapshot)).toContain(': 2, such as "key-150-"');
});

it('a restore finds a single missing key in a history that is too long to compare record by record', async () => {
  const keys = Array.from({ length: 10_400 }, (_, at) => `key-${at}-`);
  const warnings = await warningsOf(databaseOf(historyOf([], keys)), historyOf(['key-10333-'], keys));
  expect(warnings).toContain(': 1, such as "key-10333-"');
});

it('a restore warns if the snapshot has the same revision, but comes from another cluster', async () => {
  expect(await warningsOf(databaseOf(historyOf()), historyOf([], KEYS.with(7, 'other')))).toContain('"key-7-"');
});

it('a restore compares the keys that lie behind a damaged page of the old database', async () => {
  const old = withoutPage(databaseOf(historyOf()), 'key-50-');
  expect(await warningsOf(old, historyOf(['key-100-']))).toContain(': 1, such as "key-100-"');
});

it('a restore finds later revisions in an old database whose last page is damaged', async () => {
  const old = withoutPage(databaseOf(historyOf()), 'key-299-');
  expect(await warningsOf(old, historyOf([], KEYS.slice(0, 100)))).toContain('newer data');
});

const rewritten = (history: History): void => {
  history.commit([['key-1-', 'new']]);
  history.commit([['key-2-', undefined]]);
  history.commit([['last', 'v']]);
};
const compacted = (history: History): void => {
  rewritten(history);
  history.compact(history.revision);
};

it.each<[string, () => Uint8Array | undefined, () => History]>([
  ['has the same data', () => databaseOf(historyOf()), historyOf],
  ['was restored from the same snapshot', () => undefined, historyOf],
  ['is behind', () => databaseOf(historyOf()), () => changed(rewritten)],
  ['is behind a compaction of the snapshot', () => databaseOf(historyOf()), () => changed(compacted)],
  ['has only more history', () => databaseOf(changed(rewritten)), () => changed(compacted)],
  ['has less history', () => databaseOf(changed(compacted)), () => changed(rewritten)],
  ['has a damaged page', () => withoutPage(databaseOf(historyOf()), 'key-50-'), historyOf],
  ['has no readable database', () => Buffer.alloc(20_000, 7), historyOf],
])('a restore does not warn if the old member %s', async (_, old, snapshot) => {
  expect(await warningsOf(old(), snapshot())).toBe('');
});

it.each([
  [[put('only in the log')], /^Warning: .*probably had newer data.*entry 3/],
  [[], /^$/],
])('a restore warns about writes that only the old log has: %#', async (later, warning) => {
  const dataDir = scratch.path(`member-${count++}`);
  const log = new Log().add(put('a')).commit();
  const database = await log.database();
  for (const name of ['wal', 'snap']) mkdirSync(join(dataDir, 'member', name), { recursive: true });
  writeFileSync(join(dataDir, 'member/snap/db'), database);
  writeFileSync(
    join(dataDir, 'member/wal', basename(WAL)),
    log
      .add(...later)
      .commit()
      .bytes(),
  );
  expect(await restore(database, dataDir, 'm1')).toMatchObject({ code: 0, err: expect.stringMatching(warning) });
});
