/** How long `lock` waits for an etcd that is slow or silent. */
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { type CallBounds, ClientError, pause } from '../../../../src/client/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, stream, type Stubs } from '../../../support/fakes/fake-client.ts';
import { bytes, LEASE, leaseStubs, nothingUntil } from '../../../support/cli-sessions.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
});

const header = { revision: 130n };
const own = { key: bytes(`jobs/${LEASE.toString(16)}`), create_revision: 130n, lease: LEASE };
const holder = { key: bytes('jobs/1'), create_revision: 7n, lease: 1n };
const queued = (first: object) => ({ header, responses: [{ response_put: {} }, { response_range: { kvs: [first] } }] });

/** Answers after a delay, or fails like the client when the bounds end before that. */
const after =
  <T>(delayMs: number, response: T) =>
  (_request: unknown, bounds?: CallBounds): Promise<T> =>
    pause(delayMs, bounds).then(
      () => response,
      () => {
        const details = { code: StatusCode.DeadlineExceeded, explanations: [{ cause: 'no member answers' }] };
        throw new ClientError('rpc', 'context deadline exceeded', details);
      },
    );
const silence = after(1e9, {});

/** Runs `lock` on the fake clock, and returns its result with the seconds that it took there. */
async function lock(flags: string, stubs: Stubs) {
  const watch: Stubs['watch'] = { watch: (_spec, bounds) => stream(nothingUntil([bounds?.signal])) };
  const client = fakeClient({ watch, ...stubs, lease: { ...leaseStubs(), ...stubs.lease } });
  let result: Awaited<ReturnType<typeof runCli>> | undefined;
  const startMs = performance.now();
  void runCli(['lock', 'jobs', flags, 'job'], client, { runChild: async () => ({ code: 0 }) }).then(
    (run) => (result = run),
  );
  // The command's modules are loaded in real time, so the clock stands still until its first request.
  while (client.calls.length === 0) await new Promise(setImmediate);
  for (;;) {
    if (result !== undefined) return { ...result, seconds: (performance.now() - startMs) / 1000 };
    if (vi.getTimerCount() > 0) await vi.advanceTimersToNextTimerAsync();
    await vi.dynamicImportSettled();
  }
}

it.each([
  ['is gone', [], 1],
  ['is still there', [own], 0],
])('if etcd answers only after 8 of 10 seconds that the key %s, lock reports what etcd says', async (_, kvs, code) => {
  const run = await lock('--ttl=10', { kv: { txn: queued(own), range: after(8000, { kvs }) } });
  expect([run.code, run.err.includes('another holder may have run')]).toEqual([code, code === 1]);
});

it('if etcd never answers, a confirmed renewal decides, and lock waits through the outage only once', async () => {
  const txn = vi.fn(silence).mockResolvedValueOnce(queued(own));
  const run = await lock('--ttl=10', { kv: { txn, range: silence }, lease: { leaseRevoke: silence } });
  expect(run).toMatchObject({ code: 0, seconds: 11, err: expect.stringContaining('could not be released') });
});

it.each<[string, () => Stubs]>([
  ['before the grant of its lease', () => ({ lease: { leaseGrant: silence } })],
  ['before it joins the queue', () => ({ kv: { txn: silence }, lease: { leaseRevoke: silence } })],
  ['in the queue', () => ({ kv: { txn: queued(holder) }, lease: { leaseRevoke: silence } })],
])('lock --timeout=3s ends within 5 seconds if an outage begins %s, and blames no other client', async (_, stubs) => {
  const { kv, lease } = stubs();
  const run = await lock('--timeout=3s', {
    kv: { range: silence, deleteRange: silence, ...kv },
    ...(lease && { lease }),
  });
  expect(run).toMatchObject({ code: 1, err: expect.stringMatching(/etcd does not answer|no member answers/) });
  expect(run.seconds).toBeLessThan(5);
});

it('lock --timeout points to doctor if it has no time left to find the cause of an outage', async () => {
  const run = await lock('--timeout=3s', {
    kv: { txn: silence, range: silence, deleteRange: silence },
    lease: { leaseRevoke: silence },
  });
  expect(run.err).toContain('check the cluster: etcdctl doctor');
});

it('lock --timeout=3s exits with 75 after 3 seconds if etcd answers that another client holds the lock', async () => {
  const run = await lock('--timeout=3s', { kv: { txn: queued(holder), range: { kvs: [holder] }, deleteRange: {} } });
  expect(run).toMatchObject({ code: 75, seconds: 3, err: expect.stringContaining('the key in the way is jobs/1') });
});
