import { defineCommand } from '../../program/command.ts';
import { asBadConnection } from './failures.ts';

export const command = defineCommand({
  usage: '',
  examples: ['etcdctl lease list'],
  mutatesCluster: false,
  flags: {},
  prints: () => ['leaseList'],
  options: () => undefined,
  run: async (context) => {
    const { lease } = await context.client();
    context.print.leaseList(await asBadConnection(lease.leaseLeases(context.bounds)));
  },
});
