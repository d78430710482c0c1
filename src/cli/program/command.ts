import type { Context } from './context.ts';
import type { FlagSpecs, FlagValues } from '../flags/index.ts';
import type { OutputUse } from '../io/io.ts';
import type { Run } from '../io/run.ts';
import type { PrinterMethod } from '../printers/printer.ts';
import type { GlobalValues, Settings, TargetTraits } from '../connection/index.ts';

/** The parsed command line without flag values, as a command receives it. */
export interface Arguments {
  /** Positional arguments, without the names of the command and its parents. */
  readonly args: readonly string[];
  /** The number of `args` before `--`; undefined if the command line has no `--`. */
  readonly argsBeforeDash: number | undefined;
  /** The flags on the command line, by their names in the `FlagSpecs` record. */
  readonly given: ReadonlySet<string>;
  /** The texts of `--endpoints` or `--only-endpoints` as they were typed, if one of these flags decides the endpoints. */
  readonly endpointTexts?: readonly string[];
  /** Set if `--endpoints` was repeated with lists that differ, and that add up. */
  readonly endpointLists?:
    | { readonly lists: readonly (readonly string[])[]; readonly mustBeOneCluster: boolean }
    | undefined;
}

/** The command line of a run with `-w prometheus`. It has been parsed, but not validated. */
export interface MetricsRequest {
  readonly env: Context['io']['env'];
  /** The flags on the command line, with their values. */
  readonly typed: ReadonlyMap<string, unknown>;
  readonly args: readonly string[];
}

export interface MetricsSpec {
  /** The start of the names of the metrics for the verdict, the time and the findings. */
  readonly prefix: string;
  /** A label for what is checked. It must be the same whether the check passes or fails, and must hold no secret. */
  readonly target: string;
}

/** Why a command line with `--local` does not lead to the cluster of this node's member, and what to do instead. */
export interface OtherCluster {
  readonly text: string;
  readonly fix: string;
}

/** Why a command cannot run: its target could not be resolved, or `--local` and the endpoints name different clusters. */
export type TargetFailure =
  | { readonly error: unknown; readonly startMs: number; readonly flags: GlobalValues }
  | { readonly otherCluster: OtherCluster };

/** The names that shell completion reads from the cluster. */
export type ClusterNames = 'keys' | 'leases' | 'members' | 'namespaces' | 'roles' | 'users';

/** The source of the completion candidates for a word. `kinds` means Kubernetes kinds. */
export type CompletionSource = ClusterNames | 'contexts' | 'kinds' | { readonly words: readonly string[] };

/**
 * One command: its flags, and two steps. `options` validates the command line without contacting
 * the cluster and may throw a CliError. `run` receives the validated options, and a context for
 * everything else.
 */
interface CommandBase<Specs extends FlagSpecs, Options> extends TargetTraits {
  /** The usage line after the command's path, e.g. `<key> [range_end]`. The rest of the help is in `help/pages`. */
  readonly usage: string;
  readonly flags: Specs;
  /** The responses that the command prints. An unsupported output format is rejected before any request is sent. */
  readonly prints?: (options: Options) => readonly PrinterMethod[];
  /** Gives the command `-w prometheus`. Its reports must define `metrics`, and it must print nothing else to stdout. */
  readonly metrics?: (request: MetricsRequest) => MetricsSpec;
  /**
   * Reports on a target that cannot be used, before the error is printed. Such a command also runs beside a stopped pod,
   * and on a terminal it shows all warnings in its own layout, for which it has to call `Reporter.take`.
   * @param context must not be used to connect
   */
  readonly diagnoses?: (context: Context, options: Options, failure: TargetFailure) => Promise<void>;
  /** The first argument is a key or a prefix. If etcd denies the request, the error lists the keys that the user may use. */
  readonly takesKey?: boolean;
  /** With these options, the command contacts no cluster, so contexts, kubectl and TLS files are not consulted. */
  readonly needsNoCluster?: (options: Options) => boolean;
  /** With these options, the exit code is a verdict on the cluster, so the command must not ask another cluster by mistake. */
  readonly isCheck?: (options: Options) => boolean;
  /** The command has no deadline. It retries while the server is unreachable, and reports the reason on stderr. */
  readonly waits?: boolean | ((options: Options, settings: Settings) => boolean);
  /**
   * Whether stdout only reports on other work, so that a failed write does not fail the command. By default, that holds
   * for the commands that change the cluster.
   */
  readonly onlyReports?: boolean | ((options: Options) => boolean);
  /** The command writes while it works, and a slow reader of stdout or stderr must not stop that work. */
  readonly runsLong?: boolean | ((options: Options) => boolean);
  /** Reads the answers that Go's etcdctl takes from stdin before the password of `--user`, if that is asked for. */
  readonly readsBeforeLogin?: (run: Run, options: Options) => Promise<unknown>;
  /** `ETCDCTL_*` variables that the command itself reads. */
  readonly variables?: readonly string[];
  /** What shell completion offers for the first argument, or a list with an entry for each argument. */
  readonly completions?: CompletionSource | readonly CompletionSource[];
  options(flags: FlagValues<Specs>, parsed: Arguments): Options | Promise<Options>;
  /** Returns the exit code; undefined means 0. */
  run(context: Context, options: Options): Promise<number | void>;
}

/** The cluster that a command changes: none (false), the configured cluster (true), or a cluster at other endpoints. */
export type Mutation = boolean | { readonly endpoints: readonly string[] };

interface OnlineCommand<Options> {
  readonly offline?: false;
  /** Which cluster's keys, members, users or settings the command changes. A protected context requires confirmation. */
  readonly mutatesCluster: boolean | ((options: Options) => Mutation);
}

interface OfflineCommand {
  /**
   * The command does not contact a cluster. It ignores the global flags and ETCDCTL_* variables, except for `--yes`
   * and, if it prints responses, the output format.
   */
  readonly offline: true;
  readonly mutatesCluster?: never;
}

export type Command<Specs extends FlagSpecs, Options> = CommandBase<Specs, Options> &
  (OnlineCommand<Options> | OfflineCommand);

/** A command whose option type only the command itself knows. */
export type AnyCommand = Command<FlagSpecs, unknown>;

export function outputUseOf(command: AnyCommand, options: unknown, mutation: Mutation = false): OutputUse {
  const { onlyReports = mutation !== false, runsLong = false } = command;
  const holds = (trait: typeof runsLong): boolean => (typeof trait === 'function' ? trait(options) : trait);
  return { isReport: holds(onlyReports), runsLong: holds(runsLong) };
}

/** Infers a command's flag and option types, and then erases them, so that generic code can run any command. */
export function defineCommand<const Specs extends FlagSpecs, Options>(command: Command<Specs, Options>): AnyCommand {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only the command itself uses its option type
  return command as unknown as AnyCommand;
}
