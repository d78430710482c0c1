/** Counts known writes with `top --by=writes`, in a cluster and in its snapshot. The tests build on each other. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { runPatiently } from '../../support/cli.ts';
import { fakeIo, type FakeIoOptions } from '../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { until } from '../../support/until.ts';
import { wordsOf } from '../../support/words.ts';
import { describeTogether } from './harness/scenario.ts';

const directory = temporaryFolder('writes-');

const objectOf = (manager: string, second: number, size: number): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Thing',
    metadata: { managedFields: [{ manager, time: `2026-01-01T00:00:0${second}Z`, fieldsV1: { 'f:size': {} } }] },
    size,
  });

const countsOf = (out: string): string[] =>
  out
    .split('\n')
    .slice(0, -1)
    .map((line) => line.replace(/ [\d.]+ k?B,/, ''));

describeTogether('top --by=writes', {}, (scene) => {
  const run = (line: string, options?: Parameters<typeof runPatiently>[2]) =>
    runPatiently([...wordsOf(line), `--endpoints=${scene.cluster.endpoints.join()}`], openClient, options);
  const file = (): string => join(directory, `${scene.backend.series}.db`);
  const revision = async (): Promise<number> => JSON.parse((await run('get none -w json')).out).header.revision;

  /** Returns the output for the cluster, after checking that the output for the last snapshot is the same. */
  async function top(flags: string, options?: FakeIoOptions): Promise<string> {
    const live = await run(`top ${flags}`, options);
    const stored = await runPatiently(['top', ...wordsOf(flags), `--snapshot=${file()}`], undefined, options);
    expect([live.code, stored.code, stored.out]).toEqual([0, 0, live.out]);
    return live.out;
  }

  it('counts puts, deletions and unchanged puts by manager and prefix', async () => {
    const client = await scene.client();
    for (let n = 0; n < 7; n++) await client.put('/registry/configmaps/shop/one', objectOf('looper', n, 1));
    for (let n = 0; n < 6; n++) await client.put(`/registry/configmaps/dev/${n % 2}`, objectOf('syncer', 0, n));
    for (let n = 0; n < 4; n++) {
      await client.put('/registry/pods/shop/job', objectOf('churner', 0, 1));
      if (n < 3) await client.del('/registry/pods/shop/job');
    }
    for (const size of [9000, 9000]) await client.put('/app/big', 'x'.repeat(size));
    await run(`snapshot save ${file()}`);
    expect(countsOf(await top('--by=writes'))).toEqual([
      '7 puts, 0 deletes, 6 unchanged, looper, /registry/configmaps/shop/',
      '6 puts, 0 deletes, 0 unchanged, syncer, /registry/configmaps/dev/',
      '4 puts, 0 deletes, 0 unchanged, churner, /registry/pods/shop/',
      '0 puts, 3 deletes, 0 unchanged, (unknown), /registry/pods/shop/',
      '2 puts, 0 deletes, 1 unchanged, (unknown), /app/',
    ]);
  });

  it.each([
    [
      '--group-by=kind --limit=2',
      ['13 puts, 0 deletes, 6 unchanged, configmaps', '4 puts, 3 deletes, 0 unchanged, pods'],
    ],
    ['--group-by=namespace --limit=1', ['11 puts, 3 deletes, 6 unchanged, shop']],
    ['--group-by=prefix --depth=1 --limit=1', ['17 puts, 3 deletes, 6 unchanged, /registry/']],
    ['/registry/pods/shop/j --group-by=prefix', ['4 puts, 3 deletes, 0 unchanged, /registry/pods/shop/j']],
    ['--by=written-bytes --group-by=key --limit=1', ['2 puts, 0 deletes, 1 unchanged, /app/big']],
    ['--kind=cm --namespace=shop --group-by=manager', ['7 puts, 0 deletes, 6 unchanged, looper']],
    ['--rev=7 --namespace=shop --kind=cm --group-by=manager', ['2 puts, 0 deletes, 2 unchanged, looper']],
  ])('top %s prints the expected counts', async (flags, lines) => {
    expect(countsOf(await top(flags))).toEqual(lines);
  });

  it('JSON has the bytes of keys and values, and null for an unknown manager', async () => {
    expect(JSON.parse(await top('/app/ --by=writes -w json'))).toEqual([
      { manager: null, prefix: '/app/', writes: 2, puts: 2, deletes: 0, bytes: 18_016, unchanged: 1 },
    ]);
  });

  it('a terminal shows the total and explains unknown managers, but has no such column without Kubernetes', async () => {
    expect(await top('/registry/pods/ --by=writes', { tty: true })).toBe(
      `PUTS  DELETES   SIZE  UNCHANGED  MANAGER    PREFIX
   4        0  696 B          0  churner    /registry/pods/shop/
   0        3   69 B          0  (unknown)  /registry/pods/shop/
total in revisions 1 to 23: puts 4, deletes 3, 765 B
(unknown): Kubernetes records no manager for deletions and for some puts.
`,
    );
    expect(await top('/app/ --by=writes', { tty: true })).toMatch(/^PUTS +DELETES +SIZE +UNCHANGED +PREFIX\n/);
  });

  it('du and the other rankings take --namespace and --kind, and warn of a kind that no key has', async () => {
    expect(await top('--by=versions --namespace=dev')).toBe(
      '3, /registry/configmaps/dev/0\n3, /registry/configmaps/dev/1\n',
    );
    expect(await top('--kind=pods')).toMatch(/^\d+ B, \/registry\/pods\/shop\/job\n$/);
    expect((await run('du --kind=cm')).out).toMatch(
      /^.*, 2, \/registry\/configmaps\/dev\/\n.*, 1, .*shop\/\n.*, 3, total\n$/,
    );
    for (const flags of ['--namespace=shop --by=kind', '--namespace=shop --by=kind --history']) {
      const { out } = await run(`du ${flags}`);
      expect(out).toMatch(/^.*, 1, .*configmaps\n.*, 1, .*pods\n.*, 2, .*total\n$/);
      expect((await run(`snapshot du ${file()} ${flags}`)).out).toBe(out);
    }
    expect((await run('du --kind=pdos')).err).toBe('Warning: found no objects of the kind pdos\n');
    expect((await run('top --by=writes --kind=pdos')).err).toBe('Warning: found no changes of the kind pdos\n');
  });

  it('after a compaction, only later writes are counted, and a compacted --rev gets a warning', async () => {
    await run('compaction 22 --physical');
    await run(`snapshot save ${file()}`);
    expect(countsOf(await top('--group-by=key'))).toEqual(['1 puts, 0 deletes, 1 unchanged, /app/big']);
    for (const source of ['--limit=9', `--snapshot=${file()}`])
      expect((await run(`top --rev=5 ${source}`)).err).toBe(
        'Warning: not counted because of a compaction: revisions 5 to 22\n',
      );
  });

  it('--for counts no earlier write, and ends by itself', async () => {
    expect(await run('top --for=10ms -w json')).toMatchObject({ code: 0, out: '[]\n', err: '' });
  });

  it('an interrupted --for has counted every write, or names the revisions that a compaction took first', async () => {
    const client = await scene.client();
    const io = fakeIo({ tty: true });
    const counting = run('top --for=1h --group-by=key -w json', { io });
    await until(() => io.err().includes('counting writes'));
    for (let n = 0; n < 5; n++) await client.put('/new/early', `${n}`);
    await run(`compaction ${await revision()}`);
    for (let n = 0; n < 3; n++) await client.put('/new/late', `${n}`);
    io.interrupt('SIGINT');
    const { code, out, err } = await counting;
    const puts = Object.fromEntries(JSON.parse(out).map((row: { key: string; puts: number }) => [row.key, row.puts]));
    const [, first, last = first] = /because of a compaction: revisions? (\d+)(?: to (\d+))?/.exec(err) ?? [];
    const missed = first === undefined ? 0 : Number(last) - Number(first) + 1;
    // A key has no row if the compaction took all its writes.
    expect({ code, '/new/early': 0, ...puts }).toEqual({ code: 130, '/new/early': 5 - missed, '/new/late': 3 });
  });
});
