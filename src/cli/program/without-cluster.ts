/** Opens the context of a command that contacts no cluster, or whose target could not be resolved. */
import { defaultSettings, formatOf, readEnvironment, type Settings, variableName } from '../connection/index.ts';
import { createPrinter } from '../printers/index.ts';
import { formats } from '../printers/printer.ts';
import type { Invocation } from './invocation.ts';
import { LiveContext } from './live-context.ts';
import { inheritedFlags } from './program.ts';
import type { Target } from './target/target.ts';

export async function openWithoutCluster(invocation: Invocation, { failure }: Target): Promise<LiveContext> {
  if (failure === undefined) return contextOf(invocation);
  const { command, options, flags } = invocation;
  // An unsupported format must not hide the failure.
  const context = command.diagnoses && (await contextOf(invocation).catch(() => undefined));
  if (context) await command.diagnoses?.(context, options, { ...failure, flags });
  throw failure.error;
}

async function contextOf(invocation: Invocation): Promise<LiveContext> {
  const { command, flags, responses, metrics, openClient } = invocation;
  const own = command.offline ? offlineSettings(invocation) : outputSettings(invocation, flags);
  const settings = { ...defaultSettings, ...own };
  const print = metrics?.print ?? (await createPrinter(invocation, settings, responses, command.offline));
  return new LiveContext(invocation, settings, print, openClient);
}

const outputSettings = ({ command }: Invocation, { writeOut, hex }: Invocation['flags']): Partial<Settings> => ({
  format: formatOf(writeOut, command.metrics !== undefined),
  hex,
});

/** An offline command gets the timeouts too, because `context add --discover` does contact a cluster. */
function offlineSettings(invocation: Invocation): Partial<Settings> {
  const { flags, typed, responses } = invocation;
  return {
    // Most commands of etcdutl lack this flag.
    yes: flags.yes ?? false,
    ...(typed.has('commandTimeout') && { commandTimeoutMs: flags.commandTimeout }),
    ...(typed.has('dialTimeout') && { client: { ...defaultSettings.client, dialTimeoutMs: flags.dialTimeout } }),
    ...(responses.length > 0 && offlineOutput(invocation)),
  };
}

/** Of all variables, an offline command reads only those of the output format. */
function offlineOutput(invocation: Invocation): Partial<Settings> {
  const { io, tool, selected, typed, responses } = invocation;
  const names = tool.readsVariables === true ? ['writeOut', 'hex'].map(variableName) : [];
  const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => names.includes(name)));
  const reading = readEnvironment(env, inheritedFlags(selected.path), typed);
  for (const each of reading.warnings) invocation.reporter.inform(each);
  const flags = {
    ...invocation.flags,
    hex: invocation.flags.hex ?? false,
    ...Object.fromEntries(reading.values),
  };
  // Commands such as `version` ignore a format that does not exist, as in Go's etcdctl.
  const isIgnored =
    responses.every((method) => method === 'outcome') && !formats.some((known) => known === flags.writeOut);
  return outputSettings(invocation, isIgnored ? { ...flags, writeOut: defaultSettings.format } : flags);
}
