import { describe, expect, it, vi } from 'vitest';
import { StatusCode } from '../../../src/protocol/grpc/index.ts';
import { textOf } from '../../support/advice.ts';
import { type EtcdDouble, StatusError } from './support/etcd-double.ts';
import { deadEndpoint, double, failureOf, open } from './support/opening.ts';

const key = new TextEncoder().encode('k');
const alice = { user: { name: 'alice', password: 'secret' } };
const accepts = (): EtcdDouble['handlers'] => {
  let issued = 0;
  return { authenticate: () => ({ token: `token-${++issued}` }), range: () => ({}), put: () => ({}) };
};

describe('a user', () => {
  it('the client signs in before its first call', async () => {
    const server = await double(accepts());
    const client = await open([server.endpoint], alice);
    await client.kv.range({ key });
    expect(server.calls).toMatchObject([
      { method: 'Authenticate', token: undefined, request: { name: 'alice', password: 'secret' } },
      { method: 'Range', token: 'token-1' },
    ]);
  });

  it('the client signs in again, only once, when its token has expired', async () => {
    const server = await double(accepts());
    const client = await open([server.endpoint], alice);
    server.handlers.put = (_, { token }) => {
      if (token === 'token-1') throw new StatusError(StatusCode.Unauthenticated, 'etcdserver: invalid auth token');
      return {};
    };
    await client.kv.put({ key });
    expect(server.calls.map(({ method, token }) => [method, token])).toEqual([
      ['Authenticate', undefined],
      ['Put', 'token-1'],
      ['Authenticate', undefined],
      ['Put', 'token-2'],
    ]);
  });

  it('the client signs in again for a stream when its token has expired', async () => {
    const server = await double(accepts());
    const client = await open([server.endpoint], alice);
    const reason = 'rpc error: code = Unauthenticated desc = etcdserver: invalid auth token';
    server.handlers.watch = (_, { token }) => [
      token === 'token-1' ? { created: true, canceled: true, watch_id: -1n, cancel_reason: reason } : { created: true },
    ];
    for await (const update of client.watch.watch({ key }, { yieldCreated: true })) {
      expect(update).toMatchObject({ created: true, canceled: false });
      break;
    }
    expect(server.calls.filter(({ method }) => method === 'Authenticate')).toHaveLength(2);
  });

  it('opening a client fails for an unknown user, and the error does not contain the password', async () => {
    const server = await double({
      authenticate: () => {
        throw new StatusError(
          StatusCode.InvalidArgument,
          'etcdserver: authentication failed, invalid user ID or password',
        );
      },
    });
    const error = await failureOf(open([server.endpoint], alice));
    expect(error).toMatchObject({
      kind: 'construction',
      message: 'etcdserver: authentication failed, invalid user ID or password',
    });
    expect(error.details.map(textOf)[0]).toContain('user "alice"');
    expect(`${error.stack} ${error.details.map(textOf).join()}`).not.toContain('secret');
  });

  it('signing in takes no longer than the dial timeout', async () => {
    const error = await failureOf(open([await deadEndpoint()], { ...alice, dialTimeoutMs: 200 }));
    expect(error).toMatchObject({ kind: 'construction', message: 'context deadline exceeded' });
    expect(error.details.map(textOf)[0]).toMatch(/connection refused/);
  });

  it('if a login is not answered in time, the hint names --dial-timeout', async () => {
    const server = await double({
      authenticate: () => {
        throw new StatusError(StatusCode.DeadlineExceeded, 'context deadline exceeded');
      },
    });
    const config = { ...alice, dialTimeoutMs: 60_000 };
    const error = await failureOf(open([server.endpoint], config));
    expect(error.details.map(textOf).join('\n')).toContain(
      'hint: --dial-timeout (ETCDCTL_DIAL_TIMEOUT) allows more time',
    );
  });

  it('if authentication is off, a configured user causes a warning and not an error', async () => {
    const server = await double({
      ...accepts(),
      authenticate: () => {
        throw new StatusError(StatusCode.FailedPrecondition, 'etcdserver: authentication is not enabled');
      },
    });
    const warn = vi.fn();
    const client = await open([server.endpoint], alice, { warn });
    expect(warn.mock.calls).toEqual([['authentication is not enabled on the server: --user is ignored']]);
    await client.kv.range({ key });
    expect(server.calls.at(-1)).toMatchObject({ method: 'Range', token: undefined });
  });

  it('a user without a password makes anonymous calls', async () => {
    const server = await double({
      range: () => {
        throw new StatusError(StatusCode.InvalidArgument, 'etcdserver: user name is empty');
      },
    });
    const client = await open([server.endpoint], { user: { name: 'alice', password: '' } });
    const error = await failureOf(client.kv.range({ key }));
    expect(error.details.map(textOf).join()).toContain('user "alice" came without a password');
    expect(server.calls).toMatchObject([{ method: 'Range', token: undefined }]);
  });

  it('a JWT is used as given, even if a user name and password are also set', async () => {
    const server = await double({
      range: () => {
        throw new StatusError(StatusCode.Unauthenticated, 'etcdserver: invalid auth token');
      },
    });
    const client = await open([server.endpoint], { ...alice, jwt: 'a.b.c' });
    const error = await failureOf(client.kv.range({ key }));
    expect(server.calls).toMatchObject([{ method: 'Range', token: 'a.b.c' }]);
    expect(error.details.map(textOf).join()).toContain('--auth-jwt-token');
    expect(`${error.stack} ${error.details.map(textOf).join()}`).not.toContain('a.b.c');
  });
});
