/** Measures once for a run whether the cluster that serves contains the history of the node's member. */
import { messageOf } from '../../../../base/index.ts';
import { ClientError } from '../../../../client/index.ts';
import type { StoredHistory } from '../../../../offline/snapshot/index.ts';
import { isDenied } from '../../../cluster/index.ts';
import type { Containment, RiskEvidence } from '../../../history/index.ts';
import { derived, type Facts } from '../facts.ts';
import { canServe, endpointsOf, localSituation, type Situation } from './situation.ts';

type Unmeasured = Pick<RiskEvidence, 'obstacle'> & { readonly answer: 'no-data' | 'unknown'; readonly reason?: string };

export type LocalHistory = Partial<Pick<StoredHistory, 'position' | 'keyCount' | 'damage'>> &
  (Containment | Unmeasured);

const unknown = (reason: string) => ({ answer: 'unknown', reason }) as const;
const failed = (error: unknown) => unknown(error instanceof ClientError ? error.summary() : messageOf(error));
const unread = (error: unknown) =>
  ({ ...failed(error), obstacle: error instanceof ClientError && isDenied(error) ? 'login' : 'cluster' }) as const;

export const localHistory = derived(async (facts): Promise<LocalHistory> => {
  const situation = await localSituation(facts);
  if (situation?.other === undefined || situation.own !== undefined) return unknown('no other cluster was asked');
  return measure(facts, situation, endpointsOf(situation.other)).catch(failed);
});

async function measure(facts: Facts, situation: Situation, endpoints: string): Promise<LocalHistory> {
  const { node, stored, storedList, other } = situation;
  if (node.data === undefined) return unknown('its data directory is unknown');
  const mayBeBlank = stored?.kind === 'empty' || storedList?.isBlank || (await node.data.hasKeys?.()) === false;
  if (!canServe(other) && !mayBeBlank) return unknown('the other members have no quorum');
  using history = await node.data.openHistory();
  const { position, keyCount, damage, isWhole, hasOtherData, uncommitted } = history;
  const hasWrites = hasOtherData || uncommitted !== undefined || (position?.revision ?? 1n) > 1n;
  if (isWhole && !hasWrites && mayBeBlank) return { answer: 'no-data' };
  // The files' damage and figures hold even if the cluster cannot be read, as without a login.
  const found = canServe(other)
    ? await facts.containment(endpoints.split(','), history).catch(unread)
    : unknown('there is no quorum');
  return { position, keyCount, damage, ...found };
}
