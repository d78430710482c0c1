import type { FieldReader, Packing } from '../../base/files/spooled-list.ts';
import { type Event, Event_EventType, type KeyValue } from '../../protocol/wire/index.ts';

const pairOf = (fields: FieldReader, key: Uint8Array, value: Uint8Array | undefined): KeyValue | undefined =>
  // JSON prints the fields in this order.
  value && {
    key,
    create_revision: fields.number(),
    mod_revision: fields.number(),
    version: fields.number(),
    value,
    lease: fields.number(),
  };

export const eventPacking: Packing<Event> = {
  pack({ type, kv, prev_kv: previous }) {
    const numbers = [type === Event_EventType.DELETE ? 1n : 0n];
    if (kv) numbers.push(kv.create_revision, kv.mod_revision, kv.version, kv.lease);
    if (previous) numbers.push(previous.create_revision, previous.mod_revision, previous.version, previous.lease);
    return { bytes: [kv?.key, kv?.value, previous?.value], numbers };
  },
  unpack(fields) {
    const key = fields.bytes();
    const value = fields.optionalBytes();
    const previousValue = fields.optionalBytes();
    const type = fields.number() === 1n ? Event_EventType.DELETE : Event_EventType.PUT;
    return { type, kv: pairOf(fields, key, value), prev_kv: pairOf(fields, key, previousValue) };
  },
};
