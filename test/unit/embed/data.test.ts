import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cluster, type ClusterOptions, startCluster } from '../../../src/embed/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const directory = temporaryFolder('first-keys-');

function fileOf(content: string | Uint8Array): string {
  const path = join(directory, 'data');
  writeFileSync(path, content);
  return path;
}

/** Starts a cluster with `data` and returns its keys. */
async function begun(data: ClusterOptions['data'], options: ClusterOptions = {}): Promise<Record<string, string>> {
  await using cluster = await startCluster({ listen: false, ...options, ...(data !== undefined && { data }) });
  return await cluster.dump();
}

describe('the keys of a cluster', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster({ size: 3, auth: true, listen: false, data: { 'a/1': 'one', 'a/2': 'zwölf', b: '' } });
  });
  afterAll(() => cluster.stop());

  it("a cluster's keys can be dumped (all or by prefix), saved in a snapshot, and cleared", async () => {
    expect(await cluster.dump()).toStrictEqual({ 'a/1': 'one', 'a/2': 'zwölf', b: '' });
    expect(await cluster.dump('a/')).toStrictEqual({ 'a/1': 'one', 'a/2': 'zwölf' });
    const snapshot = await cluster.snapshot();
    await cluster.clear();
    expect(await cluster.dump()).toStrictEqual({});
    expect(await begun(snapshot)).toStrictEqual({ 'a/1': 'one', 'a/2': 'zwölf', b: '' });
  });

  it('cluster.clear works right after the leader was killed', async () => {
    await cluster.client().put('key').value('value');
    const leader = await cluster.waitForLeader();
    await leader.kill();
    await cluster.clear();
    await leader.restart();
    expect(await cluster.dump()).toStrictEqual({});
  });
});

