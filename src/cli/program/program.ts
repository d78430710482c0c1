/**
 * Builds the command tree in commander, which selects a command and converts its flag values. A command is
 * registered only when its parent is selected. Its module is loaded only when the command itself is selected.
 */
import { Command as Commander, Option, type ParseOptionsResult } from 'commander';
import type { AnyCommand, Arguments } from './command.ts';
import { aliasOf, type CommandNode, groups } from './command-node.ts';
import {
  bool,
  FlagError,
  firstPositional,
  flagName,
  type FlagSpec,
  type FlagSpecs,
  flagValue,
  type FlagValues,
  scanFlags,
  UnknownCommandError,
} from '../flags/index.ts';

/** A parsed command line. */
export interface Parsed extends Omit<Arguments, 'given'> {
  /** The value of every flag: from the command line, or the default. */
  readonly flags: FlagValues<FlagSpecs>;
  /** The flags on the command line, with the values that they have there. */
  readonly typed: ReadonlyMap<string, unknown>;
  /** Returns the text of each occurrence of a flag. */
  readonly texts: (key: string) => string[];
  /** Whether any flag was given with an empty text. */
  readonly hasEmptyText?: boolean;
}

/** Replaces the values of some flags. A flag counts as typed afterwards only if it did before. */
export function withFlags<Line extends Parsed>(line: Line, changes: Parsed['flags']): Line {
  const flags = { ...line.flags, ...changes };
  return { ...line, flags, typed: new Map([...line.typed.keys()].map((key) => [key, flags[key]])) };
}

/** The part of a command line that the command's `options` gets beside the flags. */
export const argumentsOf = ({ args, argsBeforeDash, endpointTexts, endpointLists, typed }: Parsed): Arguments => ({
  args,
  argsBeforeDash,
  given: new Set(typed.keys()),
  ...(endpointTexts && { endpointTexts }),
  endpointLists,
});

/** The flags that the command at the end of `path` inherits from its parents and the root. */
export const inheritedFlags = (path: readonly CommandNode[]): FlagSpecs =>
  path.reduce<FlagSpecs>((flags, node) => ({ ...flags, ...node.persistentFlags }), {});

/**
 * The inherited flags in help and completion. Global flags are left out if the tool has an
 * `options` command that lists them.
 */
export const shownInheritedFlags = (path: readonly CommandNode[]): FlagSpecs =>
  inheritedFlags(hasOptionsCommand(path[0]) ? path.slice(1) : path);

export const hasOptionsCommand = (tool: CommandNode | undefined): boolean =>
  tool?.children?.some(({ name }) => name === 'options') === true;

/** The `--help` flag, which every command has. */
export const helpFlag = (name: string): { readonly help: FlagSpec<boolean> } => ({
  help: bool(false, `show the help of ${name}`, { short: 'h' }),
});

const versionFlag = { version: bool(false, 'print the version') };

/**
 * Represents a flag as a commander option. The option always takes a value, because `TreeCommand` passes every flag as
 * `--name=value`.
 */
export class FlagOption extends Option {
  readonly key: string;
  readonly spec: FlagSpec<unknown>;

  constructor(key: string, spec: FlagSpec<unknown>) {
    super(`--${flagName(key)} <${spec.typeName}>`, spec.usage);
    this.key = key;
    this.spec = spec;
    this.negate = false; // In pflag, --no-password is a flag of its own and not the opposite of --password.
    this.argParser((text, earlier: unknown) => flagValue({ key, name: this.name(), spec }, text, earlier));
  }
}

/**
 * A command in the tree. It converts cobra's and pflag's command-line syntax to the syntax that commander understands.
 */
export class TreeCommand extends Commander {
  declare readonly commands: readonly TreeCommand[];
  readonly node: CommandNode;
  /** From the root to this command. */
  readonly path: readonly CommandNode[];
  /** The command's name without the tool's name, such as `member list`. */
  readonly fullName: string;
  /** The definition from a leaf command's module. Set when the command is selected. */
  definition: AnyCommand | undefined;
  /** The command line without the names in `path`, once the command is selected. */
  words: readonly string[] = [];
  #subcommand: TreeCommand | undefined;
  #assignments: readonly { readonly key: string; readonly text: string }[] = [];
  #positional: Omit<Arguments, 'given'> = { args: [], argsBeforeDash: undefined };

  private constructor(node: CommandNode, above?: TreeCommand) {
    super(node.name);
    this.node = node;
    this.path = [...(above?.path ?? []), node];
    this.fullName = above === undefined ? '' : `${above.fullName} ${node.name}`.trim();
  }

  /** Creates a tool's root command, which is good for one call of `select`. */
  static program(tool: CommandNode): TreeCommand {
    // `help` and `--help` are defined like any other command and flag, so that `--help=false` and the order of errors
    // match cobra.
    const program = new TreeCommand(tool).helpOption(false).helpCommand(false).exitOverride();
    program.#register();
    return program;
  }

  /**
   * Lets commander select a command, which is a parent command if the words name none of its subcommands.
   * @throws FlagError, UnknownCommandError
   */
  async select(words: readonly string[]): Promise<Parsed> {
    await this.parseAsync(words, { from: 'user' });
    return this.selected.#parsed();
  }

