/**
 * target/: finds out which cluster and which endpoints a command line means, and checks that its sources agree. Every
 * command that contacts a cluster gets its connection here.
 */
import { type GlobalValues, loadResolver, type Settings } from '../../connection/index.ts';
import type { Io } from '../../io/io.ts';
import type { Notices } from '../../io/notices.ts';
import type { Printer } from '../../printers/printer.ts';
import type { AnyCommand, Invocation } from '../command.ts';
import { LiveContext, type OpenClient, openRealClient } from '../live-context.ts';

/** The dependencies that all steps of running a command share. */
export interface Run {
  readonly io: Io;
  readonly notices: Notices;
  readonly openClient: OpenClient | undefined;
  /** With `-w prometheus`, takes the place of the printer that the settings would select. */
  readonly metricsPrinter?: Printer;
}

/** A valid command line of a command that contacts a cluster. */
export interface CommandLine {
  readonly command: AnyCommand;
  readonly options: unknown;
  readonly invocation: Invocation;
  /** The global flags, merged with their variables. */
  readonly flags: GlobalValues;
  /** The names of the flags that the command line or a variable has set. */
  readonly set: ReadonlySet<string>;
  /** The flags on the command line, with their values. */
  readonly typed: ReadonlyMap<string, unknown>;
}

export interface Target {
  readonly settings: Settings;
  readonly openClient: OpenClient;
}

/** Chooses among flags, variables, a context, `--local`, `--kube-pod` and DNS. Sends no request to etcd. */
export async function resolveTarget(
  { io, notices, openClient = openRealClient }: Run,
  line: CommandLine,
): Promise<Target> {
  const { command, flags, set, typed, invocation } = line;
  const source = {
    flags,
    set,
    endpointLists: invocation.endpointLists?.lists,
    examinesStoppedPod: command.examinesStoppedPod,
    hasMetrics: command.metrics !== undefined,
  };
  const settings = await (await loadResolver()).resolveSettings(io, notices, source, typed);
  return { settings, openClient: (await settings.route?.clientsFor(command, openClient)) ?? openClient };
}

/**
 * Asks the servers if the command line may name more than one cluster.
 * @returns the settings with the endpoints that the command may use
 * @throws {CliError} if the command must not run
 */
export async function checkTarget(run: Run, line: CommandLine, target: Target, print: Printer): Promise<Settings> {
  const { endpointLists } = line.invocation;
  if (endpointLists === undefined || line.flags.discoverySrv !== '') return target.settings;
  const probe = new LiveContext(run.io, target.settings, print, target.openClient, false, run.notices);
  try {
    return await (await import('./one-cluster.ts')).checkEndpointLists(probe, line.command, endpointLists);
  } finally {
    probe.close();
  }
}
