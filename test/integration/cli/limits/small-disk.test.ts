/** Each command that docs/reference/limits.md lists under "Temporary files", on the nearly full disk of a real member. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, readlinkSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { attempt } from '../../../../src/base/index.ts';
import { connect, type Etcd } from '../../../../src/library/index.ts';
import { Background } from '../../../support/processes/background.ts';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { PATIENT_ENV, run } from '../../../support/processes/run.ts';
import { needs } from '../../../support/skipped.ts';
import { subject } from '../../../support/processes/subject.ts';
import { MIB, RESERVE_BYTES } from '../../../support/fakes/temporary-space.ts';

/** Every command needs more than this. */
const ROOM_BYTES = 2 * MIB;
/** A command whose stdout is full still uses a little CPU time, because it tries its write again. */
const IDLE_TICKS = 2;
const VALUES = 32;
const LONG_KEYS = 3000;
const value = (at: number): string => String(at).padEnd(1_400_000, '.');
const longKey = (at: number): string => `/long/${at % 9}/${at}`.padEnd(5000, 'k');

const LIBRARY_READ = `
  const { connect } = await import(${JSON.stringify(new URL('../../../../bin/client.js', import.meta.url).href)});
  const etcd = await connect({ endpoints: process.argv[1], timeoutMs: 60000 });
  for await (const { value } of etcd.list({ prefix: '/big/' })) await new Promise((done) => process.stdout.write(value, done));
  await etcd.close();`;