describe('a cluster begins with the keys', () => {
  it("startCluster's data option accepts an object, and stores values other than strings and bytes as JSON", async () => {
    const data = { text: 'x', number: 1.5, flag: true, list: [1, { a: null }], bytes: Buffer.from('raw') };
    const stored = { text: 'x', number: '1.5', flag: 'true', list: '[1,{"a":null}]', bytes: 'raw' };
    expect(await begun(data)).toStrictEqual(stored);
  });

  it("startCluster's data option accepts a YAML file, and stores scalars exactly as written", async () => {
    const text = 'app/version: 1.10\napp/on: yes\napp/none:\napp/limits: {cpu: 2, names: [a]}\napp/text: |\n  x\n  y\n';
    const stored = {
      'app/version': '1.10',
      'app/on': 'yes',
      'app/none': '',
      'app/limits': '{"cpu":2,"names":["a"]}',
      'app/text': 'x\ny\n',
    };
    expect(await begun(fileOf(text))).toStrictEqual(stored);
    // Editors on Windows add a byte order mark and CRLF line endings.
    const windows = `\uFEFF${text.replaceAll('\n', '\r\n')}`;
    expect(await begun(fileOf(windows))).toStrictEqual(stored);
    expect(await begun(fileOf(Buffer.from(windows, 'utf16le')))).toStrictEqual(stored);
  });

  it.each([
    ['an export', '{"etcdctl":1}\n{"key":"/a","value":"1","ttl":30}\n{"end":1}\n'],
    ['a dump of get', '{"header":{"revision":2},"kvs":[{"key":"L2E=","value":"MQ=="}],"count":1}'],
  ])("startCluster's data option reads %s as import does", async (_, content) => {
    expect(await begun(fileOf(content))).toStrictEqual({ '/a': '1' });
  });

  it("startCluster's flatten option makes the same keys of a file and of an object", async () => {
    const data = { db: { host: 'db1', ports: [1, 2], none: {} } };
    const stored = { '/db/host': 'db1', '/db/none': '{}', '/db/ports/0': '1', '/db/ports/1': '2' };
    expect(await begun(data, { flatten: true })).toStrictEqual(stored);
    expect(await begun(fileOf(JSON.stringify(data)), { flatten: true })).toStrictEqual(stored);
  });

  it("startCluster's options fromPrefix and toPrefix give the keys that import gives", async () => {
    const data = { db: { host: 'db1' }, other: 'x' };
    expect(await begun(data, { flatten: true, toPrefix: '/shop/' })).toStrictEqual({
      '/shop/db/host': 'db1',
      '/shop/other': 'x',
    });
    expect(await begun(data, { flatten: true, fromPrefix: '/db/', toPrefix: '' })).toStrictEqual({ host: 'db1' });
    await expect(begun(data, { fromPrefix: '/typo/' })).rejects.toThrow('begins with "/typo/"');
  });

  it.each([
    [{ toPrefix: '/x/' }, 'becomes "/x//shop/a": the keys begin with a slash'],
    [{ fromPrefix: '/shop', toPrefix: '/x/' }, 'becomes "/x//a": end both prefixes with a slash'],
  ])('startCluster refuses a renaming that doubles a slash, as import does: %j', async (mapping, cause) => {
    await expect(begun({ '/shop/a': '1' }, mapping)).rejects.toThrow(cause);
  });

  it('startCluster refuses a new prefix that runs into the names of the keys, and takes it with a slash', async () => {
    await expect(begun({ a: '1' }, { toPrefix: 'test1' })).rejects.toThrow('"test1a": end the new prefix with a slash');
    await expect(begun({ a: '1' }, { toPrefix: 'test1/' })).resolves.toEqual({ 'test1/a': '1' });
  });

  it.each(['/x', '/x/'])(
    'startCluster advises a prefix that works if only some keys begin with a slash: %s',
    async (toPrefix) => {
      const data = { '/a': '1', b: '2' };
      await expect(begun(data, { toPrefix })).rejects.toThrow('end the new prefix with another separator, such as ":"');
      await expect(begun(data, { toPrefix: '/x:' })).resolves.toEqual({ '/x:/a': '1', '/x:b': '2' });
    },
  );

  it("startCluster's flatten option refuses two leaves with the same key, and a snapshot", async () => {
    const data = { a: { b: 1 }, 'a/b': 2 };
    await expect(begun(data, { flatten: true })).rejects.toThrow('has "/a/b" twice');
    await expect(begun(fileOf(JSON.stringify(data)), { flatten: true })).rejects.toThrow('has "/a/b" twice');
    await expect(begun(new Uint8Array(5000), { flatten: true })).rejects.toThrow('flatten does not apply');
  });

  it("startCluster's data option accepts a JSON file with more keys than fit into one request", async () => {
    const data = Object.fromEntries(Array.from({ length: 1000 }, (_, index) => [`key${index}`, `value ${index}`]));
    expect(await begun(fileOf(JSON.stringify(data, undefined, '\t')), { size: 3 })).toEqual(data);
  });

  it("startCluster's data option accepts a snapshot, and leaves out the key of an election leader", async () => {
    await using source = await startCluster({ listen: false });
    const etcd = await source.connect();
    const [data, keys] = await etcd.lead(
      'scheduler',
      async () => [await source.snapshot(), await source.dump()] as const,
    );
    expect(Object.keys(keys)).toEqual([expect.stringMatching(/^scheduler\/[\da-f]+$/)]);
    expect(await begun(data)).toStrictEqual({});
  });

  it("startCluster's data option accepts a text file whose first bytes look like those of a compressed file", async () => {
    expect(await begun(fileOf('BZh1: x'))).toStrictEqual({ BZh1: 'x' });
  });

  it.each([
    ['a Map', new Map([['a', '1']])],
    ['a URL', new URL('file:///keys.yaml')],
    ['a Promise', Promise.resolve({ a: '1' })],
    ['an ArrayBuffer', new ArrayBuffer(8)],
  ])("startCluster's data option rejects %s instead of treating it as an empty object", async (_, data) => {
    // @ts-expect-error -- what a program without types may give
    await expect(begun(data)).rejects.toThrow('data must be an object of keys and values');
  });

  it.each([
    ['7z', Buffer.from('377abcaf271c0004', 'hex'), /: it is a 7z archive$/],
    ['an empty file', '', /^data: cannot read ".*data": it is empty$/],
    ['a text', 'hello', /line 1 is neither .* nor "key: value"/],
    ['a key twice', 'a: 1\na: 2', /duplicated mapping key/],
    ['JSON that lacks a comma', '{"a": 1\n// "b": 2,\n"c": 3}', /line 3: expected a comma/],
    ['a manifest', 'apiVersion: v1\nkind: Secret', /seems to be a manifest of Kubernetes/],
    ['an empty key', '"": 1', /a key is empty/],
    ['zeros', new Uint8Array(5000), /^data: cannot read ".*data": invalid database/],
    ['a packed file', Buffer.from('1f8b0800', 'hex'), /the packed file is cut short/],
  ])("startCluster's data option rejects an invalid file: %s", async (_, content, message) => {
    await expect(begun(fileOf(content))).rejects.toThrow(message);
  });

  it("startCluster's data option rejects a folder that is not a member's data directory", async () => {
    await expect(begun(directory)).rejects.toThrow(
      /^data: cannot read ".*": it is a folder without a member's database$/,
    );
  });

  it("startCluster's data option rejects a missing file, and a value that JSON cannot represent", async () => {
    await expect(begun(join(directory, 'none'))).rejects.toThrow(/^data: ENOENT: no such file/);
    await expect(begun({ a: () => 1 })).rejects.toThrow('data: cannot store "a": a value of type function is not JSON');
    await expect(begun({ a: 1n })).rejects.toThrow('data: cannot store "a" as JSON: Do not know');
    // @ts-expect-error -- what a program without types may give
    await expect(begun(['a'])).rejects.toThrow(
      "data must be an object of keys and values, the path of a YAML, JSON or snapshot file, or the bytes of a snapshot, not [ 'a' ]",
    );
  });
});
