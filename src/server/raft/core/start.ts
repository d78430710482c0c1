import type { Settings } from '../config.ts';
import { fail } from '../errors.ts';
import { appliedTo } from '../log/index.ts';
import { allVoters, sortedIds } from '../quorum/index.ts';
import { EMPTY_HARD_STATE, type HardState, NONE, sameHardState } from '../types.ts';
import { restoreConfState } from './conf-change.ts';
import { hex } from '../text.ts';
import { becomeFollower } from './roles.ts';
import { Raft } from './state.ts';

/** Creates a node from the persisted state. It starts as a follower without a leader. */
export function startRaft(settings: Settings): Raft {
  const r = new Raft(settings);
  const { hardState, confState } = settings.storage.initialState();
  const last = r.log.lastId();
  restoreConfState(r, confState);
  if (!sameHardState(hardState, EMPTY_HARD_STATE)) {
    loadHardState(r, hardState);
  }
  if (settings.applied > 0n) {
    appliedTo(r.log, settings.applied, 0);
  }
  becomeFollower(r, r.term, NONE);
  const peers = sortedIds(allVoters(r.tracker.config.voters)).map(hex).join(',');
  r.logger.info(
    `newRaft ${hex(r.id)} [peers: [${peers}], term: ${r.term}, commit: ${r.log.committed}, ` +
      `applied: ${r.log.applied}, lastindex: ${last.index}, lastterm: ${last.term}]`,
  );
  return r;
}

/**
 * Commits all membership changes in the log except the last. A leader appends a change only after the previous change
 * is committed, but a crash can keep the entries and lose the commit index. The node could then be elected by a quorum
 * of a membership that is two changes old, and that quorum need not overlap with a current quorum.
 */
export function commitEarlierConfChanges({ log }: Raft): void {
  // The initial members of a new cluster are committed together, because a part of them would have too small a quorum.
  if (log.committed === 0n) {
    return;
  }
  const uncommitted = log.entriesFrom(log.committed + 1n, Number.POSITIVE_INFINITY);
  const earlier =
    uncommitted === 'compacted' ? undefined : uncommitted.filter(({ type }) => type !== 'EntryNormal').at(-2);
  if (earlier !== undefined) {
    log.commitTo(earlier.index);
  }
}

function loadHardState(r: Raft, { term, vote, commit }: HardState): void {
  if (commit < r.log.committed || commit > r.log.lastIndex()) {
    fail(`${hex(r.id)} state.commit ${commit} is out of range [${r.log.committed}, ${r.log.lastIndex()}]`);
  }
  r.log.commitTo(commit);
  r.term = term;
  r.vote = vote;
}
