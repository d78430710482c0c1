import { expect, it } from 'vitest';
import { flagName } from '../../../../src/cli/flags/index.ts';
import { v2Globals } from '../../../../src/cli/v2/globals.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { Home } from '../../../support/home.ts';
import { serveHttp } from '../../../support/servers/http-server.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';

const OLD = { ETCDCTL_REPLACES: '3.3' };

async function withTypo(line: string, options: Parameters<typeof runCli>[2]): Promise<string> {
  const { url } = await serveHttp(() => ({ status: 200, body: '{"action":"get","node":{"key":"/k","value":"v"}}' }));
  return (await runCli([`--endpoint=${url}`, ...line.split(' ')], undefined, options)).err;
}

it.each([
  ['get k', { tty: true }, true],
  ['get k', {}, false],
  ['get k', { tty: true, isBehindExec: true }, false],
  ['get k', { tty: true, env: OLD }, false],
  ['user list', {}, false],
  ['auth enable', { env: { ETCDCTL_API: '2' } }, false],
  ['cluster-health', { tty: true }, false],
])('"--endpoint=URL %s" with %j names its choice of v2: %s', async (line, options, isNamed) => {
  expect(/^Warning: --endpoint selects the v2 API.* --endpoints instead\n/.test(await withTypo(line, options))).toBe(
    isNamed,
  );
});

it.each(['user add u:p', 'role remove r', 'auth enable'])(
  '"--endpoint=URL %s" is refused unless its API is certain',
  async (line) => {
    const sent = async (env: Record<string, string>) => {
      const { url, seen } = await serveHttp(() => ({ status: 200, body: '{}' }));
      const { err } = await runCli([`--endpoint=${url}`, ...line.split(' ')], undefined, { env });
      return { isRefused: err.includes('either API: nothing was done'), isSent: seen.length > 0 };
    };
    expect(await sent({})).toEqual({ isRefused: true, isSent: false });
    for (const env of [OLD, { ETCDCTL_API: '2' }]) expect(await sent(env)).toEqual({ isRefused: false, isSent: true });
  },
);

it.each(Object.keys(v2Globals).map(flagName))('if --%s selects v2, the warning has its v3 spelling', async (flag) => {
  const { err } = await runCli([`--${flag}=0`, 'auth', 'enable', '--help'], undefined, { tty: true });
  expect(err.includes('leave it out')).toBe(flag === 'no-sync');
});

function homeWithContext(): Home {
  const home = new Home();
  home.write('prod', { version: 1, endpoints: ['127.0.0.1:1'] });
  home.use('prod');
  return home;
}

it.each([
  ['get missing', OLD, true],
  ['ls missing', OLD, true],
  ['get k', OLD, false],
  ['ls', OLD, false],
  ['get missing --prefix', OLD, false],
  ['get missing', { ...OLD, ETCDCTL_API: '3' }, false],
  ['get missing', {}, false],
])('a script that runs "%s" through a context with %j is told of v3: %s', async (line, env, isTold) => {
  const { code, err } = await runCli(line.split(' '), new KeyStore({ k: 'v' }).client, {
    env: { ...homeWithContext().env, ...env },
  });
  expect([code, err.includes('the context selects the v3 API')]).toEqual([0, isTold]);
});

it('context use speaks of v2 jobs only on a host that replaces 3.3', async () => {
  const use = async (env: object) =>
    (await runCli(['context', 'use', 'prod'], undefined, { env: { ...homeWithContext().env, ...env } })).err;
  expect([await use(OLD), await use({})]).toEqual([expect.stringContaining('v2 jobs'), '']);
});

it('a script is warned of an invalid ETCDCTL_API, whichever API it then gets', async () => {
  const env = { ETCDCTL_API: 'v3' };
  const warning = 'Warning: ETCDCTL_API=v3 is ignored: it must be 2 or 3\n';
  expect(await withTypo('get k', { env: { ...OLD, ...env } })).toContain(warning);
  expect((await runCli(['get', 'k'], new KeyStore().client, { env })).err).toBe(warning);
});

it.each([
  [{ ETCDCTL_ENDPOINT: 'http://127.0.0.1:1' }, [], false],
  [{ ETCDCTL_PEERS: 'http://127.0.0.1:1' }, [], false],
  [{ ETCDCTL_PEERS: 'http://127.0.0.1:2379' }, [], true],
  [{ ETCDCTL_PEERS: 'http://127.0.0.1:1' }, ['--endpoints=127.0.0.1:2'], true],
  [{ ETCDCTL_PEERS: 'http://127.0.0.1:1' }, ['--only-endpoints=127.0.0.1:2'], true],
  [{ ETCDCTL_PEERS: 'http://127.0.0.1:1', ETCDCTL_API: '3' }, [], true],
])('under ETCDCTL_API=2 with %j and %j, del runs: %s', async (env, flags, runs) => {
  const client = fakeClient({ kv: { deleteRange: {} } });
  const { code, configs } = await runCli(['del', 'k', ...flags], client, { env: { ETCDCTL_API: '2', ...env } });
  expect([code, configs.length]).toEqual(runs ? [0, 1] : [1, 0]);
});

it.each([
  [{}, false],
  [{ ETCDCTL_API: '3' }, true],
])(
  'on a host that replaces 3.3, with ETCDCTL_PEERS and %j, a flag of v3 reaches the default endpoint: %s',
  async (api, runs) => {
    const env = { ...OLD, ETCDCTL_PEERS: 'http://127.0.0.1:1', ...api };
    const { code, configs } = await runCli(['get', 'k', '--prefix'], new KeyStore().client, { env });
    expect([code, configs.length]).toEqual(runs ? [0, 1] : [1, 0]);
  },
);
