import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { WIDE_TEXT } from '../../../../src/base/index.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { bytes, denied, KeyStore, refusalOf, text } from '../../../support/fakes/key-store.ts';
import { importInto } from './importing.ts';

const fileOf = (...entries: object[]): string =>
  [{ etcdctl: 1 }, ...entries, { end: entries.length }].map((line) => `${JSON.stringify(line)}\n`).join('');
const abc = fileOf({ key: 'a', value: '1' }, { key: 'b', value: '2' }, { key: 'c', value: '3' });
const replace = { ifExists: 'replace' } as const;

describe('import', () => {
  it('import reads an export of an earlier release', async () => {
    const store = new KeyStore();
    await importInto(store, readFileSync('test/unit/operations/export-import/testdata/export-v1.jsonl'));
    expect(store.keys()).toEqual({
      '/bin': '\xff\0',
      '/empty': '',
      '/lock': 'held@600',
      '/text': 'gr\xc3\xbcn "x"\r\n',
      '/\xfe': '\\',
    });
  });

  it.each([
    ['skip', [1, 0, 1, 1], 'old', 1],
    ['replace', [1, 1, 1, 0], '2', 2],
  ] as const)('import handles existing keys according to --if-exists=%s', async (ifExists, report, b, total) => {
    const store = new KeyStore({ a: '1', b: 'old' });
    const dependencies = store.reading();
    expect(await importInto(store, abc, { ifExists }, dependencies)).toEqual(report);
    expect(store.keys()).toEqual({ a: '1', b, c: '3' });
    expect(dependencies.onProgress.mock.calls).toEqual([
      ['comparing', 3, 3],
      ['writing', 0, total],
      ['writing', total, total],
    ]);
  });

  it.each([
    [false, ['node/694d77aa9e382613']],
    [true, ['lock/694d77aa9e382611', 'node/694d77aa9e382613']],
  ])('import writes a key that is marked as a lock only with --include-locks: %s', async (includeLocks, keys) => {
    const store = new KeyStore();
    const file = fileOf(
      { key: 'lock/694d77aa9e382611', value: '', ttl: 600, lock: true },
      { key: 'node/694d77aa9e382613', value: '', ttl: 700 },
    );
    await importInto(store, file, { includeLocks });
    expect(Object.keys(store.keys())).toEqual(keys);
  });

  it('import refuses existing keys, and with --resume refuses only the keys that differ', async () => {
    const store = new KeyStore({ a: '1', b: 'old' });
    const hint = 'hint: --if-exists=skip leaves them as they are, --if-exists=replace replaces them';
    expect(await refusalOf(importInto(store, abc))).toEqual([
      'exists',
      '2 of the 3 keys exist: nothing was imported',
      `${hint}; --resume continues an interrupted import`,
    ]);
    expect(await refusalOf(importInto(store, abc, { resume: true }))).toEqual([
      'exists',
      '1 of the 3 keys exist with other values or leases: nothing was imported',
      hint,
    ]);
    store.del('b');
    expect(await importInto(store, abc, { resume: true })).toEqual([2, 0, 1, 0]);
  });

  it.each([
    ['v', 0n, 30, 'v@30', 1, 1],
    ['v', 30n, undefined, 'v', 1, 0],
    ['v', 30n, 60, 'v@60', 1, 1],
    ['v', 30n, 30, 'v@30', 0, 0],
    ['v', 2n, 1, 'v@2', 0, 0],
    ['old', 30n, 30, 'v@30', 1, 0],
  ])(
    'importing over the value %s with TTL %i results in the TTL %s',
    async (value, stored, ttl, result, replaced, grants) => {
      const store = new KeyStore();
      store.put({ a: value }, stored && store.grant(stored));
      expect(await importInto(store, fileOf({ key: 'a', value: 'v', ttl }), replace)).toEqual([
        0,
        replaced,
        1 - replaced,
        0,
      ]);
      expect(store.keys()).toEqual({ a: result });
      expect(store.client.requests('lease.leaseGrant')).toHaveLength(grants);
    },
  );

  it.each<[(store: KeyStore) => void, object]>([
    [(store) => store.del('b'), {}],
    [(store) => store.put({ b: 'theirs' }), { b: 'theirs' }],
    [(store) => store.put({ c: 'theirs' }), { b: 'old', c: 'theirs' }],
  ])("import does not overwrite another client's concurrent change (%#)", async (change, keys) => {
    const store = new KeyStore({ b: 'old' });
    store.before = (_, request) => ('compare' in request ? change(store) : undefined);
    expect(await refusalOf(importInto(store, abc, replace))).toEqual([
      'conflict',
      'another client modified a key',
      `modified: ${'c' in keys ? 'c' : 'b'}`,
      // A deleted key has no revision.
      ...('b' in keys ? [`revisions of these changes: 3`] : []),
    ]);
    expect(store.keys()).toEqual(keys);
  });

  it('import finds a value that is too large before the first write', async () => {
    const store = Object.assign(new KeyStore(), { maxRequestBytes: 100, maxTxnOps: 1 });
    const file = fileOf({ key: 'a', value: '' }, { key: 'b', value: 'v'.repeat(120) }, { key: 'c', value: '' });
    await expect(importInto(store, file)).rejects.toThrow('request is too large');
    expect(store.keys()).toEqual({});
  });

  it("import reports the server's error unchanged", async () => {
    const store = new KeyStore();
    const error = denied();
    store.before = (_, request) => ('compare' in request ? error : undefined);
    await expect(importInto(store, abc)).rejects.toBe(error);
  });

  it('import selects and renames keys, in any order', async () => {
    const store = new KeyStore();
    const file = fileOf({ key: 'p/b', value: '2' }, { key: 'x', value: '' }, { key: 'p/a', value: '1', ttl: 9e9 });
    await importInto(store, file, { fromPrefix: bytes('p/'), toPrefix: bytes('q/') });
    expect(store.keys()).toEqual({ 'q/a': '1@9000000000', 'q/b': '2' });
    expect(await refusalOf(importInto(store, file, { fromPrefix: bytes('z') }))).toEqual([
      'invalid-prefix',
      'no key of the export begins with "z"',
    ]);
    expect(await refusalOf(importInto(store, file, { fromPrefix: bytes('x') }))).toEqual([
      'invalid-prefix',
      'the key "x" would be empty without its prefix: nothing was imported',
      'hint: give --to-prefix=PREFIX',
    ]);
    expect(await importInto(store, fileOf())).toEqual([0, 0, 0, 0]);
  });
});

