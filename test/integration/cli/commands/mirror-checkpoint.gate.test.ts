import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { utf8 } from '../../../support/bytes.ts';
import { type CliRun, runCli } from '../../../support/cli.ts';
import { byDepth } from '../../../support/depth.ts';
import { PATIENT_ENV } from '../../../support/processes/run.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { until } from '../../../support/until.ts';

const KILLS = byDepth({ gate: 5, full: 20 });

describeEtcd('make-mirror --once and --checkpoint, on etcd', (release) => {
  let clusters: readonly EtcdCluster[];
  let source: Client;
  let target: Client;
  let directory: string;

  beforeAll(async () => {
    directory = temporaryFolder('mirror-');
    clusters = await Promise.all([startCluster({ release }), startCluster({ release })]);
    const open = ({ endpoints }: EtcdCluster): Promise<Client> => openClient({ ...defaultSettings.client, endpoints });
    [source, target] = await Promise.all([open(clusters[0]!), open(clusters[1]!)]);
  });
  afterAll(async () => {
    source.close();
    target.close();
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  });

  const put = (key: string, value: string, client = source) => client.kv.put({ key: utf8(key), value: utf8(value) });
  const del = (key: string) => source.kv.deleteRange({ key: utf8(key) });
  const pairs = async (client: Client, prefix: string): Promise<string[]> => {
    const { kvs } = await client.kv.range({ key: utf8(prefix), range_end: utf8(`${prefix.slice(0, -1)}0`) });
    return kvs.map(
      ({ key, value }) => `${Buffer.from(key).toString().slice(prefix.length)}=${Buffer.from(value).toString()}`,
    );
  };
  const mirror = (words: readonly string[], open: typeof openClient = openClient): Promise<CliRun> =>
    runCli(
      ['make-mirror', ...words, '--endpoints', clusters[0]!.endpoints.join(), clusters[1]!.endpoints.join()],
      open,
    );
  /** Starts a mirror that follows the source. It runs until the returned function is called, or the test ends. */
  const startMirror = (words: readonly string[]): (() => Promise<void>) => {
    const clients: Client[] = [];
    const running = mirror(words, async (config, deps) => {
      const client = await openClient(config, deps);
      clients.push(client);
      return client;
    });
    // Only a signal to the whole process would interrupt a mirror, but it also ends when its clients are closed.
    const stop = async (): Promise<void> => {
      for (const client of clients) client.close();
      await running;
    };
    onTestFinished(stop);
    return stop;
  };

  it('make-mirror --once copies the keys, and leaves other keys at the destination alone', async () => {
    for (const key of ['a', 'b', 'c']) await put(`once/${key}`, key);
    await put('once/other', 'kept', target);
    expect(await mirror(['--prefix=once/', '--once'])).toMatchObject({
      code: 0,
      out: '3\n',
      err: expect.stringContaining('does not have: 1.'),
    });
    expect(await pairs(target, 'once/')).toEqual(['a=a', 'b=b', 'c=c', 'other=kept']);
  });

  it('make-mirror continues from a checkpoint, writes only changed keys, and deletes removed keys', async () => {
    const words = ['--prefix=from/', '--dest-prefix=to/', `--checkpoint=${join(directory, 'nightly')}`, '--once'];
    for (let n = 0; n < 300; n++) await put(`from/${n}`, 'old');
    expect(await mirror(words)).toMatchObject({ code: 0, out: '300\n', err: '' });
    await put('from/7', 'new');
    await put('from/zzz', 'new');
    await del('from/0');
    const { header } = await del('from/99');
    await source.kv.compact({ revision: header?.revision ?? 0n });
    expect(await mirror(words)).toMatchObject({ code: 0, out: '4\n', err: '' });
    expect(await pairs(target, 'to/')).toEqual(await pairs(source, 'from/'));
    expect(await mirror(words)).toMatchObject({ code: 0, out: '0\n' });
  });

  it('make-mirror --checkpoint resumes after an interrupted first copy, and after a compaction', async () => {
    const file = join(directory, 'follow');
    const words = ['--prefix=live/', `--checkpoint=${file}`];
    for (let n = 0; n < 100; n++) await put(`live/${n}`, 'old');
    let writes = 0;
    const failing: typeof openClient = async (config, deps) => {
      const client = await openClient(config, deps);
      const txn: Client['kv']['txn'] = (request, bounds) => {
        const isCopy = request.success?.some((op) => String(Buffer.from(op.request_put?.value ?? [])) === 'old');
        return isCopy && ++writes > 50 ? Promise.reject(new Error('killed')) : client.kv.txn(request, bounds);
      };
      return { ...client, kv: { ...client.kv, txn } };
    };
    expect(await mirror(words, failing)).toMatchObject({
      code: 1,
      err: 'Warning: the copy is unfinished: this run has copied 50 of 100 keys\nError: killed\n',
    });
    await del('live/0');
    const stopFirst = startMirror(words);
    await until(async () => !readFileSync(file, 'utf8').includes('"revision":0}'));
    await put('live/new', 'followed');
    await until(async () => (await pairs(target, 'live/')).includes('new=followed'));
    expect(await pairs(target, 'live/')).toEqual(await pairs(source, 'live/'));
    await stopFirst();
    // A checkpoint in the past, whose next revision is compacted.
    const past = join(directory, 'past');
    writeFileSync(past, readFileSync(file, 'utf8'));
    const { header } = await put('live/last', 'x');
    await source.kv.compact({ revision: header?.revision ?? 0n });
    startMirror(['--prefix=live/', `--checkpoint=${past}`]);
    await until(async () => (await pairs(target, 'live/')).includes('last=x'));
    expect(await pairs(target, 'live/')).toEqual(await pairs(source, 'live/'));
  });

  it(`a mirror that is killed ${KILLS} times under writes converges without --resync`, async () => {
    const words = ['--prefix=busy/', `--checkpoint=${join(directory, 'killed')}`];
    const [from = '', to = ''] = clusters.map(({ endpoints }) => endpoints.join());
    const revisionOf = async () => (await target.kv.range({ key: utf8('busy') })).header?.revision ?? 0n;
    const stop = new AbortController();
    const writing = (async () => {
      for (let n = 0; !stop.signal.aborted; n++) await (n % 3 ? put(`busy/${n % 40}`, `${n}`) : del(`busy/${n % 40}`));
    })();
    const stopWriting = (): Promise<void> => {
      stop.abort();
      return writing;
    };
    onTestFinished(stopWriting);
    for (let round = 0; round < 20; round += 20 / KILLS) {
      // Some runs are killed while they compare the keys, and the others while they follow the changes.
      const killAt = (await revisionOf()) + BigInt(1 + round);
      const argv = ['bin/etcdctl.js', 'make-mirror', ...words, `--endpoints=${from}`, to];
      const child = spawn(process.execPath, argv, { env: PATIENT_ENV, stdio: ['ignore', 'ignore', 'inherit'] });
      const ending = once(child, 'exit');
      onTestFinished(() => void child.kill('SIGKILL'));
      await until(async () => child.exitCode !== null || (await revisionOf()) >= killAt);
      child.kill('SIGKILL');
      expect(await ending).toEqual([null, 'SIGKILL']);
    }
    await stopWriting();
    expect(await mirror([...words, '--once'])).toMatchObject({ code: 0 });
    expect(await pairs(target, 'busy/')).toEqual(await pairs(source, 'busy/'));
  });

  it.each([[[]], [['--checkpoint=unreached']]])(
    'make-mirror %j fails when a cluster cannot be reached',
    async (flags) => {
      const [port] = await lastingPorts(1);
      const [from = '', to = ''] = clusters.map(({ endpoints }) => endpoints.join());
      const nowhere = `127.0.0.1:${port}`;
      // The short timeout is meant for the unreachable cluster. The other cluster may need longer for its answer.
      const patient: typeof openClient = async (config, deps) => {
        const client = await openClient(config, deps);
        if (config.endpoints.includes(nowhere)) return client;
        return { ...client, kv: { ...client.kv, txn: (request) => client.kv.txn(request) } };
      };
      for (const [source, destination, side] of [
        [nowhere, to, 'source'],
        [from, nowhere, 'destination'],
      ] as const) {
        const limits = ['--once', '--command-timeout=500ms', `--endpoints=${source}`];
        const { code, err } = await runCli(['make-mirror', ...flags, ...limits, destination], patient);
        expect(code).toBe(1);
        expect(err).toMatch(new RegExp(`exceeded\n  the error comes from the ${side}\n.*${port}: connection refused`));
      }
    },
  );

  it("make-mirror refuses another mirror's checkpoint, a damaged checkpoint, and a destination that has keys", async () => {
    const file = join(directory, 'refused');
    await put('taken/a', 'of somebody', target);
    const refused = async (...words: string[]): Promise<string> => {
      const { code, err } = await mirror([...words, `--checkpoint=${file}`, '--once']);
      expect(code).toBe(1);
      return err;
    };
    expect(await refused('--prefix=taken/')).toContain('the destination has keys already: nothing was copied');
    expect((await mirror(['--prefix=free/', `--checkpoint=${file}`, '--once'])).code).toBe(0);
    expect(await refused('--prefix=taken/')).toContain('belongs to another mirror: its prefix differs');
    writeFileSync(file, '{"source":');
    expect(await refused('--prefix=free/')).toContain('cannot be read: invalid JSON');
  });
});
