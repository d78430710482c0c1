/**
 * The lock that prevents two hosts from defragmenting members at the same time. It is a lease with a fixed ID, so it
 * needs no key and changes no revision. A full cluster grants no leases and stores no keys, but it does store alarms.
 * In a full cluster, the lock is therefore an additional NOSPACE alarm with a made-up member ID.
 */
import { advice, Deadline, etcdctl, sharedSignal, sleep, warning } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError, failedWith } from '../../client/index.ts';
import { AlarmRequest_AlarmAction, type AlarmMember, AlarmType } from '../../protocol/wire/index.ts';
import { isLockAlarm, newLockAlarmId, requestFailure } from '../cluster/index.ts';
import { type DefragDependencies, requestBounds } from './dependencies.ts';

/** "defrag" in ASCII. */
const LEASE_ID = 0x646566726167n;
const TTL_MS = 15_000;
const RENEW_MS = 3000;
/** One second more than earlier releases ask for. They make no claim, so their lease must not be taken for ours. */
const GRANTED_TTL = 16n;

export class DefragLock {
  readonly #deps: DefragDependencies;
  /** For each alarm that another run uses as its lock, the time after which that alarm counts as abandoned. */
  readonly #staleAt = new Map<bigint, Deadline>();
  readonly #released = new AbortController();
  /** The ID of a second lease, which shows that this run may own the lock. It is named like a lock alarm. */
  readonly #claimId = newLockAlarmId();
  #expiry = Deadline.after(0);
  #alarmId: bigint | undefined;
  #clients: readonly Client[] = [];

  constructor(deps: DefragDependencies) {
    this.#deps = deps;
  }

  get isHeld(): boolean {
    return !this.#expiry.hasPassed;
  }

  /**
   * Returns false if another run has the lock.
   * @param clients a client for each voter that answers, because a member that is defragmenting cannot renew or release
   * the lock
   * @param isOverQuota whether a database is full, even if there is no alarm yet. Requesting a lease would then raise
   * NOSPACE.
   */
  async tryAcquire(clients: readonly [Client, ...Client[]], isOverQuota: boolean): Promise<boolean> {
    this.#clients = clients;
    const [client] = clients;
    const alarms = await this.#listAlarms(client);
    const locks = alarms.filter(isLock);
    for (const { memberID } of locks) await this.#removeIfStale(client, memberID);
    if (locks.length > 0) return false;
    return isOverQuota || alarms.length > 0 ? this.#tryAlarm(client, isOverQuota) : this.#tryLease(client);
  }

