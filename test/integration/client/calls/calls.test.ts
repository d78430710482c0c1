import { expect, it, vi } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import type { ClientConfig, ClientError } from '../../../../src/client/index.ts';
import { textOf } from '../../../support/advice.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { ALICE, ROOT } from '../../../support/servers/etcd-auth.ts';
import { bytes, clientOf, cluster, failureOf } from './support.ts';

const soon = (ms = 20_000) => ({ deadline: Deadline.after(ms) });
const key = bytes('k');

describeEtcd('calls', (release) => {
  it('the client writes and reads keys, and explains failed calls', async () => {
    const { endpoints } = await cluster({ release });
    const client = await clientOf(endpoints);
    await client.kv.put({ key, value: bytes('1') }, soon());
    await client.kv.put({ key, value: bytes('2') }, soon());
    const { kvs, header } = await client.kv.range({ key }, soon());
    expect(kvs).toMatchObject([{ version: 2n, mod_revision: 3n, create_revision: 2n }]);
    expect(header?.revision).toBe(3n);
    expect((await client.maintenance.status(soon())).version).toBe(release.version);

    expect((await failureOf(client.kv.range({ key: new Uint8Array(0) }, soon()))).message).toBe(
      'etcdserver: key is not provided',
    );
    const future = await failureOf(client.kv.range({ key, revision: 99n }, soon()));
    expect(future.message).toBe('etcdserver: mvcc: required revision is a future revision');
    expect(future.details.map(textOf)[0]).toBe('the cluster is at revision 3');
    await client.kv.compact({ revision: 3n }, soon());
    const compacted = await failureOf(client.kv.range({ key, revision: 2n }, soon()));
    expect(compacted.message).toBe('etcdserver: mvcc: required revision has been compacted');
    expect(compacted.details.map(textOf)[0]).toBe('the history before revision 3 has been thrown away by compaction');
    expect((await failureOf(client.lease.leaseRevoke({ ID: 0x1234n }, soon()))).message).toBe(
      'etcdserver: requested lease not found',
    );
    const large = await failureOf(client.kv.put({ key, value: new Uint8Array(1_600_000) }, soon()));
    expect(large.message).toBe('etcdserver: request is too large');
    const larger = await failureOf(client.kv.put({ key, value: new Uint8Array(2_200_000) }, soon()));
    expect(larger.message).toMatch(
      /^rpc error: code = ResourceExhausted desc = trying to send message larger than max \(2200\d\d\d vs\. 2097152\)$/,
    );
  });

  it('the client downloads a complete snapshot', async () => {
    const { endpoints } = await cluster({ release });
    const client = await clientOf(endpoints);
    for (let at = 0; at < 20; at++)
      await client.kv.put({ key: bytes(`k${at}`), value: new Uint8Array(500_000).fill(at) }, soon());
    let size = 0;
    let remaining = -1n;
    for await (const { blob, remaining_bytes } of client.maintenance.snapshot()) {
      size += blob.length;
      remaining = remaining_bytes;
    }
    expect(size % 512).toBe(32);
    expect(size).toBeGreaterThan(10_000_000);
    expect(remaining).toBe(0n);
  });

  it('writes fail at the quota, and the error explains how to continue', async () => {
    const { endpoints } = await cluster({ release, quotaBytes: 300_000 });
    const client = await clientOf(endpoints);
    const fill = async (): Promise<void> => {
      for (let at = 0; at < 5000; at++) await client.kv.put({ key, value: new Uint8Array(50_000) }, soon());
    };
    const error = await failureOf(fill());
    expect(error.message).toBe('etcdserver: mvcc: database space exceeded');
    expect(error.details.map(textOf).join()).toMatch(/NOSPACE.*etcdctl alarm resolve/);
  });
});

