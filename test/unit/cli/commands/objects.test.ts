import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { valueLines } from '../../../../src/cli/printers/decoded/changes.ts';
import { decoderFor } from '../../../../src/ecosystem/kubernetes/index.ts';
import { utf8 } from '../../../support/bytes.ts';
import { runCli } from '../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { type FakeClient, fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { answering, kv, objectOf, scale } from './stored-objects.ts';

const folder = temporaryFolder('objects-');

describe('get --decode', () => {
  const widget = kv('/registry/example.com/scales/x', scale);

  it('get --decode prints each value according to its type', async () => {
    const damaged = objectOf('Secret').subarray(0, -1);
    const values = answering(widget, kv('a', utf8('text')), kv('b', Uint8Array.of(255)), kv('c', damaged));
    const { code, out } = await runCli(['get', '', '--prefix', '--decode'], values);
    expect(code).toBe(0);
    expect(out).toBe(`/registry/example.com/scales/x
apiVersion: example.com/v1
kind: Scale
metadata:
  name: x
  uid: "1"
status: {}
a
text
b
/w==
c
# damaged: unexpected end
${damaged.toString('base64')}
`);
  });

  it('get --decode has the same structure in JSON and YAML', async () => {
    const values = [widget, kv('a', utf8('text'))] as const;
    const json = await runCli(['get', '', '--prefix', '--decode', '-w', 'json'], answering(...values));
    const common = { create_revision: 0, mod_revision: 7, version: 0, lease: '0' };
    const expected = {
      header: { cluster_id: 'ff', revision: 9 },
      kvs: [
        {
          key: '/registry/example.com/scales/x',
          ...common,
          value_type: 'kubernetes',
          value: JSON.parse(Buffer.from(scale).toString()),
        },
        { key: 'a', ...common, value_type: 'text', value: 'text' },
      ],
      count: 2,
      more: false,
    };
    expect(JSON.parse(json.out)).toEqual(expected);
    const { load } = await import('js-yaml');
    const yaml = await runCli(['get', '', '--prefix', '--decode', '-w', 'yaml'], answering(...values));
    expect(load(yaml.out)).toEqual(expected);
  });

  it.each([[[]], [['--hex']]])(
    'get -w yaml %j prints IDs and ordinary values unchanged when the range also has a Kubernetes object',
    async (flags) => {
      const { load } = await import('js-yaml');
      const ordinary = { ...kv('a', utf8('{"a":1}')), lease: 26n };
      const read = async (...kvs: ReturnType<typeof kv>[]): Promise<object> =>
        Object(load((await runCli(['get', 'a', '-w', 'yaml', ...flags], answering(...kvs))).out));
      const [id, lease] = flags.length === 0 ? ['255', '26'] : ['ff', '1a'];
      const entry = { lease, value: '{"a":1}' };
      expect(await read(ordinary)).toMatchObject({ header: { cluster_id: id }, kvs: [entry] });
      expect(await read(ordinary, widget)).toMatchObject({
        header: { cluster_id: id },
        kvs: [entry, { value: { kind: 'Scale' } }],
      });
    },
  );

  it('get -w yaml decodes nothing if no value is a Kubernetes object, or with --decode=false', async () => {
    const plain = await runCli(['get', 'a', '-w', 'yaml'], answering(kv('a', utf8('{"a":1}'))));
    expect(plain.out).toContain("cluster_id: '255'");
    expect(plain.out).toContain(`value: '{"a":1}'`);
    const undecoded = await runCli(['get', 'a', '-w', 'yaml', '--decode=false'], answering(widget));
    expect(undecoded.out).toContain("cluster_id: '255'");
  });

  /** Values that k8s.io/apiserver encrypted for one etcd key. The encryption keys have the bytes 1, 2, 3, … */
  const encrypted: readonly { readonly name: string; readonly stored: string }[] = JSON.parse(
    readFileSync(new URL('../../ecosystem/kubernetes/testdata/encrypted.json', import.meta.url), 'utf8'),
  );
  const secretOf = (length: number): string => Buffer.from(Array.from({ length }, (_, n) => n + 1)).toString('base64');
  const keys = `[{name: key1, secret: ${secretOf(32)}}, {name: short, secret: ${secretOf(16)}}]`;
  const providers = `[{aescbc: {keys: ${keys}}}, {aesgcm: {keys: ${keys}}}, {secretbox: {keys: [{name: key1, secret: ${secretOf(32)}}]}}]`;
  const config = join(folder, 'saved-on-windows.yaml');
  const lines = `\ufeffkind: EncryptionConfiguration\r\nresources: [{providers: ${providers}}]\r\n`;
  writeFileSync(config, Buffer.from(lines, 'utf16le'));

  it.each(encrypted)(
    'get --decode names the provider of an encrypted value, and decrypts it with the right key: $name',
    async ({ name, stored }) => {
      const secret = kv('/registry/secrets/default/db', Buffer.from(stored, 'base64'));
      const [provider = ''] = name.split('/');
      const closed = await runCli(['get', 'x', '--decode'], answering(secret));
      expect(closed.out).toContain(`encrypted:\n  provider: ${provider}\n  version: v1\n  key: `);
      const open = await runCli(['get', 'x', '--encryption-config', config], answering(secret));
      expect(open.out).toMatch(/^\/registry\/secrets\/default\/db\napiVersion: v1\nkind: Secret\n/);
    },
  );

  it('a diff shows that an encrypted value changed even if it cannot be decrypted', async () => {
    const linesOf = async (data: string): Promise<string[]> => {
      const stored = kv('/registry/secrets/default/db', utf8(`k8s:enc:aescbc:v1:key1:${data}`));
      const secret = { ...stored, create_revision: 1n, version: 1n, lease: 0n };
      return valueLines(secret, await decoderFor([secret], undefined));
    };
    expect(await linesOf('a')).toEqual(await linesOf('a'));
    expect(await linesOf('a')).not.toEqual(await linesOf('b'));
    expect((await linesOf('a')).at(-1)).toMatch(/^# encrypted data, SHA-256 \w{8}: --encryption-config=FILE reads it$/);
  });

  it.each(encrypted)('put refuses an encrypted value to which a line break was added: $name', async (value) => {
    const key = '/registry/secrets/default/db';
    const bytes = Buffer.from(value.stored, 'base64');
    const stdin = Buffer.concat([bytes, utf8('\n')]);
    const put = ['put', key, '--encryption-config', config];
    expect((await runCli(put, fakeClient({ kv: { put: {} } }), { stdin: bytes })).code).toBe(0);
    expect((await runCli(put, undefined, { stdin })).err).toContain('a line break was added');
    expect((await runCli(['put', key], answering(kv(key, bytes)), { stdin })).code).toBe(3);
  });

  it.each([
    [['--namespace='], 128, '--namespace must be the name of one Kubernetes namespace'],
    [['--kind='], 128, '--kind must not be empty'],
    [['--kind=po', '--manifest', '--limit=1'], 128, '--limit would make the manifests incomplete'],
    [['--decode', '--raw'], 128, 'only one of --decode, --manifest and --raw can be given'],
    [
      ['--manifest', '-w', 'table'],
      4,
      'table not supported as output format\n  --manifest does not work with --write-out=table\n  hint: the formats of this output are json, simple, yaml',
    ],
    [['--field-managers', '-w', 'json'], 128, '--field-managers is only for `--write-out=simple`'],
    [['--raw', '-w', 'json'], 128, '--raw is only for `--write-out=simple`'],
    [['--encryption-config=/nowhere'], 1, '--encryption-config=/nowhere: open /nowhere: no such file or directory'],
  ])('get refuses the decoding flags %j before it connects', async (flags, code, message) => {
    expect(await runCli(['get', 'x', ...flags], undefined)).toMatchObject({
      code,
      out: '',
      err: `Error: ${message}\n`,
    });
  });
});

describe('get --kind', () => {
  const stored = (): FakeClient => answering(...['a', 'b'].map((name) => kv(`/registry/pods/shop/${name}`, utf8(''))));

  it("get --kind treats an argument without a slash as the object's name", async () => {
    const run = await runCli(['get', '--kind=pod', 'b', '--keys-only'], stored());
    expect(run).toMatchObject({ code: 0, out: '/registry/pods/shop/b\n\n', err: '' });
  });

  it('get --kind says that it searched only the given range if it finds nothing', async () => {
    const { err } = await runCli(['get', '--kind=pod', '/x', '--prefix'], answering());
    expect(err).toBe('Warning: found no objects of the kind pod in this range of keys\n');
  });
});

describe('get --raw', () => {
  it('get --raw prints the bytes of one value and nothing else', async () => {
    const { io } = await runCli(['get', 'x', '--raw'], answering(kv('x', objectOf('Secret'))));
    expect(io.outBytes()).toEqual(objectOf('Secret'));
  });

  it.each([[[]], [[kv('a', scale), kv('b', scale)]]])(
    'get --raw fails unless the range has exactly one key (case %#)',
    async (kvs) => {
      expect(await runCli(['get', 'x', '--raw'], answering(...kvs))).toMatchObject({ code: 1, out: '' });
    },
  );

  it('get --raw refuses to print to a terminal, which would change the bytes', async () => {
    const { code, err } = await runCli(['get', 'x', '--raw'], undefined, { tty: true });
    expect(code).toBe(1);
    expect(err).toContain('--raw cannot print to a terminal, which would change the bytes of the value');
  });
});

describe('get --manifest', () => {
  it('get --manifest leaves out the fields that the API server sets', async () => {
    const { out } = await runCli(['get', 'x', '--manifest'], answering(kv('x', scale), kv('y', scale)));
    const document = 'apiVersion: example.com/v1\nkind: Scale\nmetadata:\n  name: x\n';
    expect(out).toBe(`${document}---\n${document}`);
    const list = await runCli(['get', 'x', '--manifest', '-w', 'json'], answering(kv('x', scale)));
    expect(JSON.parse(list.out)).toEqual({
      apiVersion: 'v1',
      kind: 'List',
      items: [{ apiVersion: 'example.com/v1', kind: 'Scale', metadata: { name: 'x' } }],
    });
  });

  it('for an object that was created by kubectl apply, get --manifest suggests two restore commands that read the same revision', async () => {
    const metadata = { name: 'x', annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{"a":1}' } };
    const applied = kv('x', utf8(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata })));
    const { out, err } = await runCli(['get', 'x y', '--prefix', '--manifest', '--endpoints=a:1'], answering(applied));
    expect(out).not.toContain('last-applied');
    const steps = printedCommands(err);
    expect(steps).toEqual([
      "etcdctl get 'x y' --prefix --rev=9 --manifest --only-endpoints=a:1 | kubectl create --field-manager=etcdctl-restore -f -",
      "etcdctl get 'x y' --prefix --rev=9 --field-managers --only-endpoints=a:1 | sh",
    ]);
    const script = await runCli(printedArguments(steps[1]?.replace('| sh', '') ?? ''), answering(applied));
    expect(script).toMatchObject({ code: 0, err: '', out: expect.stringContaining('\nrestore Secret.v1./x ') });
  });

  it.each(['–password=hunter2'])(
    'the restore commands that get --manifest suggests for a range up to %s have no password',
    async (words) => {
      const metadata = { name: 'x', annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{"a":1}' } };
      const applied = kv('x', utf8(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata })));
      const { err } = await runCli(['get', '--manifest', '--', 'x', words], answering(applied));
      expect(printedCommands(err)).toContain("etcdctl get x --rev=9 --field-managers -- '–password' | sh");
      expect(err).not.toContain('hunter2');
    },
  );

  it('get --manifest warns about a custom resource whose status may be dropped', async () => {
    const value = utf8('{"apiVersion":"a.test/v1","kind":"A","status":{"id":1}}');
    const { err } = await runCli(['get', 'x', '--manifest'], answering(kv('/registry/a.test/as/shop/x', value)));
    expect(err).toMatch(/^Warning: \/registry\/a.test\/as\/shop\/x: .*status/);
  });

  it('get --manifest warns that it removes an owner reference', async () => {
    const { err } = await runCli(['get', 'x', '--manifest'], answering(kv('x', objectOf('Binding'))));
    expect(err).toContain('Warning: x: the reference to its owner ä23/ä24 is removed\n');
  });

  it.each([
    ['no key', [], 'no such key'],
    ['a value that is no object', [kv('x', scale), kv('a', utf8('1'))], 'a: the value is not a Kubernetes object'],
    ['a damaged one', [kv('x', objectOf('Pod').subarray(0, 40))], 'x: the object is damaged: unexpected end'],
  ])('get --manifest prints nothing and fails if there is %s', async (_, kvs, message) => {
    const run = await runCli(['get', 'x', '--manifest'], answering(...kvs));
    expect(run).toMatchObject({ code: 1, out: '' });
    expect(run.err.replace(/ {2}hint: (to get the other objects|if an object was deleted).*\n/, '')).toBe(
      `Error: ${message}\n`,
    );
  });
});

