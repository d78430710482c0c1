import { describe, expect, it, vi } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { listMembers, surveyMembers } from '../../../../src/operations/cluster/index.ts';
import type { Context } from '../../../../src/cli/context.ts';
import { ClientError } from '../../../../src/client/index.ts';
import type { Member } from '../../../../src/wire/index.ts';
import { fakeClient, type Stubs } from '../../../support/fake-client.ts';

const timeout = new ClientError('rpc', 'context deadline exceeded');

/** A context whose clients answer by their endpoints; '' is the client of the whole cluster. */
function contextOf(stubs: Readonly<Record<string, Stubs>>): Context {
  const client = fakeClient(stubs['']);
  return {
    client: async () => client,
    connect: async ({ endpoints = [] }: { endpoints?: readonly string[] }) => fakeClient(stubs[endpoints.join()]),
    freshBounds: () => ({ deadline: Deadline.after(1000) }),
  } as unknown as Context;
}

const member = (ID: bigint, ...clientURLs: string[]): Member => ({
  ID,
  name: `m${ID}`,
  peerURLs: [],
  clientURLs,
  isLearner: false,
});

describe('the list of members', () => {
  it('is confirmed by a quorum', async () => {
    const context = contextOf({
      '': { cluster: { memberList: { header: { cluster_id: 7n }, members: [member(1n, 'a')] } } },
    });
    expect(await listMembers(context)).toMatchObject({ clusterId: 7n, isConfirmed: true, members: [{ ID: 1n }] });
  });

  it('comes from one member when there is no quorum', async () => {
    const memberList = ({ linearizable }: { linearizable?: boolean }) =>
      linearizable ? timeout : { members: [member(1n, 'a')] };
    const context = contextOf({ '': { cluster: { memberList } } });
    expect(await listMembers(context)).toMatchObject({ isConfirmed: false, members: [{ ID: 1n }] });
  });

  it('does not wait for the deadline if the member sees no leader', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    try {
      const memberList = ({ linearizable }: { linearizable?: boolean }) =>
        linearizable ? new Promise<never>(() => undefined) : { members: [member(1n, 'a')] };
      const context = contextOf({ '': { cluster: { memberList }, maintenance: { status: { leader: 0n } } } });
      const list = listMembers(context);
      await vi.advanceTimersByTimeAsync(2000);
      expect(await list).toMatchObject({ isConfirmed: false, members: [{ ID: 1n }] });
    } finally {
      vi.useRealTimers();
    }
  });

  it('fails with the first error when no endpoint answers, or the request is refused', async () => {
    const second = new ClientError('rpc', 'second');
    await expect(listMembers(contextOf({ '': { cluster: { memberList: [timeout, second] } } }))).rejects.toBe(timeout);
    const denied = new ClientError('rpc', 'etcdserver: permission denied');
    await expect(listMembers(contextOf({ '': { cluster: { memberList: [denied] } } }))).rejects.toBe(denied);
  });
});

describe('the status of each member', () => {
  it('names the URL that answers, or why none does', async () => {
    const context = contextOf({
      a: { maintenance: { status: timeout } },
      b: { maintenance: { status: { leader: 1n } } },
      c: { maintenance: { status: timeout } },
    });
    expect(await surveyMembers(context, [member(1n, 'a', 'b'), member(2n, 'c'), member(3n)])).toMatchObject([
      { member: { ID: 1n }, endpoint: 'b', status: { leader: 1n } },
      { member: { ID: 2n }, endpoint: 'c', error: timeout },
      { member: { ID: 3n }, endpoint: undefined, error: { message: 'the member has not been started' } },
    ]);
  });
});
