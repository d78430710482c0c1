import { describe, expect, it } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import { bytes, denied } from '../../../../support/fakes/key-store.ts';
import { Cluster } from './cluster.ts';

const keys = { '/app/a': '1', '/app/a/b': '2', '/registry/pods/x': '3', '/registry/pods/y': '4' };
const remaining = async (cluster: Cluster): Promise<string[]> =>
  (await cluster.run('ls -r')).out.split('\n').filter(Boolean);
const dashLine = (typed: string, meant: string): string =>
  `${typed} begins with a typographic dash, so it is not a flag. If you mean the flag, type it again as ${meant}`;

describe('del with a typographic dash', () => {
  it.each(['–prefix', '—prefix', '‐‐prefix', '−prefix', '–-prefix', '–prefix=true', '–prefix\u00a0'])(
    'del /app/ %s deletes nothing in a script, because the range holds other keys',
    async (word) => {
      const cluster = new Cluster(keys);
      const typed = word.replace(/(?<=prefix).*/, '');
      expect(await cluster.run(['del', '/app/', word])).toMatchObject({
        code: 128,
        out: '',
        err: `Error: del takes ${typed} as the end of a range, and that range holds /registry/pods/x and 1 more
  ${dashLine(typed, '--prefix')}
  nothing was deleted. If you mean the range, add --range
`,
      });
      expect(await remaining(cluster)).toEqual(Object.keys(keys));
    },
  );

  it.each([
    '/app/a –prev-kv',
    '/registry/pods/x –w',
    '/registry/pods/y –dry-run',
    '/registry/pods/y –if-value=5',
    '/registry/pods/y –endpoints=127.0.0.1:1',
    '/registry/pods/y –user=root:hunter2',
    '-- /app/ –prefix',
  ])('del %s is refused, because the flag would keep a key of the range', async (line) => {
    const cluster = new Cluster(keys);
    const { code, err } = await cluster.run(`del ${line}`);
    expect([code, await remaining(cluster)]).toEqual([128, Object.keys(keys)]);
    expect(err).toContain('typographic dash');
    expect(err).not.toContain('hunter2');
  });

  it.each([
    ['/registry/ –prefix', 2],
    ['/registry/pods/y –prev-kv', 1],
    ['/app/ –from-key', 4],
    ['/app/ –prefix --range', 4],
    ['/app/ あ', 4],
    ['/app/ ーん', 4],
    ['/app/ 一', 4],
    ['–prefix /app/', 0],
  ])('del %s deletes %i keys in silence, as Go does', async (line, count) => {
    const cluster = new Cluster(keys);
    expect(await cluster.run(`del ${line}`)).toMatchObject({ code: 0, out: `${count}\n`, err: '' });
    expect(await remaining(cluster)).toHaveLength(4 - count);
  });

  it.each([
    '–recursive',
    '–wjson',
    '–',
    '–Prefix',
    '\uff0dprefix',
    '\u00adprefix',
    'ーprefix',
    '\u00a0--prefix',
    '\u200b-r',
    '\ufeff–x',
  ])('del /app/ %j is refused, and so is its dry run', async (word) => {
    const cluster = new Cluster(keys);
    const real = await cluster.run(['del', '/app/', word]);
    expect([real.code, await remaining(cluster)]).toEqual([128, Object.keys(keys)]);
    expect(await cluster.run(['del', '/app/', word, '--dry-run'])).toMatchObject({ code: 128, out: '' });
  });

  it('the undo of a range that was cut back to the prefix names that prefix', async () => {
    const { err } = await new Cluster(keys).run('del --yes -- /registry/ –prefix', { tty: true });
    expect(err).toContain('to undo: etcdctl rollback --undo-rev 6 --prefix /registry/\n');
  });

  it('the undo of a range between two keys that begin with a dash keeps the whole range end', async () => {
    const cluster = new Cluster({});
    await cluster.run('put –a:1 v');
    const { err } = await cluster.run('del –a:1 –a:9 --range', { tty: true });
    expect(err).toContain(" '–a:1' '–a:9'\n");
  });

  it('del and rollback take a range between two keys that begin with the same dash', async () => {
    const cluster = new Cluster({ other: 'v' });
    for (const key of ['−1', '−5']) await cluster.run(`put ${key} v`);
    expect(await cluster.run('del −1 −9')).toMatchObject({ code: 0, out: '2\n' });
    expect((await cluster.run('rollback −1 −9 --to-rev=1 --dry-run')).err).not.toContain('refused');
  });

  it('a key that is created outside the prefix after the check is not deleted', async () => {
    const cluster = new Cluster(keys);
    const { kv } = cluster.client;
    const client = fakeClient({
      kv: {
        range: (request) => kv.range(request),
        deleteRange: async (request) => {
          await kv.put({ key: bytes('/zoo'), value: bytes('') });
          return kv.deleteRange(request);
        },
      },
    });
    expect((await runCli(['del', '/registry/', '–prefix'], client)).out).toBe('2\n');
    expect(await remaining(cluster)).toEqual(['/app/a', '/app/a/b', '/zoo']);
  });

  it('a user who may not read the rest of the range is refused', async () => {
    const client = fakeClient({ kv: { range: () => Promise.reject(denied()) } });
    expect(await runCli(['del', '/app/', '–prefix'], client)).toMatchObject({
      code: 128,
      err: expect.stringContaining('reaches keys that this user may not read'),
    });
  });

  it('a transaction with such a del line is not sent', async () => {
    const cluster = new Cluster(keys);
    const { code, err } = await cluster.run('txn', { stdin: '\nput /a 1\ndel /app/ –prefix\n\n\n' });
    expect([code, cluster.writes]).toEqual([128, []]);
    expect(err).toContain(dashLine('–prefix', '--prefix'));
  });
});

