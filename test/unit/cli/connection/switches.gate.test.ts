/** The switches that weaken a connection or skip a question, with each value and from each source. */
import { describe, expect, it } from 'vitest';
import { switchFlags } from '../../../../src/cli/connection/contexts/connection.ts';
import { globalFlags, variableName } from '../../../../src/cli/connection/index.ts';
import { flagName } from '../../../../src/cli/flags/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { Home } from '../../../support/home.ts';

type Settings = Readonly<Record<string, string | boolean>>;

const SOURCES = {
  flag: (settings: Settings) => ({
    words: Object.entries(settings).map(([key, value]) => `--${flagName(key)}=${value}`),
    env: {},
  }),
  variable: (settings: Settings) => ({
    words: [],
    env: Object.fromEntries(Object.entries(settings).map(([key, value]) => [variableName(key), String(value)])),
  }),
  context({ endpoints, ...others }: Settings) {
    const home = new Home();
    const fields = Object.entries(others).map(([key, value]) => [flagName(key), value]);
    home.write('prod', { endpoints: [endpoints], ...Object.fromEntries(fields) });
    return { words: ['--context=prod'], env: home.env };
  },
};

const CONNECTIONS: readonly Settings[] = [
  { endpoints: '127.0.0.1:1' },
  { endpoints: 'https://127.0.0.1:1' },
  { endpoints: 'https://127.0.0.1:1', cacert: '/pki/ca.crt' },
  { endpoints: '127.0.0.1:1', cacert: '/pki/ca.crt', cert: '/pki/client.crt', key: '/pki/client.key' },
];

const switches = Object.entries(globalFlags).filter(([, { typeName }]) => typeName === 'bool');

describe.each(Object.entries(SOURCES))('from a %s', (source, give) => {
  async function configOf(settings: Settings, replaces?: string) {
    const { words, env } = give(settings);
    const options = { env: { ...env, ETCDCTL_API: '3', ...(replaces && { ETCDCTL_REPLACES: replaces }) } };
    const { code, err, configs } = await runCli([...words, 'get', 'a'], fakeClient({ kv: { range: {} } }), options);
    expect(code, err).toBe(0);
    return configs[0]!;
  }

  const known = switches.filter(([key]) => source !== 'context' || switchFlags.some((flag) => flag === key));

  it.each(known)('the switch %s with its default value leaves the connection as it is', async (key, spec) => {
    for (const connection of CONNECTIONS)
      for (const replaces of [undefined, '3.3.15'])
        expect(await configOf({ ...connection, [key]: Boolean(spec.default) }, replaces)).toEqual(
          await configOf(connection, replaces),
        );
  });

  it.each([true, false])("insecure-skip-tls-verify=%s decides whether the server's name is verified", async (skips) => {
    const { tls } = await configOf({ ...CONNECTIONS[2], insecureSkipTlsVerify: skips });
    expect(tls).toMatchObject({ skipVerify: skips });
  });

  it('insecure-transport=false uses TLS, and verifies the server', async () => {
    const { tls } = await configOf({ ...CONNECTIONS[0], insecureTransport: false });
    expect(tls).toMatchObject({ skipVerify: false });
  });
});

it.each([
  [['--yes'], {}, 1],
  [['--yes=false'], {}, 0],
  [['--yes', '--yes=false'], {}, 0],
  [[], { ETCDCTL_YES: 'false' }, 0],
])('with %j and the variables %j, del sends %i requests to a protected context', async (words, env, requests) => {
  const home = new Home();
  home.write('prod', { endpoints: ['127.0.0.1:1'], protected: true });
  const client = fakeClient({ kv: { deleteRange: {} } });
  await runCli(['--context=prod', 'del', 'a', ...words], client, { env: { ...home.env, ...env } });
  expect(client.requests('kv.deleteRange')).toHaveLength(requests);
});
