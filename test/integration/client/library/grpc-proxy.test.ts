import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { grpcProxy } from '../../../support/servers/balancers.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { eventually, open, setUp } from '../../../support/library.ts';

describeEtcd('the library behind the gRPC proxy of etcd', ({ etcd: binary }) => {
  it('behind the gRPC proxy, a watch from an old revision gets every event while another watch is up to date', async () => {
    const { cluster, etcd: direct } = await setUp();
    const proxy = await grpcProxy(binary)(cluster.endpoints);
    onTestFinished(() => proxy.close());
    const etcd = await open({ endpoints: proxy.url });
    await Promise.all(Array.from({ length: 2500 }, () => direct.put('a', '')));
    const current = await etcd.watch('a');
    const last = await direct.put('a', '');
    await current.next();
    const revisions = [];
    for await (const { revision } of await etcd.watch('a', { fromRevision: 2n })) {
      if (revisions.push(revision) === 1001) await direct.put('a', '');
      if (revision >= last) break;
    }
    expect(revisions).toEqual(Array.from({ length: 2501 }, (_, at) => BigInt(at + 2)));
    // A proxy older than 3.5 would have crashed by now if it had received a progress request.
    await sleep(1500);
    expect(await etcd.count('a', { timeoutMs: 10_000 })).toBe(1n);
  });

  it('a live map notices an outage and a wiped cluster, even behind the gRPC proxy', async () => {
    const listen = { port: (await lastingPorts(1))[0]! };
    const { cluster, etcd: direct } = await setUp({ listen });
    const proxy = await grpcProxy(binary)(cluster.endpoints);
    onTestFinished(() => proxy.close());
    const map = await (await open({ endpoints: proxy.url })).liveMap({ prefix: 'm/' });
    for (let count = 0; count < 10; count++) await map.waitForRevision(await direct.put('m/a', 'old'));
    await cluster.stop();
    await eventually(() => expect(map.isCurrent).toBe(false));
    const { etcd: wiped } = await setUp({ listen });
    await eventually(() => expect([map.isCurrent, map.size]).toEqual([true, 0]));
    await map.waitForRevision(await wiped.put('m/b', 'new'));
    expect([...map]).toEqual([['m/b', 'new']]);
  });
});
