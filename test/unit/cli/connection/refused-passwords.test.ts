import { expect, it } from 'vitest';
import { withoutPassword, withoutSplitPasswords } from '../../../../src/base/etcd/endpoint-passwords.ts';
import { readEndpoints } from '../../../../src/client/endpoints/endpoints.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';

const REFUSED = [
  ...['/', '#', '?', ',', ',s3cret,', '@s3cret/'].map((sign) => `http://bob:s3cret${sign}s3cret@127.0.0.1:1`),
  'bob:s3cret@127.0.0.1:1',
  'tcp://bob:s3cret@127.0.0.1:1',
];

it.each(REFUSED)('the endpoint %s loses its password when it is read, and stays invalid', async (url) => {
  const { configs } = await runCli(['get', 'a', `--endpoints=${url}`], fakeClient({ kv: { range: {} } }));
  const endpoints = readEndpoints(configs[0]!.endpoints, false);
  expect(endpoints).toEqual([expect.objectContaining({ problem: expect.any(String) })]);
  expect(JSON.stringify([configs[0]!.endpoints, endpoints])).not.toContain('s3cret');
});

it('export --compare-endpoints masks a password with a comma too', async () => {
  const argv = ['export', '--compare-endpoints=http://bob:s3cret,a@127.0.0.1:1'];
  const { configs } = await runCli(argv, new KeyStore().client);
  expect(configs.map(({ endpoints }) => endpoints)).toContainEqual(['http://***/***@127.0.0.1:1']);
});

it.each([
  '–endpoints=http://bob:s3cret@127.0.0.1:1 get a',
  '–endpoints=bob:s3cret@127.0.0.1:1 get a',
  '-endpoints=http://bob:a/s3cret@127.0.0.1:1 get a',
  '--endpoints=http://bob:"s3cret@127.0.0.1:1 get a',
  '--dial-timeout --endpoints=bob:s3cret@127.0.0.1:1 get a',
  'http://bob:s3cret@127.0.0.1:1 get a',
])('the usage error of `%s` has no password', async (line) => {
  const { code, err } = await runCli(line.split(' '), undefined);
  expect(code).toBe(1);
  expect(err).not.toContain('s3cret');
});

it.each([
  ...['/', '#', '?'].map((sign) => `member add m --peer-urls=http://bob:s3cret${sign}s3cret@127.0.0.1:1`),
  'member update 1 --peer-urls http://bob:s3cret/s3cret@127.0.0.1:1',
  'member add m --peer-urls=http://127.0.0.1:2,http://bob:s3cret/s3cret@127.0.0.1:1',
])('the error of `%s` names the URL without its password', async (line) => {
  const { code, err } = await runCli(line.split(' '), undefined);
  expect(code).toBe(1);
  expect(err).toContain('@127.0.0.1:1');
  expect(err).not.toContain('s3cret');
});

it.each([
  ['http://a:1/b@c', 'http://a:1/***@c'],
  ['http://u:p@a:1/b@c', 'http://***@a:1/***@c'],
  ['http://[::1]/b@c', 'http://[::1]/***@c'],
  ['unix:///run/a@b', 'unix:///run/a@b'],
])('the valid endpoint %s becomes %s, which has the same address', (endpoint, masked) => {
  expect([withoutPassword(endpoint), withoutPassword(masked)]).toEqual([masked, masked]);
});

it.each([
  'http://a:1,http://u:p@b:1',
  'http://u:p@a:1,http://u:p@b:1',
  'http://a:x,http://u:p@b',
  'unix://a:b,unix:@c',
])('the list %s keeps its commas', (list) => expect(withoutSplitPasswords(list)).toBe(list));

it.each([
  'sip://al@example.com',
  'https://example.com/@bob',
  'https://example.com:8080/@bob',
  '/img/docker://nginx@sha256:ab',
])('an error names the key %s as it is, because it has no password', async (key) => {
  const { client } = new KeyStore();
  await runCli(['put', key, '1'], client);
  expect(await runCli(['put', key, '2', '--if-absent'], client)).toMatchObject({
    code: 8,
    err: expect.stringContaining(key),
  });
});
