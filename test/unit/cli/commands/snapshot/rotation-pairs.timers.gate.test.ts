/** What `snapshot save --dir` removes with each pair of its --keep flags, and with each ending of a backup's name. */
import { globSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { keepFlags } from '../../../../../src/cli/commands/snapshot/keep-flags.ts';
import { flagName } from '../../../../../src/cli/flags/index.ts';
import { ClientError } from '../../../../../src/client/index.ts';
import { newKey } from '../../../../support/age.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, stream } from '../../../../support/fakes/fake-client.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { snapshotAfter } from '../../../operations/backup/bench.ts';

const snapshot = snapshotAfter('a=1');
const identity = join(temporaryFolder('key-'), 'key.txt');
beforeAll(async () => writeFileSync(identity, (await newKey()).text, { mode: 0o600 }));

let directory: string;
beforeEach(() => {
  directory = temporaryFolder('pairs-');
  vi.useFakeTimers({ toFake: ['Date'] });
});
afterEach(() => void vi.useRealTimers());

const run = (words: readonly string[], client?: Parameters<typeof runCli>[1]) =>
  runCli(['snapshot', ...words], client, { env: { ETCDCTL_IDENTITY: identity } });

/** Saves a backup at a time in UTC, and returns its name. Without a quorum, the backup is unconfirmed. */
async function save(time: string, flags: readonly string[] = [], hasQuorum = true): Promise<string> {
  vi.setSystemTime(`${time}Z`);
  const header = { cluster_id: 0xabcn, revision: 2n };
  const client = fakeClient({
    kv: { range: hasQuorum ? { header } : new ClientError('rpc', 'context deadline exceeded') },
    cluster: { memberList: {} },
    maintenance: {
      status: { header, leader: 1n, version: '3.6.0', dbSize: 4096n },
      snapshot: () => stream([{ blob: snapshot }]),
    },
  });
  const { code, out, err } = await run(['save', `--dir=${directory}`, ...flags], () => client);
  expect(code, err).toBe(hasQuorum ? 0 : 1);
  return basename(out.trim());
}

const present = (): string[] => globSync('etcd-*', { cwd: directory }).toSorted();

describe('the --keep flags', () => {
  const FRIDAY_NOON = '2026-12-18T12:00';
  /** The earlier backups, of which the flags keep different ones. */
  const EARLIER = ['10-30T12:00', '11-30T12:00', '12-13T06:00', '12-13T12:00', '12-17T06:00', '12-17T12:00'];
  const TODAY = ['12-18T06:00', '12-18T09:00', '12-18T11:00'];
  const RULES: Record<keyof typeof keepFlags, readonly [value: string, kept: readonly string[]]> = {
    keepLast: ['2', ['12-18T11:00']],
    keepWithin: ['4h', ['12-18T09:00', '12-18T11:00']],
    keepDaily: ['2', ['12-17T12:00']],
    keepWeekly: ['2', ['12-13T12:00']],
    keepMonthly: ['2', ['11-30T12:00']],
  };
  const rules = Object.entries(RULES).map(([key, [value, kept]]) => ({ flag: `--${flagName(key)}`, value, kept }));
  const cases = rules.flatMap((one, at) => [
    ...rules.slice(at).map((other) => ({
      flags: [...new Set([one, other])].map(({ flag, value }) => `${flag}=${value}`),
      kept: [...one.kept, ...other.kept],
    })),
    // A count of 0 is no rule.
    ...rules
      .filter((other) => other !== one && other.flag !== '--keep-within')
      .map((other) => ({ flags: [`${one.flag}=${one.value}`, `${other.flag}=0`], kept: one.kept })),
  ]);
  const all = [...EARLIER, ...TODAY];
  const nameAt = (time: string): string => `etcd-abc-2026${time.replaceAll(/[-:]/g, '')}00Z-r2.db`;

  it.each([
    ...cases,
    { flags: [], kept: all },
    { flags: ['--keep-last=0', '--keep-daily=0'], kept: all },
    { flags: ['--keep-last=4', '--keep-within=4h'], kept: TODAY },
  ])('$flags keep each backup that one of them keeps, and remove the others', async ({ flags, kept }) => {
    for (const time of all) writeFileSync(join(directory, nameAt(time)), snapshot);
    const newest = await save(FRIDAY_NOON, flags);
    expect(present()).toEqual([...new Set(kept.map(nameAt)), newest].toSorted());
  });
});

const FORMS = [
  { ending: '.db', flags: ['--encrypt=false'] },
  { ending: '.managed.db.gz', flags: ['--compress', '--encrypt=false'] },
  { ending: '.sealed.db.gz.age', flags: ['--encrypt'] },
];

describe.each(FORMS)('a backup whose name ends in $ending', ({ ending, flags }) => {
  it.each(FORMS)('is removed in its turn by a backup that ends in $ending', async (next) => {
    const names = [await save('2026-12-18T01:00', flags), await save('2026-12-18T02:00', flags)];
    expect(names[0]).toBe(`etcd-abc-20261218T010000Z-r2${ending}`);
    const newest = await save('2026-12-18T03:00', [...next.flags, '--keep-last=2']);
    expect(present()).toEqual([names[1], newest]);
  });

  it.each(FORMS)('is not pushed out by unconfirmed backups that end in $ending', async (next) => {
    const confirmed = await save('2026-12-18T01:00', flags);
    await save('2026-12-18T02:00', [...next.flags, '--keep-last=1'], false);
    const unconfirmed = await save('2026-12-18T03:00', [...next.flags, '--keep-last=1'], false);
    expect(unconfirmed).toBe(`etcd-abc-20261218T030000Z-r2-unconfirmed${next.ending}`);
    const newest = await save('2026-12-18T04:00', [...flags, '--keep-last=2']);
    expect(present()).toEqual([confirmed, unconfirmed, newest]);
  });

  it.each([
    [true, 0],
    [false, 1],
  ])('if it is confirmed: %s, lets `snapshot verify --max-age` exit with %i', async (isConfirmed, code) => {
    await save('2026-12-18T01:00', flags);
    await save('2026-12-18T11:00', flags, isConfirmed);
    const { code: actual, out, err } = await run(['verify', directory, '--max-age=2h']);
    expect(actual, out + err).toBe(code);
  });

  it('is neither removed nor counted if it is damaged', async () => {
    const [intact, damaged] = [await save('2026-12-18T01:00', flags), await save('2026-12-18T02:00', flags)];
    writeFileSync(join(directory, damaged), readFileSync(join(directory, damaged)).subarray(0, -40));
    await save('2026-12-18T03:00', flags);
    const newest = await save('2026-12-18T04:00', [...flags, '--keep-last=3']);
    expect(present()).toEqual(expect.arrayContaining([intact, damaged, newest]));
  });

  it.each(['.gz', '.age', '.gz.age', '.zst', '.keep'])(
    'is never removed after the user has added %s',
    async (added) => {
      const name = await save('2026-12-18T01:00', flags);
      renameSync(join(directory, name), join(directory, name + added));
      const newest = await save('2026-12-18T02:00', [...flags, '--keep-last=1']);
      expect(present()).toEqual([name + added, newest]);
    },
  );
});
