import { defineCommand } from '../../program/command.ts';
import { leaseIdArgument, only } from '../../command-parts/arguments.ts';
import { wrapped } from './failures.ts';

export const command = defineCommand({
  usage: '<leaseID>',
  flags: {},
  completions: 'leases',
  mutatesCluster: true,
  prints: () => ['leaseRevoke'],
  options: (_flags, parsed) => leaseIdArgument(only(parsed, 'lease revoke command needs 1 argument')),
  run: async (context, ID) => {
    const { lease } = await context.client();
    context.print.leaseRevoke(ID, await wrapped('failed to revoke lease', lease.leaseRevoke({ ID }, context.bounds)));
  },
});
