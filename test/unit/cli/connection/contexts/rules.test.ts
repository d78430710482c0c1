/** The rules that follow from a command line's target, each beside the nearest case that has to go on working. */
import { beforeEach, describe, expect, it } from 'vitest';
import { type Advice, etcdctl } from '../../../../../src/base/index.ts';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';

const OWN = '127.1.1.1:2379';
const OTHER = '127.2.2.2:2379';
const DEFAULT = '127.0.0.1:2379';

let home: Home;
beforeEach(() => {
  home = new Home();
  home.write('dev', { endpoints: [OWN] });
});

const stop = () => Promise.reject(new ClientError('construction', 'stopped'));

/** A word in capitals with an equals sign is a variable. */
function run(line: string, options: FakeIoOptions = {}, client: Parameters<typeof runCli>[1] = stop) {
  const words = line.split(' ');
  const variables = words.filter((word) => /^[A-Z_]+=/.test(word));
  const env = { ...home.env, ...Object.fromEntries(variables.map((word) => word.split('='))) };
  const argv = words.filter((word) => !variables.includes(word)).map((word) => word.replace('HOME', home.path));
  return runCli(argv, client, { ...options, env });
}

describe('a hint before the target is known', () => {
  it.each([
    ['--context=dev rm /a', 'in v3: etcdctl CONNECTION_FLAGS del KEY'],
    ['ETCDCTL_CONTEXT=dev rm /a', 'in v3: etcdctl CONNECTION_FLAGS del KEY'],
    [`--endpoints=${OTHER} --cacert=ca rm /a`, 'in v3: etcdctl CONNECTION_FLAGS del KEY'],
    ['--context=dev wait', 'to wait for a key: etcdctl CONNECTION_FLAGS watch KEY'],
    ['--context=dev put', 'for example: etcdctl CONNECTION_FLAGS put '],
    ['--context=dev mv', 'for example: etcdctl CONNECTION_FLAGS mv '],
  ])(
    '"%s" gets a placeholder, because a whole command would miss its cluster, and the shell would run the bare words',
    async (line, words) => {
      const { err } = await run(line, { tty: true, columns: 200 });
      expect(err).toContain(words);
      expect(err).not.toMatch(/: etcdctl (del|watch|put)/);
    },
  );

  it('flags may come from an alias, so a command that only reads stays whole', async () =>
    expect((await run(`--endpoints=${OTHER} wait`)).err).toContain(': etcdctl endpoint health --cluster'));

  it('a line that names no cluster gets a whole command, and so do the examples in the help', async () => {
    expect((await run('rm /a --prefix')).err).toContain('in v3: etcdctl del KEY');
    expect((await run('--context=dev put --help')).out).toContain('  etcdctl put ');
  });

  it("a failed login of --compare-context names that context, and not the source's context", async () => {
    home.write('other', { endpoints: [OTHER] });
    const { err } = await run('--context=dev export /a --compare-context=other', {}, ({ endpoints }) =>
      endpoints.includes(OTHER) ? stop() : new Promise(() => undefined),
    );
    expect(err.match(/came from the context \w+/g)).toEqual(['came from the context other']);
  });
});

describe('a printed command for a context', () => {
  const hinted = (hint: Advice) =>
    fakeClient({ kv: { put: new ClientError('rpc', 'failed', { explanations: [{ cause: 'a cause', hint }] }) } });

  it('a command that writes goes round an alias, and a command that reads stays short', async () => {
    const errorOf = async (line: string, hint = etcdctl`del k`) => (await run(line, {}, hinted(hint))).err;
    expect(await errorOf('--context=dev put k v')).toContain('hint: command etcdctl del k --context=dev\n');
    expect(await errorOf('--context=dev put k v', etcdctl`get k`)).toContain('hint: etcdctl get k --context=dev\n');
    // These flags may come from the alias, which then reaches the cluster.
    expect(await errorOf(`--context=dev --endpoints=${OWN} put k v`)).toContain('hint: etcdctl del k ');
  });
});

