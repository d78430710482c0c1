import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '../../../support/bytes.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { KeyStore, unavailable } from '../../../support/fakes/key-store.ts';

const put = { type: 0 as const, kv: { key: utf8('w1'), value: utf8('z y'), mod_revision: 7n } };

function useFakeTimeouts(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
}

/** Never answers, and lets a second pass. */
const stall = () => new Promise<never>(() => queueMicrotask(() => vi.advanceTimersByTime(1000)));

async function* silent() {
  yield await stall();
}

describe('watch --until', () => {
  const header = { revision: 9n };

  it.each([
    ['exists', [put.kv]],
    ['delete', []],
  ])('watch --until=%s exits at once if the condition already holds', async (until, kvs) => {
    const client = fakeClient({ kv: { range: { header, kvs } } });
    expect(await runCli(['watch', 'a', '--until', until], client)).toMatchObject({ code: 0, out: '', err: '' });
    client.verify();
  });

  it.each([
    ['still finds no key', { header }, 1, 'Error: there is no such key after 1s\n'],
    ['finds the key', { header, kvs: [put.kv] }, 0, ''],
    ['fails', unavailable(), 1, 'Error: the cluster has not answered after 1s\n'],
  ])('after --timeout, a silent watch ends by a last read that %s', async (_, last, code, err) => {
    useFakeTimeouts();
    const answers = [{ header }, last];
    const client = fakeClient({ kv: { range: () => answers.shift()! }, watch: { watch: stream(silent()) } });
    expect(await runCli(['watch', 'a', '--until=exists', '--timeout=1s'], client)).toMatchObject({ code, err });
  });

  it.each([
    [[], { code: 0, out: 'DELETE\na\n\n' }],
    [['--prefix'], { code: 0, out: '', err: '' }],
    [
      ['--prefix', '--', 'job'],
      { code: 1, err: expect.stringContaining('Error: --until=delete is reached, but not all events') },
    ],
  ])('after --timeout, a silent watch %j succeeds unless its command has missed events', async (flags, result) => {
    useFakeTimeouts();
    const answers = [{ header, kvs: [put.kv] }, { header }];
    const client = fakeClient({ kv: { range: () => answers.shift()! }, watch: { watch: stream(silent()) } });
    expect(await runCli(['watch', 'a', '--until=delete', '--timeout=1s', ...flags], client)).toMatchObject(result);
  });

  it.each(['0', '1ms'])(
    'with --debounce=%s, --timeout fails if it has ended a command, although the key is gone',
    async (ms) => {
      useFakeTimeouts();
      const store = new KeyStore({ a: '1' });
      store.onIdle = [
        () => store.put({ a: '2' }),
        () => new Promise(() => void vi.advanceTimersByTimeAsync(10)) as never,
      ];
      const run = await runCli(
        ['watch', 'a', '--until=delete', `--debounce=${ms}`, '--timeout=1s', '--', 'job'],
        store.client,
        {
          async runChild() {
            store.del('a');
            await vi.advanceTimersByTimeAsync(2000);
            return { code: 0 };
          },
        },
      );
      expect(run).toMatchObject({ code: 1, err: expect.stringContaining('not all events were handled') });
    },
  );

  it('with --initial, a last read that finds a key is no success while the keys have not been printed', async () => {
    useFakeTimeouts();
    const client = fakeClient({
      kv: { range: ({ limit }) => (limit === 1n ? { header, kvs: [put.kv] } : stall()) },
      watch: { watch: stream(silent()) },
    });
    const run = await runCli(['watch', 'a', '--prefix', '--initial', '--until=exists', '--timeout=1s'], client);
    expect(run).toMatchObject({ code: 1, err: 'Error: not all keys have arrived after 1s\n' });
  });

  it.each([
    ['ends a command that runs during the wait', ['--until=delete', '--initial'], true, 1],
    ['does not limit the command that the wait was for', ['--until=exists'], false, 0],
  ])('--timeout %s', async (_title, flags, isEnded, code) => {
    useFakeTimeouts();
    const ends: unknown[] = [];
    const run = await runCli(['watch', 'a', ...flags, '--timeout=1s', '--', 'job'], new KeyStore({ a: '1' }).client, {
      async runChild(_, { signal }) {
        await vi.advanceTimersByTimeAsync(2000);
        ends.push(signal?.aborted);
        return { code: 0 };
      },
    });
    expect([run.code, ends]).toEqual([code, [isEnded]]);
  });

  it.each(['2s', '1000h0m0s'])(
    'watch --until fails after --timeout=%s without a server, and not earlier',
    async (timeout) => {
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 0 });
      onTestFinished(() => void vi.useRealTimers());
      const neverConnects = () => new Promise<never>(() => queueMicrotask(() => vi.runAllTimers()));
      const run = await runCli(['watch', 'a', '--until=exists', `--timeout=${timeout}`], neverConnects);
      expect(run).toMatchObject({ code: 1, err: `Error: the cluster has not answered after ${timeout}\n` });
      expect(Date.now()).toBe(timeout === '2s' ? 2000 : 3_600_000_000);
    },
  );

  it.each([
    '--timeout=1s',
    '--until=exists -i',
    '--until=exists --rev=2',
    '--until=exists --timeout=-1s',
    '--debounce=-1s -- true',
  ])('watch refuses %s', async (flags) => {
    expect(await runCli(['watch', 'a', ...flags.split(' ')], undefined)).toMatchObject({ code: 128 });
  });

  it('watch --until accepts only exists, delete and change', async () => {
    expect(await runCli(['watch', 'a', '--until=gone'], undefined)).toMatchObject({
      code: 4,
      err: 'Error: --until must be exists, delete or change, not "gone"\n',
    });
  });
});
