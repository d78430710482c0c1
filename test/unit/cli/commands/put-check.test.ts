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
    ['refuses', 'a truncated object', text.slice(0, -1)],
    ['refuses', 'a JSON list', '{"apiVersion":"v1","kind":"List","items":[]}'],
    ['refuses', 'an object without its zero bytes', text.replaceAll('\0', '')],
    ['refuses', 'a value of KMS v2 with an added line break', 'k8s:enc:kms:v2:p:\n\x01a\n'],
    ['refuses', 'an encrypted value with an added line break', `k8s:enc:aescbc:v1:k:${'a'.repeat(32)}\n`],
    ['accepts', 'an encrypted value whose last byte is a line break', `k8s:enc:aescbc:v1:k:${'a'.repeat(31)}\n`],
    ['accepts', 'a value of KMS v2 whose last byte is a line break', 'k8s:enc:kms:v2:p:\n\x01\n'],
    ['accepts', 'a JSON object with a final line break', '{"apiVersion":"v1","kind":"ConfigMap"}\n'],
    ['accepts', 'plain text', '/any/text\n'],
    [
      'accepts',
      "an encrypted value whose key's name has colons",
      `k8s:enc:aescbc:v1:aescbckey-2026-01-02T03:04:05+02:00:${'\0'.repeat(32)}`,
    ],
    [
      'refuses',
      "an encrypted value whose key's name has colons, with an added line break",
      `k8s:enc:aescbc:v1:aescbckey-2026-01-02T03:04:05+02:00:${'\0'.repeat(32)}\n`,
    ],
    [
      'accepts',
      "an encrypted value whose key's name has spaces and an umlaut",
      `k8s:enc:aescbc:v1:a: a long name with spaces and \xc3\xa4:${'\0'.repeat(32)}`,
    ],
    ['refuses', 'an encrypted value whose length fits no name of a key', `k8s:enc:aescbc:v1:k:\0:${'\0'.repeat(32)}`],
    [
      'accepts',
      'deeply nested JSON',
      `{"apiVersion":"a.test/v1","kind":"A","spec":${'['.repeat(2000)}${']'.repeat(2000)}}\n`,
    ],
    ['accepts', 'JSON that is not valid UTF-8', '{"apiVersion":"a.test/v1","kind":"A","spec":"\xff"}\n'],
    ['refuses', 'truncated JSON', '{"apiVersion":"a.test/v1","kind":"A","spec":'],
    ['accepts', 'deeply nested CBOR', `\xd9\xd9\xf7${'\x81'.repeat(2000)}\0`],
    ['accepts', 'an Event of the year 10000', lateEvent],
    ['refuses', 'an Event of the year 10000 with an added line break', `${lateEvent}\n`],
    ['refuses', 'an Event with a wrong length of a field', lateEvent.replace('\x32\x07', '\x32\x08')],
  ])('under a Kubernetes key, put %s %s', async (verdict, _, input) => {
    const code = verdict === 'refuses' ? 3 : 0;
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
