/** Reads the hashes of the members' data at the latest revision that all of them have. */
import { groupBy } from '../../../base/index.ts';
import { hasReason } from '../../../client/index.ts';
import { followsLeader, sleep } from '../../cluster/index.ts';
import { answeringVoters, derived, type Facts } from './facts.ts';
import { revisionGaps, revisionOf } from './progress.ts';

const MAX_ATTEMPTS = 4;
const RETRY_MS = 200;

/**
 * A hash covers the revisions since the last compaction, so only the hashes within one of the `ranges` can be compared.
 * Undefined if the endpoints belong to separate clusters.
 */
export const memberHashes = derived(async (facts) => {
  if ((await facts.clusters()).length > 1) return undefined;
  // Waiting for the members that are behind makes the common revision more recent.
  await revisionGaps(facts);
  for (let attempt = 1; ; attempt++) {
    // Every second attempt hashes each member's latest revision instead of a common revision. The common revision may
    // be the revision of the last compaction, for which a member returns a cached hash of an older range until it
    // restarts.
    const { hashes, missing } = await readHashes(facts, attempt % 2 === 0);
    const ranges = groupBy(hashes, ({ compacted, revision }) => `${compacted} ${revision}`);
    if (ranges.size < 2 || attempt === MAX_ATTEMPTS) return { hashes, ranges: [...ranges.values()], missing };
    await sleep(RETRY_MS);
  }
});

async function readHashes(facts: Facts, isLatest: boolean) {
  const voters = answeringVoters(await facts.states());
  // Ignore members that are cut off, because their old revision would hide later differences between the other members.
  const current = isLatest ? [] : await Promise.all(voters.filter(followsLeader).map((state) => facts.statusOf(state)));
  let [revision = 0n] = current.map(revisionOf).toSorted((a, b) => Number(a - b));
  let answers = await facts.hashes(revision);
  // Older releases refuse to hash at exactly the compacted revision. Retry with 0, which means each member's latest
  // revision.
  if (answers.some(({ error }) => hasReason(error ?? '', 'compacted'))) {
    revision = 0n;
    answers = await facts.hashes(revision);
  }
  const hashes = answers.flatMap(({ member, value }) => {
    if (value === undefined) return [];
    const { hash, header, compact_revision: compacted } = value;
    return [{ member, hash, compacted, revision: revision || (header?.revision ?? 0n) }];
  });
  return { hashes, missing: answers.flatMap(({ member, error }) => (error === undefined ? [] : { member, error })) };
}