describe('other commands with a typographic dash', () => {
  it('get keeps its result in a script, and is refused at a shell', async () => {
    const cluster = new Cluster(keys);
    const line = 'get /app/ –prefix --keys-only';
    const script = await cluster.run(line, { tty: true, isBehindExec: true });
    expect([script.code, script.out.match(/\S+/g), script.err]).toEqual([0, Object.keys(keys), '']);
    const { code, out, err } = await cluster.run(line, { tty: true });
    expect([code, out, err]).toEqual([128, '', expect.stringContaining(dashLine('–prefix', '--prefix'))]);
  });

  it.each([
    ['del /app/ –prefix –prev-kv', '–prev-kv', 128],
    ['ls /app/ –recursive', '–recursive', 128],
    ['–endpoints=127.0.0.1:1 get a', '–endpoints', 1],
    ['–user=root:hunter2 get a', '–user', 1],
    ['member –password=hunter2 list', '–password', 1],
  ])('the failure of %s names the dash once, and no secret', async (line, typed, exitCode) => {
    for (const tty of [false, true]) {
      const { code, err } = await new Cluster(keys).run(line, { tty });
      expect([code, err.split(`${typed} begins with a typographic dash`).length - 1]).toEqual([exitCode, 1]);
      expect(err).not.toContain('hunter2');
    }
  });

  it.each([
    'get /none –user=root:hunter2 x',
    'get –password hunter2 /app/a',
    'get –password=hunter2*',
    'export –password=hunter2.x',
    'del /zoo –user=root:hunter2',
    'del –user root:hunter2',
    'del –password hunter2',
    'del —auth-jwt-token hunter2',
  ])('on a terminal, no line of the refusal of %s repeats the password', async (line) => {
    const { code, err } = await new Cluster(keys).run(line, { tty: true });
    expect([code, err]).toEqual([128, expect.stringContaining('begins with a typographic dash')]);
    expect(err).not.toContain('hunter2');
  });

  it('the undo of a range that ends at a dashed flag leaves out the value of the flag', async () => {
    const { err } = await new Cluster(keys).run('del --range -- /app/ –password=hunter2', { tty: true });
    expect(err).toContain("to undo: etcdctl rollback --undo-rev 6 /app/ -- '–password'\n");
    expect(err).not.toContain('hunter2');
  });

  it('a password that equals the name of its flag is masked, and the flag is not', async () => {
    const { err } = await new Cluster(keys).run('del -- –password password', { tty: true });
    expect(err).toContain('Keys between "–password" and "***"');
  });

  it.each(['–prefix', '\u200b--password=hunter2'])('role grant-permission refuses the range end %j', async (word) => {
    const client = fakeClient({ auth: { roleGrantPermission: {} } });
    const { code, err } = await runCli(['role', 'grant-permission', 'app', 'read', '/app/', word], client);
    expect([code, client.calls]).toEqual([128, []]);
    expect(err).not.toContain('hunter2');
  });

  it.each([
    ['grant-permission app read /app/ /apq', 'auth.roleGrantPermission'],
    ['revoke-permission app /app/ –prefix', 'auth.roleRevokePermission'],
  ])('role %s sends its range', async (line, method) => {
    const client = fakeClient({ auth: { roleGrantPermission: {}, roleRevokePermission: {} } });
    expect(await runCli(['role', ...line.split(' ')], client)).toMatchObject({ code: 0 });
    expect(client.calls).toMatchObject([{ method }]);
  });

  it('a value after -- is not taken for a flag', async () => {
    expect((await new Cluster(keys).run('put k -- –lease', { tty: true })).err).toBe('');
  });
});
