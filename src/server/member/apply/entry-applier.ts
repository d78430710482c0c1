import type { LogSink } from '../../../base/index.ts';
import { decodeConfChange, type Entry } from '../../raft/index.ts';
import { etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import { AlarmType } from '../../../protocol/wire/index.ts';
import type { RaftDriver } from '../consensus/driver.ts';
import { MemberRemovedError } from '../errors.ts';
import type { PeerLink } from '../network.ts';
import type { Proposer } from '../requests/proposer.ts';
import { raiseAlarm } from '../storage/alarms.ts';
import type { State } from '../state.ts';
import { type Applier, hasNoEffect } from './applier.ts';
import { applyChange } from './apply-change.ts';
import type { ApplyResult } from './result.ts';
import { decodeRequest } from './store-request.ts';

export interface EntryApplierDeps {
  readonly log: LogSink;
  readonly state: State;
  readonly applier: Applier;
  readonly proposer: Pick<Proposer, 'propose' | 'requestIn' | 'waits'>;
  readonly link: PeerLink;
  readonly driver: RaftDriver;
  readonly maxLearners: number;
  /** Called for the empty entry with which a new leader begins its term. */
  readonly firstCommit: (term: bigint) => void;
  /** Called when this member was removed. */
  readonly ended: (reason: Error) => void;
}

const NO_SPACE = etcdErrors.noSpace().message;

/** Applies log entries to the state and passes the results to the requests that wait for them. */
export class EntryApplier {
  readonly #deps: EntryApplierDeps;

  constructor(deps: EntryApplierDeps) {
    this.#deps = deps;
  }

  /** Call it once for every entry, in the order of the log. */
  apply(entry: Entry): void {
    this.#deps.state.term = entry.term;
    if (entry.type !== 'EntryNormal') this.#applyChange(entry);
    else if (entry.data.length === 0) this.#deps.firstCommit(entry.term);
    else this.#applyRequest(entry);
  }

  #applyRequest({ data, index }: Entry): void {
    const { state, applier, proposer } = this.#deps;
    const request = proposer.requestIn(data) ?? decodeRequest(data);
    const id = request.ID || request.header?.ID;
    if (!id) throw new Error(`entry ${index} of the log has no id`);
    if (hasNoEffect(request) && !proposer.waits.isWaited(id)) return;
    const result = applier.apply(request, index);
    const isFull = result.error?.message === NO_SPACE && !state.alarms.isRaised(AlarmType.NOSPACE);
    if (isFull) void this.#raiseNoSpace(id, result);
    else proposer.waits.resolve(id, result);
  }

  /** Raises the NOSPACE alarm, and then returns the error to the request that exceeded the quota. */
  async #raiseNoSpace(id: bigint, result: ApplyResult): Promise<void> {
    const { log, state, proposer } = this.#deps;
    log({ level: 'warn', message: 'message exceeded backend quota; raising alarm', fields: {} });
    await proposer.propose(raiseAlarm(state.memberId, AlarmType.NOSPACE)).catch(() => undefined);
    proposer.waits.resolve(id, result);
  }

  #applyChange(entry: Entry): void {
    const { state, proposer, maxLearners, link, driver, log, ended } = this.#deps;
    const change = decodeConfChange(entry);
    if (!change || !('nodeId' in change))
      throw new Error(`entry ${entry.index} changes the membership in an unknown way`);
    const { error, isOwnRemoval } = applyChange(state, change, { maxLearners, link, driver, log });
    if (error) proposer.waits.resolve(change.id, { error });
    else void this.#answerWhenDurable(change.id, { response: state.roster.members });
    if (isOwnRemoval) ended(new MemberRemovedError());
  }

  /**
   * Stores a change of members at once, also if no request waits here. The log does not sync its commit index, so after a
   * crash, the survivor of two members would wait forever for the vote of the removed member.
   */
  async #answerWhenDurable(id: bigint, result: ApplyResult): Promise<void> {
    const { state, proposer } = this.#deps;
    // The database may only be committed between two entries.
    await Promise.resolve();
    const { backend } = state;
    try {
      await backend.commit();
    } catch {
      // The member is ending, which fails the request, unless a snapshot with this change has replaced the database.
      if (state.backend === backend) return;
    }
    proposer.waits.resolve(id, result);
  }
}
