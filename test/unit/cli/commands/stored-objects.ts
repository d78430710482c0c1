import { readFileSync } from 'node:fs';
import { utf8 } from '../../../support/bytes.ts';
import { type FakeClient, fakeClient } from '../../../support/fakes/fake-client.ts';

/** Objects as the API server stores them, by kind. */
export const stored = new Map(
  readFileSync(new URL('../../ecosystem/kubernetes/testdata/objects.jsonl', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => {
      const { value, json }: { value: string; json: { kind: string } } = JSON.parse(line);
      return [json.kind, Buffer.from(value, 'base64')];
    }),
);
export const objectOf = (kind: string): Buffer => stored.get(kind) ?? Buffer.alloc(0);

export const scale = utf8(
  '{"apiVersion":"example.com/v1","kind":"Scale","metadata":{"name":"x","uid":"1"},"status":{}}',
);
export const kv = (key: string, value: Uint8Array): { key: Uint8Array; value: Uint8Array; mod_revision: bigint } => ({
  key: utf8(key),
  value,
  mod_revision: 7n,
});
export const answering = (...kvs: ReturnType<typeof kv>[]): FakeClient =>
  fakeClient({ kv: { range: { header: { cluster_id: 255n, revision: 9n }, kvs, count: BigInt(kvs.length) } } });
