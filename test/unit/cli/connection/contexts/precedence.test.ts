import { beforeAll, describe, expect, it } from 'vitest';
import type { ClientConfig } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';

const home = new Home();
const fields = (cluster: string): object => ({
  endpoints: [`${cluster}:2379`],
  cacert: `/${cluster}/ca`,
  cert: `/${cluster}/cert`,
  key: `/${cluster}/key`,
  user: cluster,
  password: `${cluster}-password`,
});

beforeAll(() => {
  for (const cluster of ['current', 'variable', 'flag']) home.write(cluster, fields(cluster));
  home.write('token', { endpoints: ['token:1'], 'auth-jwt-token': 'jot' });
  home.write('plain', { endpoints: 'plain:1,plain:2' });
  home.use('current');
});

const connection = async (argv: readonly string[], env: object = {}): Promise<Partial<ClientConfig>> => {
  const options: FakeIoOptions = { env: { ...home.env, ...env } };
  const { configs, code, err } = await runCli(['get', 'k', ...argv], fakeClient({ kv: { range: {} } }), options);
  // guard.test.ts checks the warning about an overruled context.
  expect({ code, err: err.replace(/^Warning: reading from .*\n( {2}hint: add --context=.*\n)?/, '') }).toEqual({
    code: 0,
    err: '',
  });
  const { endpoints, tls, user, jwt } = configs[0]!;
  return { endpoints, ...(tls && { tls }), ...(user && { user }), ...(jwt !== undefined && { jwt }) };
};

/** The expected client settings if they all come from one cluster's context. */
const all = (cluster: string): object => ({
  endpoints: [`${cluster}:2379`],
  tls: {
    caFile: `/${cluster}/ca`,
    certFile: `/${cluster}/cert`,
    keyFile: `/${cluster}/key`,
    serverName: '',
    skipVerify: false,
  },
  user: { name: cluster, password: `${cluster}-password` },
});
const nothing = { endpoints: ['127.0.0.1:2379'] };

