/** Runs a command that contacts a cluster, in three steps: resolve its target, check the target, and run. */
import { defaultSettings, formatOf, isDocument, replacedContext, type Settings } from '../connection/index.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import type { Printer } from '../printers/printer.ts';
import { type AnyCommand, outputUseOf } from './command.ts';
import type { CommandNode } from './command-node.ts';
import type { Context } from './context.ts';
import { isGoFormat } from './go-commands.ts';
import { LiveContext } from './live-context.ts';
import type { Parsed } from './program.ts';
import { type CommandLine, readCommandLine } from './target/command-line.ts';
import { checkTarget, resolveTarget, type Run } from './target/target.ts';

export async function runOnline(
  given: Run,
  path: readonly CommandNode[],
  command: AnyCommand,
  parsed: Parsed,
): Promise<number> {
  if (command.showsNotices) given.io.reporter.collect();
  const line = await readCommandLine(given.io, path, command, parsed);
  const { options } = line;
  const hasOwnOutput = (): boolean =>
    command.writesFileToStdout?.(options) === true || !isGoFormat(line.flags.writeOut, command.prints?.(options) ?? []);
  const run = { ...given, io: { ...given.io, hasOwnOutput } };
  await run.io.useOutput?.({ ...outputUseOf(command, options, line.mutation), reporter: run.io.reporter });
  if (command.needsNoCluster?.(options))
    return (await command.run(await contextWithoutCluster(run, line), options)) ?? ExitCode.Success;

  const startMs = performance.now();
  const fail = (error: unknown): Promise<never> => failWithoutTarget(run, line, error, startMs);
  const target = await resolveTarget(run, line).catch(fail);
  const print = await printerFor(run, line, target.settings, parsed.values['dryRun'] === true);
  const settings = await checkTarget(run, line, target, print);

  const waits = typeof command.waits === 'function' ? command.waits(options, settings) : command.waits;
  const context = new LiveContext(run.io, settings, print, target.openClient, waits);
  try {
    return await runOnTarget(context, line);
  } finally {
    if (run.io.endsWithCommand !== true) context.close();
  }
}

async function printerFor(
  run: Run,
  { command, options }: CommandLine,
  settings: Settings,
  isOwn?: boolean,
): Promise<Printer> {
  const { createPrinter } = await import('../printers/index.ts');
  return run.metricsPrinter ?? createPrinter(run.io, settings, command.prints?.(options) ?? [], isOwn);
}

async function contextWithoutCluster(run: Run, line: CommandLine): Promise<Context> {
  const { writeOut, hex } = line.flags;
  const settings = { ...defaultSettings, format: formatOf(writeOut, line.command.metrics !== undefined), hex };
  return new LiveContext(run.io, settings, await printerFor(run, line, settings), run.openClient, false);
}

/** Lets the command print its own report of the failure, and throws the error again. */
async function failWithoutTarget(run: Run, line: CommandLine, error: unknown, startMs: number): Promise<never> {
  const { command, options, flags } = line;
  const examines = flags.local || flags.localRoot !== '' || flags.localMember !== '' ? command.examinesNode : undefined;
  const prints = isDocument(flags.writeOut) ? command.printsFailure : undefined;
  if (examines === undefined && prints === undefined) throw error;
  const context = await contextWithoutCluster(run, line);
  if (!(await examines?.(context, options, flags))) await prints?.(context, options, error, startMs);
  throw error;
}

async function runOnTarget(
  context: Context,
  { command, options, mutation, invocation: { given } }: CommandLine,
): Promise<number> {
  const { io, settings } = context;
  const replaced = mutation === true && !settings.context ? replacedContext(io, given, 'write') : undefined;
  const run = async (): Promise<number> => (await command.run(context, options)) ?? ExitCode.Success;
  try {
    const mayLeaveSandbox = mutation !== false && Boolean(io.env['SANDBOX_ETCD_ENDPOINTS']);
    if (!settings.context && !replaced && !mayLeaveSandbox && typeof mutation === 'boolean') return await run();
    return await (await import('./guard.ts')).runGuarded(context, { mutation, given, replaced }, run);
  } catch (error) {
    if (!command.takesKey || (settings.client.user ?? settings.client.tls) === undefined) throw error;
    throw await (await import('./denied-hint.ts')).withAllowedKeys(context, error, mutation === true);
  }
}
