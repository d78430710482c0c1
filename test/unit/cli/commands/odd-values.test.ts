/** One odd value, record or line must not hide the others. */
import { load } from 'js-yaml';
import { packTar } from 'modern-tar';
import { describe, expect, it } from 'vitest';
import { yamlText } from '../../../../src/cli/printers/decoded/yaml-text.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { goodStart } from '../../host/etcd-log/read.ts';
import { databaseOf, someHistory, useScratch } from '../../../support/offline/scratch.ts';

const scratch = useScratch();
const nested = (depth: number, inner: string): string => `${'['.repeat(depth)}${inner}${']'.repeat(depth)}`;
const configMap = (name: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'n' } });

describe('values', () => {
  it.each([
    ['1e999', 'a number is too large for a 64-bit float'],
    ['9'.repeat(10_001), 'a number has more than 10000 characters'],
    [nested(501, ''), 'the value is nested deeper than 500 levels'],
  ])('JSON beyond a limit is printed as text, with the limit (%#)', async (odd, reason) => {
    const value = `{"x":${odd}}`;
    const { client } = new KeyStore({ a: value, b: '{"x":2}' });
    const get = async (...flags: string[]) => (await runCli(['get', 'a', 'c', '--decode', ...flags], client)).out;
    expect(JSON.parse(await get('-w=json')).kvs).toMatchObject([
      { value_type: 'text', value, reason },
      { value: { x: 2 } },
    ]);
    expect(await get()).toBe(`a\n${value}\n# not decoded: ${reason}\nb\nx: 2\n`);
  });

  it('YAML continues as JSON after 50 levels, and still has the same value', () => {
    const value = JSON.parse(nested(60, '{"a":"b\\n\\u0085"},2'));
    expect(yamlText(value)).toBe(`${'- '.repeat(50)}${nested(10, '{"a":"b\\n\\u0085"},2')}\n`);
    expect(load(yamlText(value))).toEqual(value);
  });

  it('ls --tree shows the rest of a key in level 100', async () => {
    const { out } = await runCli(['ls', '--tree'], new KeyStore({ [`${'a/'.repeat(102)}b`]: '' }).client);
    expect(out.trimEnd().split('\n').slice(99)).toEqual([`${'    '.repeat(98)}└── a/a/a/b`]);
  });
});

describe('manifests', () => {
  it('a damaged object ends --manifest, and the hint lists the keys, each of which can be read', async () => {
    const [good, bad] = ['/registry/configmaps/n/a', '/registry/configmaps/n/b'];
    const { client } = new KeyStore({ [good]: configMap('a'), [bad]: 'k8s\0\n\x7f' });
    const failed = await runCli(['get', '--namespace=n', '--manifest', '--kubernetes-version=1.16'], client);
    expect(failed).toMatchObject({ code: 1, out: '', err: expect.stringContaining(`${bad}: the object is damaged`) });
    const [list = ''] = printedCommands(failed.err);
    expect((await runCli(printedArguments(list), client)).out).toBe(`${good}\n\n${bad}\n\n`);
    expect((await runCli(['get', good, '--manifest'], client)).out).toContain('name: a');
  });

  it('--field-managers escapes a name on a terminal, and keeps its bytes in a pipe', async () => {
    const { client } = new KeyStore({ '/registry/configmaps/n/a': configMap('a\x1b[9m') });
    const argv = ['get', '/registry/configmaps/n/a', '--field-managers'];
    expect((await runCli(argv, client, { tty: true, columns: 80 })).out).toContain(String.raw`/a\x1b[9m'`);
    expect((await runCli(argv, client)).out).toContain("/a\x1b[9m'");
  });
});

it('-w yaml escapes a direction mark only on a terminal', async () => {
  // The fake store takes one character for each byte.
  const { client } = new KeyStore({ [Buffer.from('a\u202e').toString('latin1')]: '' });
  expect((await runCli(['ls', '-w=yaml'], client, { tty: true, columns: 80 })).out).toContain(String.raw`a\u202e`);
  expect((await runCli(['ls', '-w=yaml'], client)).out).toContain('a\u202e');
});

it.each(['get FILE b', 'ls FILE', 'du FILE', 'history FILE b', 'status FILE', 'diff FILE FILE'])(
  'snapshot %s names salvage for a record that cannot be decoded',
  async (line) => {
    const bytes = Buffer.from(databaseOf(someHistory()));
    bytes[bytes.indexOf('\n\x03a/2')] = 0x0f;
    const file = scratch.put('record.db', bytes);
    const argv = line.split(' ').map((word) => (word === 'FILE' ? file : word));
    expect(await runOffline('etcdutl', ['snapshot', ...argv])).toMatchObject({
      code: 1,
      err: expect.stringMatching(/cannot unmarshal value.*\n.*hint: .*salvage/),
    });
  },
);

it('doctor names a line with an impossible time, and still reads that line', async () => {
  const line = '{"level":"fatal","ts":1e300,"caller":"etcdmain/etcd.go:1","msg":"the last words"}\n';
  const file = scratch.put('etcd.log', Buffer.from(goodStart() + line));
  const { out, err } = await runOffline('etcdctl', ['doctor', '--log', file]);
  expect(err).toContain('Warning: doctor ignores impossible times, as in line 3\n');
  expect(out + err).toContain('the last words');
});

it('the refusal of a tar archive names the limit of a header, and does not call the archive damaged', async () => {
  const body = Buffer.from(Array.from({ length: 513 }, (_, at) => `10 k${String(at).padStart(3, '0')}=v\n`).join(''));
  const archive = await packTar([{ header: { name: 'g', type: 'pax-global-header', size: body.length }, body }]);
  const { err } = await runOffline('etcdutl', ['snapshot', 'status', scratch.put('g.tar', archive)]);
  expect(err).toMatch(/^Error: a global header of the tar archive has more than 512 entries\n.*with tar\n$/);
});
