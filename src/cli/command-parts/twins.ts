/** Defines "twins": pairs of commands that read keys, such as `du` for a cluster and `snapshot du` for a file. */
import { formatMs } from '../../base/index.ts';
import { withTimeLimit } from '../../base/waiting/time-limit.ts';
import type { PastDependencies } from '../../operations/history/index.ts';
import { openKeyReader, type ReadDependencies } from '../../operations/keys/index.ts';
import { clusterKeys, type KeySource, snapshotKeys } from '../../operations/source/index.ts';
import { keyFileFlags } from './lock-flags.ts';
import { badArgs } from '../errors/errors.ts';
import { duration, type FlagSpecs, type FlagValues } from '../flags/index.ts';
import type { ProgressBar } from '../io/progress.ts';
import { type AnyCommand, type Command, defineCommand, type Arguments } from '../program/command.ts';
import { scanProgress } from '../io/long-work.ts';
import { withSpooledOutput } from '../io/spooled-output.ts';
import { createPrinter } from '../printers/index.ts';
import type { Report } from '../printers/report.ts';
import type { Context } from '../program/context.ts';
import { only, prefixArgument, prefixFlag } from './arguments.ts';
import { readDependencies, readWithProgress } from './key-reading.ts';
import type { KeysOptions } from './snapshot-keys.ts';
import { selectsObjects } from './values/flags.ts';

/** Where the keys are read from: a cluster or a file. */
export interface Origin {
  /** A snapshot or data directory; undefined for the cluster. */
  readonly path: string | undefined;
  /**
   * `--timeout` in milliseconds; 0 means no limit. It limits the wait for a file's lock, or the total time for reading
   * a cluster.
   */
  readonly timeout: number;
  readonly skipHashCheck: boolean;
}

interface Twins<Specs extends FlagSpecs, Options> extends Pick<Command<Specs, Options>, 'flags' | 'prints'> {
  readonly name: string;
  /**
   * The command's own positional argument, which comes after the file name. A prefix is optional. A key is
   * required, unless --namespace or --kind selects the keys. A pattern is required, and an optional prefix follows it.
   */
  readonly argument: 'key' | 'prefix' | 'pattern';
  /** @param argument the key or the prefix */
  options(argument: string, flags: FlagValues<Specs>, parsed: Arguments): Options;
  run(context: Context, options: Options & Origin): Promise<number | void>;
}

const timeLimitFlags = {
  timeout: duration('0s', 'fail if the result is not complete after this time (0: no limit)'),
} as const;

const keyArgument = (name: string, parsed: Arguments): string =>
  parsed.args.length === 0 && selectsObjects(parsed.given) ? '' : only(parsed, `${name} needs one key`);

/** How each kind of argument appears in the usage line, and in the error for a wrong number of arguments. */
const ARGUMENTS = {
  key: { usage: '<key>', needed: 'and a key', most: 1 },
  prefix: { usage: '[prefix]', needed: 'as argument and an optional prefix', most: 1 },
  pattern: { usage: '<pattern> [prefix]', needed: 'and a pattern as arguments, and an optional prefix', most: 2 },
} as const;