  async release(): Promise<void> {
    const wasHeld = this.isHeld;
    this.#released.abort();
    if (this.#alarmId !== undefined) return this.#removeAlarm(this.#alarmId);
    // Do not revoke an expired lock, because another run may now hold the lease with this ID.
    if (!wasHeld) return;
    // Revoke through one member only, because a second request could revoke the lease of the next run. If the request
    // fails, the lease expires.
    await this.#atAnyMember(async (client, bounds) => client.maintenance.status(bounds).then(() => client))
      .then(({ lease }) =>
        Promise.all([LEASE_ID, this.#claimId].map((ID) => lease.leaseRevoke({ ID }, { deadline: this.#expiry }))),
      )
      .catch(() => undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #tryLease(client: Client): Promise<boolean> {
    const { lease } = client;
    const expiry = Deadline.after(TTL_MS);
    if ((await lease.leaseTimeToLive({ ID: LEASE_ID }, requestBounds(this.#deps))).TTL >= 0n) return false;
    const grant = (ID: bigint, TTL: bigint) =>
      lease.leaseGrant({ ID, TTL }, requestBounds(this.#deps)).catch(requestFailure);
    let result = await grant(this.#claimId, 4n * GRANTED_TTL);
    if (!(result instanceof ClientError) || failedWith(result, 'lease-exists'))
      result = await grant(LEASE_ID, GRANTED_TTL);
    if (result instanceof ClientError && !(await this.#wasGranted(client).catch(() => false))) {
      await lease.leaseRevoke({ ID: this.#claimId }, { deadline: Deadline.after(RENEW_MS) }).catch(() => undefined);
      if (failedWith(result, 'lease-exists', 'no-space')) return false;
      throw result;
    }
    this.#expiry = expiry;
    void this.#renew();
    return true;
  }

  /**
   * Whether the lock is ours although its answer was lost. The lock was free a moment ago, and every run makes a claim
   * before it asks for the lock. So the lock is ours if no other run has a claim.
   */
  async #wasGranted({ lease }: Client): Promise<boolean> {
    const ids = (await lease.leaseLeases(requestBounds(this.#deps))).leases.map(({ ID }) => ID);
    if (!ids.includes(LEASE_ID) || ids.filter(isLockAlarm).join() !== String(this.#claimId)) return false;
    return (await lease.keepAliveOnce(LEASE_ID, requestBounds(this.#deps))).TTL === GRANTED_TTL;
  }

  async #renew(): Promise<void> {
    const { signal } = this.#released;
    for (;;) {
      await sleep(RENEW_MS, signal);
      if (signal.aborted || !this.isHeld) return;
      const expiry = Deadline.after(TTL_MS);
      const extend = (): void => {
        if (this.isHeld && expiry.min(this.#expiry) !== expiry) this.#expiry = expiry;
      };
      // A late response counts too, so the next renewal neither waits for this renewal nor ends it.
      const bounds = { deadline: this.#expiry, ...sharedSignal(signal) };
      this.#atAnyMember(({ lease }) => lease.keepAliveOnce(LEASE_ID, bounds)).then(extend, () => undefined);
    }
  }

  /**
   * Takes the lock by adding an alarm and then listing all alarms. If two runs compete, at least one sees the other's
   * alarm and withdraws.
   */
  async #tryAlarm(client: Client, isOverQuota: boolean): Promise<boolean> {
    const expiry = Deadline.after(TTL_MS);
    const id = newLockAlarmId();
    this.#alarmId = id;
    try {
      await setAlarm(client, AlarmRequest_AlarmAction.ACTIVATE, id, requestBounds(this.#deps));
      const others = (await this.#listAlarms(client)).filter(({ memberID }) => memberID !== id);
      // A run that began before the database was full may still hold the lease.
      const { TTL } = await client.lease.leaseTimeToLive({ ID: LEASE_ID }, requestBounds(this.#deps));
      // A NOSPACE alarm stops all writes, so use it as the lock only if the cluster is full anyway.
      const isFull = isOverQuota || others.length > 0;
      if (isFull && TTL < 0n && !others.some(isLock)) this.#expiry = expiry;
      return this.isHeld;
    } finally {
      if (!this.isHeld) await this.#removeAlarm(id);
    }
  }

  async #removeAlarm(id: bigint): Promise<void> {
    this.#alarmId = undefined;
    try {
      await this.#atAnyMember((client, bounds) => setAlarm(client, AlarmRequest_AlarmAction.DEACTIVATE, id, bounds));
    } catch {
      const text = advice`the NOSPACE alarm with member ID ${id} served as the lock for this run and may still be set; to remove it: ${etcdctl`alarm resolve`}`;
      this.#deps.onProgress({ kind: 'warning', text: warning`${text}` });
    }
  }

  /**
   * Removes an alarm that another run used as its lock and then abandoned. Alarms do not expire by themselves. Removing
   * the alarm is safe once the lock's TTL has passed, because the other run starts no defragmentation after that.
   */
  async #removeIfStale(client: Client, id: bigint): Promise<void> {
    const staleAt = this.#staleAt.getOrInsert(id, Deadline.after(TTL_MS + RENEW_MS));
    if (staleAt.hasPassed) await setAlarm(client, AlarmRequest_AlarmAction.DEACTIVATE, id, requestBounds(this.#deps));
  }

  async #listAlarms({ maintenance }: Client): Promise<AlarmMember[]> {
    const { alarms } = await maintenance.alarm({}, requestBounds(this.#deps));
    return alarms.filter(({ alarm }) => alarm === AlarmType.NOSPACE);
  }

  /**
   * Sends a request to all members at once. It ignores the abort signal, so that an interrupted run can still release
   * its lock.
   */
  #atAnyMember<Result>(call: (client: Client, bounds: CallBounds) => Promise<Result>): Promise<Result> {
    return Promise.any(this.#clients.map((client) => call(client, { deadline: Deadline.after(RENEW_MS) })));
  }
}

const isLock = ({ memberID }: AlarmMember): boolean => isLockAlarm(memberID);

const setAlarm = ({ maintenance }: Client, action: AlarmRequest_AlarmAction, memberID: bigint, bounds: CallBounds) =>
  maintenance.alarm({ action, memberID, alarm: AlarmType.NOSPACE }, bounds);
