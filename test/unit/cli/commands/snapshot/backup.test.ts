import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, stream } from '../../../../support/fakes/fake-client.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { snapshotAfter } from '../../../operations/backup/bench.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryFolder('backup-');
});

describe('snapshot save --dir', () => {
  const damaged = { blob: Buffer.alloc(4096 + 32, 'x'), remaining_bytes: 0n };
  it.each([
    ['damaged', [damaged], 'Error: '],
    ['cut short', [{ blob: Buffer.alloc(4096) }, new Error('connection lost')], 'Error: connection lost\n'],
  ])(
    'snapshot save --dir discards a snapshot that is %s, and removes no older snapshot',
    async (_title, items, message) => {
      const old = 'etcd-abc-19700101T000000Z-r1.db';
      writeFileSync(join(directory, old), Buffer.alloc(512 + 32));
      const client = fakeClient({
        kv: { range: {} },
        maintenance: { status: { header: { cluster_id: 0xabcn }, dbSize: 4096n }, snapshot: stream(items) },
      });
      const run = await runCli(['snapshot', 'save', `--dir=${directory}`, '--keep-last=1'], client);
      expect(run).toMatchObject({ code: 5, out: '', err: expect.stringContaining(message) });
      expect(readdirSync(directory)).toEqual([old]);
    },
  );

  const memberWith = (status: object, range: object = new ClientError('rpc', 'context deadline exceeded')) =>
    fakeClient({
      kv: { range },
      cluster: { memberList: {} },
      maintenance: {
        status: { leader: 1n, version: '3.6.0', ...status },
        snapshot: () => stream([{ blob: snapshotAfter('a=1') }]),
      },
    });

  it('snapshot save --dir at a member without a quorum keeps the file, prints its path, and fails', async () => {
    const { code, out, err } = await runCli(['snapshot', 'save', `--dir=${directory}`], memberWith({}));
    expect(readdirSync(directory).map((name) => `${join(directory, name)}\n`)).toEqual([out]);
    expect([code, err]).toEqual([1, expect.stringContaining('was kept, but it may lack committed writes')]);
  });

  it('snapshot save FILE succeeds at a member without a quorum', async () => {
    expect(await runCli(['snapshot', 'save', join(directory, 'now.db')], memberWith({}))).toMatchObject({ code: 0 });
  });

  it.each([
    [1n, 0],
    [0n, 1],
  ])('snapshot save --dir at a learner whose leader is %i exits with %i', async (leader, code) => {
    const learner = memberWith({ isLearner: true, leader });
    expect(await runCli(['snapshot', 'save', `--dir=${directory}`], learner)).toMatchObject({ code });
  });

  it('snapshot save --dir contacts no server if the directory is missing', async () => {
    const missing = join(directory, 'not-mounted');
    const run = await runCli(['snapshot', 'save', `--dir=${missing}`], undefined);
    expect(run).toMatchObject({
      code: 5,
      err: expect.stringContaining(`there is no directory ${missing}: nothing was saved`),
    });
  });

  it('snapshot save --dir saves nothing if the disk would be too full', async () => {
    const client = fakeClient({ maintenance: { status: { dbSize: 4096n } } });
    const run = await runCli(['snapshot', 'save', `--dir=${directory}`, '--min-free=999999999999x'], client);
    expect(run.code).toBe(128);
    const full = await runCli(
      ['snapshot', 'save', `--dir=${directory}`, '--min-free=2x'],
      fakeClient({
        kv: { range: {} },
        maintenance: { status: { dbSize: 2n ** 60n } },
      }),
    );
    expect(full).toMatchObject({ code: 5, err: expect.stringContaining('has too little space: nothing was saved') });
    expect(readdirSync(directory)).toEqual([]);
  });

  it.each([
    [['--skip-existing', '--dir=b'], '--skip-existing needs a filename'],
    [['--skip-existing', '-'], '--skip-existing needs a filename'],
    [['--keep-last=1', 'file'], 'the --keep flags need --dir'],
    [['--dir=/tmp', 'file'], 'snapshot save takes either a filename or --dir'],
    [['--dir='], 'empty string is passed to --dir option'],
    [['--dir=/tmp', '--min-free=much'], 'invalid --min-free "much": give a number such as 2x'],
  ])('snapshot save refuses %j', async (argv, message) => {
    const run = await runCli(['snapshot', 'save', ...argv], undefined);
    expect(run).toMatchObject({ code: 128, err: `Error: ${message}\n` });
  });
});
