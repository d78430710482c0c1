/**
 * Fields that are always written in this order, even if they are zero. Used for types that etcd's
 * Go client defines itself.
 */
export class Struct {
  readonly fields: readonly Field[];

  constructor(fields: readonly Field[]) {
    this.fields = fields;
  }
}

export type Field = readonly [name: string, shape: Shape];

/** A field that is left out if it is undefined. */
export const given = (name: string, shape: Shape | undefined): Field[] => (shape === undefined ? [] : [[name, shape]]);

/** Returns a Struct of the properties that are not undefined. */
export const structOf = (fields: Readonly<Record<string, Shape | undefined>>): Struct =>
  new Struct(Object.entries(fields).flatMap(([name, value]) => given(name, value)));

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
