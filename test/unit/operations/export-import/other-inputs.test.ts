import { describe, expect, it } from 'vitest';
import { warningsIn } from '../../../support/advice.ts';
import { KeyStore, refusalOf } from '../../../support/fakes/key-store.ts';
import { databaseOf, someHistory } from '../../../support/offline/scratch.ts';
import { importInto } from './importing.ts';

const base64 = (text: string): string => Buffer.from(text, 'latin1').toString('base64');
const pair = (key: string, value: string, more = ''): string =>
  `{"key":"${base64(key)}","create_revision":2,"mod_revision":2,"version":1${value && `,"value":"${base64(value)}"`}${more}}`;
const HEADER =
  '"header":{"cluster_id":14841639068965178418,"member_id":10276657743932975437,"revision":4,"raft_term":2}';
const dumpOf = (...pairs: string[]): string => `{${HEADER},"kvs":[${pairs.join(',')}],"count":${pairs.length}}\n`;

const keys = { '/a': 'x'.repeat(6000), '/empty': '', '/\xff\0': '\0\xfe"\\' };
const dump = dumpOf(...Object.entries(keys).map(([key, value]) => pair(key, value)));
const { header, kvs, count } = JSON.parse(dump);
const reversed = (fields: object): object => Object.fromEntries(Object.entries(fields).toReversed());
const withNullLease = (fields: object): object => ({ ...fields, lease: null });
const utf16 = (content: string): Buffer => Buffer.from(content, 'utf16le');

async function refusal(file: string | Uint8Array): Promise<string | undefined> {
  const store = new KeyStore();
  const [reason, message] = await refusalOf(importInto(store, file));
  expect([reason, store.client.calls]).toEqual(['invalid-export', []]);
  return message;
}

describe('a dump of get', () => {
  it.each([
    ['as get prints it', dump],
    ['with a byte order mark and CRLF', `\ufeff${dump.replace('\n', '\r\n')}`],
    ['in UTF-16', utf16(`\ufeff${dump}`)],
    ['that an editor has indented', JSON.stringify({ header, kvs, count }, undefined, '\t').replaceAll('\n', '\r\n')],
    ['with sorted fields', JSON.stringify({ count, header, kvs })],
    ['with reversed fields', JSON.stringify({ count, kvs: kvs.map(reversed), header: reversed(header) })],
    ['with escaped slashes', dump.replaceAll('/', '\\/')],
    ['in which jq has written null for absent fields', JSON.stringify({ kvs: kvs.map(withNullLease), more: null })],
    ['that has only its keys', JSON.stringify({ kvs })],
    ["of etcd's JSON gateway", dump.replaceAll(/:(\d+)/g, ':"$1"')],
  ])('import reads a dump %s', async (_, file) => {
    const store = new KeyStore();
    await importInto(store, file);
    expect(store.keys()).toEqual(keys);
  });

  it('import accepts the dump of an empty range', async () => {
    expect(await importInto(new KeyStore(), `{${HEADER}}`)).toEqual([0, 0, 0, 0]);
  });

  it('import warns about a dump whose keys are decoded, but happen to be valid base64', async () => {
    const store = new KeyStore();
    const dependencies = store.reading();
    await importInto(store, dumpOf('{"key":"/db/port","value":"5432"}'), {}, dependencies);
    expect(warningsIn(dependencies.onWarning.mock.calls)).toEqual([
      [expect.stringContaining('may be decoded already')],
    ]);
  });

  it('import refuses a dump that is cut short at any byte', async () => {
    const small = dumpOf(pair('/a', '1'), pair('/b', '2')).trimEnd();
    const messages = new Set<string | undefined>();
    for (let length = 0; length < small.length; length++) messages.add(await refusal(small.slice(0, length)));
    expect([...messages].slice(-3)).toEqual([0, 1, 2].map((done) => `the dump was cut short after ${done} keys`));
  });

  it.each([
    [dump.replace('"count":3', '"more":true,"count":9'), 'only the first 3 keys of its range: it says "more":true'],
    [dump.replace('"count":3', '"count":9'), 'the dump has 3 keys, and its count says 9'],
    [`{${HEADER},"count":9}`, 'the dump has 0 keys, and its count says 9'],
    [dumpOf(pair('/a', ''), pair('/b', '')), 'get --keys-only'],
    [dumpOf('{"key":"/a","value_type":"text","value":"1"}'), 'the values of the dump are decoded'],
    [dumpOf('{"key":"/a","value":"1"}'), 'damaged after 0 keys: key is not base64'],
    [dumpOf(pair('/a', '1'), '7'), 'kvs is not a list of key-value pairs'],
    [dumpOf(pair('/a', '1', ',"lease":1.5')), 'lease is not a whole number'],
    [dumpOf(pair('/a', '1'), pair('/a', '2')), 'has "/a" twice'],
    [dump.replace('},{', '}{'), 'a comma is missing'],
    [dump.replace('},{', '},,{'), 'kvs is not a list of key-value pairs'],
    [dumpOf('{"key":"L2E=","value":null}'), 'the value of "/a" is null, which jq writes for an empty value'],
    ['{"etcdctl":1}\n{"key":"/a","value":null}', 'value is null, as jq writes it for a line that has value64'],
    [dump + dump, 'more JSON follows the end of the dump'],
    [`${dump}Connection closed.\n`, 'unexpected text after the value'],
    [`$ etcdctl get / --prefix -w json\n${dump}`, 'other text before its JSON, which begins in line 2'],
    [`{${HEADER},"members":[{"ID":1}]}`, 'not the output of get: it has the field "members"'],
    [JSON.stringify(kvs), 'it is a list'],
    [databaseOf(someHistory()), 'the input is a snapshot'],
  ])('import refuses an incomplete or foreign dump before it sends any request (%#)', async (file, cause) => {
    expect(await refusal(file)).toContain(cause);
  });
});

