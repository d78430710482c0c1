// @also mutation
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../../support/bytes.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { denied, KeyStore } from '../../../support/fakes/key-store.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const status = { maintenance: { status: {} } };
const header = { cluster_id: 0xabcn, revision: 7n };
const first = '{"etcdctl":1,"cluster_id":"abc","revision":7,"keys":3}';
const lines = [
  first,
  '{"key":"/a","value":"grün\\r\\n"}',
  '{"key":"/b","value64":"/wA=","ttl":30}',
  '{"key64":"/w==","value":""}',
  '{"end":3}',
];
const whole = `${lines.join('\n')}\n`;
const kvs = [
  { key: utf8('/a'), value: utf8('grün\r\n') },
  { key: utf8('/b'), value: Uint8Array.of(0xff, 0), lease: 5n },
  { key: Uint8Array.of(0xff), value: utf8('') },
];

const directory = temporaryFolder('export-');

describe('export', () => {
  it('export writes one line per key, with the time to live of its lease', async () => {
    const client = fakeClient({
      ...status,
      kv: { range: { header, kvs, count: 3n } },
      lease: { leaseTimeToLive: { TTL: 12n, grantedTTL: 30n } },
    });
    expect(await runCli(['export'], client)).toMatchObject({ code: 0, out: whole, err: '' });
  });

  it.each([
    ['a pipe', false],
    ['a file', true],
  ])('export into %s shows its progress to a person: %s', async (target, isShown) => {
    const keys = Object.fromEntries(Array.from({ length: 101 }, (_, at) => [`k${at}`, '']));
    const io = fakeIo({ tty: true });
    const stdout = {
      ...io.stdout,
      isTty: false,
      onPipedData: (listener: () => void) => target === 'a pipe' && listener(),
    };
    const { err } = await runCli(['export'], new KeyStore(keys).client, { io: { ...io, stdout } });
    expect(/keys .*% of/.test(err)).toBe(isShown);
  });

  it('export writes a TTL of one second for a key with an expired lease, and the ID of the lease with --rev', async () => {
    const client = fakeClient({
      ...status,
      kv: { range: { header, kvs: kvs.slice(1, 2), count: 1n } },
      lease: { leaseTimeToLive: { TTL: -1n } },
    });
    expect((await runCli(['export', '/b'], client)).out).toContain('"value64":"/wA=","ttl":1}');
    expect((await runCli(['export', '/b', '--rev=7'], client)).out).toContain('"value64":"/wA=","lease":"5"}');
  });

  it('export --decode writes decoded values, and import refuses that file', async () => {
    const secret = Buffer.from('k8s\0\n\f\n\x02v1\x12\x06Secret\x12\x06\n\x04\n\x02db', 'latin1');
    const decoded = [
      { key: utf8('/a'), value: utf8('{"größe":[1]}'), mod_revision: 3n },
      { key: utf8('/b'), value: new Uint8Array(secret), lease: 5n },
    ];
    const client = fakeClient({
      ...status,
      kv: { range: { header, kvs: decoded, count: 2n } },
      lease: { leaseTimeToLive: { TTL: 12n, grantedTTL: 30n } },
    });
    const { code, out } = await runCli(['export', '--decode'], client);
    expect(code).toBe(0);
    expect(out.split('\n')).toEqual([
      '{"etcdctl":1,"cluster_id":"abc","revision":7,"keys":2,"decoded":true}',
      expect.stringMatching(/^{"key":"\/a",.*"mod_revision":3,.*"value_type":"json","value":{"größe":\[1\]}}$/),
      expect.stringMatching(/^{"key":"\/b",.*"value_type":"kubernetes","value":{.*"name":"db".*},"ttl":30}$/),
      '{"end":2}',
      '',
    ]);
    const path = join(directory, 'decoded.jsonl');
    writeFileSync(path, out);
    const refused = await runCli(['import', path], undefined);
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('export again without --decode') });
  });

  it('export refuses output formats other than JSON', async () => {
    expect(await runCli(['export', '-w', 'table'], undefined)).toMatchObject({ code: 4, out: '' });
  });
});

