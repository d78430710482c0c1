/** Looks into the running members. It compares their states with each other, and with what they have promised. */
import { rawText } from '../../../../src/base/index.ts';
import type { Clock } from '../../../../src/base/index.ts';
import { RangeRequest } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import type { Parts } from '../../../../src/server/member/assemble.ts';
import type { State } from '../../../../src/server/member/state.ts';
import type { Message, RaftNode } from '../../../../src/server/raft/index.ts';

/** Work takes no simulated time, so endless work would stop the clock. */
const MAX_READYS_AT_ONE_TIME = 2000;
const ALL_KEYS = RangeRequest.fromPartial({ key: Uint8Array.of(0), range_end: Uint8Array.of(0) });

/** The promises that a member has sent in the newest term in which it has sent any. */
interface Promises {
  readonly term: bigint;
  vote?: bigint;
  storedIndex: bigint;
}

interface Audited {
  readonly state: State;
  readonly node: RaftNode;
  readonly isAlive: () => boolean;
  comparedIndex: bigint;
}

export class Auditor {
  readonly problems: string[] = [];
  readonly #clock: Clock;
  readonly #members = new Map<string, Audited>();
  readonly #promises = new Map<string, Promises>();
  /** The first state that was seen at each applied index. */
  readonly #states = new Map<bigint, { readonly name: string; readonly parts: Record<string, string> }>();
  /** The process that has led each term. */
  readonly #leaders = new Map<bigint, Parts>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  report(problem: string): void {
    this.problems.push(`${Math.round(this.#clock.nowMs())}: ${problem}`);
  }

  /** Call this before the member's raft runs. A process that is not alive sends nothing. */
  attach(name: string, parts: Parts, isAlive: () => boolean): void {
    const { link, driver, state } = parts.core;
    this.#members.set(name, { state, node: driver.node, isAlive, comparedIndex: -1n });
    this.#checkPromises(name, parts);
    this.compareStates();

    const send = link.send.bind(link);
    link.send = (messages) => {
      if (!isAlive()) return;
      for (const m of messages) this.#sent(name, parts, m);
      send(messages);
    };

    const ready = driver.node.ready.bind(driver.node);
    let burst = { atMs: 0, readys: 0 };
    driver.node.ready = () => {
      if (burst.atMs !== this.#clock.nowMs()) burst = { atMs: this.#clock.nowMs(), readys: 0 };
      if (++burst.readys > MAX_READYS_AT_ONE_TIME) throw new Error('raft works without end');
      return ready();
    };
  }

  /** The state of the running member that has applied the most entries. */
  get newestState(): State | undefined {
    const states = [...this.#members.values()].filter(({ isAlive }) => isAlive()).map(({ state }) => state);
    return states.toSorted((a, b) => Number(b.applied.index - a.applied.index))[0];
  }

  /** When the next lease expires on this member. Undefined unless it is a leader with leases. */
  nextExpiryMs(name: string): number | undefined {
    return this.#members.get(name)?.state.lessor.nextDueMs;
  }

  /** [inv 5] [inv 18] Members that have applied the same entries have the same state, however they got there. */
  compareStates(): void {
    for (const [name, member] of this.#members) {
      const { index } = member.state.applied;
      if (!member.isAlive() || member.comparedIndex === index) continue;
      member.comparedIndex = index;
      this.#checkVoters(name, member);
      const parts = partsOf(member.state);
      const first = this.#states.get(index) ?? { name, parts };
      this.#states.set(index, first);
      for (const [part, text] of Object.entries(parts)) {
        if (text === first.parts[part]) continue;
        this.report(`${name} differs from ${first.name} in ${part} at entry ${index}: ${text} / ${first.parts[part]}`);
      }
    }
  }

  /** Raft counts the votes of exactly the listed members, also after a change of members was refused. */
  #checkVoters(name: string, { state, node }: Audited): void {
    const { commit, config } = node.status();
    // Raft knows the members of a snapshot before the snapshot is installed.
    if (commit !== state.applied.index) return;
    const textOf = (ids: Iterable<bigint>): string => [...ids].map(String).sort().join();
    const listed = (isLearner: boolean): string =>
      textOf(state.roster.members.filter((member) => member.isLearner === isLearner).map(({ id }) => id));
    const inRaft = `${textOf(config.voters.incoming)} and ${textOf(config.learners)}`;
    const inList = `${listed(false)} and ${listed(true)}`;
    if (inRaft !== inList) this.report(`raft of ${name} has the voters and learners ${inRaft}, but lists ${inList}`);
  }

  #sent(name: string, process: Parts, m: Message): void {
    const isLeading = m.type === 'MsgApp' || m.type === 'MsgHeartbeat';
    const isOwnVote = isLeading || m.type === 'MsgVote';
    if (m.reject || !(isOwnVote || m.type === 'MsgVoteResp' || m.type === 'MsgAppResp')) return;
    if (isLeading && (this.#leaders.get(m.term) ?? process) !== process)
      this.report(`[inv 1] ${name} is the second leader of term ${m.term}`);
    if (isLeading) this.#leaders.set(m.term, process);

    if (m.term > (this.#promises.get(name)?.term ?? 0n)) this.#promises.set(name, { term: m.term, storedIndex: 0n });
    const promises = this.#promises.get(name)!;
    if (m.term < promises.term) return;
    if (m.type === 'MsgAppResp') {
      if (m.index > promises.storedIndex) promises.storedIndex = m.index;
      return;
    }
    const vote = isOwnVote ? m.from : m.to;
    if ((promises.vote ?? vote) !== vote) this.report(`[inv 9] ${name} has voted twice in term ${m.term}`);
    promises.vote = vote;
  }

  /** [inv 7] A forgotten promise is far more frequent than the harm that it can do. */
  #checkPromises(name: string, { core, storage }: Parts): void {
    const promises = this.#promises.get(name);
    const { term, vote } = core.driver.node.basicStatus();
    if (!promises || term > promises.term) return;
    const log = storage.logStore.storage;
    // The entries of a later leader are written before its term, and may have replaced the promised entries.
    const hasLaterLeader = (log.term(log.lastIndex()) as bigint) > term;
    if (term < promises.term) this.report(`${name} has forgotten term ${promises.term}`);
    else if ((promises.vote ?? vote) !== vote) this.report(`${name} has forgotten its vote in term ${term}`);
    else if (log.lastIndex() < promises.storedIndex && !hasLaterLeader)
      this.report(`${name} has acknowledged entry ${promises.storedIndex}, but its log ends at ${log.lastIndex()}`);
  }
}

function partsOf({ store, lessor, auth, alarms, roster, confState, applied }: State): Record<string, string> {
  const recordsOf = (part: Pick<typeof lessor, 'capture'>): string =>
    [...part.capture().values()].flatMap((records) => Array.from(records, (record) => record.map(rawText))).join(' ');
  const keys = store.range(ALL_KEYS).kvs.map(({ key, value, create_revision, mod_revision, version, lease }) => {
    return `${rawText(key)}=${rawText(value.subarray(0, 8))}/${value.length}/${create_revision}/${mod_revision}/${version}/${lease}`;
  });
  const leases = lessor.leases().map(({ id, ttlSeconds }) => {
    return `${id}/${ttlSeconds}/${lessor.keysOf(id).map(rawText).sort().join()}`;
  });
  return {
    positions: `term ${applied.term}, revision ${store.revision}, compacted ${store.compactRevision}`,
    keys: keys.join(' '),
    leases: leases.sort().join(' '),
    users: recordsOf(auth),
    alarms: recordsOf(alarms),
    members: `${recordsOf(roster)} ${confState.voters.join()} ${confState.learners.join()}`,
  };
}
