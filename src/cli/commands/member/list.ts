import { hint } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import { isTransient } from '../../../operations/cluster/index.ts';
import { withDetails } from '../../errors/errors.ts';
import { imitates } from '../../io/release-traits.ts';
import { defineCommand } from '../../program/command.ts';
import { string } from '../../flags/index.ts';
import { allowsStale } from '../../command-parts/ranges.ts';

const flags = {
  consistency: string('l', 'with l (linearizable), a read needs a quorum; with s (serializable), it may be stale', {
    values: ['l', 's'],
    empty: 'invalid',
  }),
} as const;

function withQuorumHint(error: unknown): never {
  if (!(error instanceof ClientError) || error.kind !== 'rpc' || error.obstacle || !isTransient(error)) throw error;
  const details = [...error.details, hint`without a quorum, --consistency=s prints one member's own list`];
  throw withDetails(error, details);
}

export const command = defineCommand({
  usage: '',
  printsMemberUrls: true,
  mutatesCluster: false,
  flags,
  prints: () => ['memberList'],
  options: ({ consistency }) => ({ linearizable: !allowsStale(consistency) }),
  run: async (context, request) => {
    const { cluster } = await context.client();
    const linearizable = request.linearizable && !imitates(context, 'memberListNeedsNoQuorum');
    const listing = cluster.memberList({ linearizable }, context.bounds);
    context.print.memberList(await (linearizable ? listing.catch(withQuorumHint) : listing));
  },
});
