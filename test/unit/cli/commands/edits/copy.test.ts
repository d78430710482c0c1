import { describe, expect, it } from 'vitest';
import { denied, text } from '../../../../support/fakes/key-store.ts';
import { Cluster, numbered, withoutBars } from './cluster.ts';

const two = { '/a/1': 'x', '/a/2': 'y' };
const MV = 'mv /a/ /b/ --prefix';
const CP = 'cp /a/ /b/ --prefix';

describe('keys that nobody else touches', () => {
  it.each([
    ['cp /a/1 /c', '1 key copied', { ...two, '/c': 'x' }],
    ['mv /a/1 /a/11', '1 key moved', { '/a/11': 'x', '/a/2': 'y' }],
    [CP, '2 keys copied', { ...two, '/b/1': 'x', '/b/2': 'y' }],
    [MV, '2 keys moved', { '/b/1': 'x', '/b/2': 'y' }],
  ])('%s takes one transaction', async (line, out, keys) => {
    const cluster = new Cluster({ ...two, '/a0': 'beside' });
    expect(await cluster.run(line)).toMatchObject({ code: 0, out: `${out}\n`, err: '' });
    expect([cluster.keys(), cluster.revision]).toEqual([{ ...keys, '/a0': 'beside' }, 5n]);
  });

  it.each(['cp', 'mv'])('%s gives the target the same lease', async (command) => {
    const cluster = new Cluster();
    const lease = cluster.grant(60n);
    cluster.put({ a: 'x' }, lease);
    await cluster.run(`${command} a b`);
    expect(await cluster.leaseOf('b')).toBe(lease);
  });

  it.each([
    [MV, 64, 128, '64 keys moved'],
    [MV, 65, 128, '65 keys moved in 2 steps'],
    [MV, 300, 1000, '300 keys moved'],
    [MV, 9, 4, '9 keys moved in 5 steps'],
    [CP, 127, 128, '127 keys copied'],
    [CP, 128, 128, '128 keys copied in 2 steps'],
  ])('%s of %i keys with a limit of %i operations prints "%s"', async (line, count, maxTxnOps, out) => {
    const cluster = Object.assign(new Cluster(numbered('/a/', count)), { maxTxnOps });
    expect(await cluster.run(line)).toMatchObject({ code: 0, out: `${out}\n` });
    expect(cluster.keys()).toEqual({ ...(line === CP && numbered('/a/', count)), ...numbered('/b/', count) });
  });

  it.each([
    [MV, {}, 64],
    [CP, {}, 127],
    [CP, { '/b/other': '' }, 64],
  ])('%s into a target with the keys %j fills its transactions with %i keys', async (line, others, perTxn) => {
    const cluster = Object.assign(new Cluster({ ...numbered('/a/', 200), ...others }), { maxTxnOps: 1000 });
    // With so little room under the quota, all keys are not tried as one transaction.
    cluster.sizes = { dbSize: 30_000n, dbSizeInUse: 1n, dbSizeQuota: 80_000n };
    expect(await cluster.run(line)).toMatchObject({ code: 0 });
    expect(cluster.writes[0]?.success?.filter((op) => op.request_put)).toHaveLength(perTxn);
  });

  it('the report has the counts and the revisions in JSON, and the number of steps in a table', async () => {
    const cluster = new Cluster({ ...two, '/b/2': 'old' });
    const counts = { added: 1, replaced: 1, equal: 0, skipped: 0, left_out: 0 };
    const json = async (line: string): Promise<unknown> => JSON.parse((await cluster.run(line)).out);
    expect(await json(`${MV} --if-exists=replace -w json --dry-run`)).toEqual({ ...counts, dry_run: true });
    expect(await json(`${MV} --if-exists=replace -w json`)).toEqual({ ...counts, revisions: [5] });
    expect((await cluster.run('mv /b/1 /c -w table')).out).toMatch(/LEFT OUT . STEPS[^]* 1 .* 1 .\n/);
  });

  it.each([
    ['mv /app/a /app/b', '3 --prefix /app/'],
    ['mv /app/a other', '3'],
    ['cp /app/a /copy', '3 /copy'],
    ['cp /app/ /copy/ --prefix', '3 --prefix /copy/'],
  ])('%s shows a person an undo command for the keys that it changed', async (line, scope) => {
    const { err } = await new Cluster({ '/app/a': 'x' }).run(line, { tty: true });
    expect(withoutBars(err)).toBe(`to undo: etcdctl rollback --undo-rev ${scope}\n`);
  });

  it.each([
    [`${MV} --if-exists=replace`, '4 keys to move, 1 to replace'],
    [`${CP} --if-exists=skip`, '3 keys to copy, 1 skipped'],
  ])('%s --dry-run shows the first renamings and changes nothing', async (line, out) => {
    const cluster = new Cluster({ ...numbered('/a/', 4), '/b/003': 'old' });
    const run = await cluster.run(`${line} --dry-run`, { tty: true });
    expect(run).toMatchObject({ code: 0, out: `${out}; nothing was changed (--dry-run)\n` });
    expect(withoutBars(run.err)).toBe([0, 1, 2].map((at) => `/a/00${at} becomes /b/00${at}\n`).join(''));
    expect(cluster.writes).toEqual([]);
  });

  it.each([
    ['mv /a/ /b- --prefix', 'only the source ends with "/", so "/a/1" becomes "/b-1"'],
    ['cp /a /b/ --prefix --allow-partial-names', 'only the target ends with "/", so "/a/1" becomes "/b//1"'],
  ])('%s warns about the slash', async (line, warning) => {
    expect(await new Cluster(two).run(line)).toMatchObject({ code: 0, err: `Warning: ${warning}\n` });
  });
});

