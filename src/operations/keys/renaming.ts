/**
 * The rule for folders in commands that write many keys. A prefix is a prefix of bytes, but people think of folders. So the
 * renamed keys are sorted into groups, which show whether the prefixes do more than the user is likely to expect.
 */
import { equalBytes, printable, quote } from '../../base/index.ts';

const SLASH = 0x2f;
const COLON = 0x3a;
const MAX_EXAMPLES = 3;

export const isFolder = (key: Uint8Array): boolean => key.at(-1) === SLASH;

/** The slashes after a scheme, as in `config://`, are meant. */
const hasDoubledSlash = (prefix: Uint8Array): boolean =>
  isFolder(prefix) && prefix.at(-2) === SLASH && prefix.at(-3) !== COLON;

export const asFolder = (key: Uint8Array): Uint8Array =>
  key.length === 0 || isFolder(key) ? key : Buffer.concat([key, Uint8Array.of(SLASH)]);

/** Returns the last level of a key. */
export const baseName = (key: Uint8Array): Uint8Array => key.subarray(key.lastIndexOf(SLASH) + 1);

/** What follows the prefix in a key. After the prefix `/pg`, a slash follows in `/pg/a`, and a name in `/pg2/a`. */
type Continuation = 'nothing' | 'slash' | 'name';

interface Group {
  count: number;
  readonly example: Uint8Array;
}

interface FolderDoubt {
  readonly lines: readonly string[];
  /** Whether the user has to confirm the renaming. Otherwise a warning is enough. */
  readonly isSerious: boolean;
  /** What to change, if slashes at the end of both prefixes would not help. */
  readonly fix?: string;
}

export class Renaming {
  readonly #from: Uint8Array;
  readonly #to: Uint8Array;
  readonly #groups = new Map<Continuation, Group>();
  readonly #examples: Uint8Array[] = [];

  constructor(from: Uint8Array, to: Uint8Array) {
    this.#from = from;
    this.#to = to;
  }

  /**
   * @param key the old name, which begins with the prefix
   * @param count the number of keys that it stands for
   */
  add(key: Uint8Array, count = 1): void {
    const next = key[this.#from.length];
    const continuation = next === undefined ? 'nothing' : next === SLASH ? 'slash' : 'name';
    const group = this.#groups.get(continuation);
    if (group === undefined || this.#examples.length < MAX_EXAMPLES) this.#examples.push(Buffer.from(key));
    if (group === undefined) this.#groups.set(continuation, { count, example: Buffer.from(key) });
    else group.count += count;
  }

  oldName(key: Uint8Array): Uint8Array {
    return Buffer.concat([this.#from, key.subarray(this.#to.length)]);
  }

  /** Describes the first few keys, and the first key of each group. Returns nothing if the names stay the same. */
  examples(): string[] {
    return equalBytes(this.#from, this.#to) ? [] : this.#examples.map((key) => this.#describe(key, printable));
  }

  /** @param labels how the command line calls the two prefixes */
  doubt(labels: readonly [from: string, to: string]): FolderDoubt | undefined {
    return this.#siblingsDoubt() ?? this.#slashDoubt(labels);
  }

  #siblingsDoubt(): FolderDoubt | undefined {
    const folder = asFolder(this.#from);
    if (folder === this.#from || !this.#groups.has('slash') || !this.#groups.has('name')) return undefined;
    const headings = { nothing: 'keys with exactly that name', slash: 'keys in the folder', name: 'keys beside it' };
    const groups = Array.from(
      this.#groups,
      ([continuation, { count, example }]) =>
        `${headings[continuation]}: ${count}, for example ${this.#describe(example)}`,
    );
    const problem = `the prefix ${quote(this.#from)} matches more than the folder ${quote(folder)}`;
    return { lines: [problem, ...groups], isSerious: true };
  }

  #slashDoubt([fromLabel, toLabel]: readonly [string, string]): FolderDoubt | undefined {
    const [from, to] = [this.#from, this.#to];
    const [slash, name] = [this.#groups.get('slash'), this.#groups.get('name')];
    // A variable that ends with a slash easily gives such a prefix, as in `$FOLDER/`.
    if (hasDoubledSlash(to) && !hasDoubledSlash(from))
      return { lines: [`${toLabel} ends with "//"`], isSerious: true, fix: `end ${toLabel} with only one slash` };
    if (to.length === 0 || this.#groups.size === 0) return undefined;
    // A target such as "app:" or "app-" ends with a separator of its own.
    const endsInName = !'/:.-_'.includes(String.fromCharCode(to.at(-1) ?? SLASH));
    const isGlued = name !== undefined && endsInName && (from.length === 0 || isFolder(from));
    // Putting a folder before keys that do not begin with a slash is as intended.
    const onlyAddsFolder = from.length === 0 && slash === undefined;
    const hasUnevenSlash = isFolder(from) !== isFolder(to) && !onlyAddsFolder;
    if (!isGlued && !hasUnevenSlash) return undefined;
    const doublesSlash = slash !== undefined && isFolder(to) && !isFolder(from);
    const cause =
      isFolder(from) || isFolder(to)
        ? `only ${isFolder(from) ? fromLabel : toLabel} ends with "/"`
        : `${toLabel} does not end with "/"`;
    const examples = Array.from(this.#groups.values(), ({ example }) => this.#describe(example));
    const doubt = { lines: [`${cause}, so ${examples.join(', and ')}`], isSerious: isGlued || doublesSlash };
    if (!doubt.isSerious || from.length > 0 || slash === undefined) return doubt;
    const fix =
      name === undefined
        ? `the keys begin with a slash, so leave it out at the end of ${toLabel}`
        : `only some keys begin with a slash, so end ${toLabel} with another separator, such as ":"`;
    return { ...doubt, fix };
  }

  #describe(key: Uint8Array, show: (key: Uint8Array) => string = quote): string {
    const renamed = Buffer.concat([this.#to, key.subarray(this.#from.length)]);
    return equalBytes(key, renamed) ? show(key) : `${show(key)} becomes ${show(renamed)}`;
  }
}
