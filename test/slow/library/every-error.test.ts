/**
 * Injects every etcd error at each step of the long-running helpers. The TTL is longer than the test timeout, so a
 * helper that passes has recovered within one TTL, without relying on a lease expiring.
 */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';
import type { Etcd, Held, LiveMap, Registration } from '../../../src/library/index.ts';
import { Channel, StatusCode } from '../../../src/protocol/grpc/index.ts';
import { etcdErrors } from '../../../src/protocol/wire/etcd-error.ts';
import { type Fault, FaultyMember } from './faulty-member.ts';

const ttlSeconds = 600;
const RECOVERY_MS = 120_000;

/**
 * etcd passes on the errors of its libraries with the code Unknown. The last entry represents errors of future
 * releases.
 */
const UNLISTED = ['raft: stopped', 'raft proposal dropped', 'etcdserver: request cancelled', 'a new error'];
const ERRORS = [
  ...Object.values(etcdErrors).map((create) => create()),
  ...UNLISTED.map((message) => ({ code: StatusCode.Unknown, message })),
];

/** The list from docs/reference/library-errors.md: these errors may end a helper until etcd has accepted its first write or load. */
const FINAL_AT_START: readonly string[] = [
  etcdErrors.permissionDenied(),
  etcdErrors.authFailed(),
  etcdErrors.noPasswordUser(),
  etcdErrors.invalidAuthToken(),
  etcdErrors.userEmpty(),
  etcdErrors.emptyKey(),
  etcdErrors.requestTooLarge(),
  etcdErrors.tooManyOps(),
].map(({ message }) => message);

let cluster: Cluster;
let channel: Channel;
let admin: Etcd;
let runs = 0;

beforeAll(async () => {
  cluster = await startCluster();
  channel = new Channel({ kind: 'tcp', host: '127.0.0.1', port: Number(new URL(cluster.endpoints[0]!).port) });
  admin = await cluster.connect({ timeoutMs: 60_000 });
});

afterAll(async () => {
  channel.close();
  await cluster.stop();
});

/** One helper with its own client and keys. */
interface Run {
  readonly etcd: Etcd;
  /** A client without faults, in the same namespace. */
  readonly store: Etcd;
  readonly onError: (error: Error) => void;
  /** Makes the run fail when the helper rejects. */
  start(helper: Promise<unknown>): void;
  until(condition: () => boolean | Promise<boolean>): Promise<void>;
  /** Waits until the helper has taken these steps, or has hit the fault, after which it takes different steps. */
  reach(...steps: readonly string[]): Promise<void>;
  heal(): void;
}

/** The contender waits behind another holder, gets its turn, and loses its key twice. */
async function contend(run: Run, takeTurns: (work: (held: Held) => Promise<void>) => Promise<unknown>): Promise<void> {
  const { store } = run;
  let current: Held | undefined;
  const isFirstInQueue = async (): Promise<boolean> =>
    current?.signal.aborted === false && (await store.leader('job'))?.key === current.key;
  await store.put('job/other', '');
  run.start(
    takeTurns(async (held) => {
      current = held;
      if (!held.signal.aborted) await once(held.signal, 'abort');
    }),
  );
  await run.reach('LeaseKeepAlive 1', 'Watch 1', 'Range 2');
  await store.delete('job/other');
  await run.until(isFirstInQueue);
  await run.reach('Watch 2', 'Range 5');
  await store.delete(current!.key);
  await run.until(isFirstInQueue);
  await run.reach('LeaseKeepAlive 2', 'Watch 3', 'Range 8');
  run.heal();
  await store.delete(current!.key);
  await run.until(isFirstInQueue);
}

/** Beside the revocation, a release deletes the holder's key in case the job has taken that key off its lease. */
const DETACHED_KEY_DELETION = 'Txn 2';

const QUEUE_STEPS = {
  starting: ['LeaseGrant 1', 'LeaseKeepAlive 1', 'Txn 1'],
  waiting: ['Range 1', 'Watch 1', 'Range 2', 'Range 3', 'Range 4'],
  holding: ['Watch 2', 'Range 5', 'Range 6', DETACHED_KEY_DELETION, 'LeaseRevoke 1'],
};
const SECOND_TURN = ['LeaseGrant 2', 'LeaseKeepAlive 2', 'Txn 3', 'Watch 3', 'Range 7', 'Range 8'];

