import { describe, expect, it, vi } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { listMembers } from '../../../../src/operations/cluster/index.ts';
import type { ClusterAccess } from '../../../../src/operations/index.ts';
import { ClientError } from '../../../../src/client/index.ts';
import type { Member } from '../../../../src/protocol/wire/index.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';

const timeout = new ClientError('rpc', 'context deadline exceeded');

/** A fake `ClusterAccess` with a stub client for each endpoint. The key '' is the client for the whole cluster. */
function accessOf(stubs: Readonly<Record<string, Stubs>>): ClusterAccess {
  const client = fakeClient(stubs['']);
  return {
    client: async () => client,
    connect: async ({ endpoints = [] }: { endpoints?: readonly string[] }) => fakeClient(stubs[endpoints.join()]),
    freshBounds: () => ({ deadline: Deadline.after(1000) }),
  } as unknown as ClusterAccess;
}

const member = (ID: bigint, ...clientURLs: string[]): Member => ({
  ID,
  name: `m${ID}`,
  peerURLs: [],
  clientURLs,
  isLearner: false,
});

describe('the list of members', () => {
  it('listMembers marks the member list as confirmed if the cluster has a quorum', async () => {
    const access = accessOf({
      '': { cluster: { memberList: { header: { cluster_id: 7n }, members: [member(1n, 'a')] } } },
    });
    expect(await listMembers(access)).toMatchObject({ clusterId: 7n, isConfirmed: true, members: [{ ID: 1n }] });
  });

  it("without a quorum, listMembers returns one member's local member list and marks it as unconfirmed", async () => {
    const memberList = ({ linearizable }: { linearizable?: boolean }) =>
      linearizable ? timeout : { members: [member(1n, 'a')] };
    const access = accessOf({ '': { cluster: { memberList } } });
    expect(await listMembers(access)).toMatchObject({ isConfirmed: false, members: [{ ID: 1n }] });
  });

  it('listMembers does not wait for the timeout if the member has no leader', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    try {
      const memberList = ({ linearizable }: { linearizable?: boolean }) =>
        linearizable ? new Promise<never>(() => undefined) : { members: [member(1n, 'a')] };
      const access = accessOf({ '': { cluster: { memberList }, maintenance: { status: { leader: 0n } } } });
      const list = listMembers(access);
      await vi.advanceTimersByTimeAsync(2000);
      expect(await list).toMatchObject({ isConfirmed: false, members: [{ ID: 1n }] });
    } finally {
      vi.useRealTimers();
    }
  });

  it('listMembers does not ask a second time if no endpoint could be reached', async () => {
    const unreached = new ClientError('rpc', 'context deadline exceeded', { obstacle: 'connection' });
    const memberList = vi.fn<() => ClientError>(() => unreached);
    await expect(listMembers(accessOf({ '': { cluster: { memberList } } }))).rejects.toBe(unreached);
    expect(memberList).toHaveBeenCalledOnce();
  });

  it('listMembers fails with the first error if no endpoint answers, or if the request is refused', async () => {
    const second = new ClientError('rpc', 'second');
    await expect(listMembers(accessOf({ '': { cluster: { memberList: [timeout, second] } } }))).rejects.toBe(timeout);
    const denied = new ClientError('rpc', 'etcdserver: permission denied');
    await expect(listMembers(accessOf({ '': { cluster: { memberList: [denied] } } }))).rejects.toBe(denied);
  });
});
