import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ChildExit, ChildOptions } from '../../../../../src/cli/io/io.ts';
import { type FakeIo, fakeIo, type FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { bytes, denied } from '../../../../support/fakes/key-store.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { Cluster } from './cluster.ts';

type Editor = (path: string, io: FakeIo, options: ChildOptions) => ChildExit | void;

const saving =
  (text: string): Editor =>
  (path) =>
    writeFileSync(path, text);

async function edit(cluster: Cluster, editor: Editor, line = 'edit k', options: FakeIoOptions = {}) {
  const folder = temporaryFolder('edit-');
  const commands: (readonly string[])[] = [];
  const io: FakeIo = fakeIo({
    ...options,
    env: { TMPDIR: folder, NO_COLOR: '1', ...(options.env ?? { EDITOR: 'ed' }) },
    runChild: async (command, childOptions) => {
      commands.push(command);
      return editor(command.at(-1) ?? '', io, childOptions) ?? { code: 0 };
    },
  });
  const { code, out, err } = await cluster.run(line, { io });
  const path = commands[0]?.at(-1) ?? 'none';
  const kept = readdirSync(folder).length === 0 ? undefined : readFileSync(path, 'utf8');
  return { code, out, err: err.replaceAll(path, 'FILE'), kept, commands: commands.map((words) => words.slice(0, -1)) };
}

describe('the saved text', () => {
  it.each([
    ['old', 'new\n', 'new'],
    ['old', 'new\r\n', 'new'],
    ['old', 'new', 'new'],
    ['old', 'new\n\n', 'new\n'],
    ['old\n', 'new\n', 'new\n'],
    ['old\n', 'old', 'old'],
    ['old\r', 'new\r\n', 'new\r'],
    ['', 'new\n', 'new'],
    ['a\r\nb\t\u001b[0m', '\ufeff ä\r\nb \n', '\ufeff ä\r\nb '],
    ['5432', 'auto\n', 'auto'],
    ['{"id":1', '{"id":\n', '{"id":'],
    ['{"id":1}', '{ "id": 9007199254740993 }\n', '{ "id": 9007199254740993 }'],
    ['{"apiVersion":"v1","kind":"Pod"}', '{}', '{}'],
  ])('the value %j, saved as %j, becomes %j', async (value, saved, stored) => {
    const cluster = new Cluster({ k: value });
    expect(await edit(cluster, saving(saved))).toMatchObject({ code: 0, out: 'OK\n', err: '', kept: undefined });
    expect(
      (await cluster.client.kv.range({ key: bytes('k') })).kvs.map((kv) => Buffer.from(kv.value).toString()),
    ).toEqual([stored]);
  });

  it('the key keeps its lease, and a person sees how to undo the change', async () => {
    const cluster = new Cluster();
    const lease = cluster.grant(60n);
    cluster.put({ k: 'old' }, lease);
    expect(await edit(cluster, saving('new'), 'edit k -w json', { tty: true })).toMatchObject({
      out: '{"changed":true,"revision":3}\n',
      err: 'to undo: etcdctl rollback --undo-rev 3 k\n',
    });
    expect(await cluster.leaseOf('k')).toBe(lease);
  });

  it.each([
    ['old', 'old\n'],
    ['old\n', 'old\n'],
    ['', ''],
  ])('the value %j, saved as %j, is unchanged and is not written', async (value, saved) => {
    const cluster = new Cluster({ k: value });
    const out = 'the value is unchanged: nothing was written\n';
    expect(await edit(cluster, saving(saved), 'edit k', { tty: true })).toMatchObject({
      code: 0,
      out,
      err: '',
      kept: undefined,
    });
    expect((await edit(cluster, saving(saved), 'edit k -w json')).out).toBe('{"changed":false}\n');
    expect(cluster.writes).toEqual([]);
  });

  it.each<[string, string, Editor]>([
    ['emptied', 'old', saving('')],
    ['left with a line break', 'old\n', saving('\r\n')],
    ['removed', 'old', (path) => rmSync(path)],
  ])('a file that is %s writes nothing, and is not kept', async (_, value, editor) => {
    const cluster = new Cluster({ k: value });
    const err = 'Error: the file is empty: nothing was written\n';
    expect(await edit(cluster, editor)).toMatchObject({ code: 1, err, kept: undefined });
    expect(cluster.writes).toEqual([]);
  });

  it('a file above the limit on values is kept, and is not written', async () => {
    const { code, err, kept } = await edit(new Cluster({ k: 'old' }), saving('x'.repeat(2 ** 24 + 1)));
    expect([code, err, kept?.length]).toEqual([
      1,
      expect.stringContaining('the value is larger than 16 MiB'),
      2 ** 24 + 1,
    ]);
  });

  it('--dry-run writes nothing, and keeps the text', async () => {
    const cluster = new Cluster({ k: 'old' });
    expect(await edit(cluster, saving('new'), 'edit k --dry-run')).toMatchObject({
      code: 0,
      out: 'the value would change; nothing was written (--dry-run)\n',
      err: 'your text is kept in FILE\n',
      kept: 'new',
    });
    expect((await edit(cluster, saving('new'), 'edit k --dry-run -w json')).out).toBe(
      '{"changed":true,"dry_run":true}\n',
    );
    expect((await edit(cluster, saving('old'), 'edit k --dry-run -w table')).out).toMatch(/CHANGED[^]*false/);
    expect(cluster.writes).toEqual([]);
  });
});

describe('JSON that is no longer valid', () => {
  const broken = '{\n"a":1\n"secret":2}';

  it.each(['{"a":1}', ' [1]', '"text"', '\xef\xbb\xbf{}'])(
    'without a terminal, breaking %j needs --yes',
    async (value) => {
      const cluster = new Cluster({ k: value });
      const err =
        'Error: the value is no longer valid JSON (line 3): nothing was written\n  your text is kept in FILE\n  hint: --yes accepts such a value\n';
      expect(await edit(cluster, saving(broken))).toMatchObject({ code: 1, err, kept: broken });
      expect(await edit(cluster, saving(broken), 'edit k --yes')).toMatchObject({ code: 0 });
      expect(cluster.writes).toHaveLength(1);
    },
  );

  it.each([
    ['y\n', 0, undefined],
    ['n\n', 1, 'secret'],
  ])(
    'on a terminal, the answer %j gives exit code %i, and the prompt does not quote the value',
    async (stdin, code, kept) => {
      const run = await edit(new Cluster({ k: '{}' }), saving('secret'), 'edit k', { tty: true, stdin });
      expect(run).toMatchObject({
        code,
        kept,
        err: expect.stringMatching(/^Warning: the value is no longer valid JSON \(line 1\)\. Write it anyway\? /),
      });
      expect(run.err).not.toContain('secret');
    },
  );

  it('Ctrl-C at the prompt writes nothing, and keeps the text', async () => {
    const cluster = new Cluster({ k: '{}' });
    const editor: Editor = (path, io) => {
      writeFileSync(path, broken);
      const next = () => (io.interrupt('SIGINT'), new Promise<never>(() => undefined));
      io.stdin[Symbol.asyncIterator] = () => ({ next });
    };
    expect(await edit(cluster, editor, 'edit k', { tty: true })).toMatchObject({ code: 130, kept: broken });
    expect(cluster.writes).toEqual([]);
  });
});

describe('a write that does not happen', () => {
  it.each([
    ['changed', (cluster: Cluster) => cluster.put({ k: 'theirs' }), 3, { k: 'theirs' }],
    ['deleted', (cluster: Cluster) => cluster.del('k'), 0, {}],
  ])(
    'if another client has %s the key, the text is kept, ready for the printed put',
    async (verb, meddle, revision, keys) => {
      const cluster = new Cluster({ k: 'old' });
      cluster.beforeWrite(1, () => meddle(cluster));
      const err = `Error: k was ${verb} while you edited it: nothing was written
  your text is kept in FILE
  hint: to see that change: etcdctl history k --diff --limit=3
  hint: to write your text anyway: etcdctl put k --if-mod-rev=${revision} <'FILE'\n`;
      expect(await edit(cluster, saving('mine\n'))).toMatchObject({ code: 1, err, kept: 'mine' });
      expect(cluster.keys()).toEqual(keys);
    },
  );

  it('a refused write keeps the text', async () => {
    const cluster = new Cluster({ k: 'old' });
    cluster.onWrite = () => Promise.reject(denied());
    const err = 'Error: etcdserver: permission denied\n  your text is kept in FILE\n';
    expect(await edit(cluster, saving('mine'))).toMatchObject({ code: 1, err, kept: 'mine' });
  });

  it('after a lost answer, edit succeeds if the history has its value, and otherwise keeps the text', async () => {
    const cluster = new Cluster({ k: 'old' });
    cluster.loseWrite(1, true);
    expect(await edit(cluster, saving('first'))).toMatchObject({ code: 0, kept: undefined });
    cluster.loseWrite(2, false);
    const err = expect.stringMatching(
      /^Error: it is unknown whether .*\n {2}your text is kept in FILE\n.*got no answer/,
    );
    expect(await edit(cluster, saving('second'))).toMatchObject({ code: 1, err, kept: 'second' });
  });

  it.each([
    [{ code: 1 }, 'the editor failed with exit code 1'],
    [{ code: -1, signal: 'killed' }, 'the editor ended by a signal (killed)'],
  ])('an editor that ends with %j writes nothing, and its file is kept only if it has changes', async (exit, cause) => {
    const cluster = new Cluster({ k: 'old' });
    const err = `Error: ${cause}: nothing was written\n`;
    expect(await edit(cluster, () => exit)).toMatchObject({ code: 1, err, kept: undefined });
    expect(await edit(cluster, (path) => (writeFileSync(path, 'mine'), exit))).toMatchObject({ code: 1, kept: 'mine' });
    expect(cluster.writes).toEqual([]);
  });

  it('an editor that Ctrl-C has ended gives the exit code 130', async () => {
    const ended = await edit(new Cluster({ k: 'old' }), () => ({ code: -1, signal: 'interrupt' }));
    expect(ended).toMatchObject({ code: 130, kept: undefined });
  });

  it('SIGTERM during the edit exits with 143, and is passed on to the editor', async () => {
    const cluster = new Cluster({ k: 'old' });
    let child: ChildOptions | undefined;
    const editor: Editor = (path, io, options) => (
      writeFileSync(path, 'mine'), io.interrupt('SIGTERM'), void (child = options)
    );
    const err = expect.stringContaining('interrupted: nothing was written');
    expect(await edit(cluster, editor)).toMatchObject({ code: 143, err, kept: 'mine' });
    expect([child?.terminate?.aborted, child?.stdin, cluster.writes]).toEqual([true, 'inherit', []]);
  });
});

const byHand = `  hint: save the value: etcdctl get k --raw >FILE
  hint: write the changed file, unless the key has changed: etcdctl put k --if-mod-rev=2 <FILE\n`;

describe('the editor', () => {
  it.each([
    [{ VISUAL: 'code  --wait -n', EDITOR: 'vi' }, ['code', '--wait', '-n']],
    [{ VISUAL: ' ', EDITOR: ' /usr/bin/vi ' }, ['/usr/bin/vi']],
    [{ EDITOR: '"my editor" -w' }, ['sh', '-c', 'trap : INT; "my editor" -w "$@"', 'sh']],
    [{ EDITOR: 'vi -c "set nu"' }, ['sh', '-c', 'trap : INT; vi -c "set nu" "$@"', 'sh']],
  ])('the variables %j run %j', async (env, command) => {
    expect((await edit(new Cluster({ k: 'old' }), () => undefined, 'edit k', { env })).commands).toEqual([command]);
  });

  it.each([
    [{ env: {} }, [], 'neither VISUAL nor EDITOR is set, and there is no terminal'],
    [{ env: {}, tty: true }, [['editor'], ['vi'], ['nano']], 'cannot run editor or vi or nano'],
    [{ env: { EDITOR: 'ed' }, tty: true }, [['ed']], 'cannot run ed'],
  ])('with %j and no installed editor, edit tries %j and names put --if-mod-rev', async (options, commands, cause) => {
    const err = `Error: there is no editor: ${cause}\n  hint: set EDITOR, or change the value in two steps\n${byHand}`;
    const run = await edit(new Cluster({ k: 'old' }), () => ({ code: -1, startError: 'not found' }), 'edit k', options);
    expect(run).toMatchObject({ code: 1, err, commands, kept: undefined });
  });

  it('an editor that the shell cannot find counts as missing', async () => {
    expect((await edit(new Cluster({ k: 'old' }), () => ({ code: 127 }))).err).toContain('there is no editor');
  });

  it.each([
    ['/app/config', '{"a":1}', 'etcd-config.json'],
    ['/app/config/', 'mode: fast\nsize: 2', 'etcd-config.yaml'],
    ['config', '# a list\r\nitems:\r\n- a', 'etcd-config.yaml'],
    ['config', '---\n- a', 'etcd-config.yaml'],
    ['config', ' <?xml version="1.0"?><a/>', 'etcd-config.xml'],
    ['ca', '-----BEGIN CERTIFICATE-----\n', 'etcd-ca.pem'],
    ['url', 'http://a <b> c: d', 'etcd-url.txt'],
    ['/a/app.TOML', '{}', 'etcd-app.TOML'],
    ['/a/app.yml', 'x', 'etcd-app.yml'],
    ['/a/log.json.gz', 'x', 'etcd-log.json.gz.txt'],
    ['/a/$(b);&', 'x', 'etcd-__b___.txt'],
    ['/', 'x', 'etcd-.txt'],
    [`a${'b'.repeat(60)}`, 'x', `etcd-${'b'.repeat(60)}.txt`],
  ])('the key %s with the value %j is edited in the private file %s', async (key, value, name) => {
    let seen: unknown[] = [];
    await edit(
      new Cluster({ [key]: value }),
      (path) =>
        void (seen = [
          basename(path),
          readFileSync(path, 'utf8'),
          statSync(path).mode & 0o777,
          statSync(dirname(path)).mode & 0o777,
        ]),
      `edit ${key}`,
    );
    expect(seen).toEqual([name, value, 0o600, 0o700]);
  });

  it('a temporary folder that cannot be written is named', async () => {
    const run = await edit(new Cluster({ k: 'old' }), () => undefined, 'edit k', {
      env: { EDITOR: 'ed', TMPDIR: '/missing' },
    });
    expect(run).toMatchObject({
      code: 1,
      err: expect.stringContaining('mkdir /missing: no such file or directory'),
      commands: [],
    });
  });
});

describe('a value that is refused', () => {
  const binary = `Error: the value of k is binary, and an editor could damage it\n${byHand}`;
  const object = (key: string) =>
    `Error: ${key} is a Kubernetes object, which only the API server should write\n  hint: change it with kubectl edit\n  hint: if the API server is down, see "Restore the stored bytes" in the manual's docs/guides/kubernetes.md\n`;

  it.each([
    ['k', bytes('a\0b'), binary],
    ['k', Uint8Array.of(0x61, 0xff), binary],
    ['k', bytes('k8s\0rest'), object('k')],
    ['k', bytes('k8s:enc:aescbc:v1:key1:x'), object('k')],
    ['/registry/a/b', bytes('{"apiVersion":"v1","kind":"Pod"}'), object('/registry/a/b')],
  ])('the key %s with the bytes %s is not opened', async (key, value, err) => {
    const cluster = new Cluster();
    await cluster.client.kv.put({ key: bytes(key), value });
    expect(await edit(cluster, () => undefined, `edit ${key}`)).toMatchObject({ code: 1, err, commands: [] });
  });

  it.each([
    ['edit k', 1, 'there is no key k\n  hint: to create it: etcdctl put k VALUE --if-absent'],
    ['edit', 128, 'edit needs one key'],
    ['edit ', 128, 'the key must not be empty'],
  ])('"%s" exits with %i', async (line, code, message) => {
    expect(await edit(new Cluster(), () => undefined, line)).toMatchObject({ code, err: `Error: ${message}\n` });
  });
});
