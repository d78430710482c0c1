/** The helpers on a cluster that refuses them for a while. test/slow/library/every-error.test.ts tries every error. */
import { once } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { AlarmAction, AlarmType, type Etcd, EtcdError, keyRange, PermissionType } from '../../../src/library/index.ts';
import { Recovery } from '../../../src/library/recovery.ts';
import { eventually, setUp } from '../../support/library.ts';

async function setAlarm(etcd: Etcd, action: AlarmAction): Promise<void> {
  const { header } = await etcd.rpc.maintenance.status();
  await etcd.rpc.maintenance.alarm({ action, alarm: AlarmType.NOSPACE, memberID: header!.member_id });
}

/** Leads until the client is closed. */
function keepLeading(etcd: Etcd, name: string) {
  const [keys, reasons] = [[] as string[], [] as unknown[]];
  const onError = (error: Error): void => void reasons.push(Object(error).reason);
  const work = async ({ key, signal }: { key: string; signal: AbortSignal }): Promise<void> => {
    keys.push(key);
    if (!signal.aborted) await once(signal, 'abort');
  };
  etcd.lead(name, work, { ttlSeconds: 600, onError }).catch(() => undefined);
  return { keys, reasons };
}

it('lead() reports a NOSPACE alarm, and becomes the leader again when the alarm is disarmed', async () => {
  const { etcd } = await setUp();
  const { keys, reasons } = keepLeading(etcd, 'job');
  await eventually(() => expect(keys).toHaveLength(1));
  await setAlarm(etcd, AlarmAction.ACTIVATE);
  await etcd.delete(keys[0]!);
  await eventually(() => expect(reasons).toContain('full'));
  await setAlarm(etcd, AlarmAction.DEACTIVATE);
  await eventually(() => expect(keys).toHaveLength(2));
});

it('during a NOSPACE alarm, tryLock(), lock() and register() reject with the reason "full"', async () => {
  const { etcd } = await setUp();
  await setAlarm(etcd, AlarmAction.ACTIVATE);
  await expect(etcd.tryLock('job')).rejects.toMatchObject({ reason: 'full' });
  const limits = { timeoutMs: 200, onError: () => undefined };
  // On a busy machine, the time can run out before the first answer.
  for (const call of [() => etcd.lock('job', limits), () => etcd.register('me', '', limits)])
    await eventually(() => expect(call()).rejects.toMatchObject({ reason: 'full' }));
});

it('a missing permission makes lead() fail only if the caller has never been elected', async () => {
  const { cluster, etcd: root } = await setUp({ auth: true });
  const user = { name: 'app', password: 'secret' };
  await root.rpc.auth.userAdd(user);
  await root.rpc.auth.roleAdd({ name: 'app' });
  const perm = { permType: PermissionType.READWRITE, ...keyRange({ prefix: 'job/' }) };
  await root.rpc.auth.roleGrantPermission({ name: 'app', perm });
  const membership = { user: 'app', role: 'app' };
  await root.rpc.auth.userGrantRole(membership);
  const etcd = await cluster.connect({ user });
  await expect(etcd.lead('other', async () => 'led')).rejects.toMatchObject({ reason: 'denied' });
  await expect(etcd.lead('job', async () => 'led', { etcd3: true })).rejects.toMatchObject({ reason: 'denied' });
  await expect(etcd.lock('job', { etcd3: true })).rejects.toMatchObject({ reason: 'denied' });

  const { keys, reasons } = keepLeading(etcd, 'job');
  await eventually(() => expect(keys).toHaveLength(1));
  await root.rpc.auth.userRevokeRole({ name: 'app', role: 'app' });
  await root.delete(keys[0]!);
  await eventually(() => expect(reasons).toContain('denied'));
  await root.rpc.auth.userGrantRole(membership);
  await eventually(() => expect(keys).toHaveLength(2));
});

it('register() and lead() reject a value that is too large, even if they have no timeout', async () => {
  const { etcd } = await setUp({ maxRequestBytes: 1000 });
  const [value, timeoutMs] = ['x'.repeat(2000), Number.POSITIVE_INFINITY];
  await expect(etcd.register('me', value, { timeoutMs })).rejects.toThrow('request is too large');
  await expect(etcd.lead('job', async () => 'led', { value })).rejects.toThrow('request is too large');
});

it('a persistent error is reported every ten seconds, and the backoff stays below a quarter of the TTL', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const onError = vi.fn();
  const recovery = new Recovery({ ttlSeconds: 1, onError });
  const waitsMs: number[] = [];
  for (const startMs = performance.now(); performance.now() - startMs < 25_000;) {
    const beforeMs = performance.now();
    await Promise.all([recovery.after(new EtcdError('full', 'no space'), {}), vi.runAllTimersAsync()]);
    waitsMs.push(performance.now() - beforeMs);
  }
  expect(onError).toHaveBeenCalledTimes(3);
  expect(Math.max(...waitsMs)).toBeLessThanOrEqual(250);
  expect(Math.min(...waitsMs.slice(5))).toBeGreaterThanOrEqual(100);
});