describe('a target that exists', () => {
  const crowded = { ...two, '/a/3': 'z', '/b/2': 'old', '/b/3': 'z', '/b/25': 'unrelated' };
  const targets = { '/b/1': 'x', '/b/25': 'unrelated', '/b/3': 'z' };

  it.each([
    [`${CP} --if-exists=skip`, '1 key copied, 1 equal, 1 skipped', { ...crowded, ...targets }],
    [`${CP} --if-exists=replace`, '2 keys copied, 1 replaced, 1 equal', { ...crowded, ...targets, '/b/2': 'y' }],
    [`${MV} --if-exists=replace`, '3 keys moved, 2 replaced', { ...targets, '/b/2': 'y' }],
    ['cp /a/3 /b/3 --if-exists=replace', '0 keys copied, 1 equal', crowded],
    ['cp /a/2 /b/2 --if-exists=skip', '0 keys copied, 1 skipped', crowded],
  ])('%s prints "%s"', async (line, out, keys) => {
    const cluster = new Cluster(crowded);
    expect(await cluster.run(line)).toMatchObject({ code: 0, out: `${out}\n`, err: '' });
    expect(cluster.keys()).toEqual(keys);
  });

  it('a skipped source stays, so mv fails, also in a dry run', async () => {
    const cluster = new Cluster(crowded);
    const err = 'Error: 2 keys stay at the source /a/\n  targets that exist: 2\n    /b/2\n    /b/3\n';
    expect(await cluster.run(`${MV} --if-exists=skip --dry-run`)).toMatchObject({
      code: 1,
      err: expect.stringContaining(err),
    });
    expect(await cluster.run(`${MV} --if-exists=skip`)).toMatchObject({
      code: 1,
      out: '1 key moved, 2 skipped\n',
      err,
    });
    expect(cluster.keys()).toEqual({ '/a/2': 'y', '/a/3': 'z', '/b/2': 'old', ...targets });
  });

  it('only the first ten keys of a kind are named', async () => {
    const cluster = new Cluster({ ...numbered('/a/', 12), ...numbered('/b/', 12) });
    expect((await cluster.run(`${MV} --if-exists=skip`)).err).toMatch(/\/b\/009\n {4}and 2 more\n$/);
  });

  it('a target with the same value but another lease is not equal', async () => {
    const cluster = new Cluster({ b: 'x' });
    cluster.put({ a: 'x' }, cluster.grant(60n));
    expect((await cluster.run('cp a b --if-exists=replace')).out).toBe('1 key copied, 1 replaced\n');
  });
});

