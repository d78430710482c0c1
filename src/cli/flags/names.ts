import type { FlagIndex } from '../../base/go/pflag.ts';
import { assert } from '../../base/index.ts';
import type { FlagSpec, FlagSpecs } from './spec.ts';

const names = new Map<string, string>();

/** Converts a key to the name on the command line: `printValueOnly` -> `print-value-only`. */
export const flagName = (key: string): string =>
  names.getOrInsertComputed(key, () => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`));

/** A flag with its key in the `FlagSpecs` record and its name on the command line. */
export interface NamedFlag {
  readonly key: string;
  readonly name: string;
  readonly spec: FlagSpec<unknown>;
}

/**
 * Indexes flags by name and by shorthand. Fails if two flags have the same name or shorthand, which
 * is a bug in the command.
 */
export function indexFlags(specs: FlagSpecs): FlagIndex<NamedFlag> {
  const byName = new Map<string, NamedFlag>();
  const byShort = new Map<string, NamedFlag>();
  for (const [key, spec] of Object.entries(specs)) {
    const flag = { key, name: flagName(key), spec };
    assert(!byName.has(flag.name), `flag --${flag.name} is defined twice`);
    byName.set(flag.name, flag);
    if (spec.short === undefined) continue;
    const isCharacter = spec.short.length === 1 && spec.short > ' ' && spec.short <= '~';
    assert(isCharacter, `shorthand "${spec.short}" of --${flag.name} is not one ASCII character`);
    assert(!byShort.has(spec.short), `shorthand -${spec.short} is defined twice`);
    byShort.set(spec.short, flag);
  }
  return { byName, byShort };
}
