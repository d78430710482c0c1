import { describe, expect, it } from 'vitest';
import { clusterId, memberId } from '../../../../../src/base/etcd/member-ids.ts';
import { RequestIds } from '../../../../../src/server/member/requests/request-ids.ts';

describe('ids', () => {
  it.each([
    // The expected ids come from etcd 3.7.1, started with these settings.
    [['http://127.0.0.1:25380'], 'etcd-cluster', undefined, 0x82039f3eee02bfb3n],
  ])('a member at %j with the token %s gets the same id as in etcd', (urls, token, seconds, id) => {
    expect(memberId(urls, token, seconds)).toBe(id);
  });

  it('the cluster id is derived from the member ids, regardless of their order', () => {
    expect(clusterId([0x82039f3eee02bfb3n])).toBe(2375181864447732657n);
    expect(clusterId([3n, 1n, 2n])).toBe(clusterId([1n, 2n, 3n]));
  });

  it('a member id does not depend on the order of its URLs, but does depend on when the member was added', () => {
    expect(memberId(['http://b:1', 'http://a:1'], '')).toBe(memberId(['http://a:1', 'http://b:1'], ''));
    expect(memberId(['http://a:1'], '', 1)).not.toBe(memberId(['http://a:1'], '', 2));
  });

  it('a request id consists of the member id, the time and a counter that overflows into the time', () => {
    const ids = new RequestIds(0xabcd_1234n, 0x1_0000_0000);
    expect(ids.next().toString(16)).toBe('1234010000000001');
    for (let i = 0; i < 254; i++) ids.next();
    expect(ids.next().toString(16)).toBe('1234010000000100');
  });
});
