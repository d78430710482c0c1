import { describe, expect, it } from 'vitest';
import type { ClientConfig } from '../../../src/client/index.ts';
import { runCli } from '../../support/cli.ts';
import { fakeClient } from '../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../support/fakes/fake-io.ts';

const get = async (
  argv: readonly string[],
  options: FakeIoOptions = {},
): Promise<{ config: ClientConfig | undefined; err: string; code: number }> => {
  const run = await runCli(['get', 'k', ...argv], fakeClient({ kv: { range: {} } }), options);
  return { config: run.configs[0], err: run.err, code: run.code };
};

describe('global flags and variables', () => {
  it.each([
    [
      [],
      {},
      {
        endpoints: ['127.0.0.1:2379'],
        dialTimeoutMs: 2000,
        keepAliveTimeMs: 2000,
        keepAliveTimeoutMs: 6000,
        maxRequestBytes: 0,
        maxReceiveBytes: 0,
      },
    ],
    [['--endpoints', 'a:1, b:2', '--endpoints=c:3'], {}, { endpoints: ['a:1', 'b:2', 'c:3'] }],
    [[], { ETCDCTL_ENDPOINTS: 'a:1,b:2' }, { endpoints: ['a:1', 'b:2'] }],
    [
      ['--dial-timeout=1s', '--keepalive-time=3s', '--keepalive-timeout', '4m'],
      {},
      { dialTimeoutMs: 1000, keepAliveTimeMs: 3000, keepAliveTimeoutMs: 240_000 },
    ],
    [
      [],
      { ETCDCTL_MAX_REQUEST_BYTES: '10', ETCDCTL_MAX_RECV_BYTES: '20' },
      { maxRequestBytes: 10, maxReceiveBytes: 20 },
    ],
    [
      ['--cert=c', '--key=k', '--cacert=a'],
      {},
      { tls: { certFile: 'c', keyFile: 'k', caFile: 'a', serverName: '', skipVerify: false } },
    ],
    [
      [],
      { ETCDCTL_CERT: 'c', ETCDCTL_KEY: 'k', ETCDCTL_CACERT: 'a' },
      { tls: { certFile: 'c', keyFile: 'k', caFile: 'a' } },
    ],
    [['--insecure-skip-tls-verify'], {}, { tls: { skipVerify: true } }],
    [['--insecure-transport=false'], {}, { tls: { caFile: '', skipVerify: false } }],
    [['--user=alice:p:q'], {}, { user: { name: 'alice', password: 'p:q' } }],
    [['--user=al:ice', '--password=p'], {}, { user: { name: 'al:ice', password: 'p' } }],
    [['--user=alice:p', '--auth-jwt-token=t'], {}, { jwt: 't' }],
  ])('the flags %j with the variables %j give the expected client settings', async (argv, env, config) => {
    const run = await get(argv, { env: env });
    expect(run).toMatchObject({ code: 0, err: '', config });
  });

  it('the client uses neither TLS nor a login by default', async () => {
    const { config } = await get(['--password=unused']);
    expect(config).not.toHaveProperty('tls');
    expect(config).not.toHaveProperty('user');
  });

  it('--user without a password prompts for the password', async () => {
    const { io, configs } = await runCli(['get', 'k', '--user=alice'], fakeClient({ kv: { range: {} } }), {
      secrets: ['pw'],
    });
    expect(io.prompts).toEqual(['Password: ']);
    expect(configs[0]?.user).toEqual({ name: 'alice', password: 'pw' });
  });

  it.each([
    [['--endpoints=a:1'], { ETCDCTL_ENDPOINTS: 'b:1' }, 'ETCDCTL_ENDPOINTS is ignored: --endpoints was given'],
    [[], { ETCDCTL_BOGUS: 'secret' }, 'unrecognized environment variable ETCDCTL_BOGUS'],
    [[], { ETCDCTL_PREFIX: 'true' }, 'unrecognized environment variable ETCDCTL_PREFIX'],
    [[], { ETCDCTL_WATCH_KEY: 'k' }, 'unrecognized environment variable ETCDCTL_WATCH_KEY'],
    [['--prefix'], { ETCDCTL_API: '4' }, 'ETCDCTL_API=4 is ignored: it must be 2 or 3'],
    [['--prefix'], { ETCDCTL_API: '2' }, 'ETCDCTL_API=2 is ignored: only the v3 API has this command with these flags'],
    [[], { ETCDCTL_COMMAND_TIMEOUT: '5' }, 'ETCDCTL_COMMAND_TIMEOUT is ignored: time: missing unit in duration "5"'],
  ])('the flags %j with the variables %j give a warning, and the command continues', async (argv, env, warning) => {
    expect(await get(argv, { env, tty: true })).toMatchObject({ code: 0, err: `Warning: ${warning}\n` });
    expect(await get(argv, { env })).toMatchObject({ code: 0, err: '' });
  });

  it.each(['no', 'yes'])('the invalid ETCDCTL_INSECURE_TRANSPORT=%s selects TLS, as in Go', async (text) => {
    const options = { env: { ETCDCTL_INSECURE_TRANSPORT: text }, tty: true };
    const { err, configs } = await runCli(['get', 'k'], fakeClient({ kv: { range: {} } }), options);
    expect(configs.map(({ tls }) => tls !== undefined)).toEqual([true]);
    expect(err).toContain('Warning: ETCDCTL_INSECURE_TRANSPORT counts as false');
  });

  it('without a terminal, warnings are printed only if the command fails, before its error', async () => {
    const client = fakeClient({ kv: { range: new Error('broken') } });
    const { code, err } = await runCli(['get', 'k'], client, { env: { ETCDCTL_BOGUS: 'x' } });
    expect({ code, err }).toEqual({
      code: 1,
      err: 'Warning: unrecognized environment variable ETCDCTL_BOGUS\nError: broken\n',
    });
  });

  it.each([
    [['--endpoints=a:1,b:2'], { ETCDCTL_ENDPOINTS: 'a:1,b:2' }],
    [['--command-timeout=1m'], { ETCDCTL_COMMAND_TIMEOUT: '60s' }],
    [['--hex'], { ETCDCTL_HEX: 'true', ETCDCTL_WRITE_OUT: '' }],
    [['-w=simple'], { ETCDCTL_WRITE_OUT: 'simple' }],
  ])('there is no warning if a variable has the same value as its flag: %j with %j', async (argv, env) => {
    expect(await get(argv, { env, tty: true })).toMatchObject({ code: 0, err: '' });
  });

  it('ETCDCTL_API=3 and empty variables give no warning', async () => {
    expect(await get([], { env: { ETCDCTL_API: '3', ETCDCTL_CACERT: '', OTHER: 'x' } })).toMatchObject({
      code: 0,
      err: '',
    });
  });

  it.each([
    [['--cert='], {}, 128, 'empty string is passed to --cert option'],
    [['--key='], {}, 128, 'empty string is passed to --key option'],
    [['--cacert='], {}, 128, 'empty string is passed to --cacert option'],
    [
      ['-w', 'JSON'],
      {},
      4,
      'unsupported output format\n  did you mean -w json?\n  hint: the formats are fields, json, protobuf, simple, table, yaml',
    ],
  ])('the flags %j with the variables %j are refused', async (argv, env, code, message) => {
    expect(await get(argv, { env: env })).toMatchObject({ code, err: `Error: ${message}\n` });
  });

  it("--debug masks a password in an endpoint, but not the @ of a socket's name", async () => {
    const { err } = await get(['--debug', '--endpoints=http://u:p@127.0.0.1:1,u:p@127.0.0.1:2,unix:@a']);
    expect(err).toContain('ETCDCTL_ENDPOINTS=[http://***@127.0.0.1:1 ***@127.0.0.1:2 unix:@a]');
  });

  it('--debug prints the settings with secrets masked', async () => {
    const { err } = await get(['--debug', '--user=alice:wonder', '--auth-jwt-token=jot', '--endpoints=a:1,b:1']);
    expect(err).toContain('ETCDCTL_ENDPOINTS=[a:1 b:1]\n');
    expect(err).toContain('ETCDCTL_WRITE_OUT=simple\n');
    expect(err).not.toMatch(/wonder|jot/);
  });
});

