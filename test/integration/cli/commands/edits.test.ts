// @also standalone
/** The commands that change keys, as processes on real etcd: under an alias, for a restricted user, and in real editors. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findReleases, lastOrEach } from '../../../support/servers/binaries.ts';
import { ALICE, ROOT } from '../../../support/servers/etcd-auth.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { asTyped, run, shellQuote } from '../../../support/processes/run.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { skipped } from '../../../support/skipped.ts';
import { subject } from '../../../support/processes/subject.ts';
import { wordsOf } from '../../../support/words.ts';

const releases = [...findReleases(process.env, ['3.3']), ...lastOrEach(findReleases())];
if (releases.length === 0) skipped('changes of keys', 'there is no real etcd');

const isInstalled = (program: string): boolean =>
  execFileSync('sh', ['-c', `command -v ${program} || true`]).length > 0;

describe.each(releases)('changes of keys by a user of one prefix, on etcd $version', (release) => {
  let cluster: EtcdCluster;
  let env: Record<string, string>;

  beforeAll(async () => {
    cluster = await startCluster({ release, auth: true });
    const bin = join(cluster.directory, 'bin');
    mkdirSync(bin);
    symlinkSync(subject('etcdctl'), join(bin, 'etcdctl'));
    env = {
      PATH: [bin, dirname(process.execPath), process.env['PATH']].join(':'),
      HOME: cluster.directory,
      TMPDIR: cluster.directory,
      ETCDCTL_PASSWORD: ALICE.password,
    };
  });
  afterAll(() => cluster.stop());

  const connection = () => `--endpoints=${cluster.endpoints.join()} --command-timeout=30s --dial-timeout=30s`;
  const flags = () => `${connection()} --user=${ALICE.name}`;

  /** Go's etcdctl, as root. */
  async function go(...words: string[]): Promise<string> {
    const login = [...wordsOf(connection()), `--user=${ROOT.name}:${ROOT.password}`];
    return (await run({ argv: [release.etcdctl, ...login, ...words], env: { ETCDCTL_API: '3' } })).stdout.toString();
  }
  const stored = async (prefix: string): Promise<string> => (await go('get', prefix, '--prefix')).replaceAll('\n', ' ');

  /** Runs lines under an alias whose semicolon cuts pipes and `&&`. */
  async function aliased(...lines: string[]) {
    const script = ['shopt -s expand_aliases', `alias etcdctl='export ETCDCTL_API=3; etcdctl ${flags()}'`, ...lines];
    const { stdout, stderr, exitCode } = await run({ argv: ['bash', '-c', script.join('\n')], env });
    return { code: exitCode, out: stdout.toString(), err: stderr.toString() };
  }

  it('each command works under the alias, and a key keeps its lease through all of them', async () => {
    const [, lease = ''] = (await go('lease', 'grant', '600')).split(' ');
    await go('put', 'app/1/old/a b', '{"n":1}', `--lease=${lease}`);
    const result = await aliased(
      'etcdctl put app/1/old/tmp x --if-absent',
      'etcdctl put app/1/old/tmp y --if-absent 2>/dev/null; echo "code $?"',
      'etcdctl mv app/1/old/ app/1/new/ --prefix',
      'etcdctl cp "app/1/new/a b" app/1/copy',
      `export EDITOR="sed -i 's/1/2/'"; etcdctl edit "app/1/new/a b"`,
      `etcdctl put app/1/copy 3 --if-value='{"n":1}'`,
      "etcdctl ls 'app/1/*/t?p' --glob",
      "etcdctl del 'app/1/**/tmp' --glob",
    );
    const out = 'OK\ncode 8\n2 keys moved\n1 key copied\nOK\nOK\napp/1/new/tmp\n1\n';
    expect(result).toEqual({ code: 0, out, err: '' });
    expect(await stored('app/1/')).toBe('app/1/copy 3 app/1/new/a b {"n":2} ');
    await go('lease', 'revoke', lease);
    expect(await stored('app/1/')).toBe('');
  });

  it('a Ctrl-C that the editor survives does not cancel the edit', async () => {
    await go('put', 'app/interrupted', 'old');
    const result = await aliased(
      `export EDITOR='kill -INT $PPID $$; sleep 1; sed -i s/old/new/'`,
      'etcdctl edit app/interrupted',
    );
    expect([result.code, await stored('app/interrupted')]).toEqual([0, 'app/interrupted new ']);
  });

  it('edit removes an unchanged file if its terminal is closed', async () => {
    await go('put', 'app/secret', 'old');
    const result = await aliased(
      `export TMPDIR=$(mktemp -d) EDITOR='kill -HUP $PPID; exec sleep 60; :'`,
      'etcdctl edit app/secret; echo "code $?"; find "$TMPDIR" -name "etcd-secret*"',
    );
    expect(result.out).toBe('code 129\n');
  });

  it('a move out of the permitted prefix changes nothing', async () => {
    await go('put', 'app/2/a', '1');
    expect(await aliased('etcdctl mv app/2/ other/ --prefix')).toMatchObject({
      code: 1,
      err: expect.stringContaining('permission denied'),
    });
    expect((await stored('app/2/')) + (await stored('other/'))).toBe('app/2/a 1 ');
  });

  it('a move of several steps is undone by the command that it prints', async () => {
    const keys = Array.from({ length: 150 }, (_, at) => `app/3/old/${at}: v`).join('\\n');
    await aliased(`printf '${keys}' | { etcdctl import; }`);
    const before = await stored('app/3/');
    const line = `etcdctl ${flags()} mv app/3/old/ app/3/new/ --prefix`;
    const shown = (await run({ argv: ['sh', '-c', asTyped(line)], env, terminal: true })).stdout.toString();
    expect(shown).toMatch(/150 keys moved in [34] steps/);
    expect(await aliased(`${/to undo: (.*)/.exec(shown)?.[1]} --yes`)).toMatchObject({ code: 0 });
    expect(await stored('app/3/')).toBe(before);
  });

  it('after a conflict, the printed put writes the kept text under the alias', async () => {
    await go('put', 'app/4', 'old');
    const editor = `etcdctl ${flags()} put app/4 theirs >/dev/null; echo mine >`;
    const { code, err } = await aliased(`export EDITOR='${editor}'; etcdctl edit app/4`);
    expect([code, await stored('app/4')]).toEqual([1, 'app/4 theirs ']);
    expect(await aliased(/anyway: (.*)/.exec(err)?.[1] ?? '')).toMatchObject({ code: 0, out: 'OK\n' });
    expect(await stored('app/4')).toBe('app/4 mine ');
  });

  it('snapshot get and snapshot ls take a pattern too', async () => {
    for (const key of ['a/x', 'a/y', 'b/x']) await go('put', `app/5/${key}`, 'v');
    const file = join(cluster.directory, 'glob.db');
    await go('snapshot', 'save', file);
    const { out } = await aliased(
      ...['get', 'ls'].map((verb) => `\\etcdctl snapshot ${verb} ${shellQuote(file)} 'app/5/*/x' --glob`),
    );
    expect(out).toBe('app/5/a/x\nv\napp/5/b/x\nv\napp/5/a/x\napp/5/b/x\n');
  });

  it('a lock that gives up names an ordinary key in its way', async () => {
    await go('put', 'app/6/config', 'x');
    expect(await aliased('etcdctl lock app/6 --no-wait -- true')).toMatchObject({
      code: 75,
      err: expect.stringContaining('the key in the way is app/6/config. It has no lease'),
    });
  });

  it.for([
    ['vi', 'A x\u001b:wq\r'],
    ['nano', '\u0005 x\u000f\r\u0018'],
  ])('%s edits a value on a terminal, between two prompts', async ([editor = '', keys = ''], { skip }) => {
    skip(!isInstalled(editor), `${editor} is not installed`);
    const key = `app/${editor}`;
    await go('put', key, '{"first":1}');
    const folder = { XDG_CONFIG_HOME: join(cluster.directory, editor) };
    const add = wordsOf(`context add prod ${flags()} --protected`);
    await run({ argv: [subject('etcdctl'), ...add], env: { ...env, ...folder } });
    // The context would take the password from its variable, and ask for none.
    const { ETCDCTL_PASSWORD: _password, ...others } = env;
    const screen = new Screen(['etcdctl', '--context=prod', 'edit', key], { ...others, ...folder, EDITOR: editor });
    onTestFinished(() => screen.close());
    await screen.shows('Password:');
    await screen.type(`${ALICE.password}\r`, 'Type prod to go on');
    await screen.type('prod\r', '{"first":1}');
    await screen.type(keys, 'Write it anyway?');
    expect(await screen.type('y\r', /exit code \d+\./)).toMatch(/OK\n[^]*modes restored\nexit code 0/);
    expect(await go('get', key, '--print-value-only')).toBe('{"first":1} x\n');
  });
});
