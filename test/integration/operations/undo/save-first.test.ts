/** `del --save-first` deletes only what its snapshot has. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Client, type ClientConfig, openClient } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { until } from '../../../support/until.ts';
import { connect, members } from './servers.ts';

describe.each(members)('del --save-first on %s', (_name, start) => {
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

  it('del saves and deletes in a database that is full', async () => {
    const { fill, del, count } = await setUp();
    await fill();
    expect(await del()).toMatchObject({ code: 0, out: '1\n' });
    expect(await count()).toBe(0n);
  });
});
