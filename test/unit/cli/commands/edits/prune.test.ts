/** A file of settings that is checked for drift, and applied. */
import { expect, it } from 'vitest';
import { denied } from '../../../../support/fakes/key-store.ts';
import { Cluster, numbered } from './cluster.ts';

const stored = { '/app/equal': '1', '/app/changed': 'old', '/app/stray': 'x', '/app2/other': 'y' };
const settings = { '/app/equal': '1', '/app/changed': 'secret', '/app/new': 'secret' };
const applied = { ...settings, '/app2/other': 'y' };
const PRUNE = 'import --prune=/app/ --if-exists=replace';
const input = (keys: object = settings) => ({ stdin: JSON.stringify(keys) });

it('import --dry-run lists the keys that would change, without their values', async () => {
  const cluster = new Cluster(stored);
  expect(await cluster.run(`${PRUNE} --dry-run`, input())).toMatchObject({
    code: 0,
    out: '~ /app/changed\n+ /app/new\n- /app/stray\n+ 1 ~ 1 = 1, 1 to delete\n',
    err: '',
  });
  const json = JSON.parse((await cluster.run(`${PRUNE} --dry-run -w json`, input())).out);
  expect(json.deleted).toBe(1);
  expect(json.changes.at(-1)).toEqual({ change: 'removed', key: btoa('/app/stray') });
  expect(cluster.keys()).toEqual(stored);
});

it.each([
  [PRUNE, applied, 0],
  [PRUNE, { ...applied, '/app/stray': 'x' }, 8],
  [PRUNE, { ...applied, '/app/new': 'edited' }, 8],
  ['import', { ...applied, '/app/stray': 'x' }, 0],
  ['import', {}, 8],
  ['import', { ...applied, '/app/new': 'edited' }, 8],
])('%s --dry-run --exit-code on %j exits with %d', async (line, keys, code) => {
  expect(await new Cluster(keys).run(`${line} --dry-run --exit-code`, input())).toMatchObject({ code, err: '' });
});

it('import --prune needs --yes in a script, and then deletes the keys that the input lacks', async () => {
  const cluster = new Cluster(stored);
  expect(await cluster.run(PRUNE, input())).toMatchObject({ code: 1, err: expect.stringContaining('add --yes') });
  expect(cluster.keys()).toEqual(stored);
  expect(await cluster.run(`${PRUNE} --yes`, input())).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^- \/app\/stray\n[^]*, 1 deleted\n$/m),
  });
  expect(cluster.keys()).toEqual(applied);
});

it('import --prune keeps a key with a lease, and a key of the input that is skipped', async () => {
  const cluster = new Cluster(stored);
  cluster.put({ '/app/leased': 'up' }, cluster.grant(60n));
  expect(await cluster.run('import --prune=/app/ --if-exists=skip --yes', input())).toMatchObject({ code: 0 });
  expect(cluster.keys()).toEqual({ ...applied, '/app/changed': 'old', '/app/leased': expect.stringMatching(/^up/) });
});

it('the prefix of --prune names the keys after --to-prefix', async () => {
  const cluster = new Cluster(stored);
  await cluster.run(`${PRUNE} --flatten --to-prefix=/app/ --yes`, input({ equal: '1' }));
  expect(cluster.keys()).toEqual({ '/app/equal': '1', '/app2/other': 'y' });
});

it.each([
  ['--prune=/a/ --prune=/b/', ['/c/stray']],
  ['--prune=/a/ --prune=/', []],
  ['--prune=/ --from-prefix=/ --to-prefix=/', []],
])('import %s leaves the stray keys %j', async (flags, left) => {
  const cluster = new Cluster({ '/a/stray': 'x', '/b/stray': 'x', '/c/stray': 'x' });
  expect(await cluster.run(`import ${flags} --yes`, input({ '/a/k': '1', '/b/k': '1' }))).toMatchObject({ code: 0 });
  expect(Object.keys(cluster.keys())).toEqual(['/a/k', '/b/k', ...left]);
});

it("import --prune refuses Kubernetes' registry even if it would delete no object", async () => {
  const cluster = new Cluster({ '/registry/stray': 'x' });
  cluster.put({ '/registry/events/n/e': 'k8s:enc:secretbox:v1:key:data' }, cluster.grant(60n));
  const run = await cluster.run('import --prune=/ --yes', input());
  expect(run).toMatchObject({
    code: 1,
    err: expect.stringContaining('/registry/events/n/e is an object of Kubernetes'),
  });
});

it('import --prune does not delete a key that another client has written since the plan', async () => {
  const cluster = new Cluster(stored);
  cluster.beforeWrite(1, () => cluster.put({ '/app/stray': 'theirs' }));
  expect(await cluster.run(`${PRUNE} --yes`, input())).toMatchObject({ code: 1 });
  expect(cluster.keys()).toEqual({ ...stored, '/app/stray': 'theirs' });
});

it('import --prune deletes nothing after a failed write', async () => {
  const cluster = new Cluster(stored);
  cluster.onWrite = (send, number) => (number === 2 ? Promise.reject(denied()) : send());
  expect(await cluster.run(`${PRUNE} --yes`, input(numbered('/app/z', 300)))).toMatchObject({ code: 1 });
  expect(cluster.keys()).toMatchObject({ ...stored, '/app/z000': 'v' });
});

it.each([
  ['--prune=/app', 'must end with a slash'],
  ['--prune=', 'empty'],
  ['--prune= --prune=/app/', 'empty'],
  ['--prune=/app/ --from-prefix=/app/e', '--from-prefix leaves out "/app/changed"'],
  ['--prune=/app2/ --prune=/app/', 'the input has no key below "/app2/"'],
  ['--prune=/app2/', 'the input has no key below "/app2/"'],
  ['--prune=/', '/app/secrets/n/s is an object of Kubernetes'],
  ['--prune=/app/', '/app/secrets/n/s is an object of Kubernetes'],
  ['--exit-code', 'needs --dry-run'],
])('import %s is refused, and changes nothing', async (flags, error) => {
  const keys = { ...stored, '/app/secrets/n/s': 'k8s:enc:secretbox:v1:key:data' };
  const cluster = new Cluster(keys);
  const { code, err } = await cluster.run(`import --if-exists=replace --yes ${flags}`, input());
  expect([code === 0, err, cluster.keys()]).toEqual([false, expect.stringContaining(error), keys]);
});