  /** The deepest command that commander has selected: this command or one of its descendants. */
  get selected(): TreeCommand {
    return this.#subcommand?.selected ?? this;
  }

  /** All flags that the command accepts. */
  get flags(): FlagSpecs {
    const own = this.parent === null ? versionFlag : this.definition?.flags;
    return { ...inheritedFlags(this.path), ...own, ...helpFlag(this.name()) };
  }

  /** Returns the option for a flag. Registering all flags would slow down every start, so it is done on first use. */
  optionFor(key: string, spec: FlagSpec<unknown>): Option {
    const registered = this.options.find((option) => option instanceof FlagOption && option.key === key);
    if (registered !== undefined) return registered;
    const option = new FlagOption(key, spec);
    this.addOption(option);
    return option;
  }

  /**
   * commander calls this on each selected command, and then runs the subcommand whose name is the first returned
   * operand.
   */
  override parseOptions(words: string[]): ParseOptionsResult {
    this.words = words;
    return (this.commands.length > 0 ? this.#nameFirst(words) : undefined) ?? this.#parseFlags(words);
  }

  /** Registers the subcommands. */
  #register(): void {
    for (const node of this.node.children ?? []) {
      const child = new TreeCommand(node, this).copyInheritedSettings(this).summary(node.summary);
      const alias = aliasOf(node, this.node);
      if (alias !== undefined) child.alias(alias);
      if (node.group !== undefined) child.helpGroup(groups[node.group]);
      this.addCommand(child);
    }
    this.hook('preSubcommand', async (_parent, child) => {
      if (!(child instanceof TreeCommand)) return;
      this.#subcommand = child;
      child.definition = await child.node.load?.();
      child.#register();
    });
    // Without an action, commander would print its own help for a parent command.
    this.action(() => undefined);
  }

  /**
   * Moves the subcommand name before the flags, and expands it if it is abbreviated. Returns undefined if there is no
   * subcommand. As in cobra, only the root command rejects an unknown subcommand here. Other commands first parse their
   * flags, so that a flag error is reported first.
   */
  #nameFirst(words: readonly string[]): ParseOptionsResult | undefined {
    const isRoot = this.parent === null;
    // As in cobra, only the root command knows here that `--help` takes no value. Below the root, `--help` consumes the
    // next word during the search for a subcommand.
    const at = firstPositional(words, isRoot ? this.flags : inheritedFlags(this.path));
    const word = words[at];
    if (word === undefined) return undefined;
    const name = this.#unabbreviated(word);
    if (name === undefined && isRoot) throw new UnknownCommandError(word);
    return name === undefined ? undefined : { operands: [name], unknown: words.toSpliced(at, 1) };
  }

  /**
   * Expands an abbreviated subcommand. Aliases are tried only if no name matches, so that an alias never makes an
   * abbreviation ambiguous.
   */
  #unabbreviated(word: string): string | undefined {
    // Go's etcdctl has no grep, so a script may abbreviate get to g.
    const fits = (name: string): boolean => name.startsWith(word) && !(word === 'g' && name === 'grep');
    const names = this.commands.map((command) => command.name()).filter(fits);
    const aliases = this.commands.flatMap((command) => command.aliases()).filter((alias) => alias.startsWith(word));
    if (names.includes(word) || aliases.includes(word)) return word;
    const candidates = names.length > 0 ? names : aliases;
    return candidates.length === 1 ? candidates[0] : undefined;
  }

  /**
   * commander would misread `-w=json`, `-iw json` and `--prefix=false`, so every flag is rewritten as `--name=value`
   * first.
   */
  #parseFlags(words: readonly string[]): ParseOptionsResult {
    const { assignments, stop, ...positional } = scanFlags(this.flags, words);
    for (const { flag } of assignments) this.optionFor(flag.key, flag.spec);
    const result = super.parseOptions(assignments.map(({ flag, text }) => `--${flag.name}=${text}`));
    if (typeof stop === 'object') throw stop;
    this.#assignments = assignments.map(({ flag, text }) => ({ key: flag.key, text }));
    // Keep the positional arguments from commander, which would mistake an argument after `--` for a subcommand name.
    this.#positional = positional;
    return result;
  }

  #parsed(): Parsed {
    const defaults = Object.fromEntries(Object.entries(this.flags).map(([key, spec]) => [key, spec.default]));
    const flags: Parsed['flags'] = { ...defaults, ...this.opts() };
    return {
      ...this.#positional,
      flags,
      typed: new Map(this.#assignments.map(({ key }) => [key, flags[key]])),
      hasEmptyText: this.#assignments.some(({ text }) => text === ''),
      texts: (wanted) => this.#assignments.filter(({ key }) => key === wanted).map(({ text }) => text),
    };
  }
}

/**
 * Returns the command that a command line selects, without running it. Invalid flags are ignored.
 * @returns undefined if the tool has no command of that name
 */
export async function findCommand(tool: CommandNode, words: readonly string[]): Promise<TreeCommand | undefined> {
  const program = TreeCommand.program(tool);
  try {
    await program.select(words);
  } catch (error) {
    if (error instanceof UnknownCommandError) return undefined;
    if (!(error instanceof FlagError)) throw error;
  }
  return program.selected;
}
