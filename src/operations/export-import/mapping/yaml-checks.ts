/**
 * Follows js-yaml while it parses, to see what its result no longer shows: the order of the keys, and text that is
 * valid YAML only by accident.
 */
import type { EventType, State } from 'js-yaml';
import { hasRawBytes } from '../../../base/index.ts';
import { JSON_NUMBER, loneSurrogate, MappingError, type Warn } from './parts.ts';
import { SectionSizeError } from './yaml-sections.ts';
import { isCollection, isMap, MERGE_TAG, textOf, type YamlMap } from './yaml-tree.ts';

/** The type declarations of js-yaml lack two fields. */
type ParserState = State & { readonly tag?: string | null; readonly anchor?: string | null };

/** A node that is being parsed. */
interface Frame {
  readonly start: number;
  /** The nodes directly in this node. In a map, keys and values alternate. */
  readonly children: unknown[];
  readonly childStarts: number[];
  readonly childEnds: number[];
  /** The line with the lowest indentation among those that continue a quoted scalar in this node. */
  continuation: Continuation | undefined;
}

/** The dash that begins an item of a list. */
interface Dash {
  readonly at: number;
  readonly isEmpty: boolean;
}

interface Continuation {
  readonly indent: number;
  /** The start of the quoted scalar. */
  readonly start: number;
}

/** js-yaml first tries to read a node as the key of a map. If no colon follows, that child is the node itself. */
const isOwnChild = ({ children }: Frame, node: unknown): boolean => children.at(-1) === node;

const lowerOf = (a: Continuation | undefined, b: Continuation | undefined): Continuation | undefined =>
  a === undefined || (b !== undefined && b.indent < a.indent) ? b : a;

/**
 * Some files cannot be cut into small sections, such as a file with aliases. A scalar takes up to 250 bytes while it is
 * parsed, so this many take about 1 GB.
 */
const MAX_VALUES = 4_000_000;
/** Even an empty map takes as much memory as this many scalars. */
const VALUES_PER_MAP = 3;

/** Stands for the key `<<` without quotes among the children of a map. */
const MERGE = Symbol('merge');
const QUOTE_IT = 'if that is meant as text, put it in quotes';
const WRITE_BLOCK = 'for a value of several lines, write | and indent the lines below it';
const KEY_WITH_EQUALS = 'the key ends at the colon, not at "="; write KEY=VALUE as KEY: VALUE, or quote the key';