describe('finding a command', () => {
  it.each([
    [['g', 'k']],
    [['--endpoints', 'a:1', 'get', 'k']],
    [['get', '--endpoints=a:1', 'k']],
    [['get', 'k', '--endpoints', 'a:1']],
    [['-w', 'simple', 'get', 'k']],
    [['-wsimple', 'get', 'k']],
  ])('the command line %j selects the get command', async (argv) => {
    const client = fakeClient({ kv: { range: {} } });
    expect((await runCli(argv, client)).code).toBe(0);
    client.verify();
  });

  it.each([
    [['bogus'], 'unknown command "bogus" for "etcdctl"\nRun \'etcdctl --help\' for usage.\n'],
    [
      ['gett', 'foo'],
      'unknown command "gett" for "etcdctl"\n\nDid you mean this?\n\tget\n\nRun \'etcdctl --help\' for usage.\n',
    ],
    [
      ['l', 'foo'],
      'unknown command "l" for "etcdctl"\n\nDid you mean this?\n\tcp\n\tdel\n\tdu\n\tlease\n\tls\n\tmv\n\tlock\n\nRun \'etcdctl --help\' for usage.\n',
    ],
    [['lease', 'bogus'], 'unknown command "bogus" for "etcdctl lease"\nRun \'etcdctl lease --help\' for usage.\n'],
    [['--', 'get', 'a'], 'unknown command "get" for "etcdctl"\n  hint: put the command before --\n'],
    [['__completed', 'get'], 'unknown command "__completed" for "etcdctl"\nRun \'etcdctl --help\' for usage.\n'],
    [['help', 'bogus'], "unknown help topic: bogus\nRun 'etcdctl --help' for usage.\n"],
  ])('%j is reported as an unknown command', async (argv, message) => {
    expect(await runCli(argv, undefined)).toMatchObject({ code: 1, out: '', err: `Error: ${message}` });
  });

  it.each([
    [['get', 'a', '--bogus'], 'unknown flag: --bogus'],
    [['put', 'x', 'y', '-v'], "unknown shorthand flag: 'v' in -v"],
    [
      ['get', 'x', '--limit=abc'],
      'invalid argument "abc" for "--limit" flag: strconv.ParseInt: parsing "abc": invalid syntax',
    ],
    [['get', 'x', '--limit'], 'flag needs an argument: --limit'],
    [
      ['--command-timeout=5', 'get', 'x'],
      'invalid argument "5" for "--command-timeout" flag: time: missing unit in duration "5"\n  hint: a duration needs a unit, as in --command-timeout=5s',
    ],
    [['get', 'x', '--prefx'], 'unknown flag: --prefx\n  did you mean --prefix?'],
    [['member', 'list', '--version'], 'unknown flag: --version'],
  ])('the invalid command line %j prints the usage on stderr', async (argv, message) => {
    const { code, out, err } = await runCli(argv, undefined);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err.startsWith(`Error: ${message}\nUsage:\n  etcdctl `)).toBe(true);
  });
});