const HELPERS = [
  {
    name: 'lead',
    starting: QUEUE_STEPS.starting,
    later: [...QUEUE_STEPS.waiting, ...QUEUE_STEPS.holding, ...SECOND_TURN],
    play: (run: Run) => contend(run, (work) => run.etcd.lead('job', work, { ttlSeconds, onError: run.onError })),
  },
  {
    name: 'withLock',
    // Each call has its own starting phase. A fault during the release can extend into the second call.
    starting: [...QUEUE_STEPS.starting, ...QUEUE_STEPS.holding, ...SECOND_TURN],
    later: QUEUE_STEPS.waiting,
    play: (run: Run) =>
      contend(run, async (work) => {
        for (;;) {
          let signal: AbortSignal | undefined;
          const job = (held: Held): Promise<void> => ((signal = held.signal), work(held));
          await run.etcd.withLock('job', job, { ttlSeconds, onError: run.onError }).catch((error: unknown) => {
            // The work ends only when its lock is lost, which rejects the call.
            if (signal === undefined) throw error;
          });
          // The holder of a lock learns the error from its signal.
          if (signal?.reason.cause !== undefined) run.onError(signal.reason.cause);
        }
      }),
  },
  {
    name: 'register',
    starting: ['LeaseGrant 1', 'LeaseKeepAlive 1', 'Put 1'],
    later: ['Watch 1', 'Range 1', 'Range 2', 'Put 2', 'Watch 2', 'Range 3'],
    async play(run: Run): Promise<void> {
      const { etcd, store, onError } = run;
      let registration: Registration | undefined;
      const isRegistered = async () => registration?.isRegistered === true && (await store.count('me')) === 1n;
      run.start(etcd.register('me', 'up', { ttlSeconds, onError }).then((opened) => (registration = opened)));
      await run.until(isRegistered);
      await run.reach('LeaseKeepAlive 1', 'Watch 1', 'Range 1');
      await store.delete('me');
      await run.until(isRegistered);
      await run.reach('Watch 2', 'Range 3');
      run.heal();
      await store.delete('me');
      await run.until(isRegistered);
      await registration!.close();
      expect(await store.count('me')).toBe(0n);
    },
  },
  {
    name: 'liveMap',
    starting: ['Watch 1', 'Range 1'],
    later: ['Watch 2', 'Range 2'],
    async play(run: Run, member: FaultyMember): Promise<void> {
      const { etcd, store, onError } = run;
      let map: LiveMap | undefined;
      run.start(etcd.liveMap({ prefix: '' }, { onError }).then((opened) => (map = opened)));
      await run.until(() => map?.isCurrent === true);
      member.disconnect();
      await run.reach('Watch 2', 'Range 2');
      await run.until(() => map?.isCurrent === true);
      run.heal();
      await store.put('key', 'new');
      await run.until(() => map?.isCurrent === true && map.get('key') === 'new');
    },
  },
];

async function simulate(helper: (typeof HELPERS)[number], fault?: Fault) {
  const member = new FaultyMember(channel, fault);
  const prefix = `${(runs += 1)}/`;
  const etcd = (await member.connect()).namespace(prefix);
  const reported: string[] = [];
  let rejection: unknown;
  let steps: readonly string[] = [];
  async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = performance.now() + RECOVERY_MS; !(await condition()); await sleep(20)) {
      if (rejection !== undefined) throw rejection;
      if (performance.now() > endMs) throw new Error(`no recovery after ${[...member.passed].join()}`);
    }
  }
  const run: Run = {
    etcd,
    store: admin.namespace(prefix),
    onError: ({ message }) => void reported.push(message),
    start: (helper) => void helper.catch((error: unknown) => (rejection = error)),
    until,
    reach: (...next) => until(() => member.failures > 0 || next.every((step) => member.passed.has(step))),
    heal() {
      steps = [...member.passed];
      member.heal();
    },
  };
  const outcome = await helper.play(run, member).then(() => 'recovered', String);
  await etcd.close();
  await member.stop();
  return { outcome, reported, steps, failures: member.failures };
}

describe.each(HELPERS)('$name', (helper) => {
  const steps = [...helper.starting, ...helper.later];

  it('the error injection tests cover every step that lead, withLock, register and liveMap take without faults', async () => {
    const result = await simulate(helper);
    expect(result).toMatchObject({ outcome: 'recovered', reported: [] });
    expect(new Set(result.steps)).toEqual(new Set(steps));
  });

  it.each(steps)(
    'lead, withLock, register and liveMap recover from every non-fatal error that is injected at the step %s',
    async (step) => {
      // Alternate between a single error after the request was applied, and a longer fault that also hits the clean-up
      // and the next attempt.
      const faults = ERRORS.map((error, at) =>
        (at + steps.indexOf(step)) % 2 === 0
          ? { step, error, requests: 1, isApplied: true }
          : { step, error, requests: 3, isApplied: false },
      );
      const runAndCheck = async (fault: Fault): Promise<void> => {
        const { outcome, failures } = await simulate(helper, fault);
        const { message } = fault.error;
        const mayEnd = helper.starting.includes(step) && FINAL_AT_START.includes(message);
        const what = `${fault.requests} times "${message}"`;
        expect(failures, what).toBeGreaterThan(0);
        if (outcome !== 'recovered') expect(outcome, what).toContain(mayEnd ? message : 'recovered');
      };
      await Promise.all(faults.map(runAndCheck));
    },
    // All faults run at once, which can take more than half a minute on a busy machine.
    240_000,
  );

  // A renewal is repeated after such an error, and only a lost lease is reported. A release is judged by its revocation.
  it.each(steps.filter((step) => !step.startsWith('LeaseKeepAlive') && step !== DETACHED_KEY_DELETION))(
    'lead, withLock, register and liveMap report the error "corrupt cluster" if it occurs at the step %s',
    async (step) => {
      const error = etcdErrors.corrupt();
      // After a failed revocation the client deletes the key instead, so both requests must fail.
      const { reported } = await simulate(helper, { step, error, requests: 2, isApplied: false });
      expect(reported).toContainEqual(expect.stringContaining(error.message));
    },
  );
});

it('withLock reports an error of the read after its work, and releases the lock even if onError closes the client', async () => {
  const error = etcdErrors.corrupt();
  const member = new FaultyMember(channel, { step: 'Range 2', error, requests: 1, isApplied: false });
  const etcd = await member.connect();
  const reported: string[] = [];
  async function work(): Promise<string> {
    // The first read follows the creation of the watch on the holder's key.
    await expect.poll(() => member.passed.has('Range 1'), { timeout: RECOVERY_MS }).toBe(true);
    return 'done';
  }
  function onError({ message }: Error): void {
    reported.push(message);
    void etcd.close();
  }
  expect(await etcd.withLock('last-read', work, { ttlSeconds, onError })).toBe('done');
  expect(reported).toEqual([expect.stringContaining(error.message)]);
  expect(await admin.leader('last-read')).toBeUndefined();
  await etcd.close();
  await member.stop();
});
