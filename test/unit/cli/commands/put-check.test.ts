import { describe, expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { answering, kv, objectOf, scale, stored } from './stored-objects.ts';

describe('put of an object from stdin', () => {
  const value = objectOf('ConfigMap');
  const text = value.toString('latin1');

  it.each([
    ['a line break behind it', `${text}\n`],
    ['the ends of lines of a terminal', text.replaceAll('\n', '\r\n')],
    ['both', `${text}\n`.replaceAll('\n', '\r\n')],
  ])('put refuses a Kubernetes object with %s', async (_, damaged) => {
    const { code, err } = await runCli(['put', 'x'], undefined, { stdin: Buffer.from(damaged, 'latin1') });
    expect(code).toBe(3);
    expect(err).toContain('this object would be unreadable for Kubernetes: a line break was added on the way');
  });

  const key = '/registry/configmaps/default/x';
  /** An Event of the year 10000. */
  const lateEvent = 'k8s\0\n\x0b\n\x02v1\x12\x05Event\x12\x09\x32\x07\x08\x80\x83\xd1\xff\xaf\x07\x1a\0"\0';
  const outputs = [
    '-wsimple',
    '-wjson',
    '-wyaml',
    '-wfields',
    '-wtable',
    '-wprotobuf',
    '--hex',
    '--decode',
    '--manifest',
  ];

  it.each(outputs)('put refuses the output of get %s as a Kubernetes object', async (flag) => {
    for (const object of [value, scale]) {
      const { io } = await runCli(['get', key, flag], answering(kv(key, object)));
      expect(await runCli(['put', key], undefined, { stdin: io.outBytes() })).toMatchObject({ code: 3 });
    }
  });

  it.each([
    [3, text.slice(0, -1)],
    [3, '{"apiVersion":"v1","kind":"List","items":[]}'],
    [3, text.replaceAll('\0', '')],
    [3, 'k8s:enc:kms:v2:p:\n\x01a\n'],
    [3, `k8s:enc:aescbc:v1:k:${'a'.repeat(32)}\n`],
    [0, `k8s:enc:aescbc:v1:k:${'a'.repeat(31)}\n`],
    [0, 'k8s:enc:kms:v2:p:\n\x01\n'],
    [0, '{"apiVersion":"v1","kind":"ConfigMap"}\n'],
    [0, '/any/text\n'],
    [0, `k8s:enc:aescbc:v1:aescbckey-2026-01-02T03:04:05+02:00:${'\0'.repeat(32)}`],
    [3, `k8s:enc:aescbc:v1:aescbckey-2026-01-02T03:04:05+02:00:${'\0'.repeat(32)}\n`],
    [0, `k8s:enc:aescbc:v1:a: a long name with spaces and \xc3\xa4:${'\0'.repeat(32)}`],
    [3, `k8s:enc:aescbc:v1:k:\0:${'\0'.repeat(32)}`],
    [0, `{"apiVersion":"a.test/v1","kind":"A","spec":${'['.repeat(2000)}${']'.repeat(2000)}}\n`],
    [0, '{"apiVersion":"a.test/v1","kind":"A","spec":"\xff"}\n'],
    [3, '{"apiVersion":"a.test/v1","kind":"A","spec":'],
    [0, `\xd9\xd9\xf7${'\x81'.repeat(2000)}\0`],
    [0, lateEvent],
    [3, `${lateEvent}\n`],
    [3, lateEvent.replace('\x32\x07', '\x32\x08')],
  ])('put of a value under a Kubernetes key exits with %i (case %#)', async (code, input) => {
    const client = fakeClient({ kv: { put: {}, range: {} } });
    expect(await runCli(['put', key], client, { stdin: Buffer.from(input, 'latin1') })).toMatchObject({ code });
  });

  it('put does not refuse or change a Kubernetes object that has no sign of a copying mistake', async () => {
    for (const stdin of [...stored.values(), value.subarray(0, -1)]) {
      const client = fakeClient({ kv: { put: {} } });
      expect(await runCli(['put', 'x'], client, { stdin })).toMatchObject({ code: 0 });
      expect(client.requests('kv.put')).toMatchObject([{ value: new Uint8Array(stdin) }]);
    }
  });
});
