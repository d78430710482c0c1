/** Recognizes a user who has set up v3, and has got v2 only because it is the default of the replaced release. */
import { messageOf } from '../../base/index.ts';
import { CliError } from '../errors/errors.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Io } from '../io/io.ts';
import { chooseApi } from '../program/choose-api.ts';
import { V2Exit } from './command.ts';
import { detailsOf } from './failures.ts';

const TLS_VARIABLES = ['ETCDCTL_CACERT', 'ETCDCTL_CERT', 'ETCDCTL_KEY'];
const ALSO_IN_V3 = /^(get|ls|watch|member|user|role|auth)\b/;
const ASKS_FOR_TLS = /^hint: .*(--(ca|cert)-file=FILE|use https:)/;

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
    ...detailsOf(error).filter((line) => !io.adviser.text(line).startsWith('hint: ')),
    `hint: set ETCDCTL_API=3. This host's default is the v2 API, which has separate keys and ignores ${ignored.join(', ')}`,
  ];
  const exitCode = error instanceof CliError ? error.exitCode : V2Exit.Failure;
  return new CliError(exitCode, messageOf(error), { details, cause: error });
}

/** Returns the variables of v3 that point to the wrong API, if they are set when this error occurs. */
function suspectedVariables(io: Io, error: unknown): readonly string[] {
  if (detailsOf(error).some((line) => ASKS_FOR_TLS.test(io.adviser.text(line)))) {
    const hasV2Tls = io.env['ETCDCTL_CA_FILE'] || io.env['ETCDCTL_CERT_FILE'];
    return hasV2Tls ? [] : TLS_VARIABLES;
  }
  // For a script, a missing key is an ordinary answer.
  return isPersonAtShell(io) && messageOf(error).includes('100: Key not found')
    ? [...TLS_VARIABLES, 'ETCDCTL_USER']
    : [];
}
