/** Gives errors the form and the exit codes of the v2 command line. */
import { withOtherFlags } from '../../base/advice/advice.ts';
import { isBug } from '../../base/bugs.ts';
import { detailsOf, type Message, messageOf, reworded } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { Unavailable, V2Error } from '../../client/v2/index.ts';
import { CliError, SilentExit } from '../errors/errors.ts';
import type { Run } from '../io/run.ts';
import { bugLines, wantsStack } from '../program/bug-report.ts';
import { secretMask } from '../program/mask-secrets.ts';
import { ERROR_PREFIX, V2Exit } from './command.ts';

/** The explanations are shared with v3, and name its flags. Following such a hint would switch the command to v3. */
const inV2Flags = (words: string): string =>
  words
    .replace(/--(?:(ca)cert|(cert|key))(?![\w-])/g, '--$1$2-file')
    .replace(/ETCDCTL_(?:(CA)CERT|(CERT|KEY))\b/g, 'ETCDCTL_$1$2_FILE');

export function detailsInV2(error: unknown): readonly Message[] {
  if (!(error instanceof V2Error || error instanceof ClientError)) return detailsOf(error);
  return error.details.map((detail) => reworded(detail, (text) => withOtherFlags(text, inV2Flags)));
}

/** Returns the error as Go prints it for keys and for `cluster-health`. */
export function serverError(error: unknown, exitCode: number = V2Exit.ServerError): CliError {
  const repeated = error instanceof Unavailable ? `\n${error.detail}` : '';
  return new CliError(exitCode, ERROR_PREFIX + messageOf(error) + repeated, {
    details: detailsInV2(error),
    cause: error,
  });
}

/** Returns a handler that throws an error again, with a text before its message. */
export const failWith =
  (lead: string) =>
  (error: unknown): never => {
    throw new CliError(V2Exit.Failure, lead + messageOf(error), { details: detailsInV2(error), cause: error });
  };

/** Prints an error, and returns the exit code. */
export function reportFailure({ io, reporter }: Run, error: unknown, argv: readonly string[]): number {
  if (error instanceof SilentExit) return error.exitCode;
  const details = [...detailsInV2(error), ...(isBug(error) ? bugLines(error, wantsStack(argv, io.env)) : [])];
  reporter.reportFailure(messageOf(error), details, { mask: secretMask(argv) });
  return error instanceof CliError ? error.exitCode : V2Exit.Failure;
}
