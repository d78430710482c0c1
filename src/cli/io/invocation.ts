import type { Adviser } from './adviser.ts';
import type { Reporter } from './reporter.ts';

export interface ReplacedRelease {
  /** Such as `3.3`. */
  readonly series: string;
  /** Such as `3.3.15`. */
  readonly version: string;
  /** The variable or the file. */
  readonly origin: string;
}

/** How this program was started, and how its command line relates to Go's tools. */
export interface Invocation {
  readonly adviser: Adviser;
  readonly reporter: Reporter;
  /** True if Go's tool accepts the running command line too. For hints, ask audience.ts instead. */
  isGoCommandLine?(): boolean;
  /** Go's tool has no such output, even if it accepts the command line. */
  hasOwnOutput?(): boolean;
  /** The folder in which a command looks for this node's member, unless `--local-root` is given; empty for `/`. */
  readonly nodeRoot?: string | undefined;
  /** The file in which the host names the release that we replace. Only the real process has it. */
  readonly replacesFile?: string;
  /** The release of Go's etcdctl that we stand in for, from ETCDCTL_REPLACES or `replacesFile`. */
  readonly replaces?: ReplacedRelease;
  /** `replaces`, if that release accepts the running command line. Commands ask release-traits.ts about it. */
  readonly matchedRelease?: ReplacedRelease;
  /** The program was started under the name `kubectl-etcdctl`. */
  readonly isKubectlPlugin?: boolean;
}
