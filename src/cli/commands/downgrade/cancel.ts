import { DowngradeRequest_DowngradeAction } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';

export const command = defineCommand({
  usage: '',
  flags: {},
  mutatesCluster: true,
  prints: () => ['downgradeCancel'],
  options: () => undefined,
  run: async (context) => {
    const { maintenance } = await context.client();
    context.print.downgradeCancel(
      await maintenance.downgrade({ action: DowngradeRequest_DowngradeAction.CANCEL }, context.bounds),
    );
  },
});
