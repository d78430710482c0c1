import { once } from 'node:events';
import { createServer } from 'node:https';
import type { Socket } from 'node:net';
import { posix } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { usersApi } from '../../../src/client/v2/auth.ts';
import { V2Client } from '../../../src/client/v2/client.ts';
import { requestKey, watchKey } from '../../../src/client/v2/keys.ts';
import { membersApi } from '../../../src/client/v2/members.ts';
import { canonicalPath } from '../../../src/client/v2/request.ts';
import { serveHttp } from '../../support/servers/http-server.ts';
import { issueAuthority } from '../../support/pki.ts';
import { portOf } from '../../support/servers/ports.ts';
import { configFor } from './support/config.ts';

const clientOf = (url: string, changes = {}): V2Client =>
  new V2Client(configFor([url], changes), { headerTimeoutMs: Infinity, totalTimeoutMs: Infinity });

const answering = async (status: number, body = ''): Promise<V2Client> =>
  clientOf((await serveHttp(() => ({ status, body }))).url);

it('the v2 client keeps its password in a redirect within https, and drops it in a redirect to http', async () => {
  const plain = await serveHttp(() => ({ status: 200, body: '{}' }));
  const authority = await issueAuthority('v2');
  const logins: unknown[] = [];
  const secure = createServer(await authority.issue({ commonName: 'm', hosts: ['127.0.0.1'] }), (request, response) => {
    response.writeHead(307, { location: logins.push(request.headers.authorization) === 1 ? '/next' : plain.url }).end();
  });
  await once(secure.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => secure.close().closeAllConnections());
  const access = { user: { name: 'root', password: 'secret' }, tls: { loaded: { ca: authority.cert } } };
  await clientOf(`https://127.0.0.1:${portOf(secure)}`, access).send({ method: 'GET', path: '/v2/keys' });
  expect(logins).toEqual(Array(2).fill(`Basic ${btoa('root:secret')}`));
  expect(plain.seen.map(({ headers }) => headers)).toEqual([{}]);
});

it('an update of a v2 user fails if etcd has created that user instead', async () => {
  const users = usersApi(await answering(201, '{"user":"typo"}'));
  await expect(users.update('typo', { password: 'x' })).rejects.toThrow('did not exist, and etcd has created it');
});

it('a v2 member list without IDs is an error, and so is a removal that etcd refuses', async () => {
  await expect(membersApi(await answering(200, '{"members":[{"name":"a"}]}')).list()).rejects.toThrow();
  await expect(membersApi(await answering(404)).remove('1')).rejects.toThrow('404');
  await expect(membersApi(await answering(410)).remove('1')).resolves.toBeUndefined();
});

it('a v2 watch keeps its connection, replaces a connection that was cut, and closes it at the end', async () => {
  const sockets: Socket[] = [];
  const { url } = await serveHttp(({ path }, response) => {
    if (sockets.push(response.socket!) === 3) return void response.destroy();
    const modifiedIndex = Number(/waitIndex=(\d+)/.exec(path)?.[1]);
    return { status: 200, body: JSON.stringify({ action: 'set', node: { modifiedIndex } }) };
  });
  const indexes: bigint[] = [];
  const events = watchKey(clientOf(url), 'k', { afterIndex: 1n, recursive: false }, new AbortController().signal);
  for await (const { node } of events) if (indexes.push(node.modifiedIndex) === 4) break;
  expect(indexes).toEqual([2n, 3n, 4n, 5n]);
  expect(sockets.map((socket) => sockets.indexOf(socket))).toEqual([0, 0, 0, 3, 3]);
  await once(sockets[4]!, 'close');
});

it('a v2 value that looks like a long index stays as it is', async () => {
  const value = '{"index":12345678901234567890}';
  const client = await answering(200, JSON.stringify({ action: 'get', node: { value } }));
  expect((await requestKey(client, 'GET', 'k', {})).node.value).toBe(value);
});

it('a v2 path is resolved as by posix.normalize', async () => {
  const paths = fc.array(fc.constantFrom('/', '.', '..', 'a', '\udcff')).map((parts) => parts.join(''));
  await fc.assert(fc.property(paths, (path) => canonicalPath(path) === posix.normalize(`/${path}`)));
});
