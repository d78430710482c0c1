import { describe, expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runPatiently } from '../../../support/cli.ts';
import { fakeIo, type FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { setUp } from '../../../support/library.ts';

describe('a waiter whose lease is revoked', () => {
  it.each(['lock', 'elect'])("%s exits with 1, as Go's does", async (name) => {
    const { etcd, cluster } = await setUp();
    const holder = await etcd.lock('jobs');
    async function waiter(): Promise<string> {
      for await (const each of etcd.keys({ prefix: 'jobs/' })) if (each !== holder.key) return each;
      return '';
    }
    const io = fakeIo({ runChild: async () => ({ code: 0 }) });
    const running = runPatiently([`--endpoints=${cluster.endpoints.join()}`, name, 'jobs', 'x'], openClient, { io });
    await expect.poll(waiter).not.toBe('');
    const first = await waiter();
    await cluster.client().leaseClient.leaseRevoke({ ID: String((await etcd.get(first))!.lease) });
    await holder.release();
    expect(await running).toMatchObject({ code: 1, out: '', err: expect.stringContaining('session is expired') });
  });
});

describe('the end of a job', () => {
  it('lock succeeds after a job that has rewritten its key without the lease, and deletes that key', async () => {
    const { etcd, cluster } = await setUp();
    const runChild: FakeIoOptions['runChild'] = async (_, { env }) => {
      await etcd.put(env['ETCD_LOCK_KEY']!, 'host-7');
      return { code: 0 };
    };
    const line = [`--endpoints=${cluster.endpoints.join()}`, 'lock', 'jobs', 'x'];
    expect(await runPatiently(line, openClient, { runChild })).toMatchObject({ code: 0, err: '' });
    expect(await cluster.dump()).toEqual({});
  });
});