describeNewestEtcd('on the small disk of etcd', (release) => {
  needs('Linux with Python');
  needs('namespaces');
  let cluster: EtcdCluster;
  let destination: EtcdCluster;
  let etcd: Etcd;
  /** The member's file system, which only its own mount namespace has. */
  let disk: string;
  const file = (name: string): string => join(cluster.directory, name);

  const argvOf = (line: string, TMPDIR: string): [string, ...string[]] => {
    const variables = Object.entries({ ...PATIENT_ENV, ETCDCTL_ENDPOINTS: cluster.endpoints.join(), TMPDIR });
    const words = line.split(' ').map((word) => word.replace('@', `${cluster.directory}/`));
    const program =
      line === 'library'
        ? [process.execPath, '--input-type=module', '-e', LIBRARY_READ, cluster.endpoints.join()]
        : [subject('etcdctl'), ...words];
    return ['env', ...variables.map((pair) => pair.join('=')), ...program];
  };
  const withRoom = async (line: string): Promise<Buffer> => {
    const { exitCode, stdout } = await run({
      argv: argvOf(line, cluster.directory),
      env: { PATH: process.env['PATH'] },
    });
    expect(exitCode).toBe(0);
    return stdout;
  };

  beforeAll(async () => {
    const mount = 'mkdir disk && mount -t tmpfs -o size=1200m tmpfs disk && exec "$@"';
    const launcher = ['unshare', '-rm', 'sh', '-c', mount, 'sh'];
    cluster = await startCluster({ release, launcher, flags: ['--data-dir=disk/data'] });
    destination = await startCluster({ release });
    disk = `/proc/${cluster.members[0]!.pid}/cwd/disk`;
    mkdirSync(`${disk}/tmp`);
    etcd = await connect({ endpoints: cluster.endpoints, timeoutMs: 60_000 });
    for (let at = 0; at < VALUES; at++) await etcd.put(`/big/${at}`, value(at));
    for (let at = 0; at < LONG_KEYS; at += 100)
      await Promise.all(Array.from({ length: 100 }, (_, more) => etcd.put(longKey(at + more), '')));
    await etcd.put('/big/~end', '');
    writeFileSync(file('keys.jsonl'), await withRoom('export /big/1'));
    await withRoom('snapshot save @saved.db');
    await run({ argv: ['gzip', '-1', file('saved.db')], env: { PATH: process.env['PATH'] } });
  });
  afterAll(async () => {
    await etcd?.close();
    await Promise.all([cluster?.stop(), destination?.stop()]);
  });

  function leaveRoom(): void {
    writeFileSync(`${disk}/ballast`, '');
    const { bavail, bsize } = statfsSync(disk);
    const size = `-l${bavail * bsize - RESERVE_BYTES - ROOM_BYTES}`;
    execFileSync('fallocate', [size, `${disk}/ballast`]);
  }

  function temporaryBytesOf({ child }: Background): number {
    const folder = `/proc/${child.pid}/fd`;
    const sizeOf = (path: string) => (readlinkSync(path).includes('/disk/tmp/') ? statSync(path).size : 0);
    const names = attempt(() => readdirSync(folder)) ?? [];
    return names.reduce((sum, name) => sum + (attempt(() => sizeOf(join(folder, name))) ?? 0), 0);
  }

  /** Starts a command whose stdout is blocked, and lets it flow once the command has stopped computing. */
  async function besideMember(line: string): Promise<Background> {
    leaveRoom();
    const command = new Background(argvOf(line, `${disk}/tmp`), [1, 'pipe']);
    let mostBytes = 0;
    const meter = setInterval(() => (mostBytes = Math.max(mostBytes, temporaryBytesOf(command))), 5);
    onTestFinished(() => (clearInterval(meter), command.stop()));
    const ticks = () => Number(attempt(() => readFileSync(`/proc/${command.child.pid}/stat`, 'utf8').split(' ')[13]));
    for (let before = -Infinity; ticks() - before > IDLE_TICKS; await sleep(1500)) before = ticks();
    await etcd.put('/other', value(0));
    command.touch('trigger');
    expect(mostBytes).toBeLessThanOrEqual(ROOM_BYTES);
    return command;
  }

  const digestOf = (bytes: Buffer | string) => createHash('sha256').update(Buffer.from(bytes)).digest('hex');
  const patiently = { timeout: 120_000, interval: 500 };

  it.each([
    'get /big/ --prefix --hex',
    'export /big/',
    'ls /long/ --tree',
    'ls /long/ --recursive',
    'watch /big/ --prefix --initial --until=exists --hex',
    'history /big/ --prefix --limit=0 -w json',
    'du /big/ --history',
    'snapshot get @saved.db.gz /big/ --prefix',
    'library',
  ])('`%s` prints its whole result, and the member goes on taking writes', async (line) => {
    const command = await besideMember(line);
    await expect.poll(() => command.ending, patiently).toBe(0);
    // The headers of JSON have the revision, which has grown meanwhile.
    const comparable = (text: string) => digestOf(text.replaceAll(/"[rR]evision":"?\d+/g, ''));
    const expected = comparable((await withRoom(line)).toString('latin1'));
    await expect.poll(() => comparable(command.read('stdout')), patiently).toBe(expected);
  });

  it.each([
    ['import @keys.jsonl --from-prefix=/big/ --to-prefix=/imported/', '/imported/', 11],
    ['cp /imported/ /copied/ --prefix --yes', '/copied/', 11],
    ['mv /copied/ /moved/ --prefix --yes', '/moved/', 11],
    ['del /long/*/* --glob --yes', '/long/', 0],
    [`rollback /long/ --prefix --to-rev=${1 + VALUES + LONG_KEYS} --yes`, '/long/', LONG_KEYS],
  ])('`%s` changes all keys, and the member goes on taking writes', async (line, prefix, count) => {
    const command = await besideMember(line);
    await expect.poll(() => command.ending, patiently).toBe(0);
    expect(await etcd.count({ prefix })).toBe(BigInt(count));
  });

  it('make-mirror copies all keys to a destination that waits, and the member goes on taking writes', async () => {
    const mirrored = await connect({ endpoints: destination.endpoints, timeoutMs: 60_000 });
    onTestFinished(() => mirrored.close());
    destination.members[0]!.pause();
    const running = besideMember(`make-mirror --prefix=/big/ ${destination.endpoints[0]}`);
    await running.finally(() => destination.members[0]!.resume());
    await expect.poll(() => mirrored.count({ prefix: '/big/' }), patiently).toBe(BigInt(VALUES + 1));
  });
});
