import { ClientError } from '../../../client/index.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import {
  checkNames,
  type DoctorOptions,
  type OptionalCheckName,
  optionalChecks,
  reportWithoutAnswer,
  requiredChecks,
  runDoctor,
} from '../../../operations/doctor/index.ts';
import { clusterAccess } from '../../shared/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badFeature, CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, stringSlice } from '../../flags/index.ts';
import { isDocument } from '../../settings/settings.ts';
import { statusLine } from '../../io/status-line.ts';
import { doctorReport } from './report.ts';

const flags = {
  hash: bool(false, "compare the members' data too (reads each database whole)"),
  strict: bool(false, 'exit code 1 for warnings and for checks that the layout rules out, too'),
  only: stringSlice([], `run these checks only: ${checkNames.join(', ')}`, { values: checkNames }),
  skip: stringSlice([], 'leave out these checks (not leader or alarms)', { values: optionalChecks }),
} as const;

async function run(context: Context, options: DoctorOptions): Promise<number> {
  const deps = { access: clusterAccess(context), inspector: createInspector(context.settings.client) };
  const progress = statusLine(context.io);
  const startMs = performance.now();
  progress.show('checking the members');
  try {
    const report = await runDoctor(deps, options).finally(() => progress.clear());
    context.print.report(doctorReport(report));
    return report.isOk ? ExitCode.Success : ExitCode.Error;
  } catch (error) {
    if (isDocument(context.settings.format))
      context.print.report(doctorReport(await reportWithoutAnswer(error, options, startMs)));
    if (!(error instanceof ClientError) || error.kind === 'config') throw error;
    throw new CliError(ExitCode.BadConnection, error.message, { details: error.lines(), cause: error });
  }
}

function skippedCheck(text: string): OptionalCheckName {
  if (['quorum', ...requiredChecks].includes(text.trim()))
    throw badFeature(`cannot skip ${text.trim()}: the quorum, the leader and alarms are always checked`);
  return checkOf(text, optionalChecks);
}

function checkOf<Name extends string>(text: string, names: readonly Name[]): Name {
  const name = names.find((known) => known === text.trim());
  if (name === undefined) throw badFeature(`unknown check ${JSON.stringify(text)}: must be one of ${names.join(', ')}`);
  return name;
}

export const command = defineCommand<typeof flags, DoctorOptions>({
  usage: '[options]',
  examples: [
    'etcdctl doctor',
    'etcdctl doctor --hash --strict',
    'etcdctl doctor --metrics-urls=http://127.0.0.1:2381 --skip=disk',
    'etcdctl doctor --only=certificates -w json',
  ],
  mutatesCluster: false,
  long: `Check all members of the cluster, and suggest a fix for each finding. Nothing is changed.
A check that the layout of the cluster rules out is skipped, with the reason and how to enable it.

Exit codes: 0 no failure, 1 a failure or something that could not be checked, 2 no member could be asked.`,
  flags,
  prints: () => ['report', 'colours'],
  options: ({ hash, strict, only, skip }) => ({
    checks: only.length > 0 ? only.map((text) => checkOf(text, checkNames)) : undefined,
    hash,
    skip: skip.map(skippedCheck),
    isStrict: strict,
  }),
  printsFailure: async (print, options, error, startMs) =>
    print.report(doctorReport(await reportWithoutAnswer(error, options, startMs))),
  run,
});
