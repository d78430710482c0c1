/**
 * Watch responses whose events are decoded when they are read. A watch that replays the history gets up to 1,000
 * revisions in one response, and their decoded events would take many times the memory of the message.
 */
import { BinaryReader } from '@bufbuild/protobuf/wire';
import { Event, Event_EventType, type KeyValue } from './gen/rpc/mvcc.ts';
import { WatchResponse } from './gen/rpc/watch.ts';
import { KeyValueReader } from './key-value-reader.ts';
import { watch } from './services/watch.ts';

const EVENTS_TAG = 0x5a;
const TYPE_TAG = 0x08;
const KV_TAG = 0x12;
const PREV_KV_TAG = 0x1a;

/** Decodes the events of one message, several times faster than the generated decoder. */
class EventDecoder {
  readonly #message: Uint8Array;
  readonly #reader: BinaryReader;
  readonly #pair = new KeyValueReader();
  /** The last event is cached, because a reader accesses an event's fields one after the other. */
  #last: Event | undefined;
  #lastStart = 0;

  constructor(message: Uint8Array) {
    this.#message = message;
    this.#reader = new BinaryReader(message);
  }

  decode(start: number, end: number): Event {
    if (this.#last === undefined || this.#lastStart !== start) {
      this.#last = this.#decodeUsual(start, end) ?? Event.decode(this.#message.subarray(start, end));
      this.#lastStart = start;
    }
    return this.#last;
  }

  /** Returns undefined for an event with an unknown or a damaged field, which is left to the generated decoder. */
  #decodeUsual(start: number, end: number): Event | undefined {
    const reader = this.#reader;
    const event: Event = { type: Event_EventType.PUT, kv: undefined, prev_kv: undefined };
    for (reader.pos = start; reader.pos < end;) {
      const tag = this.#message[reader.pos++];
      if (tag === TYPE_TAG && reader.pos < end && this.#message[reader.pos++] === Event_EventType.DELETE) {
        event.type = Event_EventType.DELETE;
        continue;
      }
      if (tag !== KV_TAG && tag !== PREV_KV_TAG) return undefined;
      const length = reader.uint32();
      if (reader.pos + length > end) return undefined;
      const pair = this.#decodePair(reader.pos, (reader.pos += length));
      if (tag === KV_TAG) event.kv = pair;
      else event.prev_kv = pair;
    }
    return event;
  }

  #decodePair(start: number, end: number): KeyValue {
    const pair = this.#pair;
    pair.read(this.#message, start, end);
    return pair.keyValue();
  }
}

/** A lazily decoded event. Its fields are getters, so it cannot be spread or printed directly. */
class PackedEvent implements Event {
  readonly #decoder: EventDecoder;
  readonly #start: number;
  readonly #end: number;

  constructor(decoder: EventDecoder, start: number, end: number) {
    this.#decoder = decoder;
    this.#start = start;
    this.#end = end;
  }

  get type(): Event['type'] {
    return this.#decoder.decode(this.#start, this.#end).type;
  }

  get kv(): KeyValue | undefined {
    return this.#decoder.decode(this.#start, this.#end).kv;
  }

  get prev_kv(): KeyValue | undefined {
    return this.#decoder.decode(this.#start, this.#end).prev_kv;
  }
}

function decode(message: Uint8Array): WatchResponse {
  const reader = new BinaryReader(message);
  const decoder = new EventDecoder(message);
  const events: Event[] = [];
  const otherFields: Uint8Array[] = [];
  while (reader.pos < reader.len) {
    const fieldStart = reader.pos;
    const tag = reader.uint32();
    if (tag === EVENTS_TAG) {
      const length = reader.uint32();
      events.push(new PackedEvent(decoder, reader.pos, (reader.pos += length)));
      if (reader.pos > reader.len) throw new RangeError('a message that ends within a field');
    } else {
      // oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- skip throws for an unknown wire type
      reader.skip(tag & 7, tag >>> 3);
      otherFields.push(message.subarray(fieldStart, reader.pos));
    }
  }
  return { ...WatchResponse.decode(Buffer.concat(otherFields)), events };
}

/** The same call as `watch.watch`, but the events in its responses are decoded only when they are read. */
export const packedWatch = { ...watch.watch, decode };
