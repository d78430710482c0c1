import type { ServerResponse } from 'node:http';
import { describe, expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { Home } from '../../../support/home.ts';
import { serveHttp } from '../../../support/servers/http-server.ts';

const KEY = {
  status: 200,
  body: '{"action":"set","node":{"key":"/k","value":"v","modifiedIndex":18446744073709551615}}',
};

const LEADER_PATH = '/v2/members/leader';
const LEADER = { status: 200, body: '{"id":"1"}' };

const changesAt = ({ seen }: Awaited<ReturnType<typeof serveHttp>>) =>
  seen.map(({ method }) => method).filter((method) => method !== 'GET');

const WRITES = [
  ['set k v', 'mk k v', 'update k v', 'rm k', 'mkdir d', 'setdir d', 'updatedir d', 'rmdir d'],
  ['member add m http://127.0.0.1:1', 'member remove 1', 'member update 1 http://127.0.0.1:1'],
  ['user add u:p', 'user remove u', 'user passwd u', 'user grant u --roles r', 'user revoke u --roles r'],
  ['role add r', 'role remove r', 'role grant r --path /k --rw', 'role revoke r --path /k --rw'],
  ['auth enable', 'auth disable'],
].flat();
const READS = ['get k', 'ls', 'watch k', 'member list', 'user list', 'role get r', 'cluster-health'];

const v2 = (line: string, env = {}) =>
  runCli(`--timeout=0 --total-timeout=0 ${line}`.split(' '), undefined, {
    env: { ETCDCTL_API: '2', ...env },
    secrets: ['p'],
  });
const at = (urls: string, line: string) => v2(`--no-sync -C ${urls} ${line}`);

function cutOff(_: unknown, response: ServerResponse): undefined {
  response.writeHead(200).write('{"action":', () => response.destroy());
}

describe('answers that are not from the v2 API', () => {
  it.each([...READS, ...WRITES])('%s fails on a web page with status 200', async (line) => {
    const { url } = await serveHttp(() => ({ status: 200, body: '<html>Sign in' }));
    const { code, err } = await at(url, line);
    expect(code).not.toBe(0);
    expect(err).toContain(`the answer is not etcd's: it has status 200, and begins with "<html>Sign in"`);
  });

  it.each(['get k', 'member list', 'auth enable'])('%s says that the server has no v2 API', async (line) => {
    const { url } = await serveHttp(() => ({ status: 404, body: '404 page not found\n' }));
    expect((await v2(`-C ${url} ${line}`)).err).toContain('the server has no v2 API');
  });

  it.each(['', 'null', '{"node":null,"action":"get"}', '{"action":"get","node":{'])(
    'get fails on the body %j',
    async (body) => {
      const { url } = await serveHttp(() => ({ status: 200, body }));
      expect(await at(url, 'get k')).toMatchObject({ code: 4, out: '' });
    },
  );

  it('get names a cut-off answer', async () => {
    const { url } = await serveHttp(cutOff);
    expect(await at(url, 'get k')).toMatchObject({ code: 4, err: expect.stringContaining('cut off') });
  });

  it('a cluster without members is not healthy', async () => {
    const { url } = await serveHttp(() => ({ status: 200, body: '{"members":[]}' }));
    expect(await at(url, 'cluster-health')).toMatchObject({ code: 5, out: 'cluster is unavailable\n' });
  });
});

describe('the requests of v2', () => {
  it.each([
    ['a cut-off answer', cutOff],
    ['a server error', () => ({ status: 504, body: '' })],
  ])('after %s, a read goes to the next endpoint, and a write does not', async (_, fail) => {
    const [bad, good] = [
      await serveHttp((request, response) => (request.path === LEADER_PATH ? LEADER : fail(request, response))),
      await serveHttp(() => KEY),
    ];
    const urls = `${bad.url},${good.url}`;
    for (const line of ['set k v', 'mk --in-order k v', 'rm k'])
      expect(await at(urls, line)).toMatchObject({ code: 4, err: expect.stringContaining('may have been applied') });
    expect([changesAt(bad), good.seen]).toEqual([['PUT', 'POST', 'DELETE'], []]);
    expect(await at(urls, 'get k')).toMatchObject({ code: 0, out: 'v\n' });
  });

  it('member remove asks the next member if the first member stops before it answers', async () => {
    const members = { status: 200, body: '{"id":"1","members":[{"id":"1"}]}' };
    const answering = (status: number) =>
      serveHttp(({ method }) => (method === 'GET' ? members : { status, body: '' }));
    const [removed, other] = [await answering(500), await answering(410)];
    expect(await at(`${removed.url},${other.url}`, 'member remove 1')).toMatchObject({ code: 0, err: '' });
    const { code, err } = await at(`${removed.url},http://127.0.0.1:1`, 'member remove 1');
    expect([code, err]).toEqual([1, expect.stringContaining('may have been applied')]);
  });

  it('a change goes only to the first member that has a leader', async () => {
    const isolated = await serveHttp(({ path }) => (path === LEADER_PATH ? { status: 503, body: '' } : KEY));
    const good = await serveHttp(({ path }) => (path === LEADER_PATH ? LEADER : KEY));
    expect(await at(`${isolated.url},${good.url}`, 'set k v')).toMatchObject({ code: 0 });
    expect([changesAt(isolated), changesAt(good)]).toEqual([[], ['PUT']]);
    expect(await at(`${isolated.url},${isolated.url}`, 'get k'), 'without any leader').toMatchObject({ out: 'v\n' });
  });

  it('a sync that times out has exit code 2', async () => {
    const { url } = await serveHttp(() => undefined);
    expect(await v2(`--total-timeout=10ms -C ${url} get k`)).toMatchObject({ code: 2 });
  });

  it('cluster-health tries every endpoint despite --total-timeout', async () => {
    const { url } = await serveHttp(() => undefined);
    const { err } = await at(`${url},http://127.0.0.1:1`, '--timeout=500ms --total-timeout=400ms cluster-health');
    expect(err).toContain('127.0.0.1:1:');
  });

  it.each([
    ['mk k v', 'Error:  dial tcp'],
    ['rm k', 'Error:  dial tcp'],
    ['set k v', 'Error:  client: etcd cluster is unavailable'],
  ])('the error of %s at a dead server begins with "%s"', async (line, start) => {
    expect((await at('http://127.0.0.1:1', line)).err.slice(0, start.length)).toBe(start);
  });

  it('an empty user name sends no login', async () => {
    const { url, seen } = await serveHttp(() => KEY);
    await at(url, '-u : get k');
    expect(seen.map(({ headers }) => headers)).toEqual([{}]);
  });

  it('cluster-health does not ask for the password of ETCDCTL_USER', async () => {
    const { url, seen } = await serveHttp(() => ({ status: 200, body: '{"members":[]}' }));
    await v2(`-C ${url} cluster-health`, { ETCDCTL_USER: 'root' });
    expect(seen.map(({ headers }) => headers)).toEqual([{}]);
  });

  it('a watch asks again after an empty answer, and keeps all digits of an index', async () => {
    const replies = [{ status: 200, body: '' }, KEY];
    const { url } = await serveHttp(() => replies.shift());
    expect((await at(url, '-o extended watch k')).out).toContain('Modified-Index: 18446744073709551615\n');
  });

  it.each([
    ['set k --ttl 5 v', '/v2/keys/k', 'ttl=5&value=v'],
    ['set --ttl 5 k v --swap-with-value old', '/v2/keys/k?prevValue=old', 'ttl=5&value=v'],
    ['set k v --swap-with-index 7', '/v2/keys/k?prevIndex=7', 'value=v'],
    ['rm k --with-index 7', '/v2/keys/k?prevIndex=7', ''],
    ['rm k --with-value old', '/v2/keys/k?prevValue=old', ''],
    ['set --ttl 5 k -h', '/v2/keys/k', 'ttl=5&value=-h'],
    ['set --ttl 5 k --ttl', '/v2/keys/k', 'ttl=5&value=--ttl'],
    ['set k -- -1', '/v2/keys/k', 'value=-1'],
  ])('%s does what it says', async (line, path, body) => {
    const { url, seen } = await serveHttp(() => KEY);
    await at(url, line);
    expect(seen).toMatchObject([{ path, body }]);
  });

  it.each([
    ['ETCDCTL_ENDPOINTS', 'set', 'advertised'],
    ['ETCDCTL_ENDPOINTS', '--no-sync set', 'given'],
    ['ETCDCTL_ONLY_ENDPOINTS', 'set', 'given'],
  ] as const)('with %s, "%s" writes to the %s URL', async (variable, command, receiver) => {
    const advertised = await serveHttp(() => KEY);
    const members = { status: 200, body: JSON.stringify({ members: [{ id: '1', clientURLs: [advertised.url] }] }) };
    const given = await serveHttp(({ path }) => (path === '/v2/members' ? members : KEY));
    await v2(`${command} k v`, { [variable]: given.url });
    expect({ advertised, given }[receiver].seen).toMatchObject([{ method: 'PUT' }]);
  });

  it('a key cannot name a member', async () => {
    const { url, seen } = await serveHttp(() => KEY);
    expect([(await at(url, 'rm ../members/1')).code, seen]).toEqual([4, []]);
  });

  it('a redirect to another host does not get the password', async () => {
    const other = await serveHttp(() => KEY);
    const location = other.url.replace('127.0.0.1', 'localhost');
    const { url } = await serveHttp(() => ({ status: 307, body: '', headers: { location } }));
    expect((await at(url, '-u u:p get k')).out).toBe('v\n');
    expect(other.seen.map(({ headers }) => headers)).toEqual([{}]);
  });

  it('--debug prints no password', async () => {
    const { url } = await serveHttp(() => ({ status: 201, body: '{"user":"u"}' }));
    const { err } = await at(url.replace('//', '//a:secret@'), '--debug -u root:secret user add u:"secret');
    expect(err).toContain('curl -X PUT');
    expect(err).not.toContain('secret');
  });
});

describe('a protected context and v2', () => {
  async function protectedCluster() {
    const { url, seen } = await serveHttp(() => KEY);
    const home = new Home();
    home.write('prod', { version: 1, endpoints: [url], protected: true });
    home.use('prod');
    return { env: home.env, seen };
  }

  it.each(WRITES)('%s sends nothing to a protected context', async (line) => {
    const { env, seen } = await protectedCluster();
    expect(await v2(line, env)).toMatchObject({ code: 1, err: expect.stringContaining('prod is protected') });
    expect(seen).toEqual([]);
  });

  it.each(['get k', 'set k v --yes'])("%s goes straight to the protected context's endpoint", async (line) => {
    const { env, seen } = await protectedCluster();
    expect([(await v2(line, env)).out, seen.length]).toEqual(['v\n', 1]);
  });

  it("on a host that replaces 3.3, a script's ETCDCTL_PEERS overrides the current context", async () => {
    const { env, seen } = await protectedCluster();
    const { url } = await serveHttp(() => KEY);
    const { out } = await runCli(['get', 'k'], undefined, {
      env: { ...env, ETCDCTL_REPLACES: '3.3', ETCDCTL_PEERS: url },
    });
    expect([out, seen]).toEqual(['v\n', []]);
  });
});

it("v2's set asks for the password before it looks for the value on stdin", async () => {
  const { err, io } = await runCli('--no-sync -C http://127.0.0.1:1 -u root set k'.split(' '), undefined, {
    secrets: ['p'],
  });
  expect([io.prompts, err]).toEqual([['Password: '], expect.stringContaining('value required')]);
});

it("v2's prompts trim a password", async () => {
  const { url, seen } = await serveHttp(() => ({ status: 401, body: '{"message":"Insufficient credentials"}' }));
  const line = `--timeout=0 --total-timeout=0 --no-sync -C ${url} -u root user passwd u`;
  await runCli(line.split(' '), undefined, { env: { ETCDCTL_API: '2' }, secrets: [' old ', ' new '] });
  expect(seen.map(({ headers }) => headers.authorization)).toEqual([`Basic ${btoa('root:old')}`]);
  expect(seen[0]?.body).toContain('"password":"new"');
});
