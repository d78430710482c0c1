/** The shape of a parity case: one command line, run through both tools. */
import type { Step } from '../../support/processes/steps.ts';
import type { Topology } from './topology.ts';
import type { RuleName } from './rules.ts';
import type { VersionDifference } from './versions.ts';

/** A bullet of the checklist such as `B-001`, or a row of the table of errors such as `row 12`. */
export type Covered = string;

/** The etcd releases that can have introduced a command or flag. */
export type Since = '3.4' | '3.5' | '3.6' | '3.7';

/** The expected output, for when the real etcdctl is too old to have the command or flag. */
export interface Expected {
  readonly exitCode?: number;
  readonly stdout?: string | RegExp;
  /** The lines on stderr, without log lines. */
  readonly stderr?: string;
  readonly after?: string;
}

export interface Case {
  /**
   * A POSIX shell line. It runs with `etcdctl` on PATH, in a directory with the topology's certificates. It may use the
   * variables from `topology.ts` and the variables that `setup` has set.
   */
  readonly line: string;
  readonly covers: readonly Covered[];
  /** Must be unique among the cases. The default is the line itself. */
  readonly name?: string;
  /** The kind of cluster that the case runs on. The default is `plain`. */
  readonly on?: Topology;
  /** A shell script that runs before the line. In it, `etcdctl` is the real tool, logged in as root. */
  readonly setup?: string;
  /** Calls of the JSON gateway made before the setup: path and body. */
  readonly prepare?: readonly (readonly [path: string, body: object])[];
  /** A shell script that runs after the line, with the real tool. Its output is compared too. */
  readonly after?: string;
  readonly stdin?: string | Buffer;
  /** Runs the line with file descriptor 0 closed. */
  readonly closedStdin?: boolean;
  /** Runs the line on a terminal, which merges stdout and stderr. */
  readonly terminal?: boolean;
  /** Runs the line with a terminal each for stdout and stderr, so that both can be compared with their recording. */
  readonly outputTerminals?: boolean;
  /**
   * Compares only the exit code and the output of `after`, because our etcdctl adds progress and hints on a terminal.
   */
  readonly effectOnly?: boolean;
  readonly steps?: readonly Step[];
  /** The line gets no ETCDCTL_* variables except those that it sets itself. */
  readonly bare?: boolean;
  /** Normalisation rules in addition to the rules that always apply. */
  readonly rules?: readonly RuleName[];
  /** The known differences between etcd releases that affect this case. */
  readonly versions?: readonly VersionDifference[];
  /** The first release whose etcdctl supports the line. Older releases of etcdctl are not run. */
  readonly since?: Since;
  /** The first release whose server supports the request. The case is skipped on older servers. */
  readonly server?: Since;
  /** The expected output when the real etcdctl is too old to run the line. */
  readonly expected?: Expected;
  /** The output depends on the random id of a member that the case adds: see `isTypicalMemberId`. */
  readonly addsMember?: boolean;
  /** The servers are thrown away after this case. */
  readonly spoils?: boolean;
  readonly timeoutMs?: number;
}

export function nameOf(parityCase: Case): string {
  return parityCase.name ?? parityCase.line;
}
