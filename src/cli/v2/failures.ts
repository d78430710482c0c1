/** Gives errors the form and the exit codes of the v2 command line. */
import { withOtherFlags } from '../../base/advice/advice.ts';
import { isBug } from '../../base/bugs.ts';
import { type Advice, advice, joinAdvice, messageOf } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError, explanationLines } from '../../client/index.ts';
import { Unavailable, V2Error } from '../../client/v2/index.ts';
import { CliError, SilentExit } from '../errors/errors.ts';
import type { Io } from '../io/io.ts';
import { bugLines, wantsStack } from '../program/bug-report.ts';
import { secretMask } from '../program/mask-secrets.ts';
import { ERROR_PREFIX, V2Exit } from './command.ts';

/** The explanations are shared with v3, and name its flags. Following such a hint would switch the command to v3. */
const inV2Flags = (words: string): string =>
  words
    .replace(/--(?:(ca)cert|(cert|key))(?![\w-])/g, '--$1$2-file')
    .replace(/ETCDCTL_(?:(CA)CERT|(CERT|KEY))\b/g, 'ETCDCTL_$1$2_FILE');

export function detailsOf(error: unknown): readonly Advice[] {
  if (error instanceof V2Error || error instanceof ClientError)
    return explanationLines(error.explanations).map((line) => withOtherFlags(line, inV2Flags));
  if (error instanceof OperationError) return error.advice;
  return error instanceof CliError ? error.details : [];
}

/** Returns the error as Go prints it for keys and for `cluster-health`. */
export function serverError(error: unknown, exitCode: number = V2Exit.ServerError): CliError {
  const repeated = error instanceof Unavailable ? `\n${error.detail}` : '';
  return new CliError(exitCode, ERROR_PREFIX + messageOf(error) + repeated, {
    details: detailsOf(error),
    cause: error,
  });
}

/** Returns a handler that throws an error again, with a text before its message. */
export const failWith =
  (lead: string) =>
  (error: unknown): never => {
    throw new CliError(V2Exit.Failure, lead + messageOf(error), { details: detailsOf(error), cause: error });
  };

/** Prints an error, and returns the exit code. */
export function reportFailure({ stderr, env, adviser }: Io, error: unknown, argv: readonly string[]): number {
  if (error instanceof SilentExit) return error.exitCode;
  const details = [...detailsOf(error), ...(isBug(error) ? bugLines(error, wantsStack(argv, env)) : [])];
  const lines = [messageOf(error), ...details.map((line) => advice`  ${line}`)];
  adviser.write(stderr, joinAdvice(lines, '\n'), secretMask(argv));
  return error instanceof CliError ? error.exitCode : V2Exit.Failure;
}
