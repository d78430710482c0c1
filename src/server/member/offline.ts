/** The state machine of a member without raft, peers or timers, for tools that replay a log. */
import type { TokenProvider } from '../auth/index.ts';
import type { Backend, BucketReader, Journal } from '../backend/index.ts';
import { VirtualClock } from '../../base/time/virtual-clock.ts';
import { Metrics } from '../metrics/index.ts';
import { type ConfChangeV1, EMPTY_CONF_STATE } from '../raft/index.ts';
import type { InternalRaftRequest } from '../../protocol/wire/disk.ts';
import type { EtcdError } from '../../protocol/wire/etcd-error.ts';
import { Applier } from './apply/applier.ts';
import { applyChange } from './apply/apply-change.ts';
import { Quota } from './requests/quota.ts';
import { State } from './state.ts';

export { decodeRequest, isStoreRequest } from './apply/store-request.ts';
export { toInfo } from './membership/record.ts';
export { applyMemberChange, customPathsOf, emptyRoster, pathsOf, rosterOf } from './membership/stored-members.ts';

/** The minimum lease TTL with etcd's default election timeout. A server raises TTLs to its own minimum when it starts. */
const MIN_TTL_SECONDS = 2n;

const ignore = (): undefined => undefined;

/**
 * A token provider that does nothing. Replaying a log needs no auth tokens, because they are not stored in the
 * database.
 */
const NO_TOKENS: TokenProvider = {
  enable: ignore,
  disable: ignore,
  invalidateUser: ignore,
  newPrefix: () => '',
  assign: () => () => Promise.resolve(''),
  identify: () => Promise.resolve(undefined),
  recall: ignore,
};

/** Creates a backend without a file. It reads the initial state from `buckets` and passes all changes to `journal`. */
const backendOf = (buckets: BucketReader, journal: Journal): Backend => ({
  position: { index: 0n, term: 0n },
  reader: () => buckets,
  put: (bucket, key, value) => journal.put(bucket, key, value),
  delete: (bucket, key) => journal.delete(bucket, key),
  sizes: () => ({ sizeBytes: 0, inUseBytes: 0 }),
  applied: ignore,
  commit: ignore,
  defragment: ignore,
  close: ignore,
});

export class OfflineMember {
  readonly state: State;
  readonly #applier: Applier;

  /** @param bcryptCost the cost for hashing the passwords that etcd 3.4 writes to its log as plain text */
  constructor(buckets: BucketReader, journal: Journal, bcryptCost: number | undefined) {
    const clock = new VirtualClock();
    const metrics = new Metrics();
    this.state = new State({ memberId: 0n, clusterId: 0n }, backendOf(buckets, journal), {
      clock,
      metrics,
      log: ignore,
      tokens: NO_TOKENS,
      bcryptCost,
      minTtlSeconds: MIN_TTL_SECONDS,
      compactionBatchLimit: undefined,
      compactionPauseMs: undefined,
      checkpointIntervalMs: undefined,
      proposeCheckpoints: undefined,
    });
    // No quota is needed. A quota affects the state only by raising alarms, and the log already contains those alarms.
    this.#applier = new Applier(this.state, new Quota(-1, () => 0), { clock, metrics, slow: { applied: ignore } });
  }

  /** Returns the error if the request is rejected. */
  apply(request: InternalRaftRequest, index: bigint): EtcdError | undefined {
    return this.#applier.apply(request, index).error;
  }

  changeMembers(change: ConfChangeV1): void {
    const { state } = this;
    applyChange(state, change, {
      maxLearners: Number.POSITIVE_INFINITY,
      link: { addPeer: ignore, updatePeer: ignore, removePeer: ignore },
      driver: { applyConfChange: () => state.confState },
      log: ignore,
    });
    const ids = (isLearner: boolean): bigint[] =>
      state.roster.members.filter((member) => member.isLearner === isLearner).map(({ id }) => id);
    state.setConfState({ ...EMPTY_CONF_STATE, voters: ids(false), learners: ids(true) });
  }
}
