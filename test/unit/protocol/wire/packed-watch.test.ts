import { expect, it } from 'vitest';
import { WatchResponse } from '../../../../src/protocol/wire/gen/rpc/watch.ts';
import { packedWatch } from '../../../../src/protocol/wire/packed-watch.ts';

const kv = (name: string) => ({ key: Buffer.from(name), value: Buffer.from(name.repeat(200)), mod_revision: 7n });
const events = [{ kv: kv('a') }, { type: 1 as const, kv: kv('b'), prev_kv: kv('c') }, {}];
const message = Uint8Array.from(
  WatchResponse.encode(
    WatchResponse.fromPartial({ header: { revision: 9n }, watch_id: 3n, fragment: true, events }),
  ).finish(),
);

it('a lazily decoded watch response equals a fully decoded response, in whatever order its events are read', () => {
  const packed = packedWatch.decode(message);
  const read = packed.events.toReversed().map(({ type, kv: pair, prev_kv }) => ({ type, kv: pair, prev_kv }));
  expect({ ...packed, events: read.toReversed() }).toEqual(WatchResponse.decode(message));
});

it('a watch response that is truncated within an event is rejected', () => {
  expect(() => packedWatch.decode(message.subarray(0, -10))).toThrow('ends within a field');
});

it('a lazily decoded event may have fields and a type that we do not know', () => {
  const pair = [0x12, 3, 0x0a, 1, 0x61];
  for (const event of [
    [0x20, 5, ...pair],
    [0x08, 2, ...pair],
  ]) {
    const bytes = Uint8Array.of(0x5a, event.length, ...event);
    const { type, kv: read, prev_kv } = packedWatch.decode(bytes).events[0]!;
    expect({ type, kv: read, prev_kv }).toEqual(WatchResponse.decode(bytes).events[0]);
  }
});

it('a lazily decoded pair cannot reach into the next event', () => {
  const bytes = Uint8Array.of(0x5a, 2, 0x12, 2, 0x5a, 0);
  expect(() => packedWatch.decode(bytes).events[0]!.kv).toThrow(RangeError);
});
