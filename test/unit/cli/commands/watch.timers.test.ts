import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../../src/base/index.ts';
import type { WatchUpdate } from '../../../../src/client/index.ts';
import { utf8 } from '../../../support/bytes.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';

const canceled: Partial<WatchUpdate> = {
  canceled: true,
  compactRevision: 5n,
  cancelReason: 'etcdserver: mvcc: required revision has been compacted',
};
const cancelLines =
  'watch was canceled (etcdserver: mvcc: required revision has been compacted)\nError: watch is canceled by the server\n';

const put = { type: 0 as const, kv: { key: utf8('w1'), value: utf8('z y'), mod_revision: 7n } };
const del = { type: 1 as const, kv: { key: utf8('w1'), value: utf8('') } };
const watching = (...updates: object[]) => fakeClient({ watch: { watch: stream(updates as never) } });

describe('watch: command line to request', () => {
  it.each([
    [['k'], {}, { key: utf8('k'), startRevision: 0n, prevKv: false, progressNotify: false }],
    [['k', 'm'], {}, { rangeEnd: utf8('m') }],
    [['a', 'b', 'c'], {}, { key: utf8('a') }],
    [['k', '--prefix'], {}, { rangeEnd: utf8('l') }],
    [['', '--prefix'], {}, { key: utf8('\0'), rangeEnd: utf8('\0') }],
    [['k', '--from-key'], {}, { key: utf8('k'), rangeEnd: utf8('\0') }],
    [['', '--from-key'], {}, { key: utf8('\0'), rangeEnd: utf8('\0') }],
    [
      ['k', '--rev=-3', '--prev-kv', '--progress-notify'],
      {},
      { startRevision: -3n, prevKv: true, progressNotify: true },
    ],
    [['--rev', '4'], { ETCDCTL_WATCH_KEY: 'e' }, { key: utf8('e'), startRevision: 4n }],
    [[], { ETCDCTL_WATCH_KEY: 'e', ETCDCTL_WATCH_RANGE_END: 'f' }, { key: utf8('e'), rangeEnd: utf8('f') }],
    [['--', 'true'], { ETCDCTL_WATCH_KEY: 'e' }, { key: utf8('e') }],
    [['k', '--', 'echo', 'k'], {}, { key: utf8('k') }],
  ])('watch %j with the variables %j sends the expected request', async (argv, env, spec) => {
    const client = watching(canceled);
    const run = await runCli(['watch', ...argv], client, { env: env });
    expect(run).toMatchObject({ code: 5, err: cancelLines });
    expect(client.requests('watch.watch')).toMatchObject([spec]);
  });

  it.each([
    [[], {}, 'bad number of arguments'],
    [['k', '--'], {}, 'bad number of arguments (found separator --, but no commands)'],
    [['k'], { ETCDCTL_WATCH_KEY: 'e' }, 'bad number of arguments (found conflicting environment key)'],
    [['k', '--', 'true'], { ETCDCTL_WATCH_KEY: 'e' }, 'bad number of arguments (found conflicting environment key)'],
    [['k', 'm', '--prefix'], {}, '`range_end` and `--prefix` are mutually exclusive'],
    [['k', 'm', '--from-key'], {}, '`range_end` and `--from-key` are mutually exclusive'],
    [['k', '--prefix', '--from-key'], {}, '`--prefix` and `--from-key` are mutually exclusive'],
    [['k'], { ETCDCTL_WATCH_RANGE_END: 'w9' }, 'ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END="w9"'],
  ])('watch refuses %j with the variables %j', async (argv, env, message) => {
    const run = await runCli(['watch', ...argv], undefined, { env: env });
    expect(run).toMatchObject({ code: 128, out: '', err: `Error: ${message}\n` });
  });
});

