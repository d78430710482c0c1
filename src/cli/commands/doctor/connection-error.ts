/** The error with which doctor ends if no endpoint serves clients. */
import { hint } from '../../../base/index.ts';
import { ClientError, explanationLines } from '../../../client/index.ts';
import { type DoctorReport, findOutWhyDown, fixText } from '../../../operations/doctor/index.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Context } from '../../program/context.ts';

export const namesCause = ({ findings }: DoctorReport): boolean =>
  findings.some(({ level, fix }) => level === 'fail' && fix !== undefined);

export function connectionError(
  { adviser }: Context,
  report: DoctorReport,
  failure: Error,
  mayHaveStopped: boolean,
): Error {
  if (!(failure instanceof ClientError) || failure.kind === 'config') return failure;
  // The general hints about --endpoints would distract from the cause that the report names.
  const isNamed = namesCause(report);
  const causes = failure.explanations.map(({ endpoint, cause }) => ({
    cause,
    ...(endpoint !== undefined && { endpoint }),
  }));
  const ifStopped = mayHaveStopped ? [hint`if etcd has stopped: ${fixText(findOutWhyDown(), adviser.spans)}`] : [];
  const unnamed = [...failure.details, ...ifStopped];
  const details = isNamed ? explanationLines(causes) : unnamed;
  // gRPC's message alone, such as "context deadline exceeded", would read as if doctor itself had failed.
  const meaning = isNamed
    ? 'the report above says why no endpoint answers'
    : 'no endpoint has returned the member list';
  const message = details.length > 0 ? failure.message : `${failure.message}; ${meaning}`;
  return new CliError(ExitCode.BadConnection, message, { details, cause: failure });
}
