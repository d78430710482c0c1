import type { KeyFile } from '../../offline/snapshot/index.ts';
import { Adviser } from './adviser.ts';
import { type Audience, isPersonAtShell } from './audience.ts';
import type { Io } from './io.ts';
import { type Mask, Reporter } from './reporter.ts';

export interface ReplacedRelease {
  /** Such as `3.3`. */
  readonly series: string;
  /** Such as `3.3.15`. */
  readonly version: string;
  /** The variable or the file. */
  readonly origin: string;
}

/** What every step of a command line knows. An `Invocation` and a `Context` both have these fields. */
export interface Run extends Audience {
  readonly adviser: Adviser;
  readonly reporter: Reporter;
  /** Go's etcdctl prompts on stdout, and its scripts expect that. Any other output must not begin with a prompt. */
  readonly promptsOnStdout: boolean;
  /** The release of Go's etcdctl that we stand in for, from ETCDCTL_REPLACES or `Io.replacesFile`. */
  readonly replaces?: ReplacedRelease | undefined;
  /** `replaces`, if that release accepts the command line. Commands ask release-traits.ts about it. */
  readonly matchedRelease?: ReplacedRelease | undefined;
  /** The keys of `--identity` or ETCDCTL_IDENTITY, for a command that has that flag. */
  readonly identity?: KeyFile | undefined;
}

/** Begins a run. Until its command is known, its line may be a line for Go's tools. */
export function runOn(io: Io, mask?: Mask): Run {
  const adviser = new Adviser({ isAtShell: () => isPersonAtShell(io) });
  const audience = { io, isGoLine: true };
  return { ...audience, promptsOnStdout: true, adviser, reporter: new Reporter(adviser, { audience, mask }) };
}

/** Returns the same run with other facts for its suggested commands, such as their connection. */
export const withAdviser = <Step extends Run>(run: Step, adviser: Adviser): Step => ({
  ...run,
  adviser,
  reporter: run.reporter.withAdviser(adviser),
});