describe('a refusal before the first write', () => {
  const choose = '\n  hint: --if-exists=skip leaves existing targets as they are, --if-exists=replace replaces them';
  const overlap =
    'the prefixes overlap: nothing was changed\n  the keys that begin with "/a/x/" also begin with "/a/"\n  hint: take two steps through a third prefix';

  it.each([
    ['mv /a/1 /a/1', 'the source and the target are the same: nothing was changed'],
    ['cp /a/ /a/ --prefix', 'the source and the target are the same: nothing was changed'],
    ['mv /a/ /a/x/ --prefix', overlap],
    ['cp /a/x/ /a/ --prefix', overlap],
    ['mv /c/ /d/ --prefix', 'no key begins with /c/: nothing was changed'],
    ['mv /c /d', 'there is no key /c: nothing was changed'],
    [
      'mv /a/ /d/',
      'there is no key /a/: nothing was changed\n  hint: for the keys in that folder: etcdctl mv /a/ /d/ --prefix',
    ],
    ['mv /a/1 /a/2', `the target /a/2 exists: nothing was changed${choose}`],
    [CP, `2 targets, such as /b/1, exist: nothing was changed${choose}`],
  ])('%s is refused', async (line, message) => {
    const cluster = new Cluster({ ...two, '/a/3': 'z', '/b/1': 'x', '/b/2': 'y' });
    expect(await cluster.run(line)).toMatchObject({ code: 1, out: '', err: `Error: ${message}\n` });
    expect(cluster.writes).toEqual([]);
  });

  it.each([
    ['mv a', 'mv needs two arguments, a source and a target\n'],
    [
      'cp a b c',
      'cp needs two arguments, a source and a target\n  hint: to copy several keys, give their common beginning and --prefix\n',
    ],
    ['mv  b --prefix', 'the source and the target must not be empty\n'],
    ['mv a  --prefix', 'the source and the target must not be empty\n'],
    ['mv a b --if-exists=keep', 'unknown --if-exists "keep": must be fail, skip or replace\n'],
  ])('the arguments of "%s" are refused', async (line, message) => {
    expect(await new Cluster().run(line)).toMatchObject({ code: 128, configs: [], err: `Error: ${message}` });
  });

  it.each([3, 200])('a user who may not delete the last of %i sources moves none', async (count) => {
    const cluster = Object.assign(new Cluster(numbered('/a/', count)), { isRoot: false });
    const last = `/a/${String(count - 1).padStart(3, '0')}`;
    cluster.before = (_, request) => {
      const { success = [], failure = [] }: Cluster['writes'][number] = request;
      const deleted = [...success, ...failure].flatMap((op) => op.request_delete_range?.key ?? []);
      return deleted.map(text).includes(last) ? denied() : undefined;
    };
    expect(await cluster.run(MV)).toMatchObject({ code: 1, err: expect.stringContaining('permission denied') });
    expect(cluster.writes).toEqual([]);
  });

  it('a value that fits in a put, but not in a transaction with its comparisons, stops the whole move', async () => {
    const cluster = new Cluster({ ...two, '/a/3': 'z'.repeat(280) });
    cluster.maxRequestBytes = 320;
    expect(await cluster.run(MV)).toMatchObject({ code: 1, err: 'Error: etcdserver: request is too large\n' });
    expect(cluster.writes).toEqual([]);
  });

  it('the deletions of a move count against the quota too', async () => {
    const cluster = new Cluster(numbered('/a/', 200));
    cluster.sizes = { dbSize: 0n, dbSizeQuota: 52_500n };
    expect(await cluster.run(`${CP} --dry-run`)).toMatchObject({ code: 0 });
    const err =
      /^Error: the database has no space for the keys: nothing was changed\n {2}cause: it needs .*\n {2}hint: raise/;
    expect(await cluster.run(MV)).toMatchObject({ code: 1, err: expect.stringMatching(err) });
    expect(cluster.writes).toEqual([]);
  });

  it('a large copy warns if the quota is unknown', async () => {
    const cluster = Object.assign(new Cluster({ a: 'x'.repeat(70_000) }), { sizes: {} });
    cluster.before = (method) =>
      method === 'status' && cluster.client.requests('kv.packedRange').length > 1 ? denied() : undefined;
    expect(await cluster.run('cp a b')).toMatchObject({
      code: 0,
      err: expect.stringContaining('Warning: the quota could not be read'),
    });
  });
});

