/**
 * Fields that are always written in this order, even if they are zero. Used for types that etcd's
 * Go client defines itself.
 */
export class Struct<Json = unknown> {
  /** Exists only for the type checker: the type that describes these fields. */
  declare readonly json?: Json;
  readonly fields: readonly Field[];

  constructor(fields: readonly Field[]) {
    this.fields = fields;
  }
}

export type Field = readonly [name: string, shape: Shape];

/** A field that is left out if it is undefined. */
export const given = (name: string, shape: Shape | undefined): Field[] => (shape === undefined ? [] : [[name, shape]]);

/** Returns a Struct of the properties that are not undefined. */
export const structOf = <Value extends Shape>(
  fields: Readonly<Record<string, Value | undefined>>,
): Struct<Readonly<Record<string, Value>>> =>
  new Struct(Object.entries(fields).flatMap(([name, value]) => given(name, value)));

/** The value from which a part of a document is printed. A nested object has to be a Struct of its own type. */
type Printed<Value> = Value extends string | number | bigint | boolean | null | undefined | Uint8Array
  ? Value
  : Value extends readonly (infer Item)[]
    ? readonly Printed<Item>[]
    : [keyof Value] extends [never]
      ? object
      : Struct<Value>;

type FieldsOf<Json> = {
  readonly [Name in keyof Json]: Printed<Json[Name]> | (undefined extends Json[Name] ? undefined : never);
};

/**
 * Like `structOf`, for an object that a type in `../documents` describes. The type checker then refuses a field that the
 * manual lacks. It does not check spread fields, so name each field. A nested call takes its type from its place.
 */
export const jsonObject = <Json = never>(fields: NoInfer<FieldsOf<Json>>): Struct<Json> =>
  new Struct(Object.entries<Shape | undefined>(fields).flatMap(([name, value]) => given(name, value)));

/**
 * A tree that json and yaml print. A Struct writes all its fields. Any other object is a protobuf
 * message: its fields are written in declaration order, and zero values are omitted.
 */
export type Shape = null | string | bigint | number | boolean | object;

/** Returns whether a message field has its zero value. A nested message that is set is never zero. */
export function isZero(value: unknown): boolean {
  if (typeof value === 'object') return (value instanceof Uint8Array || Array.isArray(value)) && value.length === 0;
  return value === undefined || value === 0n || value === 0 || value === '' || value === false;
}
