import { messageOf } from '../base/index.ts';
import type { List } from '../base/collections/list.ts';
import { etcdErrors } from '../protocol/wire/etcd-error.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '../protocol/wire/index.ts';
import type { Caller, Member } from '../server/member/index.ts';
import type { ClusterEnvironment } from './cluster-environment.ts';
import type { ClusterPoller } from './cluster-poller.ts';
import { deleteAllButFirstKey, deleteAllKeys, type KeyAndValue, putKeys } from './data/key-space.ts';
import type { Leaders } from './leaders.ts';
import type { NodeList } from './node-list.ts';
import type { RootRequests } from './root-requests.ts';
import { AS_ROOT, restoreAuth } from './root-user.ts';

export interface ResetParts {
  readonly nodes: NodeList;
  readonly environment: ClusterEnvironment;
  readonly leaders: Leaders;
  readonly requests: RootRequests;
  readonly poller: ClusterPoller;
}

const TURN_MS = 100;
/**
 * The maximum number of clock steps to wait for a leader. They add up to ten times the longest election timeout that
 * etcd allows.
 */
const LONGEST_ELECTION = (10 * 50_000) / TURN_MS;
/** Each repair takes one attempt: the alarm CORRUPT, the alarm NOSPACE, and a database that is too large. */
const MAX_ATTEMPTS = 4;

/**
 * Brings a cluster whose faults are healed back to running members and its first keys. Authentication, alarms and the
 * history are changed only if they prevent that.
 */
export class ClusterReset {
  readonly #parts: ResetParts;
  readonly #keys: List<KeyAndValue>;

  constructor(parts: ResetParts, keys: List<KeyAndValue>) {
    this.#parts = parts;
    this.#keys = keys;
  }

  async run(): Promise<void> {
    const { requests } = this.#parts;
    await this.#startMembers();
    await requests.askLeader(async (member) => [await restoreAuth(member, requests.credentials)], AS_ROOT);
    for (let attempt = 1, wasFull = false; ; attempt++) {
      try {
        return await this.#replaceKeys();
      } catch (error) {
        const isFull = messageOf(error) === etcdErrors.noSpace().message;
        if (!isFull && messageOf(error) !== etcdErrors.corrupt().message) throw error;
        if (attempt === MAX_ATTEMPTS) {
          const reason = isFull ? ', even after a compaction and a defragmentation; raise quotaBytes' : '';
          throw new Error(`${messageOf(error)}${reason}`, { cause: error });
        }
        // If the database is not crowded, the test has probably raised the alarm itself, and the history can stay.
        if (isFull && (wasFull || (await this.#isCrowded()))) await this.#shrink();
        await this.#disarm(isFull ? AlarmType.NOSPACE : AlarmType.CORRUPT);
        wasFull ||= isFull;
      }
    }
  }

  async #startMembers(): Promise<void> {
    const { nodes, leaders, environment } = this.#parts;
    const { clock } = environment;
    for (const node of nodes.all) if (node.isPaused) node.resume();
    await Promise.all(nodes.all.filter(({ isRemoved }) => !isRemoved).map((node) => node.start()));
    if (!clock.isVirtual) return;
    // The test may have stopped a majority of the members, or left a leadership transfer that has to time out.
    const acceptsWrites = (): boolean => leaders.current?.running?.isHandingOver === false;
    for (let turn = 0; !acceptsWrites() && turn < LONGEST_ELECTION; turn++) await clock.advance(TURN_MS);
  }

  async #replaceKeys(): Promise<void> {
    // A compaction keeps the tombstones of its own revision, so in a crowded database that revision must have only one.
    if (await this.#isCrowded()) await this.#ask(deleteAllButFirstKey);
    await this.#ask(deleteAllKeys);
    await this.#ask((member, caller) => putKeys(member, this.#keys, caller));
  }

  /** Whether a member has used more than half of its quota. */
  async #isCrowded(): Promise<boolean> {
    const statuses = await Promise.all(this.#running.map(({ maintenance }) => maintenance.status(AS_ROOT)));
    return statuses.some(({ dbSize, dbSizeQuota }) => dbSizeQuota > 0n && 2n * dbSize > dbSizeQuota);
  }

  /** Compacts the history and defragments every member, because each member checks the quota of its own database. */
  async #shrink(): Promise<void> {
    let revision = 0n;
    await this.#ask(async (member, caller) => {
      ({ revision } = member.header());
      if (member.metrics().compactRevision < revision) await member.kv.compact({ revision, physical: false }, caller);
    });
    const isCompacted = (member: Member): boolean =>
      member.metrics().compactRevision >= revision && !member.isCompacting;
    await this.#parts.poller.waitFor(() => this.#running.every(isCompacted) || undefined, 'the compaction did not end');
    await Promise.all(this.#running.map(({ maintenance }) => maintenance.defragment(AS_ROOT)));
  }

  #disarm(alarm: AlarmType): Promise<void> {
    return this.#ask(async (member, caller) => {
      for (const { memberID } of member.alarms().filter((raised) => raised.alarm === alarm))
        await member.maintenance.alarm({ action: AlarmRequest_AlarmAction.DEACTIVATE, memberID, alarm }, caller);
    });
  }

  async #ask(call: (member: Member, caller: Caller) => Promise<void>): Promise<void> {
    await this.#parts.requests.askLeader(async (member, caller) => [await call(member, caller)]);
  }

  get #running(): Member[] {
    return this.#parts.nodes.all.flatMap(({ running, isRemoved }) => (running && !isRemoved ? [running] : []));
  }
}