describe('which connection a command uses', () => {
  it.each([
    ['the current context', [], {}, all('current')],
    ['ETCDCTL_CONTEXT before it', [], { ETCDCTL_CONTEXT: 'variable' }, all('variable')],
    ['--context before both', ['--context=flag'], { ETCDCTL_CONTEXT: 'variable' }, all('flag')],
    ['none with --context=""', ['--context='], { ETCDCTL_CONTEXT: 'variable' }, nothing],
    ['none with an empty ETCDCTL_CONTEXT', [], { ETCDCTL_CONTEXT: '' }, nothing],
    [
      '--context alone, whatever the variables say',
      ['--context=plain'],
      {
        ETCDCTL_ENDPOINTS: 'x:1',
        ETCDCTL_CACERT: 'x',
        ETCDCTL_CERT: 'x',
        ETCDCTL_KEY: 'x',
        ETCDCTL_USER: 'x:y',
        ETCDCTL_AUTH_JWT_TOKEN: 'x',
        ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true',
      },
      { endpoints: ['plain:1', 'plain:2'] },
    ],
    ['the variables with --context=""', ['--context='], { ETCDCTL_ENDPOINTS: 'x:1' }, { endpoints: ['x:1'] }],
  ])('a command chooses the right connection: %s', async (_what, argv, env, expected) => {
    expect(await connection(argv, env)).toEqual(expected);
  });

  it.each([
    ['endpoints', 'x:1', { endpoints: ['x:1'] }],
    ['cacert', 'x', { ...nothing, tls: { caFile: 'x', certFile: '', keyFile: '', serverName: '', skipVerify: false } }],
    ['cert', 'x', { ...nothing, tls: { caFile: '', certFile: 'x', keyFile: '', serverName: '', skipVerify: false } }],
    ['key', 'x', { ...nothing, tls: { caFile: '', certFile: '', keyFile: 'x', serverName: '', skipVerify: false } }],
    ['user', 'x:y', { ...nothing, user: { name: 'x', password: 'y' } }],
    ['auth-jwt-token', 'x', { ...nothing, jwt: 'x' }],
    ['insecure-transport', 'true', nothing],
    ['insecure-discovery', 'true', nothing],
    ['insecure-skip-tls-verify', 'false', nothing],
    ['discovery-srv-name', 'x', nothing],
  ])(
    '--%s or its variable replaces the current context, and is refused beside ETCDCTL_CONTEXT',
    async (flag, value, expected) => {
      const variable = `ETCDCTL_${flag.toUpperCase().replaceAll('-', '_')}`;
      expect(await connection([`--${flag}=${value}`])).toEqual(expected);
      expect(await connection([], { [variable]: value })).toEqual(expected);
      const env = { ...home.env, ETCDCTL_CONTEXT: 'variable', [variable]: value };
      expect(await runCli(['get', 'k'], undefined, { env })).toMatchObject({ code: 1, configs: [] });
    },
  );

  it('a command does not fall back to the current context if ETCDCTL_ENDPOINTS is invalid', async () => {
    expect(await connection([], { ETCDCTL_ENDPOINTS: 'x:1,"y' })).toEqual(nothing);
  });

  const flag = all('flag');
  it.each([
    [['--only-endpoints=x:1'], { ...flag, endpoints: ['x:1'] }],
    [['--user=x:y'], { ...flag, user: { name: 'x', password: 'y' } }],
    [['--password=y'], { ...flag, user: { name: 'flag', password: 'y' } }],
    [['--auth-jwt-token=x'], { ...flag, user: undefined, jwt: 'x' }],
  ])('the flags %j override the matching settings of the context that --context selects', async (argv, expected) => {
    expect(await connection(['--context=flag', ...argv])).toEqual(expected);
  });

  it("a context's password is not sent for a different --user", async () => {
    const client = fakeClient({ kv: { range: {} } });
    const options = { env: home.env, secrets: ['typed'] };
    const { configs } = await runCli(['get', 'k', '--context=flag', '--user=x'], client, options);
    expect(configs[0]?.user).toEqual({ name: 'x', password: 'typed' });
    const { configs: second } = await runCli(['get', 'k', '--context=token', '--user=x:y'], client, options);
    expect(second[0]).toMatchObject({ user: { name: 'x', password: 'y' } });
    expect(second[0]).not.toHaveProperty('jwt');
  });

  it("a context's key is not combined with a different --cert, nor its certificate with a different --key", async () => {
    expect(await connection(['--context=flag', '--cert=x'])).toMatchObject({ tls: { certFile: 'x', keyFile: '' } });
    expect(await connection(['--context=flag', '--key=x'])).toMatchObject({ tls: { certFile: '', keyFile: 'x' } });
  });

  it('variables such as ETCDCTL_WRITE_OUT, which do not describe the connection, still apply with --context', async () => {
    const env = { ...home.env, ETCDCTL_COMMAND_TIMEOUT: '9s', ETCDCTL_WRITE_OUT: 'json' };
    const { out } = await runCli(['get', 'k', '--context=plain'], fakeClient({ kv: { range: { count: 1n } } }), {
      env,
    });
    expect(out).toBe('{"count":1}\n');
  });

  it('a command warns on a terminal about connection variables that are ignored', async () => {
    const env = { ...home.env, ETCDCTL_ENDPOINTS: 'plain:1' };
    const client = fakeClient({ kv: { range: {} } });
    const beside = await runCli(['get', 'k', '--context=plain'], client, { env, tty: true });
    expect(beside.err).toBe('Warning: --context was given, which overrides ETCDCTL_ENDPOINTS\n');
    const named = await runCli(['get', 'k'], client, { env: { ...env, ETCDCTL_CONTEXT: 'plain' }, tty: true });
    expect(named.err).toMatch(/^Warning: ETCDCTL_CONTEXT is ignored: another flag or variable sets the connection\n/);
  });
});
