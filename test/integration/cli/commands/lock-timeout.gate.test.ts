/** The limits of `lock`, on real etcd. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { useClusterCommands } from './cluster-commands.ts';

describeNewestEtcd('the limits of lock', (release) => {
  const { endpoints, ours, onTerminal, go } = useClusterCommands(release);

  it.each([
    ['--no-wait', 'Error: another client holds the lock job\n'],
    [
      '--timeout=200ms',
      'waiting for the lock job, which another client holds\nError: another client still holds the lock job after 200ms\n',
    ],
  ])("lock %s gives up while Go's etcdctl holds the lock, and leaves the queue", async (flag, err) => {
    const holder = spawn(release.etcdctl, [endpoints(), 'lock', 'job']);
    onTestFinished(async () => {
      holder.kill('SIGINT');
      await once(holder, 'exit');
    });
    const held = String((await once(holder.stdout, 'data'))[0]).split('\n')[0];
    expect(await onTerminal(`lock job ${flag} -- true`, { env: { NO_COLOR: '1' } })).toMatchObject({
      code: 75,
      err: `${err}  the key in the way is ${held}, with the lease ${held?.slice(4).padStart(16, '0')}\n`,
    });
    expect((await go('get', 'job/', '--prefix', '--keys-only')).trim()).toBe(held);
  });

  it("the limit of lock does not end its command, and Go's etcdctl waits for that command", async () => {
    const events: string[] = [];
    let other: Promise<unknown> | undefined;
    const runChild = async () => {
      other = go('lock', 'long', 'true').then(() => events.push('go'));
      await expect
        .poll(async () => (await go('get', 'long/', '--prefix', '--keys-only')).match(/long/g))
        .toHaveLength(2);
      events.push('ours');
      return { code: 0 };
    };
    expect(await ours('lock long --timeout=1ms -- job', { io: fakeIo({ runChild }) })).toMatchObject({
      code: 0,
      err: '',
    });
    await other;
    expect(events).toEqual(['ours', 'go']);
  });
});
