import { describe, expect, it } from 'vitest';
import type { PeerService } from '../../../../src/server/member/index.ts';
import { EtcdError, etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import { PeerError } from '../../../../src/server/peer/errors.ts';
import { members, service } from './answers.ts';
import { CLUSTER, Side } from './side.ts';

describe('what members ask each other', () => {
  const asked = async (): Promise<{ ask: PeerService; b: Side; a: Side }> => {
    const [a, b] = [await Side.start(1n), await Side.start(2n, service)];
    a.link.addPeer(2n, [b.url]);
    return { ask: a.link.ask(2n), a, b };
  };

  it('a member answers the non-raft requests of its peers', async () => {
    const { ask, a, b } = await asked();
    expect(await ask.leaseRenew(7n)).toBe(30n);
    expect(await ask.leaseTimeToLive({ ID: 7n, keys: true })).toMatchObject({ ID: 7n, TTL: 9n, grantedTTL: 10n });
    expect(await ask.promote(5n)).toEqual(members);
    expect(await ask.hashKv({ revision: 6n })).toMatchObject({ hash: 77, compact_revision: 3n, hash_revision: 6n });
    expect(await ask.versions()).toEqual({ server: '3.7.0', cluster: '3.6.0', storage: '3.6.0' });
    expect(await ask.downgradeEnabled()).toBe(true);
    expect(await a.network.clusterAt(['http://127.0.0.1:1', b.url])).toEqual({ clusterId: CLUSTER, members });
  });

  it.each<[string, (ask: PeerService) => Promise<unknown>, EtcdError]>([
    ['a lease that is not there', (ask) => ask.leaseRenew(8n), etcdErrors.leaseNotFound()],
    ['a voter that is to be promoted', (ask) => ask.promote(1n), etcdErrors.memberNotLearner()],
    ['a learner that lags', (ask) => ask.promote(2n), etcdErrors.learnerNotReady()],
    ['a member that is not there', (ask) => ask.promote(9n), etcdErrors.memberNotFound()],
    ['a promotion with an invalid token', (ask) => ask.promote(5n, 'expired'), etcdErrors.invalidAuthToken()],
    ['a hash of what was compacted', (ask) => ask.hashKv({ revision: 1n }), etcdErrors.compacted()],
    ['a hash of the future', (ask) => ask.hashKv({ revision: 99n }), etcdErrors.futureRevision()],
  ])("a peer's error reaches the calling member unchanged: %s", async (_, call, refusal) => {
    const { ask } = await asked();
    await expect(call(ask)).rejects.toEqual(refusal);
  });

  it("the promotion of a voter is refused with the text that etcd's followers look for", async () => {
    const response = await fetch(`${(await asked()).b.url}/members/promote/1`, { method: 'POST' });
    expect([response.status, await response.text()]).toEqual([412, 'membership: can only promote a learner member\n']);
  });

  it("a member knows the versions of its current peers that run Go's etcd", async () => {
    const side = await Side.start(1n);
    const callAs = async (agent: string): Promise<unknown> => {
      const headers = { 'User-Agent': agent, 'X-Server-From': '2', 'X-Server-Version': '3.5.16' };
      await (await fetch(`${side.url}/raft/probing`, { headers })).text();
      return side.link.goVersions?.();
    };
    side.link.addPeer(2n, []);
    expect(await callAs('Go-http-client/1.1')).toEqual([{ major: 3, minor: 5, patch: 16 }]);
    side.link.removePeer(2n);
    expect(side.link.goVersions?.()).toEqual([]);
    side.link.addPeer(2n, []);
    expect(side.link.goVersions?.()).toHaveLength(1);
    expect(await callAs('')).toEqual([]);
  });

  it('a request to an unknown peer fails', async () => {
    const a = await Side.start(1n);
    await expect(a.link.ask(9n).versions()).rejects.toBeInstanceOf(PeerError);
    await expect(a.network.clusterAt(['http://127.0.0.1:1'])).rejects.toThrow(
      /127\.0\.0\.1:1\/members: .*ECONNREFUSED/,
    );
  });
});
