/** The flags with which `put` and `del` change a key only if it is as the user expects. */
import { OperationError } from '../../base/operation-error.ts';
import type { Condition } from '../../operations/key-edits/index.ts';
import { badArgs, CliError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { type FlagValues, int64, singleString } from '../flags/index.ts';
import { keyBytes } from './ranges.ts';

export const conditionFlags = {
  ifModRev: int64(
    0n,
    'require that the key was last changed at this revision (0: that it does not exist), or exit with 8',
  ),
  ifValue: singleString('require that the key has this value, or exit with 8', {
    completes: 'nothing',
    empty: 'meaningful',
  }),
} as const;

/**
 * Returns undefined if no condition is given.
 * @throws {CliError} exit code 128
 */
export function conditionOf(
  { ifModRev, ifValue, ifAbsent = false }: FlagValues<typeof conditionFlags> & { readonly ifAbsent?: boolean },
  given: ReadonlySet<string>,
): Condition | undefined {
  const modRevision = given.has('ifModRev') ? ifModRev : undefined;
  const value = given.has('ifValue') ? keyBytes(ifValue) : undefined;
  if (modRevision === undefined && value === undefined) return ifAbsent ? { modRevision: 0n } : undefined;
  if (ifAbsent) throw badArgs('--if-absent cannot be combined with --if-mod-rev or --if-value');
  if (ifModRev < 0n) throw badArgs('--if-mod-rev must not be negative');
  return { modRevision, value };
}

/** Gives a false condition its own exit code. */
export const orConditionFalse = <T>(work: Promise<T>): Promise<T> =>
  work.catch((error: unknown) => {
    if (!(error instanceof OperationError) || error.reason !== 'condition-false') throw error;
    throw new CliError(ExitCode.ConditionFalse, error.message, { cause: error });
  });
