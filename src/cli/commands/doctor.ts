import { ClientError } from '../../client/index.ts';
import { createInspector } from '../../operations/cluster/index.ts';
import { type CheckName, checkNames, type DoctorOptions, runDoctor } from '../../operations/doctor/index.ts';
import { clusterAccess } from '../cluster-access.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { badFeature, CliError } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { bool, stringSlice } from '../flags/index.ts';
import { statusLine } from '../status-line.ts';

const flags = {
  hash: bool(false, "compare the members' data too (reads each database whole)"),
  strict: bool(false, 'exit code 1 for warnings, too'),
  only: stringSlice([], `run these checks only: ${checkNames.join(', ')}`, { values: checkNames }),
} as const;

async function run(context: Context, options: DoctorOptions): Promise<number> {
  const deps = { access: clusterAccess(context), inspector: createInspector(context.settings.client) };
  const progress = statusLine(context.io);
  progress.show('checking the members');
  try {
    const report = await runDoctor(deps, options).finally(() => progress.clear());
    context.print.doctor(report);
    return report.isOk ? ExitCode.Success : ExitCode.Error;
  } catch (error) {
    if (!(error instanceof ClientError) || error.kind === 'config') throw error;
    throw new CliError(ExitCode.BadConnection, error.message, { details: error.lines(), cause: error });
  }
}

function checkOf(text: string): CheckName {
  const name = checkNames.find((known) => known === text.trim());
  if (name === undefined)
    throw badFeature(`unknown check ${JSON.stringify(text)}: must be one of ${checkNames.join(', ')}`);
  return name;
}

export const command = defineCommand<typeof flags, DoctorOptions>({
  usage: '[options]',
  examples: ['etcdctl doctor', 'etcdctl doctor --hash --strict', 'etcdctl doctor --only=certificates -w json'],
  mutatesCluster: false,
  long: `Check all members of the cluster, and suggest a fix for each finding. Nothing is changed.

Exit codes: 0 no failure, 1 a failure or something that could not be checked, 2 no member could be asked.`,
  flags,
  prints: () => ['doctor'],
  options: ({ hash, strict, only }) => ({
    checks: only.length > 0 ? only.map(checkOf) : undefined,
    hash,
    isStrict: strict,
  }),
  run,
});
