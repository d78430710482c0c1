/** Which addresses a context dials after `--discover`, and which it only recognises. */
import { beforeEach, expect, it } from 'vitest';
import { type ClientConfig, ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import { Home } from '../../../../support/home.ts';

const TUNNEL = '127.0.0.1:12379';
const [FIRST, SECOND, LOOPBACK] = ['http://192.0.2.10:2379', 'http://192.0.2.11:2379', 'http://localhost:2379'];

let home: Home;
beforeEach(() => {
  home = new Home();
});

/** Every cluster has the same member ID, as with default settings. */
const cluster = (urls: string[], id = 7n, raftIndex = 50n) => {
  const header = { cluster_id: id, member_id: 1n };
  const members = urls.map((url, at) => ({ ID: BigInt(at + 1), clientURLs: [url] }));
  return () =>
    fakeClient({
      cluster: { memberList: { header, members } },
      maintenance: { status: { header, raftIndex } },
      kv: { put: {} },
    });
};

function run(line: string, listeners: Record<string, ReturnType<typeof cluster>> = {}, env = {}) {
  const connect = ({ endpoints: [first = ''] }: ClientConfig) =>
    listeners[first]?.() ?? Promise.reject(new ClientError('construction', 'connection refused'));
  return runCli(line.split(' '), connect, { env: { ...home.env, ...env } });
}

const prod = cluster([FIRST, SECOND]);
const DISCOVER = `context add prod --endpoints=${TUNNEL} --discover`;

it("if a member's URL answers, the context never dials the asked address", async () => {
  await run(DISCOVER, { [TUNNEL]: prod, [SECOND]: prod });
  expect(home.read('prod')).toEqual({ version: 3, endpoints: [FIRST, SECOND], 'known-as': [TUNNEL] });
  expect((await run('--context=prod get k')).configs).toMatchObject([{ endpoints: [FIRST, SECOND] }]);
  expect((await run('context show prod')).out).toContain(`known-as: ${TUNNEL}\n`);
});

it("if no member's URL answers, the context dials the asked address", async () => {
  await run(DISCOVER, { [TUNNEL]: prod });
  expect(home.read('prod')).toEqual({ version: 1, endpoints: [FIRST, SECOND, TUNNEL] });
});

it.each([
  ['nothing', {}],
  ['another cluster', { [LOOPBACK]: cluster([LOOPBACK], 8n) }],
  ['another cluster with the same IDs', { [LOOPBACK]: cluster([LOOPBACK], 7n, 9n) }],
])("the context does not dial a remote member's loopback URL, at which %s listens here", async (_, here) => {
  await run(DISCOVER, { [TUNNEL]: cluster([LOOPBACK]), ...here });
  expect(home.read('prod')).toEqual({ version: 1, endpoints: [TUNNEL] });
});

it('an alias with the asked address works under the context, and is protected by it', async () => {
  await run(`${DISCOVER} --protected`, { [TUNNEL]: prod, [FIRST]: prod });
  await run('context add prod --from=context --user=ci');
  const put = (flags: string) =>
    run(`--endpoints=${TUNNEL} put k v${flags}`, { [TUNNEL]: prod }, { ETCDCTL_CONTEXT: 'prod' });
  expect(await put('')).toMatchObject({ code: 1, err: expect.stringContaining('is protected') });
  expect(await put(' --yes')).toMatchObject({ code: 0, err: expect.not.stringContaining('not in the context') });
  expect(await run(`--endpoints=${TUNNEL} context use prod`)).toMatchObject({ code: 0 });
});

it('new endpoints end what a context has remembered', async () => {
  await run(DISCOVER, { [TUNNEL]: prod, [FIRST]: prod });
  await run(`context add prod --from=context --endpoints=${SECOND}`);
  expect(home.read('prod')).toEqual({ version: 1, endpoints: [SECOND] });
});

it('a second discovery takes the asked address out of the endpoints that an older release has stored', async () => {
  home.write('prod', { endpoints: [FIRST, SECOND, TUNNEL] });
  await run('context add prod --from=context --discover', { [TUNNEL]: prod, [FIRST]: prod });
  expect(home.read('prod')).toMatchObject({ endpoints: [FIRST, SECOND], 'known-as': [TUNNEL] });
});

it("a discovery logs in with the exported password of the context's user, and does not store that password", async () => {
  home.write('prod', { endpoints: [FIRST], user: 'root' });
  const env = { ETCDCTL_PASSWORD: 'hunter2' };
  const { configs } = await run('context add prod --from=context --discover', { [FIRST]: prod }, env);
  expect(JSON.stringify(configs)).toContain('hunter2');
  expect(home.read('prod')).toEqual({ version: 1, endpoints: [FIRST, SECOND], user: 'root' });
});

it('two lists of endpoints are compared with the exported password, and are refused if their clusters differ', async () => {
  const listeners = { [FIRST]: prod, [TUNNEL]: cluster([LOOPBACK], 8n) };
  const line = `context add prod --user=root --endpoints=${FIRST} --endpoints=${TUNNEL}`;
  const { code, err } = await run(line, listeners, { ETCDCTL_PASSWORD: 'hunter2' });
  expect([code, err]).toEqual([1, expect.stringContaining('different clusters')]);
});

it('a discovery is refused if its endpoints lead to different clusters', async () => {
  const stored = { endpoints: [TUNNEL, FIRST] };
  home.write('prod', stored);
  const listeners = { [TUNNEL]: cluster([LOOPBACK], 8n), [FIRST]: prod };
  const { code, err } = await run('context add prod --from=context --discover', listeners);
  expect([code, err]).toEqual([1, expect.stringContaining('different clusters')]);
  expect(home.read('prod')).toMatchObject(stored);
});
