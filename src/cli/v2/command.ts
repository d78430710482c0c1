import type { ShellCommand } from '../../base/index.ts';
import type { V2Client } from '../../client/v2/index.ts';
import { CliError } from '../errors/errors.ts';
import type { FlagSpecs, FlagValues } from '../flags/index.ts';
import type { Run } from '../io/run.ts';
import { hasTrait } from '../io/release-traits.ts';
import type { Context } from '../program/context.ts';
import type { Globals } from './globals.ts';

/** The exit codes of the v2 command line, which differ from the codes of v3. */
export const V2Exit = { Failure: 1, BadConnection: 2, UnknownCommand: 3, ServerError: 4, NotHealthy: 5 } as const;

export interface Access {
  /** A change passes the same guards as a change through v3. */
  readonly changes: boolean;
  /** Whether the members' client URLs replace the given endpoints, unless --no-sync is set. Default: true. */
  readonly syncs?: boolean;
}

/** Everything that a running v2 command can use. */
export interface Call<Flags = unknown> extends Run {
  readonly globals: Globals;
  readonly flags: Flags;
  readonly args: readonly string[];
  /** The number of `args` before `--`; undefined if the command line has no `--`. */
  readonly argsBeforeDash: number | undefined;
  /** Prints each line to stdout. */
  readonly print: (...lines: readonly string[]) => void;
  readonly connect: (access: Access, use: (client: V2Client, context: Context) => Promise<void>) => Promise<void>;
}

export interface V2Command<Specs extends FlagSpecs = FlagSpecs> {
  readonly summary: string;
  /** The arguments, for the help. */
  readonly usage: string;
  readonly flags: Specs;
  /** The command of v3 that people who ask for this help usually want. */
  readonly seeAlso?: readonly [purpose: string, command: ShellCommand];
  /** The command also takes the global flags and variables of v3, so that it works under an alias. */
  readonly takesV3Flags?: boolean;
  run(call: Call<FlagValues<Specs>>): Promise<void>;
}

/** Commands by their whole names, such as `member list`. */
export type V2Commands = Readonly<Record<string, V2Command>>;

export const v2Command = <const Specs extends FlagSpecs>(command: V2Command<Specs>): V2Command => command;

/** Go begins only some errors with this text, so in v2 it is a part of the message. */
export const ERROR_PREFIX = 'Error:  ';

/** The error of a command for keys that lacks an argument. etcdctl 3.5 has changed its exit code. */
export const missingArgument = ({ replaces }: Run, what: string): CliError =>
  new CliError(hasTrait(replaces, 'v2ExitsWithBadArgs') ? 128 : V2Exit.Failure, `${ERROR_PREFIX}${what} required`);

export function checkCount({ args }: Call, count: number, message = 'No arguments accepted'): void {
  if (args.length !== count) throw new CliError(V2Exit.Failure, message);
}
