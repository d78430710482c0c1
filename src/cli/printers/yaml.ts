/**
 * yaml: a format for people that etcdctl does not have. Its structure is that of json. Keys and
 * values are text if they are valid UTF-8 and !!binary otherwise. IDs are strings (hexadecimal with
 * `--hex`), enum values are names, and revisions are numbers. Each response is a separate document.
 */
import { DEFAULT_SCHEMA, dump, Type } from 'js-yaml';
import { utf8DecodeStrict } from '../../base/index.ts';
import { decodedYamlPrinter } from './decoded/index.ts';
import type { PrinterOptions } from './options.ts';
import type { Printer } from './printer.ts';
import { batchesOf, isSequence } from './sequence.ts';
import { isZero, type Shape, shapePrinter, Struct } from './shapes/index.ts';
import { printTo, type Sink } from './sink.ts';
import { statusRows } from './status-columns.ts';
import { alarmTypeName, eventTypeName, hex, permissionTypeName } from './text.ts';
import { readsAsOtherType } from './yaml-quoting.ts';

/** js-yaml does not support bigint. This type writes it as a plain integer without a tag. */
const integer = new Type('!int64', {
  kind: 'scalar',
  resolve: () => false,
  predicate: (value) => typeof value === 'bigint',
  represent: String,
});
/** Forces quotes around ambiguous strings: js-yaml quotes every string that matches one of its implicit types. */
const ambiguous = new Type('!ambiguous', { kind: 'scalar', resolve: readsAsOtherType });
const schema = DEFAULT_SCHEMA.extend({ implicit: [integer, ambiguous] });
const dumpOptions = { schema, lineWidth: -1, noRefs: true, noArrayIndent: true };

export function yamlPrinter(options: PrinterOptions): Partial<Printer> {
  const print = printTo(options.out);
  let isFirst = true;
  const begin = (sink: Sink): void => {
    if (!isFirst) sink.text('---\n');
    isFirst = false;
  };
  const emit = (shape: Shape): void =>
    print((sink) => {
      begin(sink);
      writeDocument(sink, shape, options.hex);
    });
  return {
    ...shapePrinter(emit, false),
    ...decodedYamlPrinter(options, begin),
    outcome: (_text, facts) => {
      if (facts !== undefined) emit(new Struct(Object.entries(facts)));
    },
    endpointColumns: (list, columns) => {
      const { rows } = statusRows(list, columns);
      emit(rows.map((row) => new Struct(row.map((cell, index) => [columns[index] ?? '', cell]))));
    },
  };
}

/** Writes field by field and splits long lists into batches, so that no string has to hold a million keys. */
function writeDocument(sink: Sink, shape: Shape, isHex: boolean): void {
  const fields = fieldsOf(shape);
  if (fields === undefined || fields.length === 0) {
    sink.text(dump(toPlain(shape, isHex), dumpOptions));
    return;
  }
  for (const [name, value] of fields) {
    if (!isSequence(value) || value.length === 0) {
      sink.text(dump({ [name]: toPlain(value, isHex, name) }, dumpOptions));
      continue;
    }
    sink.text(`${name}:\n`);
    for (const batch of batchesOf(value)) sink.text(dump(toPlain(batch, isHex, name), dumpOptions));
  }
}

/** Returns the fields of a mapping, or undefined if the value is not a mapping. */
function fieldsOf(shape: Shape): readonly (readonly [string, Shape])[] | undefined {
  if (shape instanceof Struct) return shape.fields;
  if (typeof shape !== 'object' || shape === null || shape instanceof Uint8Array || Array.isArray(shape)) {
    return undefined;
  }
  const fields: [string, Shape | undefined][] = Object.entries(shape);
  return fields.flatMap(([name, value]) => (isZero(value) && !(name in enumNames) ? [] : [[name, value ?? null]]));
}

/** Converts the tree to values that js-yaml accepts. `name` is the name of the field that contains the value. */
function toPlain(shape: Shape, isHex: boolean, name = ''): unknown {
  if (shape instanceof Uint8Array) return utf8DecodeStrict(shape) ?? shape;
  if (Array.isArray(shape)) return shape.map((item: Shape) => toPlain(item, isHex, name));
  if (typeof shape === 'bigint') return idNames.has(name) ? (isHex ? hex(shape) : String(shape)) : shape;
  if (typeof shape === 'number') return enumNames[name]?.(shape) ?? shape;
  const fields = fieldsOf(shape);
  if (fields === undefined) return shape;
  return Object.fromEntries(fields.map(([field, value]) => [field, toPlain(value, isHex, field)]));
}

const idNames: ReadonlySet<string> = new Set(['cluster_id', 'member_id', 'ID', 'id', 'lease', 'memberID', 'leader']);

const enumNames: Readonly<Record<string, (value: number) => string>> = {
  type: eventTypeName,
  permType: permissionTypeName,
  alarm: alarmTypeName,
};