describeEtcd('three members', (release) => {
  it('a client keeps working when one of three members fails or hangs', async () => {
    const three = await cluster({ release, members: 3 });
    const client = await clientOf(three.endpoints);
    await client.kv.put({ key, value: bytes('0') }, soon());

    // The killed member may be the leader, so the cluster may have to elect a new leader first.
    await three.members[0]!.kill();
    const { kvs } = await client.kv.range({ key }, soon(15_000));
    expect(kvs).toHaveLength(1);
    await client.kv.put({ key, value: bytes('1') }, soon(15_000));

    const fresh = await clientOf(three.endpoints);
    await fresh.kv.put({ key, value: bytes('2') }, soon(5000));
    expect((await fresh.kv.range({ key }, soon())).kvs[0]?.version).toBe(3n);
  });

  it('a paused member delays the calls of a client only briefly', async () => {
    const three = await cluster({ release, members: 3 });
    // A follower is paused, because a put that is forwarded to a paused leader is lost.
    const { header, leader } = await (await clientOf([three.endpoints[1]!])).maintenance.status(soon(10_000));
    const paused = header?.member_id === leader ? 2 : 1;
    three.members[paused]!.pause();
    const client = await clientOf([three.endpoints[paused]!, three.endpoints[0]!]);
    const put = await client.kv.put({ key, value: bytes('1') }, soon(10_000));
    expect(put.header?.revision).toBe(2n);
    three.members[paused]!.resume();
  });

  it('without a quorum, calls report that there is no leader, and a watch survives until the quorum returns', async () => {
    const three = await cluster({ release, members: 3 });
    await Promise.all([three.members[1]!.kill(), three.members[2]!.kill()]);
    const client = await clientOf([three.endpoints[0]!]);
    const error = await failureOf(client.kv.put({ key }, soon(1500)));
    expect(error.message).toMatch(/^context deadline exceeded$|^etcdserver: request timed out/);
    expect(error.details.map(textOf)[0]).toMatch(
      /connected, but the request was not answered in time|too few members|did not commit|lost the connection/,
    );
    // A watch does not fail, but waits until there is a leader again.
    const watch = client.watch.watch({ key }, soon(15_000));
    const next = watch[Symbol.asyncIterator]().next();
    three.members[1]!.start();
    const fresh = await clientOf([three.endpoints[0]!]);
    const putting = setInterval(() => void fresh.kv.put({ key }, soon(1500)).catch(() => undefined), 200);
    try {
      // Puts that waited for the leader may arrive in one response.
      const { canceled, events } = (await next).value;
      expect([canceled, events[0]]).toMatchObject([false, { kv: { key: Buffer.from(key) } }]);
    } finally {
      clearInterval(putting);
    }
  });
});

describeEtcd('authentication', (release) => {
  it('with authentication on, a call succeeds only with permission, and a denial is explained', async () => {
    const { endpoints } = await cluster({ release, auth: true });
    const anonymous = await clientOf(endpoints);
    const alice = await clientOf(endpoints, { user: ALICE });
    expect((await failureOf(anonymous.kv.range({ key }, soon()))).message).toBe('etcdserver: user name is empty');
    await alice.kv.put({ key: bytes('app/x') }, soon());
    const denied = await failureOf(alice.kv.put({ key }, soon()));
    expect(denied.message).toBe('etcdserver: permission denied');
    expect(denied.details.map(textOf)[0]).toBe('user "alice" may not do this');
    const wrong = await failureOf(clientOf(endpoints, { user: { ...ALICE, password: 'wrong' } }));
    expect(wrong).toMatchObject({
      kind: 'construction',
      message: 'etcdserver: authentication failed, invalid user ID or password',
    });
    const updates = [];
    for await (const update of alice.watch.watch({ key })) updates.push(update.cancelReason);
    expect(updates).toEqual([expect.stringMatching(/etcdserver: permission denied$/)]);
  });

  it('the client signs in again for calls and watches after the server has forgotten its tokens', async () => {
    const one = await cluster({ release, auth: true });
    const root = await clientOf(one.endpoints, { user: ROOT });
    const seen: bigint[] = [];
    let isWatching: (() => void) | undefined;
    const watching = new Promise<void>((resolve) => {
      isWatching = resolve;
    });
    const watch = (async () => {
      for await (const update of root.watch.watch({ key }, { yieldCreated: true })) {
        if (update.created) isWatching?.();
        expect(update.cancelReason).toBe('');
        for (const { kv } of update.events) seen.push(kv!.version);
        if (seen.length === 2) return;
      }
    })();
    await watching;
    await root.kv.put({ key }, soon());
    await one.members[0]!.kill();
    one.members[0]!.start();
    await one.waitHealthy(0);
    await root.kv.put({ key }, soon(5000));
    await watch;
    expect(seen).toEqual([1n, 2n]);
  });

  it('the client authenticates with a JWT that it is given', async () => {
    const { endpoints, gateway } = await cluster({ release, auth: true, jwt: true });
    const token = gateway.token ?? '';
    expect(token.split('.')).toHaveLength(3);
    const root = await clientOf(endpoints, { jwt: token });
    await root.kv.put({ key }, soon());
    const rejected = await clientOf(endpoints, { jwt: 'not.a.token' });
    const error = await failureOf(rejected.kv.put({ key }, soon()));
    expect(error.message).toBe('etcdserver: invalid auth token');
    expect(error.details.map(textOf).join()).toContain('--auth-jwt-token');
  });

  it('giving a user while authentication is off only causes a warning', async () => {
    const { endpoints } = await cluster({ release });
    const warn = vi.fn();
    const client = await clientOf(endpoints, { user: ROOT }, { warn });
    await client.kv.put({ key }, soon());
    expect(warn.mock.calls.flat()).toEqual(['authentication is not enabled on the server: --user is ignored']);
  });
});