describe('locks', () => {
  const warning = 'Warning: keys of locks or elections are left alone: 1\n  /a/lock/65\n';
  const withLock = (keys: Record<string, string>, lock = '/a/lock/65'): Cluster => {
    const cluster = new Cluster(keys);
    cluster.put({ [lock]: '' }, cluster.grant(60n));
    return cluster;
  };

  it('mv leaves the key of a lock at the source, and fails', async () => {
    const cluster = withLock(two);
    const err = `${warning}Error: 1 key stays at the source /a/\n  keys of locks or elections: 1\n`;
    expect(await cluster.run(`${MV} --dry-run`)).toMatchObject({ code: 1 });
    expect(await cluster.run(MV)).toMatchObject({ code: 1, out: '2 keys moved, 1 left out\n', err });
    expect(cluster.keys()).toEqual({ '/a/lock/65': '@60', '/b/1': 'x', '/b/2': 'y' });
  });

  it('cp leaves a lock out, and fails only if there is nothing else to copy', async () => {
    expect(await withLock(two).run(CP)).toMatchObject({ code: 0, err: warning });
    const err = `${warning}Error: the keys belong to locks or elections: nothing was changed\n`;
    expect(await withLock({}).run(CP)).toMatchObject({ code: 1, err });
  });

  it('--if-exists=replace does not replace the key of a lock', async () => {
    const cluster = withLock({ a: 'x' }, 'lock/65');
    expect(await cluster.run('mv a lock/65 --if-exists=replace')).toMatchObject({ code: 1 });
    expect(cluster.writes).toEqual([]);
  });

  it('a source that has become a lock meanwhile stays', async () => {
    const cluster = new Cluster({ 'lock/65': 'x' });
    cluster.beforeWrite(1, () => cluster.put({ 'lock/65': '' }, cluster.grant(60n)));
    expect(await cluster.run('mv lock/65 b')).toMatchObject({ code: 1 });
    expect(cluster.keys()).toEqual({ 'lock/65': '@60' });
  });
});

describe("Kubernetes' objects", () => {
  const json = '{"apiVersion":"v1","kind":"Pod"}';
  const keys = {
    '/registry/pods/a': json,
    '/manifest': json,
    '/custom/secret': 'k8s:enc:aescbc:v1:key1:x',
    '/plain': 'x',
  };
  const facts = 'An object has its name inside its value, and encryption binds it to its key. So ';

  it.each([
    'mv /registry/pods/a /kept',
    'cp /registry/pods/a /registry/pods/b',
    'cp /manifest /registry/pods/b',
    'mv /custom/secret /kept',
    'cp /plain /registry/pods/a --if-exists=replace',
  ])('%s explains the harm, and needs --yes without a terminal', async (line) => {
    const cluster = new Cluster(keys);
    const warning = `Warning: Kubernetes objects: 1, such as ${line.split(' ')[1]}. ${facts}this does not rename an object`;
    const { code, err } = await cluster.run(line);
    expect([code, cluster.writes]).toEqual([1, []]);
    expect(err).toContain(warning);
    expect(err).toMatch(/Error: this would change Kubernetes' objects: nothing was changed\n {2}hint: .* --yes/);
    expect(await cluster.run(`${line} --yes`)).toMatchObject({ code: 0, err: expect.stringContaining(warning) });
  });

  it.each([
    ['y\n', 0],
    ['\n', 1],
  ])('on a terminal, the answer %j gives exit code %i', async (stdin, code) => {
    const cluster = new Cluster(keys);
    const run = await cluster.run('mv /registry/pods/a /kept', { tty: true, stdin });
    expect(run).toMatchObject({ code, err: expect.stringContaining("Change the keys of Kubernetes' objects? [y/N]") });
    expect(cluster.writes).toHaveLength(1 - code);
  });

  it('a copy out of the registry only warns, and a manifest under another key is an ordinary value', async () => {
    const err = expect.stringContaining(`${facts}a copy is of use only if it is written back`);
    expect(await new Cluster(keys).run('cp /registry/pods/a /kept')).toMatchObject({ code: 0, err });
    expect(await new Cluster(keys).run('mv /manifest /kept')).toMatchObject({ code: 0, err: '' });
  });
});
