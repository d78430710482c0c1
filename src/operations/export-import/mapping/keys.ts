/** Makes keys and values of the parts of a document. */
import { checkLimit, hasRawBytes, type InputLimit, printable } from '../../../base/index.ts';
import type { Entry } from '../format.ts';
import { loneSurrogate, MappingError, type Part, type Scalar, type Start } from './parts.ts';

const MAX_DEPTH = 500;
const MAX_NAMED = 20;
/** Each leaf repeats the names of its parents, so the keys can be much larger than the file. */
const FLAT_KEYS: InputLimit = { name: 'the text of the flattened keys', maxBytes: 2 ** 30 };
/** A string that grows piece by piece takes many times its length in memory, so pieces are joined in groups. */
const PIECES_PER_GROUP = 4096;

/** A map or a list whose end has not been reached. */
interface Open {
  readonly start: Start;
  /** The key of this map or list, if the document is flattened. */
  readonly key: string;
  members: number;
}

const BRACKETS = { map: '{}', list: '[]' } as const;

/** Returns the key of a member of the map or list `parent`, with one slash between both names. */
export const childKey = (parent: string, name: string): string =>
  `${parent.endsWith('/') ? parent.slice(0, -1) : parent}${name.startsWith('/') ? '' : '/'}${name}`;

export interface KeyMaker {
  /** Takes the next part, and returns the key that this part completes. @throws MappingError, InputLimitError */
  push(part: Part): Entry | undefined;
}

/** Makes a key of each member of the document. A map or a list becomes one value in JSON. */
export class MemberKeys implements KeyMaker {
  readonly #enclosing: Open[] = [];
  #groups: string[] = [];
  #pieces: string[] = [];

  push(part: Part): Entry | undefined {
    if (part.kind === 'end') return this.#close();
    const parent = this.#enclosing.at(-1);
    const isInValue = this.#enclosing.length > 1;
    if (isInValue && parent !== undefined) {
      if (parent.members > 0) this.#write(',');
      parent.members++;
    }
    if (isInValue && part.name !== undefined) this.#write(`${JSON.stringify(part.name)}:`);
    if (part.kind !== 'scalar') {
      open(this.#enclosing, part, '');
      if (parent !== undefined) this.#write(BRACKETS[part.kind].charAt(0));
    } else if (isInValue) this.#write(part.json ?? JSON.stringify(part.text));
    else return entryOf(part.name ?? '', part.text, part);
    return undefined;
  }

  #close(): Entry | undefined {
    const start = this.#enclosing.pop()?.start;
    if (start === undefined || this.#enclosing.length === 0) return undefined;
    this.#write(BRACKETS[start.kind].charAt(1));
    if (this.#enclosing.length > 1) return undefined;
    const json = [...this.#groups, ...this.#pieces].join('');
    this.#groups = [];
    this.#pieces = [];
    return { ...entryOf(start.name ?? '', json, start), nested: start.kind };
  }

  #write(piece: string): void {
    this.#pieces.push(piece);
    if (this.#pieces.length === PIECES_PER_GROUP) this.#groups.push(this.#pieces.splice(0).join(''));
  }
}

/**
 * Makes a key of each leaf, as confd and etcdtool do: its path begins with a slash, and the items of a list are numbered
 * from 0. An empty map or list is a leaf too, so that it is not lost.
 */
export class LeafKeys implements KeyMaker {
  /** The empty maps and lists, with the first of them in the form `KEY = {}`. */
  readonly empty: { count: number; readonly examples: string[] } = { count: 0, examples: [] };
  readonly #enclosing: Open[] = [];
  #keyBytes = 0;

  push(part: Part): Entry | undefined {
    if (part.kind === 'end') {
      const closed = this.#enclosing.pop();
      if (closed === undefined || closed.members > 0 || this.#enclosing.length === 0) return undefined;
      const brackets = BRACKETS[closed.start.kind];
      this.empty.count++;
      if (this.empty.count <= MAX_NAMED) this.empty.examples.push(`${printable(closed.key)} = ${brackets}`);
      return this.#leaf(closed.key, brackets, closed.start);
    }
    const parent = this.#enclosing.at(-1);
    const key = parent === undefined ? '' : childKey(parent.key, part.name ?? String(parent.members));
    if (parent !== undefined) parent.members++;
    if (part.kind === 'scalar') return this.#leaf(key, part.text, part);
    open(this.#enclosing, part, key);
    return undefined;
  }

  #leaf(key: string, value: string, part: Start | Scalar): Entry {
    this.#keyBytes += key.length;
    checkLimit(this.#keyBytes, FLAT_KEYS);
    return entryOf(key, value, part);
  }
}

function open(enclosing: Open[], start: Start, key: string): void {
  if (enclosing.length >= MAX_DEPTH)
    throw new MappingError(start.line, `a value is nested deeper than ${MAX_DEPTH} levels`);
  enclosing.push({ start, key, members: 0 });
}

function entryOf(key: string, value: string, { line }: Start | Scalar): Entry {
  if (key === '') throw new MappingError(line, 'a key is empty', 'etcd has no empty key');
  if (hasRawBytes(key) || hasRawBytes(value)) throw loneSurrogate(line);
  return { key: Buffer.from(key), value: Buffer.from(value), ttl: undefined };
}