describe('help', () => {
  it.each([[[]], [['--help']], [['-h']], [['help']]])(
    'the help for %j lists the commands in their groups',
    async (argv) => {
      const { code, out, err } = await runCli(argv, undefined);
      expect({ code, err }).toEqual({ code: 0, err: '' });
      const headings = ['Key-value', 'Cluster maintenance', 'Concurrency', 'Authentication', 'Utility'];
      expect(out.match(/^\w[\w-]*( \w+)? commands$/gm)).toEqual(headings.map((heading) => `${heading} commands`));
      expect(out).toContain(
        '\nFor the help of a command, run "etcdctl COMMAND --help".\nFor the flags that all commands take, run "etcdctl options".\n',
      );
      expect(out).toMatch(
        /\nTo connect:\n[^]*--endpoints[^]*--local[^]*\n\nExamples:\n(?: {2}# .*\n {2}.*etcdctl .*\n){3}\nManual:/,
      );
    },
  );

  it.each(['copy', 'search', 'apply', 'diff', 'mkdir', 'user password'])(
    '`help %s` gives the same hints as the unknown command itself',
    async (words) => {
      const hintsOf = async (line: string): Promise<string[]> =>
        (await runCli(line.split(' '), undefined)).err.split('\n').filter((text) => /^\s+\S/.test(text));
      const hints = await hintsOf(words);
      expect(hints).not.toEqual([]);
      expect(await hintsOf(`help ${words}`)).toEqual(hints);
    },
  );

  it.each([[['get', '--help']], [['help', 'get']], [['help', 'g']], [['--help', 'get', 'foo']], [['get', 'k', '-h']]])(
    '%j shows the help of get',
    async (argv) => {
      const { code, out } = await runCli(argv, undefined);
      expect(code).toBe(0);
      expect(out).toContain('Usage:\n  etcdctl get <key> [range_end] [flags]\n\nExamples:\n');
      expect(out).toContain('\n\nFlags:\n      --prefix ');
      expect(out).not.toContain('--endpoints');
    },
  );

  it.each([[['lease']], [['lease', '--help']], [['help', 'lease']], [['lease', '--help', 'grant', '5']]])(
    '%j shows the help of the parent command',
    async (argv) => {
      const { code, out } = await runCli(argv, undefined);
      expect(code).toBe(0);
      expect(out).toContain('Usage:\n  etcdctl lease [command]\n\nAvailable Commands:\n  grant ');
    },
  );

  it('the help lists ls in the same group as get, and only lock and elect under concurrency', async () => {
    const { out } = await runCli(['--help'], undefined);
    const group = (heading: string): unknown =>
      out
        .split(`${heading} commands`)[1]
        ?.split('\n\n')[0]
        ?.match(/(?<=^ {2})\S+/gm);
    expect(group('Key-value')).toEqual(expect.arrayContaining(['get', 'ls']));
    expect(group('Concurrency')).toEqual(['elect', 'lock']);
  });

  it('the help shows a flag inherited from a parent command among the flags of the command', async () => {
    const { out } = await runCli(['endpoint', 'hashkv', '--help'], undefined);
    expect(out).toMatch(/\nFlags:\n {6}--cluster .*\n {6}--rev REV .*\n {2}-h, --help /);
  });

  it('etcdctl options lists the global flags', async () => {
    const { code, out } = await runCli(['options', '-w', 'nonsense'], undefined);
    expect(code).toBe(0);
    expect(
      out.startsWith('The following options can be passed to any command:\n\nFlags:\n  -w, --write-out FORMAT '),
    ).toBe(true);
    expect(out.match(/^ {2}(-\w,| {3}) --[\w-]+/gm)).toHaveLength(31);
  });

  it('etcdctl version needs no cluster and reads no variable', async () => {
    const run = await runCli(['version', 'x', '-w', 'nonsense'], undefined, { env: { ETCDCTL_BOGUS: '1' } });
    expect(run).toMatchObject({ code: 0, err: '' });
    expect(run.out).toMatch(/^etcdctl version: \S+\nAPI version: 3\.7\n$/);
  });
});

describe('completion', () => {
  it.each([
    [['__complete', 'g'], 'get\tRead a key or a range of keys\ngrep\tSearch the values of keys\n:4\n'],
    [['__completeNoDesc', 'e'], 'edit\nelect\nendpoint\nexport\n:4\n'],
    [['__completeNoDesc', 'lease', 'gr'], 'grant\n:4\n'],
    [['__completeNoDesc', 'help', 'lease', 'g'], 'grant\n:4\n'],
    [['__completeNoDesc', 'get', '--p'], '--prefix\n--print-value-only\n:4\n'],
    [['__completeNoDesc', 'get', '--prefix', '--p'], '--print-value-only\n:4\n'],
    [['__completeNoDesc', 'get', '--order', ''], 'ASCEND\nDESCEND\n:0\n'],
    [['__completeNoDesc', 'get', '--order='], 'ASCEND\nDESCEND\n:0\n'],
    [['__completeNoDesc', '-w', ''], 'fields\njson\nprotobuf\nsimple\ntable\nyaml\n:0\n'],
    [['__completeNoDesc', '--endpoints', ''], ':4\n'],
    [['__completeNoDesc', '--cacert', ''], ':0\n'],
    [['__completeNoDesc', 'completion', 'b'], 'bash\n:4\n'],
    [['__completeNoDesc', 'endpoint', 'status', '--'], '--cluster\n--columns\n--help\n:4\n'],
    [['__completeNoDesc', 'bogus', ''], ':0\n'],
    [['__completeNoDesc', 'get', ''], ':0\n'],
  ])('the completion request %j gives the expected candidates', async (argv, out) => {
    expect(await runCli(argv, undefined)).toMatchObject({ code: 0, out });
  });

  it.each(['bash', 'zsh', 'fish', 'powershell'])(
    'the %s completion script calls the tool to get its candidates',
    async (shell) => {
      const { code, out } = await runCli(['completion', shell], undefined);
      expect(code).toBe(0);
      expect(out).toContain('__complete');
    },
  );

  it.each([
    [[], 'accepts 1 arg(s), received 0'],
    [['bash', 'zsh'], 'accepts 1 arg(s), received 2'],
    [
      ['foo'],
      'invalid argument "foo" for "etcdctl completion"\n  hint: the valid values are bash, zsh, fish, powershell',
    ],
  ])('the completion command refuses %j', async (argv, message) => {
    const { code, err } = await runCli(['completion', ...argv], undefined);
    expect(code).toBe(1);
    expect(err.startsWith(`Error: ${message}\nUsage:\n  etcdctl completion [bash|zsh|fish|powershell]`)).toBe(true);
  });
});
