import { describe, expect, it } from 'vitest';
import { readText } from '../../../../src/base/files/text-files.ts';
import { onRelease } from '../../../../src/base/index.ts';
import { openSource, type SourceOptions } from '../../../../src/offline/snapshot/index.ts';
import { databaseBytes, withDigest } from './sample-snapshot.ts';
import { MadeUpMachine } from '../../../support/fakes/temporary-space.ts';

const database = databaseBytes();

/** Creates files in memory, and records the locks that are requested. */
function setUp() {
  const machine = new MadeUpMachine();
  const files = machine.disk;
  files.put('/data/member/snap/db', database);
  files.put('/db', database);
  files.put('/snap.db', withDigest(database));
  const locked: string[] = [];
  const lock: SourceOptions['lock'] = async (path, timeoutMs) => {
    locked.push(`${path} ${timeoutMs}`);
    return { held: true, ...onRelease(() => void locked.push(`${path} released`)) };
  };
  return {
    files,
    machine,
    locked,
    options: { files, lock, lockTimeoutMs: 7, temporarySpace: machine.space },
  };
}

describe('a database to read', () => {
  it.each([
    ['/data', '/data/member/snap/db'],
    ['/db', '/db'],
  ])('opening %s reads the database %s, which stays locked until it is released', async (given, path) => {
    const { options, locked } = setUp();
    const source = await openSource(given, options);
    expect(source.path).toBe(path);
    expect(locked).toEqual([`${path} 7`]);
    source.release();
    expect(locked).toEqual([`${path} 7`, `${path} released`]);
  });

  it('a snapshot with a digest is opened without a lock, because no member uses it', async () => {
    const { options, locked } = setUp();
    (await openSource('/snap.db', options)).release();
    expect(locked).toEqual([]);
  });

  it.each([
    ['/nofile', 'stat /nofile: no such file or directory'],
    ['/tmp', 'stat /tmp/member/snap/db: no such file or directory'],
  ])('opening %s fails because there is no database', async (given, message) => {
    await expect(openSource(given, setUp().options)).rejects.toThrow(message);
  });
});

async function* chunks(...parts: (string | Error)[]): AsyncGenerator<Uint8Array> {
  for (const part of parts) {
    if (part instanceof Error) throw part;
    yield Buffer.from(part);
  }
}

describe('a database from a stream', () => {
  it('a streamed database is unlinked before its first write, and can be read until it is released', async () => {
    const { files, options } = setUp();
    const source = await openSource(chunks('ab', '', 'cde'), options);
    const operations = files.calls.map((call) => call.split(' ')[0]);
    expect(operations.slice(operations.indexOf('open'), operations.indexOf('write'))).toContain('remove');
    expect(files.list('/tmp')).toEqual([]);
    expect(readText(source.files, source.path)).toBe('abcde');
    expect(source.files.stat(source.path)).toMatchObject({ kind: 'file', size: 5 });
    source.release();
    source.release();
    expect(files.calls.filter((call) => call.startsWith('close'))).toHaveLength(1);
    expect(source.files.stat(source.path)).toBeUndefined();
  });

  it('a streamed database stays private and is removed at the end if an open file cannot be unlinked', async () => {
    const { files, options } = setUp();
    files.fault = (operation) => (operation === 'remove' ? 'EBUSY' : undefined);
    const source = await openSource(chunks('ab', 'cde'), options);
    const path = `/tmp/${files.list('/tmp')[0]}`;
    expect([files.bytes(path).length, readText(source.files, source.path)]).toEqual([5, 'abcde']);
    expect(files.stat(path)?.mode).toBe(0o600);
    files.fault = () => undefined;
    source.release();
    expect(files.list('/tmp')).toEqual([]);
  });

  it('opening a streamed database fails if the stream breaks', async () => {
    const { files, options } = setUp();
    await expect(openSource(chunks('ab', new Error('broken')), options)).rejects.toThrow('broken');
    expect(files.list('/tmp')).toEqual([]);
  });

  it('a streamed database stays in memory on a full disk, unless the memory is full too', async () => {
    const { files, machine, options } = setUp();
    files.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
    const source = await openSource(chunks('ab'), options);
    expect(readText(source.files, source.path)).toBe('ab');
    machine.memory.freeBytes = -1;
    await expect(openSource(chunks('ab'), options)).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(files.list('/tmp')).toEqual([]);
  });

  it('an abort signal stops the reading of a streamed database, even while no data arrives', async () => {
    const { files, options } = setUp();
    const controller = new AbortController();
    let ended = false;
    const silent: AsyncIterable<Uint8Array> = {
      [Symbol.asyncIterator]: () => ({
        next: () => new Promise(() => setImmediate(() => controller.abort(new Error('interrupted')))),
        return: async () => {
          ended = true;
          return { done: true, value: undefined };
        },
      }),
    };
    await expect(openSource(silent, { ...options, signal: controller.signal })).rejects.toThrow('interrupted');
    expect(ended).toBe(true);
    expect(files.list('/tmp')).toEqual([]);
  });

  it('a streamed database is not read at all if the signal is already aborted', async () => {
    const { files, options } = setUp();
    const signal = AbortSignal.abort(new Error('interrupted'));
    await expect(openSource(chunks('ab'), { ...options, signal })).rejects.toThrow('interrupted');
    expect(files.list('/tmp')).toEqual([]);
  });
});