describe('the leases of a dump', () => {
  const LOCK = 0x694d77aa9e38260fn;
  const leases = (live: bigint): string =>
    dumpOf(
      pair('/gone', '1', ',"lease":7'),
      pair('/live', '2', `,"lease":${live}`),
      pair(`/lock/${LOCK.toString(16)}`, '3', `,"lease":${LOCK}`),
      pair('/plain', '4'),
    );

  it('import attaches a key to its lease if the cluster has it, leaves out the others, and then fails', async () => {
    const store = new KeyStore();
    const dependencies = store.reading();
    const file = leases(store.grant(30n));
    expect(await refusalOf(importInto(store, file, {}, dependencies))).toContain(
      'keys are left out because their lease is gone: 1',
    );
    expect([store.keys(), store.ttls.size]).toEqual([{ '/live': '2@30', '/plain': '4' }, 1]);
    expect(warningsIn(dependencies.onWarning.mock.calls).flat()).toEqual([
      'keys of locks or elections are left out (see --include-locks): 1\n  /lock/694d77aa9e38260f',
      'keys whose lease is gone are left out: 1\n  /gone',
    ]);
    expect(await importInto(store, file, { resume: true, expiredLeases: 'skip' })).toEqual([0, 0, 2, 0]);
    expect(await importInto(store, file, { resume: true, expiredLeases: 'permanent' })).toEqual([1, 0, 2, 0]);
    await importInto(store, file, { resume: true, expiredLeases: 'permanent', includeLocks: true });
    expect(store.keys()).toEqual({ '/gone': '1', '/live': '2@30', '/lock/694d77aa9e38260f': '3', '/plain': '4' });
  });

  it('import gives an existing key the lease that it has in the dump', async () => {
    const store = new KeyStore({ '/a': '1' });
    await importInto(store, dumpOf(pair('/a', '1', `,"lease":${store.grant(30n)}`)), { ifExists: 'replace' });
    expect(store.keys()).toEqual({ '/a': '1@30' });
  });

  it.each([String(Number(LOCK)), String(BigInt(Number(LOCK)))])(
    'import refuses a lease ID that was rounded to %s, unless --expired-leases decides',
    async (rounded) => {
      const store = new KeyStore();
      const file = dumpOf(pair('/a', '1', `,"lease":${rounded}`), pair('/b', '2'));
      expect((await refusalOf(importInto(store, file))).join()).toContain('"/a" seems to be rounded');
      expect(store.keys()).toEqual({});
      await importInto(store, file, { expiredLeases: 'permanent' });
      expect(store.keys()).toEqual({ '/a': '1', '/b': '2' });
    },
  );

  it('import calls a lease gone whose ID looks rounded, if another ID of the dump is exact', async () => {
    const file = dumpOf(pair('/a', '1', `,"lease":${Number(LOCK)}`), pair('/b', '2', `,"lease":${LOCK}`));
    expect((await refusalOf(importInto(new KeyStore(), file))).join()).toContain('their lease is gone: 2');
  });

  it.each([String(Number(LOCK)), Number(LOCK).toExponential()])(
    'import recognises a lock whose lease ID was rounded to %s',
    async (rounded) => {
      const store = new KeyStore();
      await importInto(store, leases(1n).replace(String(LOCK), rounded), { expiredLeases: 'permanent' });
      expect(Object.keys(store.keys())).toEqual(['/gone', '/live', '/plain']);
    },
  );
});

describe('a mapping of keys to values', () => {
  const yaml = '# keys\n---\n/a: 1.10\n/b: grün\n/c:\n  id: 7587862072907194895\n';
  it.each([
    ['YAML', yaml],
    ['YAML in UTF-16 with CRLF', utf16(`\ufeff${yaml.replaceAll('\n', '\r\n')}`)],
    ['JSON', '\ufeff{\n"/a": 1.10, "/b": "grün",\n"/c": {"id": 7587862072907194895}}'],
  ])('import reads a mapping in %s', async (_, file) => {
    const store = new KeyStore();
    await importInto(store, file);
    expect(store.keys()).toEqual({ '/a': '1.10', '/b': 'gr\xc3\xbcn', '/c': '{"id":7587862072907194895}' });
  });

  it.each([
    ['{"/a": "1", "/b": "sec', 'cannot read the input as JSON: line 1: unexpected end'],
    ['a: secret\na: secret\n', 'line 2: duplicated mapping key'],
    ['"": 1', 'a key is empty'],
    [Buffer.from('a: grün', 'latin1'), 'the input is not UTF-8'],
    ['header:\n  revision: 4\nkvs:\n- key: /a\n', 'the output of get in another format than JSON'],
    ['"ClusterID" : 1\n"MemberID" : 2\n"Key" : "/a"\n', 'the output of get in another format than JSON'],
    ['{"key":"/a","value":"1"}', 'a line of an export or a dump'],
    ['{"action":"get","node":{"dir":true}}', 'a response of the v2 API'],
    ['apiVersion: v1\nkind: Secret\n', 'a manifest of Kubernetes'],
    ['Error: context deadline exceeded\n', 'the error message of a command'],
  ])('import refuses an invalid mapping, or other output that looks like a mapping (%#)', async (file, cause) => {
    const message = await refusal(file);
    expect(message).toContain(cause);
    expect(message).not.toContain('secret');
  });
});