describe('objects from a newer Kubernetes version', () => {
  /** A ConfigMap with the unknown field number 9, and an object of an unknown kind. */
  const newField = utf8('k8s\0\n\x0f\n\x02v1\x12\x09ConfigMap\x12\x05J\x03new');
  const newKind = utf8('k8s\0\n\x0c\n\x02v1\x12\x06Gadget\x12\x05\n\x03\n\x01x');

  it('get --decode reports unknown fields and kinds, in both YAML and JSON output', async () => {
    const { out } = await runCli(['get', 'x', '--decode'], answering(kv('x', newField), kv('y', newKind)));
    expect(out).toMatch(
      /^x\napiVersion: v1\nkind: ConfigMap\n# the fields 9 are left out: this etcdctl knows Kubernetes 1/,
    );
    expect(out).toMatch(/\ny\napiVersion: v1\nkind: Gadget\nmetadata:\n {2}name: x\n# only the metadata is shown: /);
    const json = await runCli(['get', 'x', '--decode', '-w', 'json'], answering(kv('x', newField), kv('y', newKind)));
    expect(JSON.parse(json.out).kvs).toMatchObject([{ unknown_fields: ['9'] }, { undecoded: 'CgMKAXg=' }]);
  });

  it('get --manifest prints and fails if a field is unknown, and refuses an unknown kind', async () => {
    const field = await runCli(['get', 'x', '--manifest'], answering(kv('x', newField)));
    expect(field).toMatchObject({ code: 1, out: 'apiVersion: v1\nkind: ConfigMap\n' });
    expect(field.err).toContain('incomplete\n  x: the fields 9 are left out');
    const kind = await runCli(['get', 'x', '--manifest'], answering(kv('x', newKind)));
    expect(kind).toMatchObject({ code: 1, out: '' });
  });
});

describe('watch --decode', () => {
  const before = utf8('{"apiVersion":"v1","kind":"A","metadata":{"managedFields":[1]},"spec":{"size":3}}');
  const after = utf8('{"apiVersion":"v1","kind":"A","metadata":{"managedFields":[2]},"spec":{"size":5}}');
  const change = { type: 0 as const, kv: { ...kv('x', after), version: 2n }, prev_kv: kv('x', before) };
  const removal = { type: 1 as const, kv: kv('x', utf8('')), prev_kv: kv('x', after) };
  const watching = (): FakeClient => fakeClient({ watch: { watch: stream([{ events: [change, removal] }]) } });

  it('watch --decode prints decoded values to a pipe', async () => {
    const { out } = await runCli(['watch', 'x', '--decode'], watching());
    expect(out).toMatch(/^PUT\nx\napiVersion: v1\n(.*\n)*x\napiVersion: v1\n(.*\n)*DELETE\n/);
  });

  it('watch --decode prints the changed lines on a terminal', async () => {
    const client = watching();
    const { out } = await runCli(['watch', 'x', '--decode'], client, { tty: true });
    expect(out.replace(/^\d\d:\d\d:\d\d/gm, 'TIME')).toBe(
      'TIME ~ x r7\n  spec:\n-   size: 3\n+   size: 5\nTIME - x r7\n',
    );
    expect(client.requests('watch.watch')).toMatchObject([{ prevKv: true }]);
  });

  it('watch --decode on a terminal names the field manager, and says if only managedFields changed', async () => {
    const [first, second] = ['01', '02'].map((time) =>
      kv(
        'x',
        utf8(`{"apiVersion":"v1","kind":"A","metadata":{"managedFields":[{"manager":"a\\nb","time":"${time}"}]}}`),
      ),
    );
    const events = [{ type: 0 as const, kv: { ...second!, version: 2n }, prev_kv: first }];
    const client = fakeClient({ watch: { watch: stream([{ events }]) } });
    const { out } = await runCli(['watch', 'x', '--decode'], client, { tty: true });
    expect(out.slice('00:00:00 '.length)).toBe(
      '~ x r7 by "a\\nb"\n# only managedFields changed, in the entry of "a\\nb"\n',
    );
  });
});
