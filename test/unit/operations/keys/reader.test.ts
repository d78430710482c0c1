import { describe, expect, it, vi } from 'vitest';
import type { ClusterAccess } from '../../../../src/operations/index.ts';
import { connectToCurrent, openKeyReader } from '../../../../src/operations/keys/index.ts';
import { bytes, denied, KeyStore, refusalOf, rpcError, unavailable } from '../../../support/key-store.ts';

const key = bytes('k');
const withoutQuorum: KeyStore['before'] = (method, request) =>
  method === 'range' && !('serializable' in request) ? unavailable() : undefined;

function twoMembers() {
  const [a, b] = [new KeyStore({ k: '' }), new KeyStore({ k: '' })];
  const connect = vi.fn<ClusterAccess['connect']>(async ({ endpoints }) => (endpoints?.[0] === 'b' ? b : a).client);
  return { a, b, connect, ...a.reading(), access: { ...a.access, endpoints: ['a', 'b'], connect } };
}

describe('openKeyReader', () => {
  it('reads without a quorum only if that is allowed, and warns', async () => {
    const dependencies = Object.assign(new KeyStore({ k: '' }), { before: withoutQuorum }).reading();
    const doubt = expect.stringContaining('may lack recent writes');
    expect(await refusalOf(openKeyReader(dependencies, key))).toEqual([
      'not-current',
      'no member is known to have the latest data',
      doubt,
      'hint: --consistency=s reads what a member has; to see the cause: etcdctl doctor',
    ]);
    expect(await (await openKeyReader(dependencies, key, true)).range({ key })).toMatchObject({ count: 1n });
    expect(dependencies.onWarning.mock.calls).toEqual([[doubt]]);
  });

  it.each([14, 4])('moves to another member once after status %i', async (code) => {
    const { a, b, connect, ...dependencies } = twoMembers();
    const { signal } = new AbortController();
    const { range } = await openKeyReader({ ...dependencies, signal, pageLimits: { maxReceiveBytes: 9 } }, key);
    a.before = () => rpcError('down', code);
    await Promise.all([range({ key }), range({ key })]);
    expect(b.client.requests('maintenance.status')).toHaveLength(2);
    expect(connect).toHaveBeenCalledWith({ endpoints: ['b'], maxReceiveBytes: 9 });
    expect(b.client.calls.at(-1)?.args).toEqual([{ key, serializable: true }, { signal }]);
  });

  it('lifts the page limit only for a single key that is too large', async () => {
    const { a, connect, ...dependencies } = twoMembers();
    const { range } = await openKeyReader({ ...dependencies, pageLimits: { maxReceiveBytes: 9 } }, key);
    const tooLarge = rpcError('received message larger than max', 8);
    const failures = [denied(), tooLarge, tooLarge];
    a.before = () => failures.shift();
    await expect(range({ key, limit: 1n })).rejects.toThrow('denied');
    await expect(range({ key, limit: 2n })).rejects.toBe(tooLarge);
    expect(await range({ key, limit: 1n })).toMatchObject({ count: 1n });
    expect(connect).toHaveBeenLastCalledWith({ endpoints: a.client.endpoints });
  });
});

describe('connectToCurrent', () => {
  it('avoids a member that has lost data, and leaves a lost quorum to the request', async () => {
    const { a, b, access, onWarning } = twoMembers();
    b.put({ late: '' });
    expect((await connectToCurrent(access, key, onWarning)) === b.client).toBe(true);
    a.before = b.before = withoutQuorum;
    expect((await connectToCurrent(access, key, onWarning)) === a.client).toBe(true);
    expect(onWarning.mock.calls).toEqual([[expect.stringContaining('a is at revision 2')]]);
    expect(b.client.requests('cluster.memberList')).toEqual([]);
  });
});
