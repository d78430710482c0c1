/** With `--save-first`, `del` and `rollback` remove only what their snapshot has. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Client, type ClientConfig, openClient } from '../../../../src/client/index.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../../src/protocol/wire/index.ts';
import { runCli } from '../../../support/cli.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { until } from '../../../support/until.ts';
import { connect, members } from './servers.ts';

describe.each(members)('--save-first on %s', (_name, start) => {
  async function setUp() {
    const server = await start(2_000_000);
    const client = await connect(server);
    const directory = temporaryFolder('save-first-');
    onTestFinished(() => (client.close(), server.stop()));
    const file = join(directory, 'before.db');
    const put = (key: string, value: string) => client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
    await put('/app/a', 'precious');
    const connection = [`--endpoints=${server.endpoint}`, '--command-timeout=30s'];
    return {
      file,
      put,
      fill: () =>
        until(() =>
          put('/filler', 'x'.repeat(300_000)).then(
            () => false,
            () => true,
          ),
        ),
      save: () => runCli(['snapshot', 'save', file, ...connection], openClient),
      del: (open: (config: ClientConfig) => Promise<Client> = openClient) =>
        runCli(['del', '/app/', '--prefix', `--save-first=${file}`, ...connection], open),
      rollback: (flags: readonly string[], open: (config: ClientConfig) => Promise<Client> = openClient) =>
        runCli(['rollback', '/app/', '--prefix', `--save-first=${file}`, '--yes', ...flags, ...connection], open),
      client,
      count: async () => (await client.kv.range({ key: Buffer.from('/app/'), range_end: Buffer.from('/app0') })).count,
    };
  }

  it('del saves the keys before it deletes them, and a second run keeps the file', async () => {
    const { file, del, count } = await setUp();
    expect(await del()).toMatchObject({ code: 0, out: '1\n' });
    expect(await del()).toMatchObject({ code: 0, out: '0\n' });
    expect([await count(), readFileSync(file).includes('precious')]).toEqual([0n, true]);
  });

  it('del deletes nothing if the existing file lacks the present value of a key', async () => {
    const { put, save, del, count } = await setUp();
    await save();
    await put('/app/b', 'unsaved');
    expect(await del()).toMatchObject({ code: 1, err: expect.stringContaining('/app/b was written after') });
    expect(await count()).toBe(2n);
  });

  it.each([
    ['just before the deletion', false],
    ['just before the database becomes full', true],
  ])('del deletes nothing if another client writes a key %s', async (_, becomesFull) => {
    const { put, fill, del, count } = await setUp();
    const result = await del(async (config) => {
      const client = await openClient(config);
      const txn: Client['kv']['txn'] = async (...args) => {
        await put('/app/b', 'unsaved');
        if (becomesFull) await fill();
        return client.kv.txn(...args);
      };
      return { ...client, kv: { ...client.kv, txn } };
    });
    expect(result).toMatchObject({ code: 1, err: expect.stringMatching(/nothing was (deleted|changed)/) });
    expect(await count()).toBe(2n);
  });

  it.each([
    ['replace', '/app/a', []],
    ['delete', '/app/b', []],
    ['delete', '/app/b', ['--dry-run']],
  ])('rollback refuses an existing file that lacks a value which it would %s (%s %s)', async (_, key, flags) => {
    const { put, save, rollback, client } = await setUp();
    await save();
    await put(key, 'unsaved');
    const result = await rollback(['--to-rev=2', ...flags]);
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining(`${key} was written after the snapshot`) });
    expect(String((await client.kv.range({ key: Buffer.from(key) })).kvs[0]?.value)).toBe('unsaved');
  });

  it('rollback continues from an existing file if only the keys that are already rolled back are newer', async () => {
    const { put, save, rollback, count } = await setUp();
    await put('/app/a', 'mistake');
    await put('/app/b', 'mistake');
    await save();
    await put('/app/a', 'precious');
    expect([(await rollback(['--to-rev=2'])).code, await count()]).toEqual([0, 1n]);
  });

  it('rollback --skip-conflicts continues from an existing file beside a key that keeps changing', async () => {
    const { put, save, rollback, count } = await setUp();
    await put('/app/b', 'mistake');
    await save();
    await put('/app/busy', 'unsaved');
    const result = await rollback(['--to-rev=2', '--skip-conflicts']);
    expect(result).toMatchObject({ code: 0, out: expect.stringContaining('! /app/busy: skipped') });
    expect(result.err).toContain('Warning: keys that were written after the existing snapshot are skipped');
    expect(await count()).toBe(2n);
  });

  it.each([
    ['skips', ['--skip-conflicts'], { out: expect.stringContaining('! /app/busy: skipped') }, 2n],
    ['reverts, with a warning,', [], { err: expect.stringMatching(/Warning: the snapshot lacks .* \/app\/busy/) }, 1n],
  ])('rollback %s a key that is written while it saves its file (%s)', async (_, flags, output, left) => {
    const { file, put, rollback, count } = await setUp();
    await put('/app/b', 'mistake');
    let isWritten = false;
    const result = await rollback(['--to-rev=2', ...flags], async (config) => {
      const client = await openClient(config);
      const range: Client['kv']['range'] = async (...args) => {
        if (!isWritten && (isWritten = existsSync(file))) await put('/app/busy', 'unsaved');
        return client.kv.range(...args);
      };
      return { ...client, kv: { ...client.kv, range } };
    });
    expect(result).toMatchObject({ code: 0, ...output });
    expect(await count()).toBe(left);
  });

  it.each([[['--free-space']], [['--free-space', '--dry-run']], [['--dry-run']]])(
    'if only a NOSPACE alarm is left, rollback %s keeps the history',
    async (flags) => {
      const { put, rollback, client, count } = await setUp();
      const { header } = await put('/app/a', 'mistake');
      const alarm = { action: AlarmRequest_AlarmAction.ACTIVATE, alarm: AlarmType.NOSPACE };
      await client.maintenance.alarm({ ...alarm, memberID: header!.member_id });
      const { code, err } = await rollback(['--to-rev=2', ...flags]);
      expect([code, err]).toEqual([flags.includes('--free-space') ? 0 : 1, expect.not.stringContaining('compact')]);
      expect([await count(), (await client.kv.range({ key: Buffer.from('/app/a'), revision: 2n })).count]).toEqual([
        1n,
        1n,
      ]);
    },
  );

  it('del saves and deletes in a database that is full', async () => {
    const { fill, del, count } = await setUp();
    await fill();
    expect(await del()).toMatchObject({ code: 0, out: '1\n' });
    expect(await count()).toBe(0n);
  });
});
