import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TextError } from '../../../../src/base/index.ts';
import { messageFromJson } from '../../../../src/protocol/wire/from-json.ts';
import { messageToJson } from '../../../../src/protocol/wire/json.ts';
import { RangeRequest, TxnRequest } from '../../../../src/protocol/wire/gen/rpc/kv.ts';

const read = (type: string, text: string): Record<string, unknown> =>
  messageFromJson(`etcdserverpb.${type}`, Buffer.from(text).toString('latin1'));

describe('a message as JSON', () => {
  it('a message that is written as JSON is read back unchanged', async () => {
    const int64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
    const request = fc.record({
      key: fc.uint8Array(),
      range_end: fc.uint8Array(),
      limit: int64,
      revision: int64,
      sort_order: fc.constantFrom(0, 1, 2),
      sort_target: fc.constantFrom(0, 1, 2, 3, 4),
      serializable: fc.boolean(),
      keys_only: fc.boolean(),
    });
    await fc.assert(
      fc.property(request, (fields) => {
        const message = RangeRequest.fromPartial(fields);
        const text = messageToJson('etcdserverpb.RangeRequest', message);
        const again = RangeRequest.fromPartial(read('RangeRequest', text));
        expect(RangeRequest.encode(again).finish()).toEqual(RangeRequest.encode(message).finish());
      }),
    );
  });

  it("a protobuf message is converted to the same JSON that etcd's gateway produces", () => {
    const header = { cluster_id: 14841639068965178418n, member_id: 1n, revision: 2n, raft_term: 2n };
    const kv = {
      key: Buffer.from('foo'),
      create_revision: 2n,
      mod_revision: 2n,
      version: 1n,
      value: Buffer.from('bar'),
      lease: 0n,
    };
    expect(messageToJson('etcdserverpb.RangeResponse', { header, kvs: [kv], more: false, count: 1n })).toBe(
      '{"header":{"cluster_id":"14841639068965178418","member_id":"1","revision":"2","raft_term":"2"},"kvs":[{"key":"Zm9v","create_revision":"2","mod_revision":"2","version":"1","value":"YmFy"}],"count":"1"}',
    );
    expect(
      messageToJson('etcdserverpb.AlarmResponse', { header: undefined, alarms: [{ memberID: 5n, alarm: 1 }] }),
    ).toBe('{"alarms":[{"memberID":"5","alarm":"NOSPACE"}]}');
    // A oneof field is written even if it is zero, because its presence shows which field is set.
    expect(messageToJson('etcdserverpb.Compare', { result: 0, target: 0, key: Buffer.from('a'), version: 0n })).toBe(
      '{"key":"YQ==","version":"0"}',
    );
  });

  it('a JSON request is accepted in every spelling that the gateway allows', () => {
    const expected = { key: new Uint8Array(Buffer.from('foo')), limit: 5n, sort_order: 2, keys_only: true };
    for (const text of [
      '{"key":"Zm9v","limit":"5","sort_order":"DESCEND","keys_only":true}',
      '{"key":"Zm9v","limit":5,"sortOrder":2,"keysOnly":true}',
      '{"keysOnly":true,"unknown":{"a":[1]},"key":"Zm9v","range_end":null,"limit":5,"sortOrder":"DESCEND"}',
    ]) {
      expect(read('RangeRequest', text)).toEqual(expected);
    }
    expect(read('RangeRequest', '{"key":"Zm9v","sort_order":"UP"}')).toEqual({ key: expected.key });
  });

  it('a JSON request can contain nested messages', () => {
    const text =
      '{"compare":[{"key":"Zm9v","target":"VERSION","version":0}],"success":[{"requestRange":{"key":"Zm9v"}}],"failure":[{"request_put":{"key":"YQ=="}}]}';
    expect(TxnRequest.fromPartial(read('TxnRequest', text))).toMatchObject({
      compare: [{ target: 0, version: 0n }],
      success: [{ request_range: { key: new Uint8Array(Buffer.from('foo')) } }],
      failure: [{ request_put: {} }],
    });
  });

  it.each([
    ['RangeRequest', '{"key":5}', '(line 1:8): invalid value for bytes field key: 5'],
    ['RangeRequest', '{"key":"*"}', '(line 1:8): invalid value for bytes field key: "*"'],
    ['RangeRequest', '{"key":["Zm9v"]}', '(line 1:8): invalid value for bytes field key: ['],
    [
      'RangeRequest',
      '{"limit":"9223372036854775808"}',
      '(line 1:10): invalid value for int64 field limit: "9223372036854775808"',
    ],
    ['RangeRequest', '{"limit":1.5}', '(line 1:10): invalid value for int64 field limit: 1.5'],
    ['RangeRequest', '{"serializable":"yes"}', '(line 1:17): invalid value for bool field serializable: "yes"'],
    ['RangeRequest', '{"sort_order":true}', '(line 1:15): invalid value for enum field sortOrder: true'],
    ['RangeRequest', '{"limit":"x","key":"*"}', '(line 1:10): invalid value for int64 field limit: "x"'],
    ['RangeRequest', '{"key":"YQ==","key":"Yg=="}', '(line 1:15): duplicate field "key"'],
    ['RangeRequest', '{"key":null,"key":"Yg=="}', '(line 1:13): duplicate field "key"'],
    ['RangeRequest', '{"range_end":"YQ==","rangeEnd":"Yg=="}', '(line 1:21): duplicate field "rangeEnd"'],
    ['RangeRequest', '{"ü":1,\n "limit":"ü"}', '(line 2:10): invalid value for int64 field limit: "ü"'],
    ['TxnRequest', '{"compare":{}}', 'syntax error (line 1:12): unexpected token {'],
    ['TxnRequest', '{"success":[5]}', 'syntax error (line 1:13): unexpected token 5'],
    [
      'TxnRequest',
      '{"success":[{"request_range":{"key":"YQ=="},"request_put":{"key":"YQ=="}}]}',
      '(line 1:45): error parsing "request_put", oneof etcdserverpb.RequestOp.request is already set',
    ],
    [
      'Compare',
      '{"version":"1","value":"YQ=="}',
      '(line 1:16): error parsing "value", oneof etcdserverpb.Compare.target_union is already set',
    ],
    ['RangeRequest', '[]', 'syntax error (line 1:1): unexpected token ['],
    ['RangeRequest', 'null', 'syntax error (line 1:1): unexpected token null'],
  ])("invalid JSON for a %s is rejected with the gateway's message: %s", (type, text, message) => {
    expect(() => read(type, text)).toThrow(new TextError(`proto: ${message}`));
  });

  /** The base64 forms that etcd 3.7.1 accepts for a key. */
  it.each([
    ['YQ==', 'a'],
    ['YQ', 'a'],
    ['YR==', 'a'],
    ['_-==', '\xff'],
    ['YQ==\n\n\n\n', 'a'],
    ['', ''],
    ['YQ=', undefined],
    ['Y', undefined],
    ['==', undefined],
    ['YQ===', undefined],
    ['+_==', undefined],
    ['Y Q==', undefined],
    ['YQ==\n', undefined],
  ])('the base64 text %j in a JSON request is handled as etcd handles it', (base64, key) => {
    const readKey = (): unknown => read('RangeRequest', JSON.stringify({ key: base64 }))['key'];
    if (key === undefined) expect(readKey).toThrow('invalid value for bytes field key');
    else expect(readKey()).toEqual(new Uint8Array(Buffer.from(key, 'latin1')));
  });

  it.each([
    ['1e2', 100n],
    ['1.0', 1n],
    ['1.50e1', 15n],
    ['0.05e2', 5n],
    ['10e-1', 1n],
    ['-0', 0n],
    ['9223372036854775807', 2n ** 63n - 1n],
    ['9.223372036854775807e18', 2n ** 63n - 1n],
    ['9223372036854775808', undefined],
    ['1.55e1', undefined],
    ['15e-1', undefined],
    ['1e99999999999', undefined],
  ])('a JSON integer field accepts the number %s only if it is a whole number in range', (number, limit) => {
    for (const text of [`{"limit":${number}}`, `{"limit":"${number}"}`]) {
      if (limit === undefined) expect(() => read('RangeRequest', text)).toThrow('invalid value for int64 field limit');
      else expect(read('RangeRequest', text)).toEqual({ limit });
    }
  });

  it.each(['+1', '007', ' 1', '1 ', '', '0x1', '1e', 'x'])('a JSON integer field rejects the text %j', (text) => {
    expect(() => read('RangeRequest', JSON.stringify({ limit: text }))).toThrow('invalid value for int64 field limit');
  });
});
