import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { grpcProxy } from '../../support/balancers.ts';
import { describeEtcd } from '../../support/describe-etcd.ts';
import { open, setUp } from '../../unit/library/support.ts';

describeEtcd('the library behind the gRPC proxy of etcd', ({ etcd: binary }) => {
  it('catches up over several batches beside a current watch, and sends no progress request', async () => {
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
    // Before 3.5, a progress request would crash the proxy by now.
    await sleep(1500);
    expect(await etcd.count('a', { timeoutMs: 10_000 })).toBe(1n);
  });
});
