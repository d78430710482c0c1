import { assert } from '../../base/index.ts';
import { schemaText } from './gen/schema.ts';

/** Scalars, and types with a custom JSON form. The comment in gen/schema.ts explains the codes. */
const plainTypes = ['s', 'y', 'b', 'i', 'l', 'f', 'e'] as const;
const ownForms = ['@time', '@microTime', '@duration', '@quantity', '@intOrString', '@json'] as const;
export type PlainType = (typeof plainTypes)[number] | (typeof ownForms)[number];

/** A range of Kubernetes releases, such as 16 to 24. A bound is infinite if the schema knows no such limit. */
export interface Releases {
  readonly first: number;
  readonly last: number;
}

export interface Field extends Releases {
  readonly number: number;
  readonly name: string;
  /** With `embedded`, the message's fields appear directly in the parent's JSON object. */
  readonly shape: 'one' | 'list' | 'map' | 'embedded';
  readonly type: PlainType | MessageType;
  /** Whether JSON omits the field when it is zero. Protobuf stores it anyway. */
  readonly omitsZero: boolean;
}

/** A type is parsed on first use, because a run needs only a few of about a thousand. */
export class MessageType {
  readonly #parse: () => readonly Field[];
  #fields: readonly Field[] | undefined;
  #byNumber: readonly (Field | undefined)[] | undefined;

  constructor(parse: () => readonly Field[]) {
    this.#parse = parse;
  }

  get fields(): readonly Field[] {
    return (this.#fields ??= this.#parse());
  }

  field(number: number): Field | undefined {
    return (this.#byNumber ??= indexByNumber(this.fields))[number];
  }
}

function indexByNumber(fields: readonly Field[]): (Field | undefined)[] {
  const byNumber: (Field | undefined)[] = [];
  for (const field of fields) byNumber[field.number] = field;
  return byNumber;
}

const shapes: Readonly<Record<string, Field['shape']>> = { '*': 'list', '%': 'map', '<': 'embedded' };

/** The unparsed field list of each type, by name. */
const texts = new Map<string, string>();
const types = new Map<string, MessageType>();
const packages = new Map<string, { readonly name: string; readonly kinds: readonly string[] }>();

for (const line of schemaText.trim().split('\n')) {
  const [first = '', ...rest] = line.split(' ', 3);
  if (first === '=') {
    const [apiVersion = '', name = ''] = rest;
    packages.set(apiVersion, { name, kinds: line.split(' ').slice(3) });
  } else {
    texts.set(first, line.slice(first.length + 1));
  }
}

const kindEntry = (apiVersion: string, kind: string): string | undefined =>
  packages.get(apiVersion)?.kinds.find((entry) => entry === kind || entry.startsWith(`${kind}~`));

/** Reads the `~first-last` at the end of a kind or a field. */
function releasesIn(entry: string): Releases {
  const [, first, last] = /~(\d*)-(\d*)$/.exec(entry) ?? [];
  return { first: Number(first || Number.NEGATIVE_INFINITY), last: Number(last || Number.POSITIVE_INFINITY) };
}

/** The releases that serve a kind. Nothing is known against an API version that is not in the schema. */
export function servingReleases(apiVersion: string, kind: string): Releases {
  const entry = packages.has(apiVersion) ? kindEntry(apiVersion, kind) : '';
  return entry === undefined ? { first: 0, last: -1 } : releasesIn(entry);
}

/** The type of a kind such as `apps/v1` and `Deployment`; undefined if no known release has such a kind. */
export function kindType(apiVersion: string, kind: string): MessageType | undefined {
  const found = packages.get(apiVersion);
  return found && kindEntry(apiVersion, kind) !== undefined ? messageType(`${found.name}.${kind}`) : undefined;
}

/** @param name the type's name with its package, such as `core/v1.PodSpec` */
export const messageType = (name: string): MessageType =>
  types.getOrInsertComputed(name, () => new MessageType(() => parseFields(name)));

function parseFields(typeName: string): Field[] {
  const text = texts.get(typeName);
  assert(text !== undefined, `no type ${typeName} in the schema`);
  const inPackage = typeName.slice(0, typeName.lastIndexOf('.') + 1);
  return text === '' ? [] : text.split(' ').map((field) => parseField(field, inPackage));
}

function parseField(text: string, inPackage: string): Field {
  const [, name = '', number, shape = '', type = '', zero] = /^(.*)=(\d+):([*%<]?)([^?~]+)(\??)/.exec(text) ?? [];
  const plain = [...plainTypes, ...ownForms].find((known) => known === type);
  const { first, last } = releasesIn(text);
  return {
    number: Number(number),
    name,
    shape: shapes[shape] ?? 'one',
    type: plain ?? messageType(type.includes('.') ? type : inPackage + type),
    omitsZero: zero === '?',
    first,
    last,
  };
}
