import { hint } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { salvageCommand } from '../advice.ts';
import type { Remains } from '../database/remains.ts';
import type { SurvivingLog } from '../log/surviving-log.ts';
import type { Steps, Workspace } from '../workspace.ts';
import type { Candidate } from './cross-check.ts';
import type { Job } from './replay.ts';

const off = (reason: string): string[] => [`authentication is OFF in the result: ${reason}`];

export const isAuthDamaged = ({ damaged, buckets }: Remains): boolean =>
  damaged.has('auth') ||
  damaged.has('authUsers') ||
  damaged.has('authRoles') ||
  (buckets.isAuthEnabled && !buckets.hasRootUser);

/** Whether authentication was on, according to the log and a database whose auth buckets are damaged. */
function* wasAuthEnabled(
  work: Workspace,
  log: SurvivingLog,
  { damaged, buckets }: Remains,
): Steps<boolean | undefined> {
  const stored = damaged.has('auth') ? undefined : buckets.isAuthEnabled;
  return (yield* isAuthEnabledInLog(work, log, stored === undefined ? 0n : buckets.index + 1n)) ?? stored;
}

/**
 * Whether authentication was on and the user root is lost from this database. A salvage then needs a backup or
 * `--disable-auth`.
 */
export function* isRootLost(work: Workspace, log: SurvivingLog, database: Remains): Steps<boolean> {
  if (!isAuthDamaged(database) || database.buckets.hasRootUser) return false;
  for (const { request } of log.entries(database.buckets.index + 1n)) {
    if (work.step()) yield;
    if (request?.auth_user_add?.name === 'root') return false;
  }
  return (yield* wasAuthEnabled(work, log, database)) === true;
}

/**
 * Decides whether authentication is on in the result. Returns a warning if the setting is uncertain: authentication is
 * off although the source may have had it on, or it is on only by assumption.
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
    const wasEnabled = yield* wasAuthEnabled(work, log, database);
    if (wasEnabled && !buckets.hasRootUser) {
      throw new OperationError('auth', 'authentication was on, but the user root is lost', {
        details: [
          hint`take the users from a backup: ${salvageCommand({ ...options, base: 'BACKUP' })}`,
          hint`or turn authentication off, and set it up again before clients connect: ${salvageCommand({ ...options, disableAuth: true })}`,
        ],
      });
    }
    buckets.isAuthEnabled = wasEnabled ?? buckets.hasRootUser;
    if (wasEnabled === undefined) {
      return buckets.isAuthEnabled
        ? ['authentication is on in the result: the original setting is lost, but the user root exists']
        : off('the original setting is lost, and authentication may have been on');
    }
  }
  if (buckets.isAuthEnabled) return [];
  if (source?.buckets.isAuthEnabled) return off(`it is on in ${source.path}`);
  if (yield* isAuthEnabledInLog(work, log, result.index + 1n)) return off('an entry that was not applied turns it on');
  if (buckets.count('authUsers') > 0) return off('the result has users, so check whether authentication should be on');
  return isComplete ? [] : off('if authentication was turned on in the part that is lost, set it up again');
}

/**
 * Whether authentication is on, according to the last log entry that reveals the setting. Undefined if no entry reveals
 * it.
 */
function* isAuthEnabledInLog(work: Workspace, log: SurvivingLog, from: bigint): Steps<boolean | undefined> {
  let isEnabled: boolean | undefined;
  for (const { kind, request } of log.entries(from)) {
    if (work.step()) yield;
    const user = request?.header?.username;
    if (kind === 'auth_disable' && user === 'root') isEnabled = false;
    else if (kind === 'auth_enable' || kind === 'authenticate') isEnabled = true;
  }
  return isEnabled;
}