export function defineTwins<const Specs extends FlagSpecs, Options>(
  twins: Twins<Specs, Options>,
): { readonly command: AnyCommand; readonly snapshotCommand: AnyCommand } {
  const { name, prints } = twins;
  const isKey = twins.argument === 'key';
  const flags = { ...twins.flags, ...(!isKey && prefixFlag) };
  const hasPattern = twins.argument === 'pattern';
  const { usage, needed, most } = ARGUMENTS[twins.argument];
  const fits = ({ args, given }: Arguments): boolean =>
    args.length <= most && (args.length > 0 || !(hasPattern || (isKey && !selectsObjects(given))));
  const options = (path: string | undefined, values: FlagValues<FlagSpecs>, parsed: Arguments): Options & Origin => {
    const [timeout, skipHashCheck] = [Number(values['timeout']), values['skipHashCheck'] === true];
    if (path === undefined && timeout < 0) throw badArgs('--timeout must not be negative');
    if (hasPattern && !fits(parsed)) throw badArgs(`${name} needs a pattern as argument, and an optional prefix`);
    const argument = isKey ? keyArgument(name, parsed) : prefixArgument(name, values, parsed.args.slice(most - 1));
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- both commands have all of `flags`
    return { ...twins.options(argument, values as FlagValues<Specs>, parsed), path, timeout, skipHashCheck };
  };
  const common = {
    ...(prints && { prints }),
    run: (context: Context, checked: Options & Origin) => twins.run(context, checked),
  };
  return {
    command: defineCommand<FlagSpecs, Options & Origin>({
      ...common,
      usage,
      flags: { ...flags, ...timeLimitFlags },
      completions: hasPattern ? [{ words: [] }, 'keys'] : 'keys',
      takesKey: true,
      mutatesCluster: false,
      options: (values, parsed) => options(undefined, values, parsed),
    }),
    snapshotCommand: defineCommand<FlagSpecs, Options & Origin>({
      ...common,
      usage: `<filename|data-dir> ${usage}`,
      flags: { ...flags, ...keyFileFlags },
      offline: true,
      options(values, parsed) {
        const [path, ...args] = parsed.args;
        if (path !== undefined && fits({ ...parsed, args })) return options(path, values, { ...parsed, args });
        throw badArgs(`snapshot ${name} needs a filename ${needed}`);
      },
    }),
  };
}

/**
 * Gives `work` a function that prints a part of a long list. Output from a cluster is spooled, because the revision could
 * be compacted while a slow reader blocks stdout. A file needs no spooling.
 */
export function withListPrinter<T>(
  context: Context,
  { path }: Origin,
  work: (print: (part: Report) => void | Promise<void>) => Promise<T>,
): Promise<T> {
  if (path !== undefined) return work((part) => context.print.report(part));
  const { io, replaces, settings } = context;
  return withSpooledOutput(io, async (stdout) => {
    const printer = await createPrinter({ io: { ...io, stdout }, replaces }, settings, ['report', 'fields']);
    return work((part) => {
      printer.report(part);
      return stdout.ready();
    });
  });
}

/** Runs reads of the cluster within `--timeout`. */
export function readCluster<T>(
  context: Context,
  { timeout }: Origin,
  work: (dependencies: ReadDependencies) => Promise<T>,
  bar?: ProgressBar,
): Promise<T> {
  const limited = (dependencies: ReadDependencies): Promise<T> => {
    if (timeout === 0) return work(dependencies);
    const expired = (): Error => new Error(`timed out: not all keys were read within ${formatMs(timeout)}`);
    return withTimeLimit(timeout, expired, (signal) => work({ ...dependencies, signal }));
  };
  return bar === undefined ? limited(readDependencies(context)) : readWithProgress(context, limited, bar);
}

/** Passes the keys of the file or the cluster to `work`. @param bar shows the progress when reading from a cluster */
export async function withKeySource<T>(
  context: Context,
  origin: Origin &
    Pick<PastDependencies, 'past'> &
    Pick<KeysOptions, 'range' | 'revision'> & { readonly allowStale?: boolean },
  work: (source: KeySource) => Promise<T>,
  bar?: ProgressBar,
): Promise<T> {
  const { path, revision, allowStale, past } = origin;
  if (path === undefined) {
    const read = (dependencies: ReadDependencies): Promise<T> =>
      work(clusterKeys({ ...dependencies, past }, (key) => openKeyReader(dependencies, key, allowStale), revision));
    return readCluster(context, origin, read, bar);
  }
  const { withKeys } = await import('./snapshot-keys.ts');
  return withKeys(context, { ...origin, path }, (database, signal) =>
    work(snapshotKeys(database, signal, revision, scanProgress(context))),
  );
}