const JSON_WORD = `(?:${JSON_NUMBER}|true|false|null)`;
const FOREIGN_COMMENT = /^\/[/*]\s|\s\/\/|\s\/\*/;
/** What YAML makes of JSON that lacks a comma, a colon or a quote. */
const BROKEN_JSON = new RegExp(String.raw`":|^[^"]*"[^"]*$|^\/\/|^${JSON_WORD}(?:\s*"|\s+${JSON_WORD}(?:\s|$))`);
const JSON_START = /[\s[]*\{\s*"|\s*\[\s*"/y;
const JSON_MEMBER_END = new RegExp(String.raw`^${JSON_WORD}\s*[,}]$`);

/** A line that could be a key with its value, an item of a list or a comment. */
const ENTRY = /^(?:#|-\s|.*:\s)/;

const PEM_LINE = /-----BEGIN [^\r\n-]+-----[ \t]*[\r\n]/;
const FOLDED_PEM = /-----BEGIN [^\r\n-]+----- +\S/g;

const foldedHeaders = (text: string): number => text.match(FOLDED_PEM)?.length ?? 0;

/** A line of the file may have text after such a header too. It is folded only if the value has more of those lines. */
const isFolded = (value: string, source: () => string): boolean =>
  foldedHeaders(value) > 0 && PEM_LINE.test(source()) && foldedHeaders(value) > foldedHeaders(source());

/** A comment, an anchor, a tag or the dash of an item. */
const BETWEEN_ITEMS = /#.*|\S+/g;

const LINE_BEFORE = /(?<=^(.*))/my;
const LINE_BEFORE_DASH = /(?<=^([ ?:-]*)-(?:\s+#.*)*\s+)/my;

export class YamlChecks {
  hasAliases = false;
  hasAnchors = false;
  readonly #text: string;
  readonly #firstLine: number;
  readonly #onWarning: Warn;
  readonly #frames: Frame[] = [];
  /** JavaScript lists the keys that are integers first, so maps with such keys have their order here. */
  readonly #orders = new Map<YamlMap, readonly string[]>();
  /** The maps and lists with an anchor that have been read to their end. */
  readonly #anchored = new Set<unknown>();
  /** The place of the last alias of each anchor. */
  #lastAliases: Map<string, number> | undefined;
  #hasDocument = false;
  #values = 0;

  constructor(text: string, firstLine: number, onWarning: Warn) {
    this.#firstLine = firstLine;
    this.#text = text;
    this.#onWarning = onWarning;
  }

  /** The keys of a map in the order of the file. */
  namesOf(map: YamlMap): readonly string[] {
    return this.#orders.get(map) ?? Object.keys(map);
  }

  /** The listener for js-yaml. @throws MappingError */
  readonly follow = (event: EventType, state: ParserState): void => {
    if (event === 'open') {
      const start = state.position;
      this.#frames.push({ start, children: [], childStarts: [], childEnds: [], continuation: undefined });
      return;
    }
    const frame = this.#frames.pop();
    if (frame === undefined) return;
    const parent = this.#frames.at(-1);
    if (typeof state.anchor === 'string') this.hasAnchors = true;
    this.#checkNode(frame, state);
    if (!isOwnChild(frame, state.result)) this.#count(state);
    if (parent === undefined) return this.#checkDocument(frame, state.result);
    parent.children.push(state.tag === MERGE_TAG ? MERGE : state.result);
    parent.childStarts.push(frame.start);
    parent.childEnds.push(state.position);
    parent.continuation = lowerOf(parent.continuation, frame.continuation);
  };

  #count({ kind, position }: ParserState): void {
    this.#values += kind === 'mapping' ? VALUES_PER_MAP : 1;
    if (this.#values <= MAX_VALUES) return;
    const problem = 'more than 4,000,000 keys and values would have to be in memory together';
    const hint = 'convert the file to JSON, which needs less memory, or split it into several files';
    throw new SectionSizeError(this.#lineOf(position - 1), problem, hint);
  }

  #checkDocument({ start }: Frame, document: unknown): void {
    if (this.#matches(/(?<=^---)\S/my, start)) throw this.#error(start, 'text follows --- without a space', QUOTE_IT);
    if (document === null) return;
    if (this.#hasDocument) throw this.#error(start, 'a second document begins', 'remove the line --- before it');
    if (!isMap(document)) throw this.#error(start, 'the document is no mapping of keys to values');
    this.#hasDocument = true;
  }

  #checkNode(frame: Frame, state: ParserState): void {
    const node: unknown = state.result;
    if (node === null) return this.#checkEmpty(frame, state);
    if (this.#matches(/(?<=\S)#\S/y, state.position)) {
      throw this.#error(state.position, 'text that begins with "#" follows a value without a space', QUOTE_IT);
    }
    if (state.kind === null) return this.#checkAlias(frame, node);
    if (!isCollection(node)) this.#checkAnchor(frame, state);
    if (typeof node === 'string') return this.#checkString(frame, node, state);
    if (!isCollection(node)) return;
    if (typeof state.anchor === 'string') this.#anchored.add(node);
    if (isOwnChild(frame, node)) return;
    if (Array.isArray(node)) this.#checkList(frame, node, state.position);
    else this.#checkMap(frame, node);
    if (frame.continuation !== undefined && !this.#matches(/(?<=[\]}])/y, state.position)) {
      this.#checkIndentation(frame, frame.continuation, Array.isArray(node));
    }
  }

  #checkAlias({ start }: Frame, node: unknown): void {
    this.hasAliases = true;
    if (isCollection(node) && !this.#anchored.has(node)) throw this.#error(start, 'a value contains itself');
  }

  /** An anchor before quotes or a block is meant as an anchor. */
  #checkAnchor({ start }: Frame, { anchor }: ParserState): void {
    if (
      typeof anchor !== 'string' ||
      this.#lastAliasOf(anchor) > start ||
      !this.#matches(/\s*&\S+\s+[^\s"'|>]/y, start)
    )
      return;
    throw this.#error(
      start,
      'YAML reads a word that begins with "&" as an anchor, and drops it from the value',
      QUOTE_IT,
    );
  }

  #checkEmpty({ start }: Frame, { tag, anchor }: ParserState): void {
    if (tag === '!') throw this.#error(start, 'YAML reads "!" as a tag, and the value as empty', QUOTE_IT);
    if (typeof anchor === 'string' && this.#lastAliasOf(anchor) < start) {
      throw this.#error(start, 'YAML reads a word that begins with "&" as an anchor, and the value as empty', QUOTE_IT);
    }
    this.#checkComment(start);
  }

  /** @param start the place of an empty value */
  #checkComment(start: number): void {
    if (!this.#matches(/[ \t]+#[^\s#]/y, start)) return;
    const hint = `${QUOTE_IT}; if it is a comment, put a space after "#"`;
    throw this.#error(start, 'YAML reads a word that begins with "#" as a comment, and the value as empty', hint);
  }

  #lastAliasOf(anchor: string): number {
    this.#lastAliases ??= new Map(Array.from(this.#text.matchAll(/\*[^\s,[\]{}]+/g), (at) => [at[0], at.index]));
    return this.#lastAliases.get(`*${anchor}`) ?? -1;
  }

  #checkString(frame: Frame, text: string, { tag, position }: ParserState): void {
    const { start } = frame;
    if (hasRawBytes(text)) throw loneSurrogate(this.#lineOf(position - 1));
    if (isFolded(text, () => this.#text.slice(start, position)))
      throw this.#error(start, 'YAML joins the lines of this certificate or key with spaces', WRITE_BLOCK);
    if (tag === '?') return this.#checkPlain(frame, text);
    if (!this.#matches(/[ \t]*["']/y, start)) return;
    const lines = [...this.#text.slice(start, position).matchAll(/[\r\n]( *)(\S.*)/g)];
    // A quote that was left open ends by accident, within a later entry. Other text, such as PEM or JSON, is one value.
    const endsInEntry = ENTRY.test(lines.at(-1)?.[2] ?? '') && !/^\s*[[{].*[\]}]\s*$/s.test(text);
    // If text follows the closing quote directly, that quote was meant to open a key.
    if (!endsInEntry && !this.#matches(/(?<=["'])[^\s,:\]}]/y, position)) return;
    for (const [, spaces = ''] of lines) {
      frame.continuation = lowerOf(frame.continuation, { indent: spaces.length, start });
    }
  }

  #checkPlain({ start }: Frame, text: string): void {
    if (/^\S+:\u00a0/.test(text)) throw this.#error(start, 'a no-break space follows a colon', 'type a space instead');
    const hasComment = FOREIGN_COMMENT.test(text);
    if (!hasComment && !BROKEN_JSON.test(text)) return;
    const isWithin = (opening: RegExp): boolean => this.#frames.some((frame) => this.#matches(opening, frame.start));
    if (hasComment && isWithin(/\s*[[{]/y)) throw this.#foreignComment(start);
    if (isWithin(JSON_START)) throw this.#error(start, 'the JSON in this line lacks a comma or a quote', QUOTE_IT);
  }

  /**
   * YAML requires the later lines of a quoted scalar to be indented more than the map or list around it. js-yaml does
   * not, so a missing quote would swallow the following keys.
   */
  #checkIndentation(frame: Frame, { indent, start }: Continuation, isList: boolean): void {
    const [first = 0] = frame.childStarts;
    const column = (isList ? this.#dashColumn(first) : this.#capture(LINE_BEFORE, first)?.length) ?? 0;
    frame.continuation = undefined;
    if (indent > column) return;
    const hint = `close the quote; ${WRITE_BLOCK}`;
    throw this.#error(start, 'a quote is not closed before the next line of the same or a lower indentation', hint);
  }

  #checkMap({ children, childStarts }: Frame, map: YamlMap): void {
    let hasIntegerKeys = false;
    for (let at = 0; at < children.length; at += 2) {
      const [key, value, start = 0] = [children[at], children[at + 1], childStarts[at]];
      // js-yaml looks for another key at the end of a document, and finds none.
      if (key === null && value === undefined && this.#matches(/(?:---|\.\.\.)(?!\S)/y, start)) break;
      if (key === MERGE) {
        if (![value].flat().every(isMap)) throw this.#error(start, 'the value of << is no mapping', QUOTE_IT);
        hasIntegerKeys ||= this.#orders.size > 0;
        continue;
      }
      const name = this.#checkPair(key, value, start, map);
      hasIntegerKeys ||= /^\d+$/.test(name);
    }
    if (hasIntegerKeys) this.#orders.set(map, this.#orderOf(children));
  }

  /** In brackets, `key: value` is a map without a node of its own. */
  #checkList(frame: Frame, list: readonly unknown[], end: number): void {
    const { children, childStarts } = frame;
    if (list.length > children.length) this.#checkDashes(frame, end);
    let at = 0;
    for (const item of list) {
      if (isMap(item) && children[at] !== item) {
        this.#checkPair(children[at], children[at + 1], childStarts[at] ?? 0, item);
        at += 2;
      } else if (item !== null || children[at] === null) at++;
    }
  }

  /**
   * After an empty item, js-yaml takes a dash with a lower indentation for the next item. An empty item has no node, so
   * the dashes are looked for in the text between the nodes.
   */
  #checkDashes(frame: Frame, end: number): void {
    let column: number | undefined;
    for (const { at } of this.#dashesOf(frame, end)) {
      const own = this.#capture(LINE_BEFORE, at)?.length;
      column ??= own;
      if (own !== column) throw this.#error(at, 'bad indentation of a sequence entry');
    }
    for (const { at, isEmpty } of this.#dashesOf(frame, end)) if (isEmpty) this.#checkComment(at + 1);
  }

  /** Yields the dashes of a list one by one, because it may have millions. */
  *#dashesOf({ start, childStarts, childEnds }: Frame, end: number): Generator<Dash, undefined> {
    for (let gap = 0; gap <= childStarts.length; gap++) {
      const from = childEnds[gap - 1] ?? start;
      let last: number | undefined;
      for (const { 0: token, index } of this.#text.slice(from, childStarts[gap] ?? end).matchAll(BETWEEN_ITEMS)) {
        if (token !== '-') continue;
        if (last !== undefined) yield { at: last, isEmpty: true };
        last = from + index;
      }
      // The last dash before a node belongs to that node.
      if (last !== undefined) yield { at: last, isEmpty: gap === childStarts.length };
    }
  }

  /** The column of the dash before an item of a list. */
  #dashColumn(itemStart: number): number | undefined {
    return this.#capture(LINE_BEFORE_DASH, itemStart)?.length;
  }

  /** Returns the text of the key. */
  #checkPair(key: unknown, value: unknown, start: number, map: YamlMap): string {
    if (isCollection(key)) throw this.#error(start, 'a key is a map or a list', QUOTE_IT);
    if (key === null) throw this.#error(start, 'a key is missing');
    const name = textOf(key);
    if (value === undefined || map[name] !== (value === MERGE ? '<<' : value)) {
      if (this.#matches(/(?<=\{\{\s*)/y, start))
        throw this.#error(start, 'the {{ … }} of a template is not filled in', QUOTE_IT);
      throw this.#error(start, 'a key has no value', `write a colon and a space after the key; ${QUOTE_IT}`);
    }
    if (!this.#matches(/[ \t]*["']/y, start)) this.#checkPlainKey(name, start);
    else if (
      typeof value === 'string' &&
      JSON_MEMBER_END.test(value) &&
      this.#matches(/"[^"]*"\s*:\s+[^\s"'|>]/y, start)
    )
      throw this.#error(start, 'the line is a member of a JSON object that lacks its "{"', QUOTE_IT);
    return name;
  }

  #checkPlainKey(name: string, start: number): void {
    if (/^(?:\/[/*]\s|\/[/*]+["'])/.test(name)) throw this.#foreignComment(start);
    if (this.#frames.length === 0 && name.includes('=') && !name.startsWith('/'))
      this.#onWarning(KEY_WITH_EQUALS, () => this.#lineOf(start));
    if (!/^[\s\u200b]/.test(name)) return;
    const problem = 'a key begins with an invisible character, such as a no-break space or a byte order mark';
    throw this.#error(start, problem, 'remove that character, and indent with spaces');
  }

  #orderOf(children: readonly unknown[]): string[] {
    const names = new Set<string>();
    for (let at = 0; at + 1 < children.length; at += 2) {
      if (children[at] !== MERGE) {
        names.add(textOf(children[at]));
        continue;
      }
      const merged = [children[at + 1]].flat().filter(isMap);
      for (const name of merged.flatMap((map) => this.namesOf(map))) names.add(name);
    }
    return [...names];
  }

  #matches(sticky: RegExp, at: number): boolean {
    sticky.lastIndex = at;
    return sticky.test(this.#text);
  }

  #capture(sticky: RegExp, at: number): string | undefined {
    sticky.lastIndex = at;
    return sticky.exec(this.#text)?.[1];
  }

  #foreignComment(at: number): MappingError {
    return this.#error(at, 'YAML reads // and /* as text', `begin a comment with #; ${QUOTE_IT}`);
  }

  #error(at: number, problem: string, hint?: string): MappingError {
    return new MappingError(this.#lineOf(at), problem, hint);
  }

  #lineOf(at: number): number {
    let line = this.#firstLine;
    for (const { index } of this.#text.matchAll(/\r\n?|\n/g)) {
      if (index >= at) break;
      line++;
    }
    return line;
  }
}
