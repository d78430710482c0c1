/** Recognizes a user who has set up v3, and has got v2 only because it is the default of the replaced release. */
import { hint, messageOf } from '../../base/index.ts';
import { withCauses } from '../../base/bugs.ts';
import { ClientError } from '../../client/index.ts';
import { V2Error } from '../../client/v2/index.ts';
import { CliError } from '../errors/errors.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Io } from '../io/io.ts';
import { chooseApi } from '../program/choose-api.ts';
import { V2Exit } from './command.ts';
import { detailsInV2 } from './failures.ts';

const TLS_VARIABLES = ['ETCDCTL_CACERT', 'ETCDCTL_CERT', 'ETCDCTL_KEY'];
const ALSO_IN_V3 = /^(get|ls|watch|member|user|role|auth)\b/;

/**
 * Replaces the hints of an error that the wrong API explains. Following those hints would lead to v2's separate keys.
 * @param name the name of the command
 */
export function withV3Hint(io: Io, error: unknown, name: string, argv: readonly string[]): unknown {
  const api = io.env['ETCDCTL_API'];
  const hasAskedForV2 = chooseApi(argv, { api, replaces: undefined, hasContext: () => false }) === 2;
  if (hasAskedForV2 || !ALSO_IN_V3.test(name)) return error;
  const ignored = suspectedVariables(io, error).filter((variable) => io.env[variable]);
  if (ignored.length === 0) return error;
  const details = [
    ...detailsInV2(error).filter(({ kind }) => kind !== 'hint'),
    hint`set ETCDCTL_API=3. This host's default is the v2 API, which has separate keys and ignores ${ignored.join(', ')}`,
  ];
  const exitCode = error instanceof CliError ? error.exitCode : V2Exit.Failure;
  return new CliError(exitCode, messageOf(error), { details, cause: error });
}

const needsTls = (error: Error): boolean =>
  (error instanceof V2Error || error instanceof ClientError) && error.explanations.some((each) => each.needsTls);

/** Returns the variables of v3 that point to the wrong API, if they are set when this error occurs. */
function suspectedVariables(io: Io, error: unknown): readonly string[] {
  if (withCauses(error).some(needsTls)) {
    const hasV2Tls = io.env['ETCDCTL_CA_FILE'] || io.env['ETCDCTL_CERT_FILE'];
    return hasV2Tls ? [] : TLS_VARIABLES;
  }
  // For a script, a missing key is an ordinary answer.
  return isPersonAtShell(io) && messageOf(error).includes('100: Key not found')
    ? [...TLS_VARIABLES, 'ETCDCTL_USER']
    : [];
}
