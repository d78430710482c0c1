/** Keys that fill 60% of the quota are deleted by mistake. Their only copy is the history. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../../src/protocol/wire/index.ts';
import { runCli } from '../../../support/cli.ts';
import { printedCommands, runPrinted } from '../../../support/printed-commands.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { until } from '../../../support/until.ts';
import { connect, members } from './servers.ts';

const KEY_COUNT = 40;
const VALUE_BYTES = 60_000;
const all = { key: Buffer.from('/app/'), range_end: Buffer.from('/app0') };

async function fill({ kv, maintenance }: Client): Promise<void> {
  for (let at = 0; at < KEY_COUNT; at += 10) {
    const put = (index: number) => ({ key: Buffer.from(`/app/${at + index}`), value: Buffer.alloc(VALUE_BYTES) });
    await kv.txn({ success: Array.from({ length: 10 }, (_, index) => ({ request_put: put(index) })) });
  }
  await until(async () => (await maintenance.status()).dbSize > KEY_COUNT * VALUE_BYTES);
}

describe.each(members)('a rollback that does not fit on %s', (_name, start) => {
  async function accident(laterKey = '/app/0') {
    const server = await start(4_000_000);
    const client = await connect(server);
    const cwd = temporaryFolder('undo-');
    onTestFinished(() => (client.close(), server.stop()));
    await fill(client);
    const { header } = await client.kv.deleteRange(all);
    await client.kv.put({ key: Buffer.from(laterKey), value: Buffer.from('later') });
    const argv = [
      'rollback',
      `--undo-rev=${header!.revision}`,
      '--skip-conflicts',
      '--yes',
      '--endpoints',
      server.endpoint,
    ];
    const expectAdviceWorks = async (hints: string): Promise<void> => {
      const steps = printedCommands(hints).at(-1)!;
      const { code, err } = await runPrinted(`${steps} --yes`, { cwd, timeoutMs: 60_000 });
      expect(code, `${steps}\n${err}`).toBe(0);
      const { kvs } = await client.kv.range(all);
      expect(kvs.map(({ value }) => value.length)).toEqual([5, ...Array(KEY_COUNT - 1).fill(VALUE_BYTES)]);
    };
    return { client, argv, expectAdviceWorks, cwd, deletedAt: header!.revision };
  }

  it('a rollback that would exceed the quota is refused without raising an alarm, and the suggested commands restore the keys', async () => {
    const { client, argv, expectAdviceWorks } = await accident();
    const { code, err } = await runCli(argv, openClient);
    expect([code, err]).toEqual([1, expect.stringContaining('no space for the rollback: nothing was changed')]);
    expect((await client.maintenance.alarm({})).alarms).toEqual([]);
    await expectAdviceWorks(err);
  });

  /** Runs the suggested command without --yes, so that it only saves its file. */
  async function saveOnly(hints: string, cwd: string): Promise<{ command: string; file: string }> {
    const command = printedCommands(hints).at(-1)!;
    expect(await runPrinted(command, { cwd })).toMatchObject({
      code: 1,
      err: expect.stringContaining('not confirmed'),
    });
    return { command, file: join(cwd, readdirSync(cwd)[0]!) };
  }

  it('after a first run has compacted the history, a second run finishes from the saved file and keeps it', async () => {
    const { client, argv, expectAdviceWorks, cwd, deletedAt } = await accident();
    const { err } = await runCli(argv, openClient);
    const { file } = await saveOnly(err, cwd);
    expect((await client.kv.range({ ...all, revision: deletedAt - 1n, count_only: true })).count).toBe(
      BigInt(KEY_COUNT),
    );
    const saved = readFileSync(file);
    await client.kv.compact({ revision: deletedAt + 1n, physical: true });
    await expectAdviceWorks(err);
    expect(readFileSync(file).equals(saved)).toBe(true);
  });

  it('rollback --free-space keeps the history that is newer than the saved file', async () => {
    const { client, argv, expectAdviceWorks, cwd } = await accident();
    const { err } = await runCli(argv, openClient);
    await saveOnly(err, cwd);
    const key = Buffer.from('/other');
    const { header } = await client.kv.put({ key, value: Buffer.from('unsaved') });
    await client.kv.deleteRange({ key });
    await expectAdviceWorks(err);
    expect((await client.kv.range({ key, revision: header!.revision })).count).toBe(1n);
  });

  it.each<[string, (file: string) => unknown, string]>([
    ['is damaged', (file) => writeFileSync(file, readFileSync(file).fill(1, 20_000, 20_100)), 'not a sound snapshot'],
    ['is no snapshot', (file) => writeFileSync(file, 'notes'), 'not a sound snapshot'],
    [
      'comes from another cluster',
      async (file) => {
        const other = await accident('/elsewhere');
        await runCli(['snapshot', 'save', file, ...other.argv.slice(-2)], openClient);
      },
      'is not a snapshot of this cluster',
    ],
  ])('rollback removes no history if the file of --save-first %s', async (_title, spoil, message) => {
    const { client, argv, cwd, deletedAt } = await accident();
    const { command, file } = await saveOnly((await runCli(argv, openClient)).err, cwd);
    await spoil(file);
    expect(await runPrinted(`${command} --yes`, { cwd })).toMatchObject({
      code: 1,
      err: expect.stringContaining(message),
    });
    expect((await client.kv.range({ ...all, revision: deletedAt - 1n, count_only: true })).count).toBe(
      BigInt(KEY_COUNT),
    );
  });

  it.each([
    ['without --save-first', [], 0, '--save-first=history-'],
    ['if the keys would not fit afterwards either', ['--save-first=h.db'], 800_000, 'would not free enough space'],
  ])('rollback --free-space removes no history %s', async (_title, flags, otherBytes, message) => {
    const { client, argv, cwd, deletedAt } = await accident();
    // etcd checks its quota against the size of the last commit, so quick writes can exceed the quota.
    const put = (name: string) => client.kv.put({ key: Buffer.from(name), value: Buffer.alloc(otherBytes) });
    await Promise.allSettled(['/more/a', '/more/b'].map(put));
    const line = ['etcdctl', ...argv, '--free-space', ...flags].join(' ');
    expect(await runPrinted(line, { cwd })).toMatchObject({ code: 1, err: expect.stringContaining(message) });
    expect((await client.kv.range({ ...all, revision: deletedAt - 1n, count_only: true })).count).toBe(
      BigInt(KEY_COUNT),
    );
  });

  it('the commands that rollback suggests also restore the keys if the cluster already has a NOSPACE alarm', async () => {
    const { client, argv, expectAdviceWorks } = await accident();
    const memberID = (await client.maintenance.status()).header!.member_id;
    await client.maintenance.alarm({ action: AlarmRequest_AlarmAction.ACTIVATE, memberID, alarm: AlarmType.NOSPACE });
    await expectAdviceWorks((await runCli(argv, openClient)).err);
  });
});