/** Returns the error of a put that times out. The deadline starts after the first handshake, which may be slow. */
async function failureToConnect(endpoint: string, changes?: Partial<ClientConfig>): Promise<ClientError> {
  const failed = new AbortController();
  const client = await clientOf([endpoint], changes, { onRetry: () => failed.abort() });
  await failureOf(client.kv.put({ key }, { signal: failed.signal }));
  return failureOf(client.kv.put({ key }, soon(300)));
}

describeEtcd('TLS', (release) => {
  it('mutual TLS works with a client certificate, and the error explains a missing certificate', async () => {
    const { endpoints, credentials } = await cluster({ release, transport: 'mtls' });
    const { caFile, client: pair, directory } = credentials!;
    const none = { certFile: '', keyFile: '', caFile, serverName: '', skipVerify: false };
    const trusted = { ...none, certFile: pair.cert, keyFile: pair.key };
    const endpoint = endpoints[0]!;

    const client = await clientOf(endpoints, { tls: trusted });
    await client.kv.put({ key }, soon());

    const told = async (at: string, tls?: typeof none): Promise<string> => {
      const error = await failureToConnect(at, tls && { tls });
      expect(error.message).toBe('context deadline exceeded');
      return textOf(error.details.map(textOf)[0]!);
    };
    expect(await told(endpoint, none)).toBe(`${endpoint}: TLS: the server asks for a client certificate`);
    expect(await told(`https://${endpoint}`)).toMatch(/signed by an unknown authority$/);
    expect(await told(endpoint, { ...trusted, caFile: `${directory}/other-ca.crt` })).toMatch(
      /unknown authority: .*other-ca.crt did not sign it/,
    );
    expect(await told(endpoint, { ...trusted, serverName: 'etcd.example.com' })).toMatch(
      /is not for etcd.example.com; it names localhost, etcd.test, 127.0.0.1/,
    );
    const expired = { ...trusted, certFile: `${directory}/expired.crt`, keyFile: `${directory}/expired.key` };
    expect(await told(endpoint, expired)).toMatch(/rejected the client certificate .*expired.crt/);
    expect(await told(`http://${endpoint}`, trusted)).toMatch(/it wants TLS/);
  });

  it('connecting with TLS to a plaintext server fails with an explanation', async () => {
    const { endpoints } = await cluster({ release });
    const error = await failureToConnect(`https://${endpoints[0]}`);
    expect(error.details.map(textOf)[0]).toMatch(/it probably speaks plaintext|answered in plaintext/);
  });
});
