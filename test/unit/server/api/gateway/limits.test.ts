import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { messageFromJson } from '../../../../../src/protocol/wire/from-json.ts';
import { jsonValues } from '../../../../../src/server/api/gateway/values.ts';

it('the lists of a request may have 250,000 items together', () => {
  const read = (last: string) =>
    messageFromJson('etcdserverpb.TxnRequest', `{"compare":[${'{},'.repeat(249_999)}{}],"success":[${last}]}`);
  expect(read('')['compare']).toHaveLength(250_000);
  expect(() => read('{}')).toThrow('the lists of the request have more than 250000 items');
});

it('a body may be nested 10,000 levels deep, as in Go', async () => {
  const read = (depth: number) =>
    jsonValues(Readable.from([Buffer.from('['.repeat(depth) + ']'.repeat(depth))])).next();
  expect((await read(10_000)).value).toHaveLength(20_000);
  await expect(read(10_001)).rejects.toThrow("invalid character '[' exceeded max depth");
});