describe('an import of more keys than fit in a transaction', () => {
  const names = Array.from({ length: 300 }, (_, at) => `k${1000 + at}`);
  const many = (keys = names): string => fileOf(...keys.map((key) => ({ key, value: 'v' })));
  const readsOfKeys = ({ client }: KeyStore): unknown[] =>
    client.requests('kv.txn').filter((request) => Object(request).success?.[0]?.request_range);
  const probes = ({ client }: KeyStore): unknown[] =>
    client.requests('kv.txn').flatMap((txn) => Object(txn).failure ?? []);
  const asRoot = (store: KeyStore): KeyStore => {
    const { auth } = fakeClient({ auth: { roleList: {} } });
    vi.spyOn(store.access, 'client').mockResolvedValue({ ...store.client, auth });
    return store;
  };

  it('import by root into an empty range neither reads nor probes each key', async () => {
    const store = asRoot(new KeyStore({ k: '', k12990: '' }));
    expect(await importInto(store, many())).toEqual([300, 0, 0, 0]);
    // The largest put is probed twice: without and with its value.
    expect([readsOfKeys(store).length, probes(store).length, Object.keys(store.keys()).length]).toEqual([0, 1, 302]);
  });

  it.each(['k1000', 'k1150', 'k1299'])('import finds the existing key %s in an unsorted export', async (key) => {
    const store = new KeyStore({ [key]: 'old' });
    const [, message] = await refusalOf(importInto(store, many([...names.slice(100), ...names.slice(0, 100)])));
    expect(message).toBe('1 of the 300 keys exist: nothing was imported');
  });

  it('import reads each key if the user may not read the whole range', async () => {
    const store = new KeyStore({ k1200: 'v' });
    store.before = (_, request) => ('range_end' in request ? denied() : undefined);
    expect(await importInto(store, many(), { resume: true })).toEqual([299, 0, 1, 0]);
  });

  it('import writes nothing if the user may not write the last key', async () => {
    const store = new KeyStore();
    const isLast = ({ request_put: put }: { request_put?: { key: Uint8Array } }) => put && text(put.key) === 'k1299';
    store.before = (_, request) => {
      const { success = [], failure = [] } = Object(request);
      return [...success, ...failure].some(isLast) ? denied() : undefined;
    };
    await expect(importInto(store, many())).rejects.toThrow('permission denied');
    expect(store.keys()).toEqual({});
  });

  it('import by root writes nothing if a late value is too large', async () => {
    const store = Object.assign(asRoot(new KeyStore()), { maxRequestBytes: 10_000 });
    const file = many().replace('"k1290","value":"v"', `"k1290","value":"${'v'.repeat(11_000)}"`);
    await expect(importInto(store, file)).rejects.toThrow('request is too large');
    expect(store.keys()).toEqual({});
  });

  it('import sends no later transaction after a conflict, and has reported the keys that it wrote', async () => {
    const store = new KeyStore();
    const dependencies = store.reading();
    dependencies.onProgress.mockImplementation((_, done) =>
      done === 128 ? store.put({ k1200: 'theirs' }) : undefined,
    );
    expect(await refusalOf(importInto(store, many(), {}, dependencies))).toContain('modified: k1200');
    expect(store.keys()).toEqual({
      ...Object.fromEntries(names.slice(0, 128).map((key) => [key, 'v'])),
      k1200: 'theirs',
    });
    expect(dependencies.onProgress.mock.lastCall).toEqual(['writing', 128, 300]);
  });
});

