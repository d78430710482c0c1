/**
 * Tests `defrag --cluster` on servers with large databases. In a soak, a defragmentation takes seconds, and
 * the test also limits how long lease renewals may wait.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { byDepth } from '../../../support/depth.ts';
import { run, type RunOptions } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { until } from '../../../support/until.ts';
import { wordsOf } from '../../../support/words.ts';
import { defragmentations, type Interval, kinds, type Servers } from './servers.ts';

const MB = byDepth({ full: 30, soak: 500 });
const isLarge = MB >= 500;
const VALUE_BYTES = 1_400_000;
const TEST_MS = isLarge ? 600_000 : 180_000;

describe.each(kinds)('defrag --cluster on $name', (kind) => {
  let servers: Servers;
  let client: Client;
  const clients: Client[] = [];

  const connect = async (endpoints: readonly string[]): Promise<Client> => {
    const limits = { dialTimeoutMs: 5000, keepAliveTimeMs: 0, keepAliveTimeoutMs: 0 };
    const opened = await openClient({ endpoints, ...limits, maxRequestBytes: 16 << 20, maxReceiveBytes: 0 });
    clients.push(opened);
    return opened;
  };

  beforeAll(async () => {
    servers = await kind.start();
    client = await connect(servers.endpoints);
    for (let written = 0; written < MB * 1e6; written += VALUE_BYTES) {
      const put = { key: Buffer.from(`key${written}`), value: randomBytes(VALUE_BYTES) };
      // On a busy machine, writes of this size can cause an election, which loses the write that is under way.
      await until(() =>
        client.kv.put(put, { deadline: Deadline.after(60_000) }).then(Boolean, (error: Error) => {
          if (!/timed out|leader changed|no leader/.test(error.message)) throw error;
          return false;
        }),
      );
    }
  }, TEST_MS);

  afterAll(async () => {
    for (const opened of clients) opened.close();
    await servers?.stop();
  });

  /** Runs the command, and returns its result together with the defragmentations that it caused. */
  const defrag = async (flags: string, options: Partial<RunOptions> = {}) => {
    const before = defragmentations(servers).length;
    const argv = ['defrag', '--cluster', `--endpoints=${servers.endpoints.join()}`, ...wordsOf(flags).filter(Boolean)];
    const result = await run({
      argv: [subject('etcdctl'), ...argv],
      env: { PATH: process.env.PATH },
      timeoutMs: TEST_MS,
      ...options,
    });
    const { exitCode, stdout, stderr } = result;
    const caused = defragmentations(servers).slice(before);
    return { exitCode, out: stdout.toString(), err: stderr.toString(), caused };
  };

  /** The index of the leader. */
  const leader = async (): Promise<number> => {
    const states = await Promise.all(
      servers.endpoints.map(async (endpoint) => (await connect([endpoint])).maintenance.status()),
    );
    return states.findIndex(({ header, leader: id }) => header?.member_id === id);
  };

  const untilIdle = async (): Promise<void> => {
    for (const endpoint of servers.endpoints) await (await connect([endpoint])).maintenance.status();
  };

  it(
    'defrag --cluster handles one member at a time and the leader last, while leases keep being renewed',
    async () => {
      const first = await leader();
      const follower = (first + 1) % 3;
      const renewing = renewLease(await connect([servers.endpoints[follower]!]));
      const { exitCode, out, err, caused } = await defrag('');
      const renewals = await renewing.stop();
      expect({ exitCode, err }).toEqual({ exitCode: 0, err: '' });
      expect(out.match(/^Finished/gm)).toHaveLength(3);
      expect(new Set(caused.map(({ name }) => name)).size).toBe(3);
      expect(overlaps(caused)).toEqual([]);
      expect(caused.at(-1)?.name).toBe(servers.names[first]);
      // A lease cannot be renewed through a member while that member is defragmenting.
      const isBusyUntil = caused.find(({ name }) => name === servers.names[follower])?.toMs ?? Infinity;
      const others = renewals.filter(({ fromMs }) => fromMs >= isBusyUntil).map(({ fromMs, toMs }) => toMs - fromMs);
      expect(others.length).toBeGreaterThan(0);
      if (!isLarge) return;
      const took = caused.map(({ name, fromMs, toMs }) => `${name} ${((toMs - fromMs) / 1000).toFixed(1)} s`);
      console.log(`${MB} MB: ${took.join(', ')}; longest of ${others.length} renewals: ${Math.max(...others)} ms`);
      expect(Math.max(...others)).toBeLessThan(1000);
    },
    TEST_MS,
  );

  it.each(['with space', 'under NOSPACE'])(
    'defrag jobs on three hosts never overlap, %s',
    async (state) => {
      if (state === 'under NOSPACE') await client.maintenance.alarm({ action: 1, alarm: 1 });
      const before = defragmentations(servers).length;
      const job = (endpoint: string) =>
        run({ argv: [subject('etcdctl'), 'defrag', `--endpoints=${endpoint}`], timeoutMs: TEST_MS });
      const runs = await Promise.all(servers.endpoints.map(job));
      await client.maintenance.alarm({ action: 2, alarm: 1 });
      expect(runs.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0]);
      const caused = defragmentations(servers).slice(before);
      expect([caused.length, overlaps(caused)]).toEqual([3, []]);
      expect((await client.maintenance.alarm({})).alarms).toEqual([]);
    },
    TEST_MS,
  );

  it(
    'defrag --cluster stops at a member that does not finish in time, and names the remaining members',
    async () => {
      const before = defragmentations(servers).length;
      const { exitCode, out, err } = await defrag('--command-timeout=20ms');
      // The command can end before the member has read the request.
      await expect.poll(() => defragmentations(servers).length, { message: err }).toBeGreaterThan(before);
      await untilIdle();
      const caused = defragmentations(servers).slice(before);
      expect({ exitCode, out, started: caused.length }).toEqual({ exitCode: 1, out: '', started: 1 });
      const others = servers.names.filter((name) => name !== caused[0]?.name);
      expect(/not started: (.*)/.exec(err)?.[1]?.split(', ').toSorted()).toEqual(others);
    },
    TEST_MS,
  );

  it(
    'defrag --cluster defragments no member while a member hangs',
    async () => {
      const hung = ((await leader()) + 1) % 3;
      servers.pause(hung);
      const { exitCode, err, caused } = await defrag('--command-timeout=1s');
      servers.resume(hung);
      expect({ exitCode, caused }).toEqual({ exitCode: 1, caused: [] });
      expect(err).toContain(`${servers.names[hung]} does not answer`);
    },
    TEST_MS,
  );

  it(
    'defrag --cluster skips a learner, and --dry-run changes nothing',
    async () => {
      const peerURLs = ['http://127.0.0.1:1'];
      // The previous test has paused a member, so a request may time out during an election and still be applied.
      const add = async () => {
        await client.cluster.memberAdd({ peerURLs, isLearner: true }).catch((error: Error) => {
          if (!/unhealthy cluster|timed out|leader changed|already exists/.test(error.message)) throw error;
        });
        return (await client.cluster.memberList({ linearizable: false })).members.find(({ isLearner }) => isLearner);
      };
      // etcd refuses to add a member until all members have been connected for five seconds.
      let added = await add();
      while (added === undefined) {
        await sleep(200);
        added = await add();
      }
      const { exitCode, out, caused } = await defrag('--dry-run');
      await client.cluster.memberRemove({ ID: added.ID });
      expect({ exitCode, caused }).toEqual({ exitCode: 0, caused: [] });
      expect(out).toMatch(/left out: it is a learner\n(.* to give back\n){3}nothing was done/);
    },
    TEST_MS,
  );

  it(
    'defrag --cluster handles the current leader last, even with a NOSPACE alarm',
    async () => {
      const raised = { action: 1, alarm: 1 } as const;
      await client.maintenance.alarm(raised);
      const before = defragmentations(servers).length;
      let heir = '';
      const { exitCode, caused } = await defrag('--wait-between=1s', {
        // The command is suspended, because moving the leader can take longer than the wait between two members.
        steps: [
          { waitFor: 'Finished' },
          { signal: 'SIGSTOP' },
          { shell: 'move the leader after the first member' },
          { signal: 'SIGCONT' },
        ],
        shell: async () => {
          while (defragmentations(servers).filter(({ toMs }) => toMs < Infinity).length <= before) await sleep(50);
          const index = await leader();
          const done = defragmentations(servers).at(-1)?.name;
          const next = servers.names.findIndex((name, at) => at !== index && name !== done);
          const { header } = await (await connect([servers.endpoints[next]!])).maintenance.status();
          await (await connect([servers.endpoints[index]!])).maintenance.moveLeader({ targetID: header!.member_id });
          heir = servers.names[next]!;
        },
      });
      await client.maintenance.alarm({ ...raised, action: 2 });
      expect(exitCode).toBe(0);
      expect(caused.at(-1)?.name).toBe(heir);
      expect(overlaps(caused)).toEqual([]);
    },
    TEST_MS,
  );
});

/** Returns the pairs of defragmentations that overlapped in time. */
const overlaps = (intervals: readonly Interval[]): unknown[] =>
  intervals.flatMap((one, at) =>
    intervals.slice(at + 1).flatMap((other) => (other.fromMs < one.toMs ? [[one, other]] : [])),
  );

interface Renewals {
  /** When each renewal began and ended. */
  stop(): Promise<readonly Omit<Interval, 'name'>[]>;
}

/** Renews a lease repeatedly, as the holder of a lock does. */
function renewLease(client: Client): Renewals {
  const over = new AbortController();
  const renewals: Omit<Interval, 'name'>[] = [];
  const renewing = (async () => {
    const { ID } = await client.lease.leaseGrant({ TTL: 600n });
    while (!over.signal.aborted) {
      const fromMs = Date.now();
      await client.lease.keepAliveOnce(ID, { deadline: Deadline.after(60_000) });
      renewals.push({ fromMs, toMs: Date.now() });
      await sleep(20);
    }
    await client.lease.leaseRevoke({ ID });
  })();
  return {
    stop: async () => {
      over.abort();
      await renewing;
      return renewals;
    },
  };
}
