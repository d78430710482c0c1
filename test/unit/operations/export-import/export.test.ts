import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { exportKeys } from '../../../../src/operations/export-import/index.ts';
import { bytes, denied, KeyStore, memorySpool, refusalOf } from '../../../support/fakes/key-store.ts';

function exporting(store: KeyStore, revision = 0n, more: object = {}) {
  let out = '';
  const write = (chunk: string | Uint8Array): void => void (out += Buffer.from(chunk).toString());
  const dependencies = { ...store.reading(), write, spool: memorySpool(0), ...more };
  return { ...dependencies, done: exportKeys(dependencies, { prefix: bytes('/'), revision }), out: () => out };
}

const ten = (prefix: string) => Object.fromEntries(Array.from({ length: 10 }, (_, n) => [`${prefix}${n}`, '']));

describe('export', () => {
  it('export writes the same bytes as an earlier release, but needs no escapes for letters', async () => {
    const file = readFileSync('test/unit/operations/export-import/testdata/export-v1.jsonl', 'utf8');
    const store = new KeyStore({ '/bin': '\xff\0', '/empty': '', '/text': 'gr\xc3\xbcn "x"\r\n', '/\xfe': '\\' });
    store.put({ '/lock': 'held' }, store.grant(600n));
    store.clusterId = BigInt(`0x${/"cluster_id":"(\w+)/.exec(file)?.[1]}`);
    const { done, out } = exporting(store);
    await done;
    expect(out()).toBe(process.platform === 'win32' ? file : file.replace('\\u00fc', 'ü'));
  });

  it('export marks the key of a lock, and no other key of its lease', async () => {
    const store = new KeyStore();
    store.put({ '/job/65': '', '/job/66': '' }, store.grant(60n));
    const { done, out } = exporting(store);
    await done;
    expect(out()).toContain('/65","value":"","ttl":60,"lock":true}\n{"key":"/job/66","value":"","ttl":60}\n');
  });

  it.each([
    [0n, ',"ttl":1'],
    [11n, ',"lease":"65"'],
  ])('export at revision %i writes an expired lease as %j', async (revision, ttl) => {
    const store = new KeyStore();
    store.put(ten('/'), store.grant(9n));
    store.ttls.clear();
    const { done, out, onProgress } = exporting(store, revision);
    await done;
    expect(out()).toContain(`{"key":"/9","value":""${ttl}}\n{"end":10}\n`);
    expect(store.client.requests('lease.leaseTimeToLive')).toHaveLength(1);
    expect(onProgress.mock.calls).toEqual([
      [8, 10],
      [10, 10],
    ]);
  });

  it('the header of an export has "decoded": true if the export contains decoded values', async () => {
    const { done, out } = exporting(new KeyStore({ '/a': '' }), 0n, {
      decodedLines: async (kvs: unknown[], ttlOf: (lease: bigint) => bigint) => `${kvs.length} ${ttlOf(0n)}\n`,
      onProgress: undefined,
    });
    await done;
    expect(out()).toBe(
      '{"etcdctl":1,"cluster_id":"abc","revision":2,"keys":1,"decoded":true}\n1 undefined\n{"end":1}\n',
    );
  });

  it.each<[(store: KeyStore) => void, string[]]>([
    [
      (store) => store.compact(),
      [
        'compacted',
        'the revision to export has been compacted',
        'hint: the output is incomplete; export again, without --rev or with a later revision',
      ],
    ],
    [
      (store) => store.replace(),
      [
        'stale-answer',
        'the revision went back below 11 while the keys were read',
        expect.any(String),
        expect.any(String),
      ],
    ],
  ])('a failed export does not end with the line that marks an export as complete (%#)', async (midway, refusal) => {
    const store = new KeyStore(ten('/'));
    store.before = (_, request) => (Reflect.get(request, 'revision') ? midway(store) : undefined);
    const { done, out } = exporting(store);
    expect(await refusalOf(done)).toEqual(refusal);
    expect(out()).toMatch(/"\/7","value":""}\n$/);
  });

  it('export fails, and does not mark its output as complete, if the server sends fewer keys than it counted', async () => {
    const store = new KeyStore(ten('/'));
    store.before = (_, request) => (Reflect.get(request, 'revision') ? store.replace(ten('x')) : undefined);
    const { done, out } = exporting(store);
    await expect(done).rejects.toThrow('the server sent 8 of 10 keys');
    expect(out()).toMatch(/"\/7","value":""}\n$/);
  });

  it("export reports a missing permission with etcd's message", async () => {
    await expect(exporting(Object.assign(new KeyStore(), { before: denied })).done).rejects.toThrow(
      'permission denied',
    );
  });
});
