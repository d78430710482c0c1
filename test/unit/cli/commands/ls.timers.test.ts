import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';

const member = () => new KeyStore({ '/a/': '', '/a/x/1': '', '/a/y/1': '', '/b': '' }).client;
const never = (): Promise<never> => new Promise(() => undefined);

describe('ls', () => {
  it.each([
    ['/', '/a/\n/b\n'],
    ['/ --rev=2 --timeout=1000h', '/a/\n'],
    ['-r /a/', '/a/\n/a/x/1\n/a/y/1\n'],
    ['/a/x --delimiter= --hex', '\\x2f\\x61\\x2f\\x78\\x2f\\x31\n'],
    ['/ --tree', '/a/ (3)\n├── .\n├── x/ (1)\n│   └── 1\n└── y/ (1)\n    └── 1\n/b\n'],
    ['--tree --depth=2', '/ (4)\n├── a/ (3)\n└── b\n'],
    ['-w json', '{"name":"Lw==","prefix":true,"keys":4}\n'],
    ['-w fields', '"Name" : "/"\n"Prefix" : true\n"Keys" : 4\n\n'],
    ['/none/', ''],
  ])('ls %s lists the expected keys', async (line, out) => {
    expect(await runCli(['ls', ...line.split(' ')], member())).toMatchObject({ code: 0, out, err: '' });
  });

  it.each([
    ['', '/'],
    ['/a', '/a/'],
    ['/a --rev=3 --consistency=s', '/a/'],
    ['/a/x --delimiter=1', undefined],
    ['--delimiter=a', undefined],
    ['/a/', undefined],
    ['/b', undefined],
    ['/a --tree --depth=1', undefined],
  ])('ls %s hints at the next level only if its one result is a folder, and only to a person', async (line, next) => {
    const argv = `ls ${line}`.trim().split(' ');
    const script = await runCli(argv, member(), { tty: true, isBehindExec: true });
    const person = await runCli(argv, member(), { tty: true });
    expect([person.code, person.out, script.err.includes('hint')]).toEqual([0, script.out, false]);
    expect(/hint: to list the entries of this folder, use (.*)\n/.exec(person.err)?.[1]).toBe(next);
  });

  it.each(['-r', '--tree', '-w=table'])('ls %s escapes control characters in keys on a terminal', async (flag) => {
    const { out } = await runCli(['ls', flag], new KeyStore({ '\x1b[9m/\x1b[9m': '' }).client, { tty: true });
    expect(out).toContain('\\x1b[9m');
    expect(out).not.toContain('\x1b[9m');
  });

  it.each(['a b', '--depth=2', '--tree -r', '--by=kind --tree', '--timeout=-1s'])('ls refuses %s', async (line) => {
    expect(await runCli(['ls', ...line.split(' ')], undefined)).toMatchObject({ code: 128 });
  });

  it('ls fails after --timeout if no server answers', async () => {
    expect(await runCli(['ls', '--timeout=1ms'], never)).toMatchObject({
      code: 1,
      err: 'Error: timed out: not all keys were read within 1ms\n',
    });
  });
});

describe('completion of keys', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
  afterEach(() => void vi.useRealTimers());

  it.each([
    ['get /', '/a/\n/b\n:6\n'],
    ['del --prefix /a/x/', '/a/x/1\n:4\n'],
    ['put /b /', ':0\n'],
    ['get --user=root /', ':0\n'],
  ])('key completion for %s offers the expected keys', async (line, out) => {
    const run = await runCli(['__complete', ...line.split(' ')], member());
    expect([run.out, run.io.prompts]).toEqual([out, []]);
  });

  it("key completion uses the command's connection flags, and offers no key that a shell would interpret", async () => {
    const { client } = new KeyStore({ '$(x)': '', 'a b': '', 'a\n': '', '--yes': '', ':4': '', '\xff': '', ok: '' });
    const run = await runCli(['__complete', '--endpoints=127.0.0.1:1', 'get', ''], client, {
      env: { ETCDCTL_USER: 'a:b' },
    });
    expect(run).toMatchObject({ out: 'ok\n:4\n', configs: [{ endpoints: ['127.0.0.1:1'], user: { name: 'a' } }] });
  });

  it.each([
    [300, []],
    [1500, ['--command-timeout=30s']],
  ])('key completion gives up silently after %d ms with the flags %j', async (ms, flags) => {
    const run = await runCli(['__complete', ...flags, 'get', ''], () => vi.advanceTimersByTimeAsync(ms).then(never));
    expect(run).toMatchObject({
      code: 0,
      out: ':0\n',
      err: 'Completion ended with directive: ShellCompDirectiveDefault\n',
    });
  });
});