describe('a write with only a certificate, while another context is current', () => {
  const targetOf = async (line: string, options?: FakeIoOptions): Promise<string> => {
    home.use('dev');
    const { configs, err } = await run(`ETCDCTL_CACERT=ca ${line}`, options);
    return configs[0]?.endpoints.join() ?? err;
  };

  it.each<[string, FakeIoOptions]>([
    ['mv /a /b', {}],
    ['put k v --ttl=1m', {}],
    ['put k v', { tty: true }],
    ['defrag', { tty: true }],
  ])('"%s" with %j is refused', async (line, options) =>
    expect(await targetOf(line, options)).toContain('not in the context dev: nothing was done'),
  );

  it.each([
    'put k v',
    'ls',
    'snapshot save HOME/a.db',
    'snapshot save --dir=HOME',
    'lock l --timeout=1s',
    'defrag --min-free=1MB',
    'compaction --latest',
  ])('in a script, "%s" goes to the default endpoint', async (line) => expect(await targetOf(line)).toBe(DEFAULT));

  it('a context for the default endpoint allows the write', async () => {
    home.write('dev', { endpoints: [DEFAULT] });
    expect(await targetOf('mv /a /b')).toBe(DEFAULT);
  });
});

describe('context use', () => {
  it.each([
    [`ETCDCTL_ENDPOINTS=${OTHER}`, 'unset ETCDCTL_ENDPOINTS'],
    ['ETCDCTL_CACERT=ca', 'unset ETCDCTL_CACERT'],
    ['ETCDCTL_USER=root:secret', 'unset ETCDCTL_USER'],
    ['ETCDCTL_CONTEXT=prod', 'unset ETCDCTL_CONTEXT'],
  ])('context use is refused if %s would keep another cluster', async (variable, fix) => {
    expect(await run(`${variable} context use dev`)).toMatchObject({ code: 1, err: expect.stringContaining(fix) });
    expect((await run('get k')).configs[0]?.endpoints).toEqual([DEFAULT]);
  });

  it.each([
    `ETCDCTL_ENDPOINTS=${OWN},${OTHER}`,
    'ETCDCTL_CONTEXT=dev',
    `SANDBOX_ETCD_ENDPOINTS=${OTHER} ETCDCTL_ENDPOINTS=${OTHER} ETCDCTL_CONTEXT=`,
  ])('context use succeeds with %s', async (variables) =>
    expect((await run(`${variables} context use dev`)).code).toBe(0),
  );

  it('--context overrides the variables', async () =>
    expect((await run(`ETCDCTL_ENDPOINTS=${OTHER} --context=dev get k`)).configs[0]?.endpoints).toEqual([OWN]));
});

describe('a context with a user and no password', () => {
  beforeEach(() => {
    home.write('dev', { endpoints: [OWN], user: 'ci' });
    home.use('dev');
  });

  it.each([
    'ETCDCTL_PASSWORD=secret put k v',
    'ETCDCTL_PASSWORD=secret put k v --context=dev',
    'ETCDCTL_PASSWORD=secret ETCDCTL_CONTEXT=dev put k v',
    'ETCDCTL_PASSWORD=secret put k v --context=dev --user=ci',
    'ETCDCTL_REPLACES=3.3 ETCDCTL_PASSWORD=secret get k',
    'ETCDCTL_USER=ci:secret ETCDCTL_CONTEXT=dev put k v',
    'ETCDCTL_USER=ci ETCDCTL_PASSWORD=secret put k v --context=dev',
    `ETCDCTL_ENDPOINTS=${OWN} ETCDCTL_PASSWORD=secret put k v --context=dev`,
  ])('"%s" takes the password from the variable', async (line) => {
    const { configs } = await run(line);
    expect(configs).toMatchObject([{ endpoints: [OWN], user: { name: 'ci', password: 'secret' } }]);
  });

  it.each([
    'ETCDCTL_USER=root ETCDCTL_PASSWORD=secret put k v --context=dev',
    'ETCDCTL_USER=root:secret put k v --context=dev',
    'ETCDCTL_CONTEXT=prod ETCDCTL_PASSWORD=secret put k v --context=dev',
    'ETCDCTL_LOCAL=true ETCDCTL_PASSWORD=secret put k v --context=dev',
    `ETCDCTL_ENDPOINTS=${OTHER} ETCDCTL_PASSWORD=secret put k v --context=dev`,
    `ETCDCTL_PASSWORD=secret --endpoints=${OTHER} export /a --compare-context=dev`,
  ])('"%s" does not send the password of the variable to the context', async (line) => {
    const { configs } = await run(line, { secrets: ['typed'] });
    expect(configs.find(({ endpoints }) => endpoints.includes(OWN))?.user).toEqual({ name: 'ci', password: 'typed' });
  });

  it("v2's login does not select the context", async () => {
    const { err } = await run('ETCDCTL_REPLACES=3.3 ETCDCTL_CONTEXT=dev ETCDCTL_USERNAME=ci:secret get k');
    expect(err).toContain('not in the context dev');
  });

  it('context use succeeds beside the password of that context', async () =>
    expect((await run('ETCDCTL_PASSWORD=secret context use dev')).code).toBe(0));

  it('context use succeeds without a word beside the password of another context', async () => {
    home.write('open', { endpoints: [OTHER] });
    expect(await run('ETCDCTL_PASSWORD=secret context use open', { tty: true })).toMatchObject({ code: 0, err: '' });
  });

  it('context use is refused beside ETCDCTL_USER, with which commands would not follow the current context', async () =>
    expect((await run('ETCDCTL_USER=ci:secret context use dev')).err).toContain('unset ETCDCTL_USER'));

  it('a save with ETCDCTL_USER warns that it does not use the current context', async () => {
    const { err } = await run('ETCDCTL_USER=ci:secret snapshot save -');
    expect(err).toContain(`Warning: reading from ${DEFAULT}, which is not in the context dev: ETCDCTL_USER is set`);
  });

  it('beside an exported password, context add --protected keeps the connection of the context', async () => {
    await run('ETCDCTL_PASSWORD=secret context add dev --protected');
    expect(home.read('dev')).toEqual({ version: 1, endpoints: [OWN], user: 'ci', protected: true });
  });
});

