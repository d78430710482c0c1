import { DowngradeRequest_DowngradeAction } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import { targetVersion } from './target-version.ts';

export const command = defineCommand({
  usage: '<TARGET_VERSION>',
  flags: {},
  mutatesCluster: true,
  prints: () => ['downgradeEnable'],
  options: (_flags, parsed) => targetVersion(parsed),
  run: async (context, version) => {
    const { maintenance } = await context.client();
    const request = { action: DowngradeRequest_DowngradeAction.ENABLE, version };
    context.print.downgradeEnable(await maintenance.downgrade(request, context.bounds));
  },
});
