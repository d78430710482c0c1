/**
 * Finds the log entries that the member may have applied differently than a replay does. The replay follows the newest
 * etcd, and starts at an index that older releases do not keep up to date.
 */
import { maxUint64 } from '../../../base/index.ts';
import { pushAll } from '../../../base/collections/long-lists.ts';
import { EtcdError, etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import { AlarmType } from '../../../protocol/wire/index.ts';
import type { OfflineMember } from '../../../server/member/offline.ts';
import { liftsRestriction } from '../log/admission.ts';
import { changesData, keysOf, type LogEntry, operationsOf } from '../log/requests.ts';
import type { SurvivingLog } from '../log/surviving-log.ts';
import type { Doubt } from './result.ts';

type State = OfflineMember['state'];

const { userEmpty, userNotFound, permissionDenied, authOldRevision, noSpace, passwordTooLong, roleEmpty } = etcdErrors;
const { leaseNotFound, leaseExists, userExists, roleExists } = etcdErrors;
const EMPTY_PASSWORD = 'sets an empty password, with which a user can log in only before etcd 3.5';
const APPLIED_TWICE = 'may be in the database already, and was then applied twice to its users and roles';
const REFUSED = 'was refused by the replay, but a member before etcd 3.5 may have applied it';
const DENIALS = [userEmpty, userNotFound, permissionDenied, authOldRevision];
const isOneOf = (error: Error | undefined, ...known: (() => Error)[]): boolean =>
  error !== undefined && known.some((create) => create().message === error.message);
const isBefore = ({ roster }: State, minor: number): boolean => (roster.version?.minor ?? 0) < minor;

export class Ambiguities {
  readonly #member: OfflineMember;
  readonly #log: SurvivingLog;
  readonly #isLikeRestart: boolean;
  readonly #isRebuild: boolean;
  /** By their reason. */
  readonly doubts = new Map<string, Doubt & { keys: Uint8Array[]; confirmedAt: bigint }>();
  /** Whether the database may already have the next entry. That ends with the first certain change of a key. */
  #mayBeIncluded: boolean;
  /** The restrictions that a later entry in the database may have lifted, so that the replay does not know of them. */
  readonly #hidden: { alarm: boolean; auth: boolean; readonly leases: Set<bigint> };
  #isAuthSettled: boolean;
  #hasAccepted = false;
  /** The writes that were refused since the last change of a key, by what they lacked: a lease, or access. */
  readonly #refused = new Map<bigint | 'access', LogEntry[]>();

  /**
   * @param start `lower-bound` if the database may have entries after its index. With `restart`, the replay only has to
   * do what etcd does when it starts: that applies such entries again, and checks permissions during an alarm.
   */
  constructor(member: OfflineMember, log: SurvivingLog, start: 'exact' | 'lower-bound' | 'restart', isRebuild = false) {
    this.#isRebuild = isRebuild;
    this.#member = member;
    this.#log = log;
    this.#isLikeRestart = start === 'restart';
    this.#mayBeIncluded = start === 'lower-bound';
    this.#isAuthSettled = !this.#mayBeIncluded || member.state.auth.revision === 1n;
    this.#hidden = { alarm: this.#mayBeIncluded, auth: !this.#isAuthSettled, leases: new Set() };
  }

  /** Applies an entry, and notes whether its outcome is in doubt. */
  apply(entry: LogEntry): void {
    const { request } = entry;
    if (!request) return;
    const { state } = this.#member;
    const { store, auth, alarms } = state;
    const before = { revision: store.revision, authRevision: auth.revision };
    const hasAlarm = alarms.list(AlarmType.NONE).length > 0;
    if (hasAlarm) this.#hidden.alarm = false;
    if (auth.enabled) this.#hidden.auth = false;
    // An entry that is applied twice raises the auth revision, which would make all later requests look outdated.
    if (this.doubts.has(APPLIED_TWICE) && request.header?.auth_revision) request.header.auth_revision = auth.revision;
    const error = this.#member.apply(request, entry.index);
    const isUnchecked = hasAlarm && !this.#isLikeRestart && isBefore(state, 6);
    if (isUnchecked && changesData(entry) && isOneOf(error, ...DENIALS))
      this.#note(entry, 'was denied during an alarm, when etcd before 3.6 may not check permissions');
    // If a replay for `compact` refuses a change of users or roles, the database's own records stay.
    else if (!(this.#isLikeRestart && error && entry.kind.startsWith('auth_')))
      this.#note(entry, differenceOf(state, entry, error, before.revision));
    if (store.revision > before.revision) this.#refused.clear();
    if (this.#isRebuild && isBefore(state, 5)) this.#checkRefusals(entry, error);
    if (auth.revision > before.authRevision) this.#checkAuthChange(entry, before.authRevision);
    if (this.#hasAccepted && this.#liftsHiddenRestriction(entry))
      this.#note(entry, 'may be in the database already; if so, the requests before it had failed');
    this.#hasAccepted ||= error === undefined && changesData(entry);
    if (store.revision > before.revision && this.#mayBeIncluded) {
      const leases = operationsOf(entry).puts.flatMap(({ lease }) => lease || []);
      for (const lease of leases) this.#hidden.leases.add(lease);
      this.#mayBeIncluded = leases.length > 0;
    }
  }

  /** When a member before etcd 3.5 starts, it applies the entries after its last change of a key again. */
  #checkRefusals(entry: LogEntry, error: Error | undefined): void {
    const given = changesAccess(entry) ? 'access' : entry.request?.lease_grant?.ID;
    if (given !== undefined) {
      for (const earlier of this.#refused.get(given) ?? []) this.#note(earlier, REFUSED);
      this.#refused.delete(given);
    }
    if (error === undefined || !changesData(entry) || isOneOf(error, leaseExists, userExists, roleExists)) return;
    if (isOneOf(error, leaseNotFound)) {
      for (const { lease } of operationsOf(entry).puts) this.#keepRefused(lease, entry);
    } else if (mayDifferByMember(this.#member.state, entry, error)) this.#note(entry, REFUSED);
    else this.#keepRefused('access', entry);
  }

  #keepRefused(lacked: bigint | 'access', entry: LogEntry): void {
    this.#refused.getOrInsert(lacked, []).push(entry);
  }

  #checkAuthChange(entry: LogEntry, authRevision: bigint): void {
    // A request that carries the database's auth revision was made after the last change that the database has.
    const sentAt = entry.request?.header?.auth_revision ?? 0n;
    this.#isAuthSettled ||= !this.#mayBeIncluded || sentAt === authRevision;
    // A user or role that the database lacks is new, unless a later entry deletes it. That entry gets the doubt.
    if (!this.#isAuthSettled && !(sentAt === 0n && entry.kind.endsWith('_add'))) this.#note(entry, APPLIED_TWICE);
  }

  #liftsHiddenRestriction(entry: LogEntry): boolean {
    if (liftsRestriction(entry)) return entry.request?.alarm ? this.#hidden.alarm : this.#hidden.auth;
    const id = entry.request?.lease_grant?.ID;
    if (id === undefined || !this.#mayBeIncluded || !this.#hidden.leases.delete(id)) return false;
    let wasGranted = false;
    for (const { request } of this.#log.entries(0n, entry.index - 1n))
      if ((request?.lease_grant ?? request?.lease_revoke)?.ID === id) wasGranted = request?.lease_grant !== undefined;
    return !wasGranted;
  }

  /** Entries with the same reason share a doubt, which names the first of them. */
  #note(entry: LogEntry, reason: string | undefined): void {
    if (reason === undefined) return;
    const message = `entry ${entry.index} (${entry.kind}) ${reason}`;
    const doubt = this.doubts.getOrInsert(reason, { kind: 'entries', message, keys: [], confirmedAt: 0n });
    pushAll(doubt.keys, keysOf(entry));
    // Each member hashes a password with its own salt, so another database cannot confirm the hash.
    const setsPassword = entry.kind === 'auth_user_change_password' || reason === EMPTY_PASSWORD;
    if (setsPassword) doubt.confirmedAt = maxUint64;
    else if (entry.index > doubt.confirmedAt) doubt.confirmedAt = entry.index;
  }
}

/** Raising an alarm counts too, because a member that starts with an alarm checks no permissions. */
const changesAccess = (entry: LogEntry): boolean =>
  Boolean(entry.request?.alarm?.action) || (entry.kind.startsWith('auth_') && changesData(entry));

/**
 * Before etcd 3.5, the other members leave out the reads of a transaction, and their checks. A restart can also raise the
 * auth revision of a single member.
 */
function mayDifferByMember({ auth }: State, { request }: LogEntry, error: Error): boolean {
  const sentAt = request?.header?.auth_revision ?? 0n;
  return request?.txn !== undefined || (isOneOf(error, ...DENIALS) && sentAt !== 0n && sentAt !== auth.revision);
}

/** Says how an older release may have treated an entry that the replay has just applied at a revision. */
function differenceOf(state: State, entry: LogEntry, error: Error | undefined, revision: bigint): string | undefined {
  if (!isBefore(state, 7)) return undefined;
  const { header, txn, auth_user_add: added, auth_user_change_password: changed } = entry.request ?? {};
  const identity = { name: header?.username ?? '', revision: header?.auth_revision ?? 0n };
  if (error === undefined) {
    const user = added?.options?.no_password ? undefined : (added ?? changed);
    if (user?.password === '' && user.hashedPassword === '' && isBefore(state, 5)) return EMPTY_PASSWORD;
    const isOutdated = state.store.revision > revision && state.auth.enabled && identity.revision < state.auth.revision;
    return isOutdated ? 'revokes a lease with an outdated token, which older releases of etcd refuse' : undefined;
  }
  const isBadRange = entry.kind === 'auth_role_grant_permission' && isOneOf(error, etcdErrors.invalidAuthManagement);
  if (isOneOf(error, passwordTooLong, roleEmpty) || (isBadRange && isBefore(state, 6)))
    return `was refused, but older releases of etcd accept it: ${error.message}`;
  if (!txn || !changesData(entry) || !isOneOf(error, noSpace, ...DENIALS)) return undefined;
  // Older releases check neither nested transactions, nor the lease and `prev_kv` of a put in a transaction.
  const ops = txn.success.concat(txn.failure).filter((op) => !op.request_txn);
  const success = ops.map((op) =>
    op.request_put ? { request_put: { ...op.request_put, lease: 0n, prev_kv: false } } : op,
  );
  if (isOneOf(error, noSpace) && success.some((op) => op.request_put)) return undefined;
  try {
    state.auth.access.checkTxn(identity, { compare: txn.compare, success, failure: [] });
    return 'was refused, but older releases of etcd may have permitted this transaction';
  } catch (denial) {
    if (denial instanceof EtcdError) return undefined;
    throw denial;
  }
}
