import { Deadline } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { listKnownMembers } from '../cluster/survey.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { type CheckName, checkNames } from '../doctor/names.ts';
import { badFeature, CliError } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { bool, stringSlice } from '../flags/index.ts';
import { statusLine } from '../status-line.ts';

const flags = {
  hash: bool(false, "compare the members' data too (reads each database whole)"),
  strict: bool(false, 'exit code 1 for warnings, too'),
  only: stringSlice([], `run these checks only: ${checkNames.join(', ')}`, { values: checkNames }),
} as const;

interface Options {
  readonly checks: readonly CheckName[];
  readonly isStrict: boolean;
}

async function run(context: Context, { checks, isStrict }: Options): Promise<number> {
  const startMs = performance.now();
  const end = Deadline.after(2 * context.settings.commandTimeoutMs);
  const members = (await membersOf(context)).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const [{ collectFacts }, { examine }] = await Promise.all([
    import('../doctor/facts.ts'),
    import('../doctor/examine.ts'),
  ]);
  const progress = statusLine(context.io);
  progress.show(`asking ${members.length} members`);
  const results = await examine(collectFacts(context, members, end), checks).finally(() => progress.clear());
  const levels = new Set(results.flatMap(({ findings }) => findings.map(({ level }) => level)));
  const isOk = !levels.has('fail') && !(isStrict && levels.has('warn'));
  context.print.doctor({ isOk, results, tookMs: performance.now() - startMs });
  return isOk ? ExitCode.Success : ExitCode.Error;
}

/** @throws CliError exit code 2 if no member answers */
async function membersOf(context: Context) {
  try {
    return await listKnownMembers(context);
  } catch (error) {
    if (!(error instanceof ClientError) || error.kind === 'config') throw error;
    throw new CliError(ExitCode.BadConnection, error.message, { details: error.lines(), cause: error });
  }
}

function checkOf(text: string): CheckName {
  const name = checkNames.find((known) => known === text.trim());
  if (name === undefined) throw badFeature(`no check ${JSON.stringify(text)}: there are ${checkNames.join(', ')}`);
  return name;
}

export const command = defineCommand<typeof flags, Options>({
  usage: '[options]',
  mutatesCluster: false,
  long: `Check all members of the cluster, and suggest a fix for each finding. Nothing is changed.

Exit codes: 0 no failure, 1 a failure, 2 no member could be asked.`,
  flags,
  prints: () => ['doctor'],
  options: ({ hash, strict, only }) => ({
    checks: only.length > 0 ? only.map(checkOf) : checkNames.filter((name) => name !== 'hash' || hash),
    isStrict: strict,
  }),
  run,
});