const utf16 = (content: string): Buffer => Buffer.from(content, 'utf16le');
const invalid = (message: string, hint = 'export again, or use another copy'): string[] => [
  message,
  `hint: ${hint}`,
  'nothing was imported',
];
const damaged = (problem: string): string[] => invalid(`line 2 of the export is damaged or cut short: ${problem}`);
const foreign = (problem: string): string[] =>
  invalid(
    `not a valid export file: ${problem}`,
    'import reads the output of export or of get --prefix -w json, and YAML or JSON that maps keys to values',
  );

describe('an export file', () => {
  it.each([
    ['with CRLF and a byte order mark', `\ufeff${abc.replaceAll('\n', '\r\n')}`],
    ['in UTF-16, as PowerShell writes it', utf16(`\ufeff${abc}`)],
    ['in UTF-16BE', utf16(`\ufeff${abc}`).swap16()],
    ['without the last line end', abc.trimEnd()],
    ['with numbers that another program wrote', abc.replace(':1}', ':1.0}').replace(':3}', ':3.0}')],
    ['with empty lines', `\n${abc}\n\n`],
  ])('import reads a file %s', async (_, file) => {
    const store = new KeyStore();
    await importInto(store, file);
    expect(store.keys()).toEqual({ a: '1', b: '2', c: '3' });
  });

  it('import reads a value of 4 MB in which every byte is escaped', async () => {
    const store = Object.assign(new KeyStore(), { maxRequestBytes: 5e6 });
    const value = '\x01"\\\n'.repeat(2 ** 20);
    await importInto(store, fileOf({ key: 'a', value }));
    expect(store.keys()['a'] === value).toBe(true);
  });

  const noHeader = foreign('line 1 is neither the first line of an export, {"etcdctl":1,…}, nor "key: value"');
  const notLines = foreign('each line must be one JSON object, as in the output of jq -c');
  const saveHint = 'hint: save the file as UTF-8, or export again';
  it.each<[string | Uint8Array, string[]]>([
    ['', invalid('the export is empty', 'did the command that wrote it fail?')],
    [abc.replace('{"end":3}', ''), invalid('the export was cut short after 3 keys')],
    [
      abc.replace(':3}', ':4}'),
      invalid(
        'the export has 3 keys, and its last line says 4',
        'if lines were added or removed on purpose, the last line has to be {"end":3}',
      ),
    ],
    [abc + abc, invalid('line 6 follows the end of the export', 'import several exports one after the other')],
    [abc.replace('"b"', '"a"'), ['the input has "a" twice: nothing was imported']],
    [abc.replace('"c"', '"a"'), ['the input has "a" twice: nothing was imported']],
    ...['[]', 'null', '1'].map((line): [string, string[]] => [
      `{"etcdctl":1}\n${line}`,
      damaged('it is not an object'),
    ]),
    ...['keys', 'mykey'].map((name): [string, string[]] => [
      fileOf({ [name]: '' }),
      damaged(`it has an unknown field "${name}"`),
    ]),
    ...['30', 0, 9e9 + 1].map((ttl): [string, string[]] => [
      fileOf({ ttl }),
      damaged('ttl is not a number of seconds'),
    ]),
    [fileOf({ key: '' }), damaged('the key is empty')],
    [fileOf({ key: 'a' }), damaged('it needs either value or value64')],
    [fileOf({ key: 'a', key64: 'YQ==' }), damaged('it needs either key or key64')],
    [fileOf({ key64: '/wA' }), damaged('key64 is not base64')],
    [fileOf({ key: 1 }), damaged('key is not text')],
    ['{"etcdctl":2}', foreign('it has version 2 of the format, and this etcdctl reads version 1')],
    [
      '{"etcdctl":1,"decoded":true}',
      foreign('its values are decoded and cannot be imported: export again without --decode'),
    ],
    ['{\n  "etcdctl": 1\n}', notLines],
    [abc.replaceAll('\n', '\r'), foreign('its lines end with CR instead of LF or CRLF')],
    [fileOf({ end: '0' }), damaged('end is not the number of keys')],
    ['[{}]', foreign('it is a list')],
    [fileOf({ key: 'a', value: '', lease: 5 }), damaged('lease is not an ID in hex')],
    [fileOf({ key: 'a', value: '', lease: '5', ttl: 5 }), damaged('it has both ttl and lease')],
    ['/a\n1\n', noHeader],
    ['keys.json'.padEnd(257, '\0') + 'ustar\0', invalid('the input is a tar archive', 'unpack it first')],
    ['keys.json'.padEnd(257, '\0') + 'ustar  \0', invalid('the input is a tar archive', 'unpack it first')],
    [Buffer.from('1f8b0800', 'hex'), invalid('the input is packed with gzip', 'unpack it first')],
    [Buffer.from('28b52ffd00', 'hex'), invalid('the input is packed with zstd', 'unpack it first')],
    [Buffer.from(fileOf({ key: 'ü' }), 'latin1'), ['line 2 is not UTF-8', saveHint]],
    [utf16(abc), invalid(WIDE_TEXT, 'save the file as UTF-8')],
    [utf16(abc).swap16(), invalid(WIDE_TEXT, 'save the file as UTF-8')],
    [utf16(`\ufeff${abc}`).subarray(0, -1), ['the file is not UTF-16LE', saveHint]],
  ])('import refuses an invalid file before it sends any request (%#)', async (file, refusal) => {
    const store = new KeyStore();
    expect(await refusalOf(importInto(store, file))).toEqual(['invalid-export', ...refusal]);
    expect(store.client.calls).toEqual([]);
  });
});
