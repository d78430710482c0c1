import { statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';

let home: Home;
beforeEach(() => {
  home = new Home();
});

const context = async (argv: readonly string[], options: FakeIoOptions = {}) => {
  const run = await runCli(['context', ...argv], undefined, { ...options, env: { ...home.env, ...options.env } });
  return { code: run.code, out: run.out, err: run.err };
};

const prod = { endpoints: ['https://10.0.0.1:2379', 'https://10.0.0.2:2379'], cacert: '/ca', protected: true };

describe('context add', () => {
  it('context add stores the connection flags with absolute paths, in a file that only its owner can read', async () => {
    const flags = [
      '--endpoints=a:2379,b:1',
      '--cacert=/dev/null',
      '--cert=package.json',
      '--key=/dev/null',
      '--user=u:p:w',
    ];
    expect(await context(['add', 'prod', ...flags, '--insecure-transport=false', '--protected'])).toEqual({
      code: 0,
      out: 'Context prod: a, b:1\n',
      err: '',
    });
    expect(home.read('prod')).toEqual({
      version: 1,
      endpoints: ['a:2379', 'b:1'],
      cacert: '/dev/null',
      cert: join(process.cwd(), 'package.json'),
      key: '/dev/null',
      user: 'u',
      password: 'p:w',
      'insecure-transport': false,
      protected: true,
    });
    expect(statSync(join(home.path, '.config/etcdctl/contexts/prod.json')).mode & 0o777).toBe(0o600);
    expect(home.files()).toEqual(['contexts', 'contexts/prod.json']);
  });

  it.each([[[]], [['--from=flags']]])('context add reads the connection from ETCDCTL variables: %j', async (from) => {
    const env = { ETCDCTL_ENDPOINTS: 'a:1', ETCDCTL_CACERT: '/dev/null', ETCDCTL_WRITE_OUT: 'json' };
    expect(await context(['add', 'prod', '--endpoints=b:1', ...from], { env })).toMatchObject({ code: 0, err: '' });
    expect(home.read('prod')).toEqual({ version: 1, endpoints: ['b:1'], cacert: '/dev/null' });
  });

  const alias = `alias etcdctl="export ETCDCTL_API=3; etcdctl --cacert=/dev/null --endpoints=10.0.0.1:2379,10.0.0.2:2379"`;
  it.each([
    ['as an argument', [alias], {}],
    ['from a pipe', ['--from=alias'], { stdin: alias }],
    ['from a pipe, named -', ['-'], { stdin: alias }],
    ['typed', ['--from', 'alias'], { stdin: `${alias}\n\nnext`, tty: true }],
  ])('context add reads an alias %s', async (_how, argv, options) => {
    expect(await context(['add', 'prod', ...argv], options)).toMatchObject({
      code: 0,
      out: 'Context prod: 10.0.0.1, 10.0.0.2\n',
    });
    expect(home.read('prod')).toMatchObject({ endpoints: ['10.0.0.1:2379', '10.0.0.2:2379'], cacert: '/dev/null' });
  });

  it('context add reports the parts of an alias that it does not store, and missing files', async () => {
    const { code, err } = await context([
      'add',
      'prod',
      'docker exec etcd etcdctl --cacert=/no/ca.crt --endpoints=a:1',
    ]);
    expect(code).toBe(0);
    expect(err).toMatch(
      /^Not stored in the context: docker: the endpoints .*\nWarning: open \/no\/ca.crt: no such file or directory\n$/,
    );
  });

  it('context add --discover asks the cluster for its members', async () => {
    const members = [
      { ID: 1n, clientURLs: ['https://127.0.0.1:2379', 'https://10.0.0.1:2379'] },
      { ID: 2n, clientURLs: ['https://10.0.0.2:2379'] },
      { ID: 3n, clientURLs: ['https://10.0.0.3:2379'], isLearner: true },
      { ID: 4n },
      { ID: 5n, clientURLs: ['http://localhost:2479'] },
    ];
    const client = fakeClient({ cluster: { memberList: { members } }, maintenance: { status: {} } });
    const argv = ['context', 'add', 'prod', '--discover', '--endpoints=https://127.0.0.1:2379', '--cacert=/dev/null'];
    const { code, configs } = await runCli(argv, client, { env: home.env });
    expect(code).toBe(0);
    expect(configs[0]).toMatchObject({ endpoints: ['https://127.0.0.1:2379'], tls: { caFile: '/dev/null' } });
    const endpoints = ['https://10.0.0.1:2379', 'https://10.0.0.2:2379', 'http://localhost:2479'];
    expect(home.read('prod')).toMatchObject({ endpoints });
  });

  it('context add warns of an empty entry among the endpoints', async () => {
    expect(await context(['add', 'prod', '--endpoints=a:1,'])).toMatchObject({
      code: 0,
      err: 'Warning: the list of endpoints has an empty entry. A variable may be unset\n',
    });
  });

  it('context add asks for confirmation on a terminal before it replaces a context', async () => {
    home.write('prod', prod);
    const add = ['add', 'prod', '--endpoints=b:1'];
    const no = await context(add, { tty: true, stdin: 'n\n' });
    expect(no).toMatchObject({ code: 1, out: '', err: expect.stringContaining('Replace the context prod? [y/N] ') });
    expect(home.read('prod')).toEqual(prod);
    expect(await context(add)).toMatchObject({ code: 0 });
    expect(home.read('prod')).toMatchObject({ endpoints: ['b:1'] });
  });

  it.each([
    [['add'], 128, 'context add takes a name and an optional alias'],
    [['add', 'a', 'b', 'c'], 128, 'context add takes a name and an optional alias'],
    [['add', 'a', '--from=gke'], 128, '--from must be one of alias, context, flags, local, not "gke"'],
    [['add', 'a', 'text', '--from=local'], 128, '--from=local takes no alias argument'],
    [['add', 'a', '--endpoints=,'], 128, 'the list of endpoints has only empty entries. A variable may be unset'],
    [['add', 'a', '--cert='], 128, 'empty string is passed to --cert option'],
    [['add', 'a/b', '--endpoints=x'], 128, expect.stringContaining('invalid context name "a/b"')],
    [['ls', 'x'], 128, 'context ls takes no arguments'],
    [['use'], 128, 'context use takes the name of a context'],
    [['rm'], 128, 'context rm takes the name of a context'],
    [['show', 'a', 'b'], 128, 'context show takes the name of one context'],
    [['add', 'a', '--fetch-certificates', '--direct'], 128, '--fetch-certificates and --direct exclude each other'],
    [['add', 'a', '--fetch-image=x'], 128, '--fetch-image requires --fetch-certificates'],
    [
      ['use', 'x'],
      1,
      'there is no context x\n  no contexts exist yet; to add this one: etcdctl context add x --only-endpoints=URL',
    ],
    [
      ['rm', 'x'],
      1,
      'there is no context x\n  no contexts exist yet; to add this one: etcdctl context add x --only-endpoints=URL',
    ],
    [
      ['show'],
      1,
      'no current context is set\n  hint: to list the contexts: etcdctl context ls\n  hint: to select one: etcdctl context use NAME',
    ],
  ])('context %j is refused', async (argv, code, message) => {
    const run = await context(argv);
    expect({ ...run, err: run.err.replace(/^Error: /, '').trimEnd() }).toEqual({ code, out: '', err: message });
  });
});

describe('context ls, show, use and rm', () => {
  beforeEach(() => {
    home.write('prod', prod);
    home.write('dev', { endpoints: ['localhost:2379'], user: 'u', password: 'secret' });
    home.write('old', '{');
  });

  it('context ls lists all contexts, including broken contexts', async () => {
    expect(await context(['ls'])).toMatchObject({
      out: expect.stringMatching(
        /^ {2}dev {3}localhost:2379\n {2}old {3}\/.*old\.json: invalid JSON .*\n {2}prod {2}https:\/\/10\.0\.0\.1:2379,https:\/\/10\.0\.0\.2:2379 {2}protected\n$/,
      ),
      err: '',
      code: 0,
    });
  });

  it('context use selects a context, which stays current until it is removed', async () => {
    expect(await context(['use', 'dev'])).toEqual({ code: 0, out: 'dev is the current context\n', err: '' });
    expect((await context(['ls'])).out).toMatch(/^\* dev/);
    expect((await context(['show'])).out).toBe(
      'name: dev\ncurrent: true\nprotected: false\nendpoints: localhost:2379\nuser: u\npassword: ***\n',
    );
    expect(await context(['rm', 'dev'])).toEqual({ code: 0, out: 'Context dev removed\n', err: '' });
    expect(home.files()).toEqual(['contexts', 'contexts/old.json', 'contexts/prod.json']);
  });

  it('context use with an empty name clears the current context', async () => {
    await context(['use', 'dev']);
    expect(await context(['use', ''])).toEqual({ code: 0, out: 'No context is the current one\n', err: '' });
    expect((await context(['show'])).code).toBe(1);
  });

  it('context use refuses a broken context', async () => {
    expect(await context(['use', 'old'])).toMatchObject({ code: 1, out: '' });
    expect((await context(['show'])).code).toBe(1);
  });

  it('context ls -w json prints a single document', async () => {
    const { out } = await context(['ls', '-w', 'json']);
    expect(JSON.parse(out)).toEqual({
      contexts: [
        { name: 'dev', current: false, protected: false, endpoints: ['localhost:2379'], user: 'u', password: '***' },
        { name: 'old', current: false, protected: false, problem: expect.stringContaining('invalid JSON') },
        { name: 'prod', current: false, protected: true, endpoints: prod.endpoints, cacert: '/ca' },
      ],
    });
    expect((await context(['show', 'prod', '-w', 'table'])).out).toContain('│ protected │');
    expect((await context(['ls', '-w', 'fields'])).code).toBe(4);
  });

  it.each([
    [['context', 'use', 'd'], 'dev\n:4\n'],
    [['context', 'rm', ''], 'dev\nold\nprod\n:4\n'],
    [['get', '--context', ''], 'dev\nold\nprod\n:4\n'],
  ])('completion offers context names after %j', async (words, out) => {
    expect(await runCli(['__completeNoDesc', ...words], undefined, { env: home.env })).toMatchObject({ out });
    expect((await runCli(['__completeNoDesc', ...words], undefined)).out).toMatch(/^:[04]\n$/);
  });

  it('context use warns on a terminal if variables override the context', async () => {
    const run = await context(['use', 'dev'], { env: { ETCDCTL_CACERT: 'x' }, tty: true });
    expect(run.err).toBe(
      'Warning: commands without --context ignore the current context, because the environment sets ETCDCTL_CACERT\n',
    );
  });

  it('concurrent "context use" commands never corrupt the stored name of the current context', async () => {
    const names = ['dev', 'prod'];
    await Promise.all(Array.from({ length: 20 }, (_, at) => context(['use', names[at % 2] ?? ''])));
    expect((await context(['show', '-w', 'json'])).out).toMatch(/^\{"name":"(dev|prod)","current":true/);
    expect(home.files()).toEqual([
      'context',
      'contexts',
      'contexts/dev.json',
      'contexts/old.json',
      'contexts/prod.json',
    ]);
  });
});
