import { expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';
import { Home } from '../../../support/home.ts';

const OWN = '127.0.0.1:1';
const OTHER = '127.0.0.1:2';

/** Returns the endpoints from which Tab has offered keys, or undefined if it has made no connection. */
async function askedBy(flags: string, env: Record<string, string> = {}): Promise<string | undefined> {
  const home = new Home();
  home.write('prod', { version: 1, endpoints: [OWN] });
  const words = ['__complete', ...flags.split(' ').filter(Boolean), 'del', '/'];
  const { out, configs } = await runCli(words, new KeyStore({ '/k': '' }).client, {
    env: { ...home.env, TEST_COMPLETION_TIMEOUT_MS: '60000', ...env },
  });
  expect(out).toBe(configs.length === 0 ? ':0\n' : '/k\n:4\n');
  return configs.at(-1)?.endpoints.join();
}

it.each([
  ['--context=prod', {}, OWN],
  [`--context=prod --endpoints=${OTHER}`, {}, undefined],
  [`--context=prod --endpoints=${OTHER} --endpoints=${OWN}`, {}, undefined],
  [`--context=prod --only-endpoints=${OTHER}`, {}, OTHER],
  ['--context=prod', { ETCDCTL_ONLY_ENDPOINTS: OTHER }, undefined],
  ['', { ETCDCTL_CONTEXT: 'prod', ETCDCTL_ENDPOINTS: OTHER }, undefined],
  [`--endpoints=${OWN} 2> errors >out`, {}, OWN],
  [`--endpoints=${OWN} --user $(whoami)`, {}, undefined],
  ['', { ETCDCTL_API: '2', ETCDCTL_PEERS: OTHER }, undefined],
])('Tab after "%s" with %j is admitted like the command, and asks %s', async (flags, env, endpoints) => {
  expect(await askedBy(flags, env)).toBe(endpoints);
});

it.each([
  [`alias etcdctl='etcdctl --endpoints=$HOST'`, OWN],
  [`alias etcdctl='unset ETCDCTL_ENDPOINTS; etcdctl --context=prod'`, OWN],
  [`alias etcdctl='export ETCDCTL_ENDPOINTS=${OWN}; etcdctl'`, OWN],
  [`alias etcdctl='etcdctl --endpoints=$NOT_EXPORTED'`, undefined],
  [`alias etcdctl='ETCDCTL_ENDPOINTS=$(cat hosts) etcdctl'`, undefined],
  [`alias etcdctl='. /etc/etcd.env; etcdctl'`, undefined],
  [`alias etcdctl='switch-cluster; etcdctl'`, undefined],
  [`alias etcdctl='cd /etc/etcd; etcdctl'`, undefined],
  [`alias etcdctl='docker exec etcd etcdctl'`, undefined],
  [`alias etcdctl='ssh node etcdctl'`, undefined],
  [`etcdctl() { if [ "$A" ]; then command etcdctl "$@"; else command etcdctl --context=prod "$@"; fi; }`, undefined],
  [`etcdctl() { command etcdctl "$@" --endpoints=${OWN}; }`, undefined],
])('under %s, Tab asks %s', async (definition, endpoints) => {
  const env = { COMP_COMMAND_TEXT: `${definition}\netcdctl`, HOST: OWN, ETCDCTL_ENDPOINTS: OTHER };
  expect(await askedBy('', env)).toBe(endpoints);
});

const completed = async (line: string, client: Parameters<typeof runCli>[1]): Promise<string> =>
  (await runCli(['__completeNoDesc', ...line.split(' ')], client, { env: { TEST_COMPLETION_TIMEOUT_MS: '60000' } }))
    .out;

it.each(['endpoint health --quorum --without=m', 'endpoint health --without=m2 --without=', 'move-leader --from '])(
  'Tab after "%s" offers the members',
  async (line) => {
    const client = fakeClient({ cluster: { memberList: { members: [{ ID: 1n, name: 'm1' }] } } });
    expect(await completed(line, client)).toBe('m1\n:4\n');
  },
);

it.each([
  ['import file --prune=/re', '/registry/\n:6\n'],
  ['get --namespace s', 'shop\n:4\n'],
  ['snapshot get file --namespace ', ':4\n'],
  ['get --limit ', ':4\n'],
  ['rollback --from=', ':0\n'],
])('Tab after "%s" answers %j', async (line, answer) => {
  const store = new KeyStore({ '/registry/namespaces/default': '', '/registry/namespaces/shop': '' });
  expect(await completed(line, store.client)).toBe(answer);
});
