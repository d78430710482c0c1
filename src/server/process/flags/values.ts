import { assert, parseBool, parseDuration, parseInt64, parseUint64 } from '../../../base/index.ts';
import { withoutKeyText } from '../../../base/text/key-text.ts';
import { parsePeerUrls } from '../../../base/etcd/peer-urls.ts';
import { type GateValues, parseGates } from './gates.ts';
import { replacementFor, withPresentNames } from './former.ts';
import { findFlag } from './table.ts';

/** The values of all flags: the given ones, which are already validated, and the defaults. */
export class FlagValues {
  /** The allowed common names of clients, which only the configuration file can give. */
  readonly clientCommonNames: readonly string[];
  readonly #given: ReadonlyMap<string, string>;

  constructor(given: ReadonlyMap<string, string>, clientCommonNames: readonly string[] = []) {
    this.clientCommonNames = clientCommonNames;
    this.#given = withPresentNames(given);
  }

  isGiven(name: string): boolean {
    return this.#given.has(name);
  }

  /** The old names of renamed flags that were given. */
  get formerNames(): string[] {
    return [...this.#given.keys()].filter((name) => replacementFor(name) !== undefined);
  }

  text(name: string): string {
    const flag = findFlag(name);
    assert(flag !== undefined, `there is no flag ${name}`);
    const text = this.#given.get(name) ?? flag.initial;
    return name.endsWith('-file') ? withoutKeyText(text) : text;
  }

  switch(name: string): boolean {
    return parseBool(this.text(name));
  }

  count(name: string): bigint {
    return parseUint64(this.text(name), 0);
  }

  integer(name: string): bigint {
    return parseInt64(this.text(name), 0);
  }

  /** A count or integer as a number. Values above 2^53 lose precision. */
  number(name: string): number {
    return Number(findFlag(name)?.kind === 'count' ? this.count(name) : this.integer(name));
  }

  milliseconds(name: string): number {
    return Number(parseDuration(this.text(name))) / 1e6;
  }

  /** Returns the URLs sorted and without duplicates, or an empty list for an empty value. */
  urls(name: string): string[] {
    const text = this.text(name);
    return text === '' ? [] : [...new Set(parsePeerUrls(text.split(',')).map((url) => url.text))];
  }

  /** Returns the values in the given order and without duplicates, or an empty list for an empty value. */
  list(name: string): string[] {
    const text = this.text(name);
    return text === '' ? [] : [...new Set(text.split(','))];
  }

  gates(): GateValues {
    return parseGates(this.text('feature-gates'));
  }
}
