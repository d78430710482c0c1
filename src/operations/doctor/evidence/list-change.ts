/** The preconditions for a change of a member list: a quorum, and the right endpoints. */
import type { Member } from '../../../protocol/wire/index.ts';
import { clusterIdOf } from '../../cluster/index.ts';
import { derived, hasQuorumIn } from './facts.ts';
import { haveSameItems } from './urls.ts';

export interface ListAccess {
  /** Without a quorum, the member list cannot be changed. */
  readonly hasQuorum: boolean;
  /** The endpoints of the examined cluster. Undefined unless some of the given endpoints lead to another cluster. */
  readonly endpoints: string | undefined;
}

const entriesOf = (members: readonly Member[] = []): string[] =>
  members.map(({ ID, clientURLs }) => [ID, ...clientURLs].join());

export const listAccess = derived(async (facts): Promise<ListAccess> => {
  const hasQuorum = !facts.isBehindProxy && (await hasQuorumIn(facts));
  const groups = await facts.clusters();
  if (groups.length < 2) return { hasQuorum, endpoints: undefined };
  // Separate clusters can have the same ID.
  const withId = groups.filter(([view]) => clusterIdOf(view) === facts.clusterId);
  const own = withId.find(([view]) => haveSameItems(entriesOf(view.members), entriesOf(facts.members))) ?? withId[0];
  return { hasQuorum, endpoints: own ? [...new Set(own.map(({ endpoint }) => endpoint))].join(',') : 'URL' };
});
