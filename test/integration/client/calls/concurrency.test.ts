import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { childController, Deadline } from '../../../../src/base/index.ts';
import { Election, Mutex, observe, openSession } from '../../../../src/client/concurrency/index.ts';
import type { Client } from '../../../../src/client/index.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { eventually, until } from '../../../support/until.ts';
import { bytes, clientOf, cluster, text } from './support.ts';

const children: ChildProcess[] = [];
afterEach(async () => {
  for (const child of children.splice(0)) {
    if (child.exitCode !== null || child.signalCode !== null) continue;
    child.kill('SIGKILL');
    await once(child, 'exit');
  }
});

/** Runs Go's etcdctl in the background. */
function etcdctl(release: EtcdRelease, endpoint: string, ...args: string[]) {
  const child = spawn(release.etcdctl, ['--endpoints', endpoint, ...args], {
    env: { PATH: process.env.PATH, ETCDCTL_API: '3' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  children.push(child);
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => {
    output += String(chunk);
  });
  return {
    output: () => output,
    says: (wanted: string) => until(() => output.includes(wanted)),
    interrupt: async () => {
      child.kill('SIGINT');
      await once(child, 'exit');
    },
  };
}

/** Waits until `count` keys are in the queue of the lock or election. */
function inLine(client: Client, name: string, count: number): Promise<string[]> {
  const keysIfAll = async (): Promise<string[] | false> => {
    const { kvs } = await client.kv.range({
      key: bytes(`${name}/`),
      range_end: bytes(`${name}0`),
      sort_target: 2,
      sort_order: 1,
    });
    return kvs.length === count && kvs.map(({ key }) => text(key));
  };
  return eventually(keysIfAll, { intervalMs: 5 });
}

describeEtcd("a lock beside Go's", (release) => {
  it('our lock waits for a Go client that holds it, and makes a Go client wait', async () => {
    const { endpoints } = await cluster({ release });
    const client = await clientOf(endpoints);
    const session = await openSession(client, 10);
    const theirs = etcdctl(release, endpoints[0]!, 'lock', 'lk');
    await theirs.says('lk/');

    const ours = new Mutex(session, 'lk');
    let isOurs = false;
    const locking = ours.lock().then(() => {
      isOurs = true;
    });
    const line = await inLine(client, 'lk', 2);
    expect(line[1]).toBe(ours.key);
    expect(isOurs).toBe(false);
    await theirs.interrupt();
    await locking;

    const next = etcdctl(release, endpoints[0]!, 'lock', 'lk');
    await inLine(client, 'lk', 2);
    expect(next.output()).toBe('');
    await client.kv.deleteRange({ key: Buffer.from(ours.key) });
    await next.says('lk/');
    await next.interrupt();
    expect(await inLine(client, 'lk', 0)).toEqual([]);
    await session.close();
  });

  it("a client that is interrupted while it waits for a lock leaves the lock's queue", async () => {
    const { endpoints } = await cluster({ release });
    const client = await clientOf(endpoints);
    const session = await openSession(client, 10);
    const theirs = etcdctl(release, endpoints[0]!, 'lock', 'lk');
    await theirs.says('lk/');
    const controller = new AbortController();
    const locking = new Mutex(session, 'lk').lock(controller.signal);
    await inLine(client, 'lk', 2);
    controller.abort();
    await expect(locking).rejects.toThrow('context canceled');
    expect(await inLine(client, 'lk', 1)).toHaveLength(1);
  });

  it('a lock is lost when its lease is revoked', async () => {
    const { endpoints } = await cluster({ release });
    const client = await clientOf(endpoints);
    const session = await openSession(client, 10);
    const mutex = new Mutex(session, 'lk');
    await mutex.lock();
    const lost = once(session.lost, 'abort');
    await client.lease.leaseRevoke({ ID: session.lease }, { deadline: Deadline.after(20_000) });
    await lost;
    expect(await inLine(client, 'lk', 0)).toEqual([]);
  });

  it('a lock stays held when the member that the client uses is killed', async () => {
    const three = await cluster({ release, members: 3 });
    const client = await clientOf(three.endpoints);
    // The killed member is the leader, so the lease has to outlast an election, or two after a split vote.
    const session = await openSession(client, 9);
    const mutex = new Mutex(session, 'lk');
    await mutex.lock();
    await three.members[0]!.kill();
    // Wait longer than the TTL, so the lease survives only if it is renewed through another member.
    await sleep(11_000);
    expect(session.lost.aborted).toBe(false);
    const { succeeded } = await client.kv.txn({ compare: [mutex.isOwner()] }, { deadline: Deadline.after(5000) });
    expect(succeeded).toBe(true);
  });
});

describeEtcd("an election beside Go's", (release) => {
  it("our client and Go's etcdctl take turns leading one election, and observers see each leader", async () => {
    const { endpoints } = await cluster({ release });
    const client = await clientOf(endpoints);
    const session = await openSession(client, 10);
    const theirs = etcdctl(release, endpoints[0]!, 'elect', 'el', 'theirs');
    await theirs.says('theirs');

    using stop = childController();
    const leaders: string[] = [];
    const observing = (async () => {
      for await (const { kvs } of observe(client, 'el', stop.signal)) leaders.push(text(kvs[0]!.value));
    })();
    // A slow observer sees only the newest value, so wait for each value before causing the next.
    const isObserved = (value: string): Promise<void> => until(() => leaders.at(-1) === value);
    await isObserved('theirs');
    const listener = etcdctl(release, endpoints[0]!, 'elect', '-l', 'el');
    await listener.says('theirs');

    const ours = new Election(session, 'el');
    const campaign = ours.campaign('ours');
    await inLine(client, 'el', 2);
    await theirs.interrupt();
    await campaign;
    await listener.says(`${ours.key}\nours`);
    await isObserved('ours');
    await ours.proclaim('ours, still');
    await listener.says('ours, still');
    await isObserved('ours, still');
    const heir = etcdctl(release, endpoints[0]!, 'elect', 'el', 'heir');
    await inLine(client, 'el', 2);
    await client.kv.deleteRange({ key: Buffer.from(ours.key) });
    await heir.says('heir');
    await isObserved('heir');
    expect(leaders).toEqual(['theirs', 'ours', 'ours, still', 'heir']);
    stop.abort();
    await observing;
  });
});
