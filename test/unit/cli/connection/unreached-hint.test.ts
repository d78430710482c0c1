import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { openClient } from '../../../../src/client/index.ts';
import { textOf } from '../../../support/advice.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { Home } from '../../../support/home.ts';

/** Returns the hint that the client would add if it reached no endpoint. */
async function hintFor(env: Record<string, string>, ...flags: string[]): Promise<string | undefined> {
  let hint: string | undefined = 'no client was opened';
  await main(etcdctlTree, ['get', 'a', ...flags], fakeIo({ env }), async (_, { suggestion }) => {
    const suggested = await suggestion?.('connection', true);
    hint = suggested && textOf(suggested);
    throw new Error('not reached');
  });
  return hint;
}

it.each(['ETCD_ENDPOINTS', 'ETCD_HOST', 'ETCD_URL'])(
  'a failure at the default endpoint says that %s is not read',
  async (name) => {
    expect(await hintFor({ [name]: 'http://a:secret@127.0.0.1:1' })).toBe(
      `this is the default endpoint, because etcdctl reads ETCDCTL_ENDPOINTS and not ${name}`,
    );
  },
);

it('a failure at the default endpoint says that ETCDCTL_ENDPOINTS is empty', async () => {
  expect(await hintFor({ ETCDCTL_ENDPOINTS: '' })).toContain('because ETCDCTL_ENDPOINTS is empty');
});

it('no variable is blamed if the user has chosen an endpoint, or if the variable is for the server', async () => {
  const env = { ETCD_ENDPOINTS: '127.0.0.1:1' };
  expect(await hintFor(env, '--endpoints=127.0.0.1:2')).toBeUndefined();
  expect(await hintFor(env, '--only-endpoints=127.0.0.1:2')).toBeUndefined();
  expect(await hintFor({ ...env, ETCDCTL_ENDPOINTS: '127.0.0.1:2' })).toBeUndefined();
  expect(await hintFor({ ETCD_LISTEN_CLIENT_URLS: 'http://127.0.0.1:1' })).not.toContain('ETCD_');
});

it('the sandbox is suggested only to somebody who has given no setting of a cluster', async () => {
  expect(await hintFor({})).toContain('`etcdctl sandbox`');
  expect(await hintFor({ ETCDCTL_USER: 'root:secret' })).toBeUndefined();
  expect(await hintFor({}, '--cacert=ca.crt')).toBeUndefined();
});

it('saved contexts are suggested, unless the user has declined contexts or has named an endpoint', async () => {
  const home = new Home();
  home.write('prod', { endpoints: ['127.0.0.1:1'] });
  expect(await hintFor(home.env)).toMatch(/^is etcd running .* If you meant .* add --context=prod$/);
  home.write('dev', { endpoints: ['127.0.0.1:2'] });
  expect(await hintFor(home.env)).toContain('--context=NAME (available contexts: dev, prod)');
  expect(await hintFor(home.env, '--context=')).not.toContain('context');
  expect(await hintFor({ ...home.env, ETCDCTL_CONTEXT: '' })).not.toContain('context');
  expect(await hintFor(home.env, '--endpoints=127.0.0.1:3')).toBeUndefined();
});

/** Runs a command without any settings. The given port stands in for the default endpoint. */
async function errorAt(port: number): Promise<string> {
  const io = fakeIo();
  await main(etcdctlTree, ['get', 'a', '--command-timeout=1s'], io, (config, deps) =>
    openClient({ ...config, endpoints: [`127.0.0.1:${port}`] }, deps),
  );
  return io.err();
}

it('the sandbox is suggested if nothing listens, but not if a server closes the connection as etcd with TLS does', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const [refused, closed] = await Promise.all([errorAt(1), errorAt((server.address() as AddressInfo).port)]);
  expect(refused).toContain('`etcdctl sandbox`');
  expect(refused.match(/hint: /g)).toHaveLength(1);
  expect(closed).toContain('Error: ');
  expect(closed).not.toContain('sandbox');
});
