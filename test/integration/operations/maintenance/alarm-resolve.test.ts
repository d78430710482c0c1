/** `alarm resolve` on clusters that are filled until their quota stops writes. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Deadline, messageOf } from '../../../../src/base/index.ts';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { lastOrEach } from '../../../support/servers/binaries.ts';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { until } from '../../../support/until.ts';
import { kinds, type Servers } from './servers.ts';

const QUOTA_BYTES = 8 << 20;
const VALUE_BYTES = 1_400_000;
/** At least this many writes fit under the quota. */
const FILLING_WRITES = 3;
const TEST_MS = 180_000;

describe.each(lastOrEach(kinds))('alarm resolve on $name', (kind) => {
  let servers: Servers;
  let client: Client;

  beforeAll(async () => {
    servers = await kind.start({ quotaBytes: QUOTA_BYTES });
    const limits = { dialTimeoutMs: 5000, keepAliveTimeMs: 0, keepAliveTimeoutMs: 0 };
    client = await openClient({
      ...limits,
      endpoints: servers.endpoints,
      maxRequestBytes: 16 << 20,
      maxReceiveBytes: 0,
    });
  }, TEST_MS);

  afterAll(async () => {
    client?.close();
    await servers?.stop();
  });

  const put = (key: string, bytes = VALUE_BYTES) =>
    client.kv.put({ key: Buffer.from(key), value: randomBytes(bytes) }, { deadline: Deadline.after(30_000) });

  /**
   * Writes until the quota is reached and the alarm is raised. etcd raises it one write after the first failed write.
   */
  const fill = async (keyOf: (turn: number) => string): Promise<void> => {
    let written = 0;
    for (let turn = 0; turn < 100; turn += 1) {
      const failure = await put(keyOf(written)).then(
        () => undefined,
        (error: unknown) => messageOf(error),
      );
      if (failure === undefined) written += 1;
      else expect(failure).toContain('database space exceeded');
      if (failure === undefined || (await alarms()) === 0) continue;
      if (written >= FILLING_WRITES) return;
      // A member has raised a late alarm for the previous test's data, so resolve that alarm first.
      await resolve();
    }
    throw new Error('the quota stops no write');
  };

  const resolve = async (...flags: string[]) => {
    const { exitCode, stdout, stderr } = await run({
      argv: [subject('etcdctl'), 'alarm', 'resolve', `--endpoints=${servers.endpoints.join()}`, ...flags],
      env: { PATH: process.env.PATH },
      timeoutMs: TEST_MS,
    });
    return { exitCode, out: stdout.toString(), err: stderr.toString() };
  };

  const alarms = async () => (await client.maintenance.alarm({})).alarms.length;

  it(
    'alarm resolve frees the space of the history, and writes work again',
    async () => {
      await fill(() => 'one');
      // Free pages may fill much of the quota, so only a low limit is sure to need a compaction.
      const plan = await resolve('--dry-run', '--max-usage=20%');
      expect(plan.out).toMatch(
        /^NOSPACE on [^]*would compact[^]*would defragment[^]*nothing was done \(--dry-run\)\n$/,
      );
      expect(await alarms()).toBeGreaterThan(0);
      const { exitCode, out, err } = await resolve('--max-usage=20%');
      expect(exitCode).toBe(0);
      expect(err).toMatch(
        /^Warning: the database will fill again: .*compact.*; most of the latest writes go to one\n {2}hint: .*--auto-compaction-retention=1h\n$/,
      );
      expect(out).toMatch(
        /^NOSPACE on .*\n1\/3 compacted revision \d+\n2\/3 Finished .*\n( {4}Finished .*\n){2}3\/3 disarmed .*\n.* of 8\.4 MB used; writes work again\n$/,
      );
      expect(await alarms()).toBe(0);
      await put('one');
      expect(await resolve()).toEqual({ exitCode: 0, out: 'no alarms\n', err: '' });
    },
    TEST_MS,
  );

  it(
    'alarm resolve keeps the alarm if the current keys fill the quota',
    async () => {
      await fill((turn) => `many/${turn}`);
      const { exitCode, out, err } = await resolve('--max-usage=50%');
      expect({ exitCode, out }).toMatchObject({ exitCode: 1 });
      expect(err).toMatch(/the current keys alone make the database too full/);
      expect(await alarms()).toBeGreaterThan(0);
      await client.kv.deleteRange({ key: Buffer.from('many/'), range_end: Buffer.from('many0') });
      expect((await resolve()).exitCode).toBe(0);
    },
    TEST_MS,
  );

  it(
    'alarm resolve changes nothing while a member is down',
    async () => {
      await fill(() => 'one');
      await servers.kill(2);
      await until(() =>
        put('any', 1).then(
          () => false,
          (error: unknown) => String(error).includes('space exceeded'),
        ),
      );
      const { exitCode, out, err } = await resolve('--command-timeout=1s', '-w', 'json');
      expect(exitCode).toBe(1);
      expect(err).toContain(`${servers.names[2]} does not answer`);
      expect(JSON.parse(out)).toEqual({ alarms: expect.any(Array), ok: false });
    },
    TEST_MS,
  );
});
