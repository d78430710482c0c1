import { defineCommand } from '../../program/command.ts';
import { ttlsForTable } from '../../command-parts/remaining-ttls.ts';
import { asBadConnection } from './failures.ts';

export const command = defineCommand({
  usage: '',
  mutatesCluster: false,
  flags: {},
  prints: () => ['leaseList'],
  options: () => undefined,
  run: async (context) => {
    const { lease } = await context.client();
    const response = await asBadConnection(lease.leaseLeases(context.bounds));
    context.print.leaseList(
      response,
      await ttlsForTable(
        context,
        response.leases.map(({ ID }) => ID),
      ),
    );
  },
});