describe('watch: events', () => {
  it('watch prints events and progress notifications in order', async () => {
    const notice = { isProgressNotify: true, header: { revision: 119n } };
    const { out } = await runCli(['watch', 'w1'], watching({ events: [put, del] }, notice, canceled));
    expect(out).toBe('PUT\nw1\nz y\nDELETE\nw1\n\nprogress notify: 119\n');
  });

  it('watch runs its command for each event, with the event in the environment', async () => {
    const children: unknown[] = [];
    const { out, code } = await runCli(
      ['watch', 'w1', '--', 'cmd', '-x'],
      watching({ header: { revision: 7n }, events: [put, del] }, canceled),
      {
        runChild: async (command, { env }) => {
          children.push({ command, env });
          return { code: 0 };
        },
      },
    );
    expect({ out, code }).toEqual({ out: 'PUT\nw1\nz y\nDELETE\nw1\n\n', code: 5 });
    const event = { ETCD_WATCH_REVISION: '7', ETCD_WATCH_KEY: '"w1"' };
    expect(children).toEqual([
      { command: ['cmd', '-x'], env: { ...event, ETCD_WATCH_EVENT_TYPE: '"PUT"', ETCD_WATCH_VALUE: '"z y"' } },
      { command: ['cmd', '-x'], env: { ...event, ETCD_WATCH_EVENT_TYPE: '"DELETE"', ETCD_WATCH_VALUE: '""' } },
    ]);
  });

  it.each([
    [{ code: 3 }, 'exit status 3'],
    [{ code: -1, signal: 'killed' }, 'signal: killed'],
    [{ code: -1, startError: 'fork/exec /x: no such file or directory' }, 'fork/exec /x: no such file or directory'],
  ])('watch fails when its command ends with %j', async (exit, reason) => {
    const client = watching({ events: [put] }, { events: [put] });
    const run = await runCli(['watch', 'w1', '--', 'sh', '-c', 'exit 3'], client, { runChild: async () => exit });
    expect(run).toMatchObject({
      code: 1,
      out: 'PUT\nw1\nz y\n',
      err: `command ["sh" "-c" "exit 3"] error (${reason})\n`,
    });
  });
});

describe('watch -i', () => {
  const session = (stdin: string, client = fakeClient()) => runCli(['watch', '-i'], client, { stdin });

  it('watch -i exits at the end of its input, even if the last line has no line feed', async () => {
    for (const stdin of ['', 'progress']) {
      expect(await session(stdin)).toMatchObject({ code: 3, err: 'Error: error reading watch request line: EOF\n' });
    }
  });

  it('watch -i reports an invalid line, and continues', async () => {
    const { err } = await session('\nfoo\nwatch\nwatch w1 w2 --prefix\n');
    expect(err).toBe(
      'Invalid command:  (watch and progress supported)\n' +
        'Invalid command foo (only support watch)\n' +
        'Invalid command watch (command type or key is not provided)\n' +
        'Invalid command watch w1 w2 --prefix (`range_end` and `--prefix` are mutually exclusive)\n' +
        'Error: error reading watch request line: EOF\n',
    );
  });

  it.each([
    ['watch -- echo hi', {}, 3, 'Invalid command watch -- echo hi (bad number of arguments)\n'],
    ['watch --prefix', {}, 128, 'Error: bad number of arguments\n'],
    ['watch --', {}, 128, 'Error: bad number of arguments (found separator --, but no commands)\n'],
    [
      'watch b',
      { ETCDCTL_WATCH_KEY: 'a' },
      128,
      'Error: bad number of arguments (found conflicting environment key)\n',
    ],
  ])("watch -i handles a line without a key as Go's etcdctl does: %s", async (line, env, code, err) => {
    const run = await runCli(['watch', '-i'], fakeClient(), { stdin: `${line}\n`, env });
    expect(run.code).toBe(code);
    expect(run.err.startsWith(err)).toBe(true);
  });

  it('with ETCDCTL_WATCH_KEY set, watch -i reads "watch c -- echo hi" as a watch from that key to the range end c', async () => {
    const client = fakeClient({ watch: { watch: [stream([]), stream([])] } });
    const env = { ETCDCTL_WATCH_KEY: 'a' };
    await runCli(['watch', '-i'], client, { stdin: 'watch -- echo hi\nwatch c -- echo hi\n', env });
    expect(client.requests('watch.watch')).toMatchObject([{ key: utf8('a') }, { key: utf8('a'), rangeEnd: utf8('c') }]);
  });

  it('watch -i exits at a line with an unknown flag', async () => {
    expect(await session('watch k --bogus\n')).toMatchObject({ code: 128, err: 'Error: unknown flag: --bogus\n' });
  });

  it('watch -i accepts 10,000 watches, and refuses one more', async () => {
    const sessionOf = (count: number) =>
      session(
        'watch a\n'.repeat(count),
        fakeClient({ watch: { watch: Array.from({ length: count }, () => stream([])) } }),
      );
    expect((await sessionOf(10_000)).err).toBe('Error: error reading watch request line: EOF\n');
    expect((await sessionOf(10_001)).err).toBe('Error: the input has more than 10000 watch requests\n');
  });

  it('watch -i limits progress requests to 1,000 per second across all watches, and drops none', async () => {
    const client = fakeClient({ watch: { watch: Array.from({ length: 50 }, () => stream([])) } });
    const startMs = performance.now();
    await session('watch a\n'.repeat(50) + 'progress\n'.repeat(9), client);
    // A lower bound, which load cannot break: the last line is due after 400 ms, and may be 100 ms early.
    expect(performance.now() - startMs).toBeGreaterThan(290);
    expect(client.calls.filter(({ method }) => method === 'watch.requestProgress')).toHaveLength(9);
    expect(client.calls.filter(({ method }) => method === 'maintenance.status')).toHaveLength(1);
  });

  it('watch -i gives each line its own flags, and sends progress requests', async () => {
    const client = fakeClient({ watch: { watch: [stream([canceled as never]), stream([])] } });
    const io = fakeIo({ stdin: 'watch a --prefix --rev 3\nwatch b\nprogress\n' });
    await runCli(['watch', '-i'], client, { io });
    expect(client.requests('watch.watch')).toMatchObject([
      { key: utf8('a'), rangeEnd: utf8('b'), startRevision: 3n },
      { key: utf8('b'), startRevision: 0n },
    ]);
    expect(client.calls.findLast(({ method }) => method.startsWith('watch.'))?.method).toBe('watch.requestProgress');
  });
});

