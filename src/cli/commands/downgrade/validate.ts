import { DowngradeRequest_DowngradeAction } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import { targetVersion } from './target-version.ts';

export const command = defineCommand({
  usage: '<TARGET_VERSION>',
  purpose: 'verdict',
  mutatesCluster: false,
  flags: {},
  prints: () => ['downgradeValidate'],
  options: (_flags, parsed) => targetVersion(parsed),
  run: async (context, version) => {
    const { maintenance } = await context.client();
    const request = { action: DowngradeRequest_DowngradeAction.VALIDATE, version };
    context.print.downgradeValidate(await maintenance.downgrade(request, context.bounds));
  },
});
