import { defineCommand } from '../../program/command.ts';
import { bool } from '../../flags/index.ts';
import { leaseIdArgument, only } from '../../command-parts/arguments.ts';
import { ttlOfKeyHint } from '../../program/help/recipes.ts';
import { asBadConnection } from './failures.ts';

const flags = {
  keys: bool(false, 'show the keys attached to the lease'),
} as const;

export const command = defineCommand({
  usage: '<leaseID>',
  completions: 'leases',
  mutatesCluster: false,
  flags,
  prints: () => ['leaseTimeToLive'],
  options: ({ keys }, parsed) => ({
    ID: leaseIdArgument(only(parsed, 'lease timetolive command needs lease ID as argument'), ttlOfKeyHint),
    keys,
  }),
  run: async (context, request) => {
    const { lease } = await context.client();
    const response = await asBadConnection(lease.leaseTimeToLive(request, context.bounds));
    context.print.leaseTimeToLive(response, request.keys);
  },
});