it('watch --initial notices a restore after which the same revision has another value', async () => {
  const store = new KeyStore({ a: 'before' });
  store.onIdle.push(() => (store.replace({ a: 'after' }), canceled));
  expect((await runCli(['watch', 'a', '--initial'], store.client)).out).toBe('PUT\na\nbefore\nPUT\na\nafter\n');
});

it('watch keeps receiving while its command runs', async () => {
  let received = 0;
  async function* updates() {
    for (; received < 50; received++) yield { events: [put] };
  }
  const seen: number[] = [];
  await runCli(['watch', 'w1', '--', 'job'], fakeClient({ watch: { watch: stream(updates()) } }), {
    async runChild() {
      await new Promise((resolve) => setImmediate(resolve));
      seen.push(received);
      return { code: 0 };
    },
  });
  expect(seen).toEqual(Array.from({ length: 50 }, () => 50));
});

describe('watch --debounce', () => {
  /** Sends a change at each time, with that time as its revision. Returns the start and the revision of each run. */
  async function runsFor(timesMs: readonly number[], { runMs = 0, code = 0, quietMs = 10_000 } = {}) {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 0 });
    const clock = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => Date.now());
    onTestFinished(() => clock.mockRestore());
    onTestFinished(() => void vi.useRealTimers());
    const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
    async function* changes() {
      queueMicrotask(() => void vi.runAllTimersAsync());
      for (const ms of timesMs) {
        await sleep(ms - Date.now());
        yield { header: { revision: BigInt(ms) }, events: [del, put] };
      }
      await sleep(quietMs);
    }
    const runs: string[] = [];
    const run = await runCli(
      ['watch', 'w1', '--debounce=100ms', '--', 'reload'],
      fakeClient({ watch: { watch: stream(changes()) } }),
      {
        runChild: async (_, { env }) => {
          runs.push(`${env['ETCD_WATCH_REVISION']} at ${Date.now()}`);
          await sleep(runMs);
          return { code };
        },
      },
    );
    return { runs, code: run.code };
  }

  it.each([
    ['runs once for each burst', [10, 20, 90, 500], {}, ['90 at 190', '500 at 600']],
    ['is not put off for ever by steady changes', [10, 100, 190, 280, 370, 460], {}, ['370 at 410', '460 at 560']],
    ['runs once more after changes during a run', [10, 200, 400, 900], { runMs: 1000 }, ['10 at 110', '900 at 1110']],
    ['runs for the last burst before the watch ends', [10], { quietMs: 5 }, ['10 at 15']],
  ])('the command %s', async (_, timesMs, options, runs) => {
    expect(await runsFor(timesMs, options)).toEqual({ runs, code: 5 });
  });

  it('a value that is too large for the environment is left out with a warning, and the command runs', async () => {
    const keys: unknown[] = [];
    const { err } = await runCli(['watch', 'w1', '--debounce=1ms', '--', 'reload'], watching({ events: [put] }), {
      async runChild(_, { env }) {
        if (env['ETCD_WATCH_VALUE'] !== undefined) return { code: -1, startError: 'too long', isTooLarge: true };
        keys.push(env['ETCD_WATCH_KEY']);
        return { code: 0 };
      },
    });
    expect([keys, err]).toEqual([['"w1"'], expect.stringContaining('runs without ETCD_WATCH_VALUE')]);
  });

  it('a command that fails ends the watch, and does not run again', async () => {
    expect(await runsFor([10, 200], { runMs: 500, code: 3 })).toEqual({ runs: ['10 at 110'], code: 1 });
  });
});
