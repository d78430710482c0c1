import { quote } from '../../../base/index.ts';
import type { WatchSpec } from '../../../client/index.ts';
import { badArgs, CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, type FlagValues, int64 } from '../../flags/index.ts';
import { typedRange } from '../../command-parts/ranges.ts';
import type { Arguments } from '../../program/command.ts';

/** The flags of one watch. In interactive mode, each line has its own. */
export const watchFlags = {
  prefix: bool(false, 'watch all keys that begin with the key'),
  fromKey: bool(false, 'watch all keys greater than or equal to the key, in byte order'),
  rev: int64(0n, 'revision to start watching from'),
  prevKv: bool(false, 'get the previous key-value pair of each event'),
  progressNotify: bool(false, 'get periodic progress notifications from the server'),
} as const;

/** A watch, and the command to run for each event. An empty `exec` means no command. */
export interface WatchOrder {
  readonly spec: WatchSpec;
  readonly exec: readonly string[];
}

type Words = Pick<Arguments, 'args' | 'argsBeforeDash'>;

type Environment = Readonly<Record<string, string | undefined>>;

/** The arguments are valid but do not specify a range to watch. Interactive mode continues after this error. */
export class InvalidRange extends CliError {
  constructor(message: string) {
    super(ExitCode.BadArgs, message);
  }
}

/**
 * Parses the arguments of a watch: `[key [range_end]] [-- command…]`. ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END can
 * replace the key and the range end.
 * @param isLine true for a line of interactive mode. If such a line has a command, it may have a key even though
 * ETCDCTL_WATCH_KEY is set. That key is then used as the range end.
 * @throws {CliError} exit code 128 with etcdctl's message
 */
export function watchOrder(
  flags: FlagValues<typeof watchFlags>,
  words: Words,
  env: Environment,
  isLine = false,
): WatchOrder {
  const { args, argsBeforeDash = args.length } = words;
  const exec = args.slice(argsBeforeDash);
  if (words.argsBeforeDash !== undefined && exec.length === 0) {
    throw badArgs('bad number of arguments (found separator --, but no commands)');
  }
  const ranges = keyWords(args.slice(0, argsBeforeDash), env, isLine && exec.length > 0);
  const [key] = ranges;
  if (key === undefined) {
    const message = 'bad number of arguments';
    throw exec.length > 0 ? new InvalidRange(message) : badArgs(message);
  }
  // Like etcdctl, watches only the first key if there are three or more words.
  const rangeEnd = ranges.length === 2 ? ranges[1] : undefined;
  if (rangeEnd !== undefined && flags.prefix) {
    throw new InvalidRange('`range_end` and `--prefix` are mutually exclusive');
  }
  if (flags.fromKey && (flags.prefix || rangeEnd !== undefined)) {
    throw new InvalidRange(`\`${flags.prefix ? '--prefix' : 'range_end'}\` and \`--from-key\` are mutually exclusive`);
  }
  const { range } = typedRange(rangeEnd === undefined ? [key] : ranges, flags, 'accept');
  const end = range.range_end.length > 0 && { rangeEnd: range.range_end };
  const { rev: startRevision, prevKv, progressNotify } = flags;
  return { exec, spec: { key: range.key, ...end, startRevision, prevKv, progressNotify } };
}

function keyWords(given: readonly string[], env: Environment, mayJoin: boolean): readonly string[] {
  const { ETCDCTL_WATCH_KEY: key = '', ETCDCTL_WATCH_RANGE_END: rangeEnd = '' } = env;
  if (key === '') return given;
  if (given.length > 0 && !mayJoin) throw badArgs('bad number of arguments (found conflicting environment key)');
  return [key, ...(rangeEnd === '' ? [] : [rangeEnd]), ...given];
}

/** @throws {CliError} exit code 128 if ETCDCTL_WATCH_RANGE_END is set without ETCDCTL_WATCH_KEY */
export function checkEnvironment(env: Environment): void {
  const { ETCDCTL_WATCH_KEY: key = '', ETCDCTL_WATCH_RANGE_END: rangeEnd = '' } = env;
  if (key === '' && rangeEnd !== '') {
    throw badArgs(`ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=${quote(rangeEnd)}`);
  }
}
