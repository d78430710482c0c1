/** The flags of `watch` that Go lacks, alone and in pairs. */
import { expect, it } from 'vitest';
import { command } from '../../../src/cli/commands/watch/watch.ts';
import { type Client, openClient } from '../../../src/client/index.ts';
import { utf8 } from '../../support/bytes.ts';
import { runPatiently } from '../../support/cli.ts';
import { fakeIo } from '../../support/fakes/fake-io.ts';
import { until } from '../../support/until.ts';
import { describeTogether } from './harness/scenario.ts';

const FLAGS = [
  '--interactive',
  '--prefix',
  '--from-key',
  '--rev=1',
  '--prev-kv',
  '--progress-notify',
  '--initial',
  '--only=put',
  '--only=delete',
  '--debounce=1ms',
  '--until=exists',
  '--until=delete',
  '--until=change',
  '--timeout=1m',
  '--decode',
  '--encryption-config=',
];
const nameOf = (flag: string) => flag.split('=')[0]!;
const PAIRS = FLAGS.flatMap((first, at) => FLAGS.slice(at + 1).map((second) => [first, second])).filter(
  ([first, second]) => nameOf(first!) !== nameOf(second!),
);

const REFUSED = [
  /interactive --(from-key|initial|only|debounce|until)/,
  /prefix --from-key/,
  /rev=1 --(initial|until=exists|until=delete)/,
  /initial --only=delete|only=delete --until=exists/,
  /^(?!.*until).*timeout/,
  /debounce(?!.* -- )/,
];

it('the pairs cover every flag of watch', () => {
  const names = Object.keys(command.flags).map((name) => `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`);
  expect(new Set(FLAGS.map(nameOf))).toEqual(new Set(names));
});