describe('import', () => {
  it('import --dry-run writes nothing, and fails where the real import would fail', async () => {
    const store = new KeyStore();
    const run = (...flags: string[]) => runCli(['import', ...flags], store.client, { stdin: whole });
    expect(await run('--dry-run')).toMatchObject({ code: 0, out: '+ /a\n+ /b\n+ "\\xff"\n+ 3 ~ 0 = 0\n' });
    expect([store.revision, store.ttls.size]).toEqual([1n, 0]);
    expect(await run()).toMatchObject({ code: 0, out: '+ 3 ~ 0 = 0\n', err: '' });
    expect(await run('--dry-run')).toMatchObject({ code: 1, out: '+ 0 ~ 0 = 3\n' });
  });

  it('import writes the content that it validated, even if the file changes afterwards', async () => {
    const path = join(directory, 'keys.jsonl');
    writeFileSync(path, whole);
    const store = new KeyStore();
    store.before = () => writeFileSync(path, whole.replace('/a', '/z'));
    expect(await runCli(['import', path], store.client)).toMatchObject({ code: 0 });
    expect(Object.keys(store.keys())).toEqual(['/a', '/b', '\xff']);
  });

  it('import --dry-run fails if the user may not write the keys', async () => {
    const store = new KeyStore();
    store.before = (_, request) => ('failure' in request ? denied() : undefined);
    expect(await runCli(['import', '--dry-run'], store.client, { stdin: whole })).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^\+ 3 ~ 0 = 0$/m),
      err: 'Error: etcdserver: permission denied\n',
    });
  });

  it('an interrupted import prints its count, and --resume writes the remaining keys', async () => {
    const store = new KeyStore();
    const stdin = Array.from({ length: 300 }, (_, at) => `k${at}: v\n`).join('');
    const io = fakeIo({ stdin });
    store.before = (_, request) => ('compare' in request ? io.interrupt('SIGINT') : undefined);
    expect(await runCli(['import'], store.client, { io })).toMatchObject({
      code: 130,
      out: '',
      err: expect.stringMatching(
        /128 of 300 keys were imported; to continue, run the same command with --resume\n.*interrupted\n$/,
      ),
    });
    expect(await runCli(['import', '--resume'], store.client, { stdin })).toMatchObject({ out: '+ 172 ~ 0 = 128\n' });
  });

  it.each([
    ['/app/', '/copy/', '/copy/a', ''],
    ['/app/', '/copy-', '/copy-a', '--from-prefix'],
    ['/app', '/copy/', '/copy//a', '--to-prefix'],
    ['', '/copy/', '/copy//app/a', '--to-prefix'],
    ['/app/', '', 'a', ''],
  ])('import --dry-run from %j to %j shows the key %j, and warns of a lone slash', async (from, to, key, flag) => {
    const argv = ['import', '--dry-run', ...(from ? [`--from-prefix=${from}`] : []), `--to-prefix=${to}`];
    const warning = flag && `Warning: only ${flag} ends with "/", so "/app/a" becomes "${key}"\n`;
    const { code, out, err } = await runCli(argv, new KeyStore().client, { stdin: '/app/a: 1' });
    expect({ code, out }).toEqual({ code: 0, out: `+ ${key}\n+ 1 ~ 0 = 0\n` });
    expect(err.replace(/ {2}hint: .*\n/, '')).toBe(`${warning}/app/a becomes ${key}\n`);
    expect(err.includes('hint: ')).toBe(key.includes('//'));
  });

  it('import --dry-run shows that a nested map becomes one value, without showing the value', async () => {
    const stdin = '/db:\n  password: secret\n/name: a\n/ids: [1]\n';
    expect(await runCli(['import', '--dry-run'], new KeyStore().client, { stdin })).toMatchObject({
      code: 0,
      out: '+ /db\n+ /ids\n+ /name\n+ 3 ~ 0 = 0\n',
      err:
        '/db is a map, and becomes one value in JSON\n/ids is a list, and becomes one value in JSON\n' +
        'maps and lists that become one value each: 2; --flatten makes a key of each leaf instead\n',
    });
    const flat = await runCli(['import', '--dry-run', '--flatten'], new KeyStore().client, { stdin });
    expect(flat.out).toBe('+ /db/password\n+ /ids/0\n+ /name\n+ 3 ~ 0 = 0\n');
  });

  it.each([
    [[], '/db/host'],
    [['--to-prefix=/app'], '/app/db/host'],
    [['--to-prefix=/app/'], '/app/db/host'],
    [['--from-prefix=/', '--to-prefix='], 'db/host'],
  ])('import --flatten with the flags %j writes the key %s', async (flags, key) => {
    const store = new KeyStore();
    const run = await runCli(['import', '--flatten', ...flags], store.client, { stdin: 'db:\n  host: db1\n' });
    expect([run.code, run.err, store.keys()]).toEqual([0, '', { [key]: 'db1' }]);
  });

  it('import reads a file that is named *.json as JSON', async () => {
    const path = join(directory, 'seed.json');
    writeFileSync(path, '{a: 1 2}');
    const run = await runCli(['import', path], new KeyStore().client);
    expect([run.code, run.err]).toEqual([1, expect.stringContaining('cannot read the input as JSON: line 1')]);
  });

  it('import counts the keys that it leaves out, and fails unless --expired-leases allows that', async () => {
    const store = new KeyStore();
    const stdin = whole.replace('"ttl":30', '"lease":"5"');
    const run = (...flags: string[]) => runCli(['import', ...flags], store.client, { stdin });
    expect(await run('--dry-run')).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^\+ 2 ~ 0 = 0, 1 left out$/m),
    });
    expect(await run('--expired-leases=skip', '-w=json')).toMatchObject({
      code: 0,
      out: '{"added":2,"replaced":0,"equal":0,"skipped":0,"left_out":1}\n',
    });
    expect(await run('--expired-leases=permanent', '--resume')).toMatchObject({ code: 0, out: '+ 1 ~ 0 = 2\n' });
  });

  it('import names a file that does not exist', async () => {
    const run = await runCli(['import', join(directory, 'missing')], undefined);
    expect(run).toMatchObject({ code: 1, err: expect.stringContaining('missing') });
  });
});