describe('context add', () => {
  it.each([
    ['ETCDCTL_USER=ci ETCDCTL_PASSWORD=secret', 'ETCDCTL_PASSWORD'],
    ['ETCDCTL_USER=ci:secret', 'ETCDCTL_USER'],
  ])('with %s, context add stores no password, and says so', async (variables, name) => {
    const { err } = await run(`${variables} context add new --endpoints=${OWN}`);
    expect(err).toContain(`Not stored in the context: the password in ${name}`);
    expect(home.read('new')).toEqual({ version: 1, endpoints: [OWN], user: 'ci' });
  });

  it('beside a typed user, context add says too that it stores no password', async () => {
    const { err } = await run(`ETCDCTL_PASSWORD=secret context add new --endpoints=${OWN} --user=ci`);
    expect(err).toContain('Not stored in the context: the password in ETCDCTL_PASSWORD');
    expect(home.read('new')).toEqual({ version: 1, endpoints: [OWN], user: 'ci' });
  });

  it('context add stores a typed password', async () => {
    await run(`ETCDCTL_PASSWORD=secret context add new --endpoints=${OWN} --user=ci --password=secret`);
    expect(home.read('new')).toMatchObject({ user: 'ci', password: 'secret' });
  });

  it.each([
    ['[ENDPOINT]', 128],
    ['https://[IP]:2379', 128],
    ['[::1]:2379', 0],
    ['https://[127.0.0.1]:2379', 0],
  ])('context add with the endpoint %s exits with %i', async (endpoint, code) =>
    expect((await run(`context add new --endpoints=${endpoint}`)).code).toBe(code),
  );

  it.each([
    ['echo "$DATA" >~/.kube/config', 128],
    ['{ echo a; echo b; } >>hosts', 128],
    ['>config', 128],
    ['echo start >/dev/null 2>&1', 0],
    ['echo start >&2', 0],
  ])('context add with %s before etcdctl exits with %i', async (line, code) => {
    const stdin = `${line}\netcdctl --endpoints=${DEFAULT} member list >members.txt`;
    expect((await run('context add new -', { stdin })).code).toBe(code);
  });
});

it.each([
  ['ETCDCTL_REPLACES=3.3', OWN, false],
  ['ETCDCTL_REPLACES=3.5', OWN, false],
  ['ETCDCTL_REPLACES=3.5', `https://${OWN}`, true],
  ['ETCDCTL_REPLACES=3.6', OWN, true],
  ['ETCDCTL_REPLACES=', OWN, true],
])('with %s and the endpoint %s, --insecure-skip-tls-verify alone selects TLS: %s', async (variable, url, hasTls) => {
  for (const command of ['get k', 'du']) {
    const { configs } = await run(`ETCDCTL_API=3 ${variable} --endpoints=${url} --insecure-skip-tls-verify ${command}`);
    expect(configs.map(({ tls }) => tls !== undefined)).toEqual([hasTls]);
  }
});

it('in place of 3.5, a context with only --insecure-skip-tls-verify keeps its TLS', async () => {
  await run(`context add new --endpoints=${OWN} --insecure-skip-tls-verify`);
  expect((await run('ETCDCTL_REPLACES=3.5 --context=new get k')).configs[0]?.tls).toBeDefined();
});
