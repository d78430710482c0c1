/** The grammar of pflag and cobra, which etcdctl, etcdutl and `etcd gateway` use. */
import { FlagError } from './pflag-error.ts';

/** The part of a flag's definition that the grammar depends on. */
interface Pflag {
  readonly spec: {
    /** The value of the flag if it is given without one. If undefined, a value is required. */
    readonly noValueText?: string;
  };
}

export interface FlagIndex<Flag> {
  readonly byName: ReadonlyMap<string, Flag>;
  readonly byShort: ReadonlyMap<string, Flag>;
}

interface Assignment<Flag> {
  readonly flag: Flag;
  readonly text: string;
}

/** A command line whose flags are separated from its arguments, but not yet converted. */
export interface ScannedFlags<Flag> {
  readonly assignments: readonly Assignment<Flag>[];
  /** The positional arguments, in order. */
  readonly args: readonly string[];
  /** The number of `args` before `--`; undefined if the command line has no `--`. */
  readonly argsBeforeDash: number | undefined;
  /**
   * The error or help flag that ended the scan early. The error is returned instead of thrown, because an invalid value
   * of an earlier flag must be reported first, as pflag does.
   */
  readonly stop: FlagError | 'help' | undefined;
}

/**
 * Resolves pflag's spellings to pairs of flag and text: `--flag value`, `--flag=value`, `-f value`, `-fvalue`,
 * `-f=value`, and grouped shorthands (`-iw json`). A bool accepts a value only after `=`. `--` ends the flags, and `-`
 * is a positional argument.
 */
export function scanPflags<Flag extends Pflag>(flags: FlagIndex<Flag>, argv: readonly string[]): ScannedFlags<Flag> {
  return new Scanner(flags, argv).scan();
}

/**
 * Returns the index of the word that cobra treats as the subcommand name, or the number of words if there is none. A
 * flag without `=` consumes the next word, unless the flag is known to take no value. An unknown flag can therefore
 * consume the subcommand name.
 * @param isSwitch whether a word such as `--debug` or `-i` is a known flag that takes no value
 */
export function subcommandIndex(words: readonly string[], isSwitch: (word: string) => boolean): number {
  for (let at = 0; at < words.length && words[at] !== '--'; at++) {
    const word = words[at] ?? '';
    if (word !== '' && !word.startsWith('-')) return at;
    if (mayTakeNextWord(word) && !isSwitch(word)) at++;
  }
  return words.length;
}

/**
 * Like cobra, assumes that only a long flag or a single one-letter flag such as `-w` can take the next word as its
 * value. Combined letters such as `-iw` never do.
 */
const mayTakeNextWord = (word: string): boolean => !word.includes('=') && /^(--|-[\0-\x7f]$)/.test(word);

class Scanner<Flag extends Pflag> {
  readonly #flags: FlagIndex<Flag>;
  readonly #rest: string[];
  readonly #assignments: Assignment<Flag>[] = [];
  readonly #args: string[] = [];
  #argsBeforeDash: number | undefined;

  constructor(flags: FlagIndex<Flag>, argv: readonly string[]) {
    this.#flags = flags;
    this.#rest = [...argv];
  }

  scan(): ScannedFlags<Flag> {
    let stop: ScannedFlags<Flag>['stop'];
    try {
      if (this.#run()) stop = 'help';
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      stop = error;
    }
    return { assignments: this.#assignments, args: this.#args, argsBeforeDash: this.#argsBeforeDash, stop };
  }

  /** Returns whether help was requested. */
  #run(): boolean {
    for (let word = this.#rest.shift(); word !== undefined; word = this.#rest.shift()) {
      if (word === '--') {
        this.#argsBeforeDash = this.#args.length;
        for (const arg of this.#rest) this.#args.push(arg);
        return false;
      }
      if (!word.startsWith('-') || word === '-') {
        this.#args.push(word);
        continue;
      }
      const isHelp = word.startsWith('--') ? this.#readLong(word) : this.#readGroup(word.slice(1));
      if (isHelp) return true;
    }
    return false;
  }

  #readLong(word: string): boolean {
    const [, name = '', text] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === '' || name.startsWith('-')) throw FlagError.badSyntax(word);
    const flag = this.#flags.byName.get(name);
    if (flag === undefined) {
      if (name === 'help') return true;
      throw FlagError.unknown(name);
    }
    const value = text ?? flag.spec.noValueText ?? this.#rest.shift();
    if (value === undefined) throw FlagError.argumentMissing(name);
    this.#set(flag, value);
    return false;
  }

  /**
   * Parses combined one-letter flags such as `-iw`. A flag that takes a value uses the remaining letters as that value.
   */
  #readGroup(letters: string): boolean {
    for (let group = letters; group !== '';) {
      // Like pflag, ignore the `-test.*` flags that `go test` passes to test binaries.
      if (group.startsWith('test.')) return false;
      const flag = this.#flags.byShort.get(group.slice(0, 1));
      if (flag === undefined) {
        if (group.startsWith('h')) return true;
        throw FlagError.unknownShorthand(group);
      }
      group = this.#readShort(flag, group);
    }
    return false;
  }

  /** Reads the first one-letter flag of a group such as `-iw`, and returns the letters that remain to be read. */
  #readShort(flag: Flag, group: string): string {
    const { noValueText } = flag.spec;
    // Handles `-f=value`. For a bare `-f=`, pflag treats `=` as the value or as the next one-letter flag.
    if (group.length > 2 && group[1] === '=') {
      this.#set(flag, group.slice(2));
      return '';
    }
    if (noValueText !== undefined) {
      this.#set(flag, noValueText);
      return group.slice(1);
    }
    const value = group.length > 1 ? group.slice(1) : this.#rest.shift();
    if (value === undefined) throw FlagError.shorthandArgumentMissing(group);
    this.#set(flag, value);
    return '';
  }

  #set(flag: Flag, text: string): void {
    this.#assignments.push({ flag, text });
  }
}
