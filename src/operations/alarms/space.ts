import { hint, sleep } from '../../base/index.ts';
import type { CallBounds } from '../../client/index.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import { type AnsweringMember, isAnswering, problemText, quotaOf, surveyMembers, withSizes } from '../cluster/index.ts';
import { type DefragDependencies, localMembers, type Scope } from '../defrag/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type Usage, usagePercent } from './report.ts';

const POLL_MS = 500;

export interface Space {
  /** Learners are included, because they raise the alarm too. */
  readonly usage: readonly Usage[];
  /** True if a member did not report its quota. The largest size at the first measurement is then used as its quota. */
  readonly isGuessed: boolean;
  readonly states: readonly AnsweringMember[];
}

/**
 * @param before an earlier measurement of the same members
 * @throws OperationError `unknown-size` if a member cannot be asked
 */
export async function measureSpace(deps: DefragDependencies, directory: Scope, before?: Space): Promise<Space> {
  const states = await askAll(deps, directory);
  const largest = states.reduce((max, { status }) => (status.dbSize > max ? status.dbSize : max), 0n);
  const quotas = await Promise.all(
    states.map(async (state) => before?.usage.find(({ id }) => id === state.member.ID)?.quota ?? quotaOf(deps, state)),
  );
  return {
    usage: states.map(({ member: { ID, name, isLearner }, status }, index) => ({
      id: ID,
      name,
      isLearner,
      size: status.dbSize,
      quota: quotas[index] ?? largest,
    })),
    isGuessed: quotas.includes(undefined),
    states,
  };
}

/** A compaction cannot be undone, so it is left out if the sizes prove that there is room without it. */
export async function firstNeededStep(
  deps: DefragDependencies,
  { usage, isGuessed, states }: Space,
  maxUsage: number,
): Promise<'compact' | 'defragment' | 'disarm'> {
  if (isGuessed) return 'compact';
  const fits = (each: Usage): boolean => usagePercent(each) < maxUsage;
  if (usage.every(fits)) return 'disarm';
  const inUse = await Promise.all(states.map(async (state) => (await withSizes(deps, state)).dbSizeInUse));
  return usage.every((each, at) => fits({ ...each, size: inUse[at] ?? each.size })) ? 'defragment' : 'compact';
}

/**
 * Waits until the space in use stops shrinking. The response to a compaction is not enough, because it only means that
 * one member has removed the history.
 */
export async function waitUntilCompacted(
  deps: DefragDependencies,
  directory: Scope,
  revision: bigint,
  freshBounds: () => CallBounds,
): Promise<void> {
  let least = Infinity;
  for (;;) {
    const states = await askAll(deps, directory);
    // etcd 3.3 does not report the space in use, so wait in another way: repeat the physical compaction request. The
    // repeated request fails with "compacted", but only after the first compaction has finished.
    for (const { client, status } of least === Infinity && revision > 0n ? states : []) {
      if (status.dbSizeInUse !== undefined) continue;
      await client.kv.compact({ revision, physical: true }, freshBounds()).catch((error: unknown) => {
        if (!isCompacted(error)) throw error;
      });
    }
    const inUse = states.reduce((sum, { status }) => sum + Number(status.dbSizeInUse ?? 0n), 0);
    if (inUse >= least) return;
    least = inUse;
    await sleep(POLL_MS, deps.signal);
  }
}

async function askAll({ access, signal }: DefragDependencies, directory: Scope): Promise<AnsweringMember[]> {
  const states = await surveyMembers(access, directory, localMembers(directory), { signal });
  for (const state of states) {
    // A member that was never started has no database.
    if (isAnswering(state) || state.problem === 'not-started') continue;
    throw new OperationError('unknown-size', `${problemText(state)}: the size of its database is unknown`, {
      details: [...state.error.details, hint`fix or remove this member, because it may raise the alarm again`],
    });
  }
  return states.filter(isAnswering);
}
