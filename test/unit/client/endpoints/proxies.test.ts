import { describe, expect, it } from 'vitest';
import { type Endpoint, readEndpoints } from '../../../../src/client/endpoints/endpoints.ts';
import { chooseProxies } from '../../../../src/client/endpoints/proxies.ts';

/** The proxy of the last endpoint, as `credentials@host:port`. */
function proxyOf(endpoints: string, variables: Record<string, string>): string | undefined {
  const read = readEndpoints(endpoints.split(','), false).filter(
    (endpoint): endpoint is Endpoint => 'address' in endpoint,
  );
  const proxy = chooseProxies(read, variables)(read.at(-1)!);
  if (proxy === undefined) return undefined;
  return `${proxy.credentials === undefined ? '' : `${proxy.credentials}@`}${proxy.host}:${proxy.port}`;
}

/** Each row was tried with etcdctl 3.7.1. */
describe('HTTPS_PROXY', () => {
  it.each([
    ['http://10.8.0.1:3128', '10.8.0.1:3128'],
    ['10.8.0.1:3128', '10.8.0.1:3128'],
    ['https://proxy.test:3128/path', 'proxy.test:3128'],
    ['socks5://proxy.test:1080', 'proxy.test:1080'],
    ['http://[fd00::1]:3128', 'fd00::1:3128'],
    ['http://proxy.test', 'proxy.test:443'],
    ['http://joe:pa%20ss:x@proxy.test:3128', 'joe:pa ss:x@proxy.test:3128'],
    ['joe@proxy.test:3128', 'joe:@proxy.test:3128'],
    ['%zz', undefined],
  ])('HTTPS_PROXY=%s selects the proxy %s', (text, expected) => {
    expect(proxyOf('m1.corp.test:2379', { HTTPS_PROXY: text })).toBe(expected);
  });

  it.each([
    ['10.8.0.1', true],
    ['http://10.8.0.1', true],
    ['https://m1.corp.test:2379', true],
    ['localhost', false],
    ['127.0.0.1', false],
    ['127.1.2.3:1', false],
    ['[::1]:2379', false],
    ['unix:///run/etcd.sock', false],
    // The first endpoint decides whether there is a proxy at all.
    ['localhost,10.8.0.1', false],
    ['10.8.0.1,localhost', false],
    ['localhost,10.8.0.1,10.8.0.2', false],
    ['unix:///run/etcd.sock,10.8.0.1', true],
  ])(
    'the client decides correctly whether to use the proxy for the last endpoint in the list %s: %s',
    (endpoints, isProxied) => {
      expect(proxyOf(endpoints, { https_proxy: 'proxy:1' })).toBe(isProxied ? 'proxy:1' : undefined);
    },
  );

  it('HTTP_PROXY does not apply to gRPC', () => {
    expect(proxyOf('http://10.8.0.1', { HTTP_PROXY: 'proxy:1' })).toBeUndefined();
  });
});

describe('NO_PROXY', () => {
  it.each([
    ['*', '10.8.0.1', true],
    ['10.0.0.0/8', '10.8.0.1', true],
    ['11.0.0.0/8', '10.8.0.1', false],
    ['10.8.0.1', '10.8.0.1', true],
    [' other , 10.8.0.1 ', '10.8.0.1', true],
    ['10.8.0.1:2379', '10.8.0.1', true],
    ['10.8.0.1:1', '10.8.0.1', false],
    ['fd00::/8', '[fd00::1]:2379', true],
    ['[fd00::1]:2379', '[fd00::1]:2379', true],
    ['[fd00::1]:1', '[fd00::1]:2379', false],
    ['corp.test', 'm1.corp.test', true],
    ['corp.test', 'corp.test', true],
    ['CORP.test', 'M1.corp.TEST', true],
    ['.corp.test', 'm1.corp.test', true],
    ['.corp.test', 'corp.test', false],
    ['*.corp.test', 'm1.corp.test', true],
    ['*.corp.test', 'corp.test', false],
    ['orp.test', 'm1.corp.test', false],
    ['corp.test:2379', 'm1.corp.test', true],
    ['corp.test:1', 'm1.corp.test', false],
    ['', 'm1.corp.test', false],
    ['10.0.0.0/99', '10.8.0.1', false],
  ])('NO_PROXY=%s makes %s bypass the proxy: %s', (text, endpoint, isDirect) => {
    expect(proxyOf(endpoint, { HTTPS_PROXY: 'proxy:1', NO_PROXY: text })).toBe(isDirect ? undefined : 'proxy:1');
  });
});
