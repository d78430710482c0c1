import { OperationError } from '../../operations/index.ts';
import type { Remains } from '../database/remains.ts';
import { isAuthEnabledInLog } from '../log/evidence.ts';
import type { Steps } from '../workspace.ts';
import type { Candidate } from './cross-check.ts';
import type { Job } from './replay.ts';

const off = (reason: string): string[] => [`authentication is OFF in the result: ${reason}`];

export const isAuthDamaged = ({ damaged, buckets }: Remains): boolean =>
  damaged.has('auth') ||
  damaged.has('authUsers') ||
  damaged.has('authRoles') ||
  (buckets.isAuthEnabled && !buckets.hasRootUser);

/**
 * Decides whether authentication is on in the result. Returns a warning if it is off although the source may have had it
 * on, or if it is on by assumption.
 * @param isComplete whether the state is known to include the last entry that the member applied
 */
export function* settleAuth(
  { work, log, options }: Job,
  result: Candidate,
  source: Remains | undefined,
  isComplete: boolean,
): Steps<string[]> {
  const { buckets, database } = result;

  if (options.disableAuth) {
    buckets.isAuthEnabled = false;
    return off('--disable-auth was given');
  }
  if (database && isAuthDamaged(database)) {
    const stored = database.damaged.has('auth') ? undefined : database.buckets.isAuthEnabled;
    const wasEnabled =
      (yield* isAuthEnabledInLog(work, log, stored === undefined ? 0n : database.buckets.index + 1n)) ?? stored;
    if (wasEnabled && !buckets.hasRootUser) {
      throw new OperationError('auth', 'authentication was on, but the user root is lost', {
        details: [
          'hint: give a backup with --base; or add --disable-auth, and set up authentication again before clients connect',
        ],
      });
    }
    buckets.isAuthEnabled = wasEnabled ?? buckets.hasRootUser;
    if (wasEnabled === undefined) {
      return buckets.isAuthEnabled
        ? ['authentication is on in the result: the setting is lost, and the user root exists']
        : off('the setting is lost, and may have been on');
    }
  }
  if (buckets.isAuthEnabled) return [];
  if (source?.buckets.isAuthEnabled) return off(`it is on in ${source.path}`);
  if (yield* isAuthEnabledInLog(work, log, result.index + 1n)) return off('an entry that was not applied turns it on');
  if (buckets.count('authUsers') > 0) return off('it has users, so check whether it should be on');
  return isComplete ? [] : off('if it was turned on in the part that is lost, set it up again');
}
