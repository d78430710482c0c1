import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Spool } from '../../../../src/base/files/spool.ts';
import { withSpooledOutput } from '../../../../src/cli/io/spooled-output.ts';
import { eachKey, readPages } from '../../../../src/client/pages/pages.ts';
import { readAhead } from '../../../../src/client/pages/read-ahead.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { bytes, KeyStore, memorySpool, text } from '../../../support/fakes/key-store.ts';
import { until } from '../../../support/until.ts';
import { MadeUpMachine, MIB, useUpMemory } from '../../../support/fakes/temporary-space.ts';

const storeOf = (length: number): KeyStore =>
  new KeyStore(Object.fromEntries(Array.from({ length }, (_, n) => [`k${1000 + n}`, 'v'])));

describe('a spool', () => {
  it.each([
    ['nothing', 2],
    ['open', 0],
    ['write', 1],
  ])('spooled output keeps its order and leaves no file if %s fails', (failing, writes) => {
    const { space, disk: files } = new MadeUpMachine();
    files.fault = (operation) => (operation === failing ? 'ENOSPC' : undefined);
    const spool = new Spool({ space, memoryBytes: 3 });
    for (const chunk of ['ab', 'cd', 'e', 'fg']) spool.push(bytes(chunk));
    expect(spool.shift()).toEqual(bytes('ab'));
    spool.push(bytes('hi'));
    expect(Array.from({ length: spool.length }, (_, index) => text(spool.read(index)))).toEqual([
      'cd',
      'e',
      'fg',
      'hi',
    ]);
    expect(files.calls.filter((call) => call.startsWith('write'))).toHaveLength(writes);
    files.fault = () => undefined;
    expect(files.list('/tmp')).toEqual([]);
  });
});

describe('a slow reader', () => {
  it.each(['get k --prefix', 'export', 'ls'])(
    'a slow reader of stdout does not delay the requests of %s',
    async (line) => {
      const store = storeOf(1100);
      const { out } = await runCli(line.split(' '), store.client);
      const requests = store.client.calls.length;
      const [io, reader] = [fakeIo(), fakeIo()];
      const writeAsync = async (chunk: Uint8Array): Promise<void> => {
        await until(async () => store.client.calls.length === 2 * requests);
        reader.stdout.write(chunk);
      };
      const { code } = await runCli(line.split(' '), store.client, {
        io: { ...io, stdout: { ...io.stdout, writeAsync } },
      });
      expect([code, reader.out()]).toEqual([0, out]);
    },
  );

  it('without room on the disk or in memory, a command waits for its reader, and loses no output', async () => {
    useUpMemory();
    const taken = { bytes: 0, mostBehind: 0 };
    const writeAsync = async ({ length }: Uint8Array) => void (taken.bytes += await nextTurn(length));
    const io = { env: { TMPDIR: '/dev/null/missing' }, stdout: { ...fakeIo().stdout, writeAsync } };
    const page = new Uint8Array(MIB);
    await withSpooledOutput(io, async (out) => {
      for (let pages = 1; pages <= 30; pages++) {
        out.write(page);
        taken.mostBehind = Math.max(taken.mostBehind, pages * MIB - taken.bytes);
        await out.ready();
      }
    });
    expect(taken.bytes).toBe(30 * MIB);
    expect(taken.mostBehind).toBeLessThan(12 * MIB);
  });

  it('a slow reader gets all pages even if the revision is compacted meanwhile', async () => {
    const store = storeOf(700);
    const { pages } = await readPages(store.client.kv.packedRange, { key: bytes('k'), range_end: bytes('l') });
    const found: string[] = [];
    for await (const { key } of eachKey(readAhead(pages, memorySpool(500)))) {
      if (found.push(text(key)) > 1) continue;
      await new Promise((resolve) => setImmediate(resolve));
      store.compact();
    }
    expect(found).toEqual(Object.keys(store.keys()));
  });

  it('a command fails if the last write of its spooled output fails', async () => {
    const stdout = { ...fakeIo().stdout, writeAsync: () => Promise.reject(new Error('EIO')) };
    await expect(withSpooledOutput({ env: {}, stdout }, async (out) => out.write('x'))).rejects.toThrow('EIO');
  });
});
