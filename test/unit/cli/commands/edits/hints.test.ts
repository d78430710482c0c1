import { describe, expect, it } from 'vitest';
import { denied } from '../../../../support/fakes/key-store.ts';
import { Cluster, withoutBars } from './cluster.ts';

const keys = { '/app/host': 'db1', '/app/port': '1', '/one/a': '', 'keys.json': '' };

describe('a person at a shell', () => {
  it.each([
    ['get /app/', 'there is no key /app/, but 2 keys begin with /app/. To see them, add --prefix'],
    ['get /one', 'there is no key /one, but 1 key begins with /one/. To see them, use /one/ with --prefix'],
    ['del /app/', 'there is no key /app/, but 2 keys begin with /app/. To see them, add --prefix --dry-run --prev-kv'],
    ['get /app/*', '* is a wildcard only with --glob, where ** also crosses levels. To see the matches: add --glob'],
    [
      'del /app/*',
      '* is a wildcard only with --glob, where ** also crosses levels. To see the matches: add --glob --dry-run --prev-kv',
    ],
    [
      'export /app/*',
      "* is a wildcard only with --glob, where ** also crosses levels. To see the matches: etcdctl ls '/app/*' --glob",
    ],
    [
      'get /one/a /app/host',
      'get reads the range from "/one/a" to before "/app/host". To read several keys, use --prefix, --glob, or one get for each key',
    ],
    [
      'export keys.jsonl',
      'no key begins with keys.jsonl, which export takes as a prefix. To write all keys to that file, use >keys.jsonl',
    ],
  ])('%s gives a hint, which no script sees, not even on the terminal of kubectl exec', async (line, hint) => {
    const cluster = new Cluster(keys);
    const script = await cluster.run(line);
    const person = await cluster.run(line, { tty: true });
    expect([person.code, person.out, withoutBars(person.err)]).toEqual([0, script.out, `hint: ${hint}\n`]);
    expect([script.err, (await cluster.run(line, { tty: true, isBehindExec: true })).err]).toEqual(['', '']);
    expect(cluster.keys()).toEqual(keys);
  });

  it.each([
    'get /app/host',
    'get /missing/',
    'get /app/ /b',
    'get /ap',
    'get /app/ --rev=1',
    'del /missing --prefix',
    'export keys.json',
    'export /missing/',
  ])('%s needs no hint', async (line) => {
    expect(withoutBars((await new Cluster(keys).run(line, { tty: true })).err)).toBe('');
  });

  it('a user who may read only the key itself gets no hint and no error', async () => {
    const cluster = new Cluster(keys);
    cluster.before = (_, request) => ('count_only' in request && request.count_only ? denied() : undefined);
    expect(await cluster.run('get /app/', { tty: true })).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    [['k8s\0a'], '', ''],
    [['k8s\0a'], ' -w table', 'hint: add --decode to read Kubernetes objects as YAML\n'],
    [['k8s\0a'], ' --keys-only', ''],
    [['k8s\0a'], ' --decode=false', ''],
    [['{"a":1}', '{"a":2}'], ' --diff', 'hint: add --decode to compare JSON field by field\n'],
    [['{"a":1}', '{"a":2}'], ' --diff --decode', ''],
    [['{"a":1}', '{"a":2}'], '', ''],
    [['{\n"a":1}', '{\n"a":2}'], ' --diff', ''],
    [['{a', '{b'], ' --diff', ''],
  ])('the history of %j with "%s" gives the hint %j', async (values, flags, hint) => {
    const cluster = new Cluster();
    for (const k of values) cluster.put({ k });
    expect(withoutBars((await cluster.run(`history k${flags}`, { tty: true })).err)).toBe(hint);
    expect((await cluster.run(`history k${flags}`, { tty: true, isBehindExec: true })).err).toBe('');
  });
});

it.each([
  ['patch k', '\tedit\n'],
  ['rename a b', '\tmv\n'],
  ['copy a b', '\tcp\n'],
  ['put k v --cas', '--if-mod-rev=N and --if-value=V change the key only if it is unchanged; --if-absent'],
  ['put k v --nx', '--if-absent'],
  ['put k v --if-not-exists', '--if-absent'],
  ['del k --modify-index=3', '--if-mod-rev=N and --if-value=V change the key only if it is unchanged\n'],
  ['put k v --swap-with-value=a', 'in v3: --if-value'],
  ['get k --pattern', 'did you mean --glob?'],
  ['mv a b --overwrite', 'did you mean --if-exists?'],
])('the try "%s" leads to the command or flag for that job', async (line, suggestion) => {
  expect(await new Cluster().run(line)).toMatchObject({ code: 1, err: expect.stringContaining(suggestion) });
});

it('move, which abbreviates move-leader, names mv if it is given two keys', async () => {
  expect(await new Cluster().run('move a b')).toMatchObject({ code: 128, err: expect.stringContaining('etcdctl mv') });
});
