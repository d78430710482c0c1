import { messageOf } from '../../../base/index.ts';
import type { Reach } from '../../../client/index.ts';
import { fetchMetrics } from '../../../client/inspect/index.ts';
import { SilentExit } from '../../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../../errors/exit-codes.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { deleteKeys, reclaim, requireNoKeys } from './cleanup.ts';
import { checkFlags, type CheckFlags, type Model, modelOf } from './models.ts';
import { errorLines } from './verdict.ts';
import { runWatched } from './watched-load.ts';

const metric = 'process_resident_memory_bytes';

/** The memory in bytes, or the reason why it could not be read. */
type MemoryReading = { readonly bytes: number } | { readonly problem: string };

/** How to connect to a server's metrics endpoint. */
export interface MetricsTarget extends Reach {
  readonly endpoint: string;
  readonly timeoutMs: number;
}

/** Reads a server's resident memory from its /metrics endpoint. */
export async function residentMemory({ endpoint, timeoutMs, ...reach }: MetricsTarget): Promise<MemoryReading> {
  let text: string;
  try {
    text = await fetchMetrics(endpoint, reach, timeoutMs);
  } catch (error) {
    return { problem: `fetch error: ${messageOf(error)}` };
  }
  const line = text.split('\n').find((each) => each.startsWith(metric));
  if (line === undefined) return { problem: `could not find: ${metric}` };
  const bytes = Number(line.slice(metric.length));
  return bytes > 0 ? { bytes } : { problem: `parse error: ${line}` };
}

const flags = checkFlags('/etcdctl-check-datascale/');

interface Options {
  readonly model: Model;
  readonly flags: CheckFlags;
}

const keyLength = 512;
const valueLength = 512;
const megabyte = 1024 * 1024;

async function run(context: Context, { model, flags }: Options): Promise<number> {
  const interrupted = context.io.interrupts();
  const client = await context.client();
  await requireNoKeys(context, client, flags.prefix);
  const before = await memory(context, 'before');
  if (before === undefined) throw new SilentExit(ExitCode.Error);
  context.print.outcome(
    `Start data scale check for work load [${model.keys} key-value pairs, ${keyLength + valueLength} bytes per key-value, ${model.clients} concurrent clients].\n`,
  );
  const plan = {
    prefix: keyBytes(flags.prefix),
    keyBytes: keyLength,
    valueBytes: valueLength,
    clients: model.clients,
    supply: { kind: 'count', total: model.keys },
  } as const;
  const result = await runWatched(context, 'check datascale', plan, model.threads, interrupted);
  const after = interrupted.aborted ? undefined : await memory(context, 'after');
  const deletion = await deleteKeys(context, client, flags.prefix);
  if (interrupted.aborted) {
    context.report(`interrupted after ${result.puts} of ${model.keys} puts: no verdict`);
    return interruptExitCode(interrupted);
  }
  if (deletion !== undefined) await reclaim(context, client, flags, deletion);
  const errors = errorLines(result);
  if (errors.length > 0) context.print.outcome(`${errors.join('\n')}\n`, { result: 'FAIL', errors });
  if (after === undefined || errors.length > 0) return ExitCode.Error;
  const used = ((after - before) / megabyte).toFixed(2);
  const facts = { result: 'PASS', puts: result.puts, memory_megabytes: Number(used) };
  context.print.outcome(`PASS: Approximate system memory used : ${used} MB.\n`, facts);
  return deletion === undefined ? ExitCode.Error : ExitCode.Success;
}

/**
 * Returns the memory use of the first endpoint's server in bytes. On failure, reports the error and
 * returns undefined.
 */
async function memory(context: Context, when: 'before' | 'after'): Promise<number | undefined> {
  const { client, commandTimeoutMs } = context.settings;
  const [endpoint = ''] = client.endpoints;
  const reading = await residentMemory({ ...client, endpoint, timeoutMs: commandTimeoutMs });
  if ('bytes' in reading) return reading.bytes;
  const failure = `FAIL: Could not read process_resident_memory_bytes ${when} the put operations.\n`;
  context.print.outcome(`${reading.problem}\n${failure}`, { result: 'FAIL', errors: [reading.problem] });
  return undefined;
}

export const command = defineCommand({
  usage: '',
  flags,
  mutatesCluster: true,
  runsLong: true,
  prints: () => ['outcome'],
  options: (flags): Options => ({ model: modelOf(flags.load), flags }),
  run,
});
