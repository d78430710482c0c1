import { quoteJson } from '../../../base/go/json.ts';
import { isSequence, type Sequence } from '../sequence.ts';
import { isZero, type Shape, Struct } from '../shapes/index.ts';
import type { Sink } from '../sink.ts';

type TextSink = Pick<Sink, 'text'>;

/**
 * Writes a value like Go's encoding/json: compact, in field order, with 64-bit integers as numbers
 * and bytes as base64.
 */
export function writeJson(sink: TextSink, shape: Shape | undefined): void {
  writeWith(sink, '', shape);
}

/**
 * Writes the text `before` and the value with a single call, because the time to print a long list depends mostly on
 * the number of writes to the sink.
 */
function writeWith(sink: TextSink, before: string, shape: Shape | undefined): void {
  if (typeof shape === 'bigint') sink.text(`${before}${shape}`);
  else if (typeof shape === 'string') sink.text(before + quoteJson(shape));
  else if (typeof shape !== 'object' || shape === null) sink.text(before + String(shape ?? null));
  else if (shape instanceof Uint8Array) sink.text(`${before}"${shape.toBase64()}"`);
  else writeInner(sink, before, shape);
}

function writeInner(sink: TextSink, before: string, shape: object): void {
  sink.text(before);
  if (isSequence(shape)) writeArray(sink, shape);
  else if (shape instanceof Struct) writeFields(sink, shape.fields);
  else writeMessage(sink, shape);
}

function writeArray(sink: TextSink, items: Sequence<Shape>): void {
  let separator = '[';
  for (const item of items) {
    writeWith(sink, separator, item);
    separator = ',';
  }
  sink.text(items.length === 0 ? '[]' : ']');
}

function writeFields(sink: TextSink, fields: readonly (readonly [string, Shape])[]): void {
  let separator = '{';
  for (const [name, value] of fields) {
    // A name can come from the cluster, such as the name of an encryption key.
    writeWith(sink, `${separator}${quoteJson(name)}:`, value);
    separator = ',';
  }
  sink.text(fields.length === 0 ? '{}' : '}');
}

// Iterates without an array of name-value pairs, because there can be millions of messages.
function writeMessage(sink: TextSink, message: object): void {
  let separator = '{';
  for (const name in message) {
    const value: Shape | undefined = Reflect.get(message, name);
    if (isZero(value)) continue;
    writeWith(sink, `${separator}"${name}":`, value);
    separator = ',';
  }
  sink.text(separator === '{' ? '{}' : '}');
}