describeTogether('the flags of watch', {}, (scene) => {
  let keys = 1000;
  const newKey = () => `/k${++keys}`;

  /** Each argument is one transaction. `a=1` puts a key, and `a` deletes it. */
  async function write(...transactions: string[]) {
    const { kv } = (await scene.client()).raw;
    for (const transaction of transactions) {
      const success = transaction.split(' ').map((word) => {
        const [key = utf8(''), value] = word.split('=').map((text) => utf8(text));
        return value ? { request_put: { key, value } } : { request_delete_range: { key } };
      });
      await kv.txn({ success }, {});
    }
  }

  /** Resolves when the command has ended, or has read the keys and waits for events. */
  async function start(line: string, duringRun = async () => {}, wrap = (kv: Client['kv']) => kv) {
    const runs: string[] = [];
    const io = fakeIo({
      runChild: async (_, { env }) => {
        runs.push(
          `${env['ETCD_WATCH_EVENT_TYPE']} ${env['ETCD_WATCH_KEY']} ${env['ETCD_WATCH_VALUE']}`
            .replaceAll('"', '')
            .trim(),
        );
        await duringRun();
        return { code: 0 };
      },
    });
    let isReady = false;
    let client: Client | undefined;
    const watch: Client['watch']['watch'] = async function* (spec, options) {
      for await (const update of client!.watch.watch(spec, { ...options, yieldCreated: true })) {
        if (!update.created || options?.yieldCreated) yield update;
        isReady = true;
      }
    };
    const argv = ['--endpoints', scene.cluster.endpoints[0]!, 'watch', ...line.split(' ')];
    const ended = runPatiently(
      argv,
      async (config) => {
        client = await openClient(config);
        return { ...client, kv: wrap(client.kv), watch: { ...client.watch, watch } };
      },
      { io },
    ).finally(() => (isReady = true));
    await until(() => isReady);
    return { io, runs, ended, stop: () => client?.close() };
  }

  it.each(PAIRS.flatMap((pair) => [pair.join(' '), `${pair.join(' ')} -- reload`]))(
    'watch %s works or is refused',
    async (line) => {
      const key = newKey();
      const has = (flag: string) => line.includes(`--${flag}`);
      if (!has('until=exists')) await write(`${key}=old`);
      const { io, runs, ended, stop } = await start(`-w json ${key} ${line}`);
      if (REFUSED.some((pattern) => pattern.test(line)))
        return expect(await ended).toMatchObject({ code: 128, out: '' });
      // As in Go's etcdctl, the watches come from stdin, which is empty.
      if (has('interactive')) return expect(await ended).toMatchObject({ code: 3, out: '' });

      const [old, put, deletion] = [`PUT ${key} old`, `PUT ${key} new`, `DELETE ${key}`];
      const changes = [...(has('rev') ? [old] : []), put, deletion]
        .filter((event) => !has('only') || event.startsWith('PUT') === has('only=put'))
        .slice(0, has('until=change') || has('until=exists') ? 1 : undefined);
      const expected = has('initial') && !has('until=exists') ? [old, ...changes] : changes;
      const text = (value = '') => (has('decode') ? (value ?? '') : atob(value));
      const events = () =>
        io
          .out()
          .split('\n')
          .slice(0, -1)
          .map((json) => JSON.parse(json))
          .flatMap(
            (batch) => batch.Events ?? batch.events.map((kv: { prev_kv?: object }) => ({ kv, prev_kv: kv.prev_kv })),
          );
      await write(`${key}=new`, key);
      await until(() => events().length >= expected.length);
      if (!has('until')) stop();
      expect((await ended).code).toBe(has('until') ? 0 : 5);
      expect(
        events().map(({ kv }) => `${kv.version ? 'PUT' : 'DELETE'} ${text(kv.key)} ${text(kv.value)}`.trim()),
      ).toEqual(expected);
      expect(events().some(({ prev_kv }) => prev_kv)).toBe(has('prev-kv') && !has('until=exists'));
      if (has('debounce')) expect(runs.at(-1)).toBe(expected.at(-1));
      else expect(runs).toEqual(has(' reload') ? expected : []);
    },
  );

  it.each(
    ['exists', 'delete'].flatMap((state) =>
      ['', ' --initial', ' --debounce=1h'].map((flag) => `--until=${state}${flag}`),
    ),
  )('watch %s runs the command whether the change came before or after the start', async (flags) => {
    for (const isBefore of [true, false]) {
      const key = newKey();
      const [first, change, run] = flags.includes('exists')
        ? [key, `${key}=1`, `PUT ${key} 1`]
        : [`${key}=1`, key, `DELETE ${key}`];
      await write(first, ...(isBefore ? [change] : []));
      const { runs, ended } = await start(`${key} ${flags} -- reload`);
      if (!isBefore) await write(change);
      expect(await ended).toMatchObject({
        code: 0,
        err: expect.stringMatching(/runs for each event.*\n.* && COMMAND\n$/),
      });
      expect(runs.slice(runs.indexOf(run))).toEqual([run]);
    }
  });

  it('watch --until=delete waits for the last key, also if a transaction replaces that key', async () => {
    const key = newKey();
    await write(`${key}a=1 ${key}b=1`);
    const { runs, ended } = await start(`${key} --prefix --until=delete -- reload`);
    await write(`${key}a`, `${key}b=2`, `${key}b ${key}c=1`, `${key}c`, `${key}d=1`);
    expect((await ended).code).toBe(0);
    expect(runs.join().replaceAll(key, '')).toBe('DELETE a,PUT b 2,DELETE b,PUT c 1,DELETE c');
  });

  it('watch --debounce runs once for a deletion of 50 keys, and with --initial also if they are gone already', async () => {
    const key = newKey();
    const names = Array.from({ length: 50 }, (_, at) => `${key}/${at}`);
    await write(names.map((name) => `${name}=1`).join(' '));
    for (const [flags, run] of [
      ['--prefix', `DELETE ${key}/49`],
      ['--prefix --initial', 'DELETE'],
      ['--prefix --initial --only=put', 'DELETE'],
    ]) {
      const { runs, ended, stop } = await start(`${key} ${flags} --debounce=1ms -- reload`);
      await write(names.join(' '));
      await until(() => runs.length > 0);
      stop();
      await ended;
      expect(runs).toEqual([run]);
    }
  });

  it('watch --initial --decode shows a person the current keys as added, and claims no compaction', async () => {
    const key = newKey();
    await write(`${key}=1`, `${key}=2`);
    const line = `--endpoints=${scene.cluster.endpoints[0]} watch ${key} --initial --decode --until=exists`;
    const { out } = await runPatiently(line.split(' '), (config) => openClient(config), {
      tty: true,
      env: { NO_COLOR: '1' },
    });
    expect(out).toMatch(/^\S+ \+ \S+ r\d+\n\+ 2\n$/);
  });

  it('watch --initial says that it reads again if a page lacks keys, as after a restore', async () => {
    const key = newKey();
    const names = Array.from({ length: 20 }, (_, at) => `${key}/${100 + at}`);
    await write(names.map((name) => `${name}=1`).join(' '));
    let pages = 0;
    const { io, runs, ended, stop } = await start(`${key} --prefix --initial -- reload`, undefined, (kv) => ({
      ...kv,
      packedRange: (request, bounds) => kv.packedRange(++pages === 2 ? { ...request, revision: 1n } : request, bounds),
    }));
    expect(io.err()).toContain('the read was cut short (the server sent 8 of 20 keys); reading the keys again');
    expect(runs).toEqual(names.map((name) => `PUT ${name} 1`));
    stop();
    await ended;
  });

  it('watch --initial reports a change once if both its watch and its first read see that change', async () => {
    const key = newKey();
    const { runs, ended, stop } = await start(`${key} --initial -- reload`, undefined, (kv) => ({
      ...kv,
      packedRange: (request, bounds) => write(`${key}=1`).then(() => kv.packedRange(request, bounds)),
    }));
    await write(`${key}=2`);
    await until(() => runs.includes(`PUT ${key} 2`));
    stop();
    await ended;
    expect(runs).toEqual([`PUT ${key} 1`, `PUT ${key} 2`]);
  });

  it.each(['change', 'exists'])('watch --until=%s sees a change between its first read and its watch', async (goal) => {
    const key = newKey();
    const { runs, ended } = await start(`${key} --until=${goal} -- reload`, undefined, (kv) => ({
      ...kv,
      async range(request, bounds) {
        const response = await kv.range(request, bounds);
        await write(`${key}=early`);
        return response;
      },
    }));
    await write(`${key}=late`);
    expect([(await ended).code, runs]).toEqual([0, [`PUT ${key} early`]]);
  });

  it('watch --initial repeats no key if a compaction interrupts its first read', async () => {
    const key = newKey();
    const names = Array.from({ length: 100 }, (_, at) => `${key}/${100 + at}`);
    await write(names.map((name) => `${name}=1`).join(' '));
    let pages = 0;
    const { runs, ended } = await start(`${key} --prefix --initial --until=exists -- reload`, undefined, (kv) => ({
      ...kv,
      async packedRange(request, bounds) {
        if (++pages === 2) {
          const { header } = await kv.deleteRange({ key: utf8(names[0]!) }, {});
          await kv.compact({ revision: header!.revision }, {});
        }
        return kv.packedRange(request, bounds);
      },
    }));
    expect(await ended).toMatchObject({ code: 0, err: expect.stringContaining('has been compacted') });
    expect(runs).toEqual([...names.map((name) => `PUT ${name} 1`), `DELETE ${names[0]}`]);
  });
});
