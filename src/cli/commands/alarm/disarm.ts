import { type AlarmMember, AlarmRequest_AlarmAction } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '',
  flags: {},
  mutatesCluster: true,
  prints: () => ['alarm'],
  options: (_flags, parsed) => exactly(0, parsed, 'alarm disarm command accepts no arguments'),
  run: async (context) => {
    const { maintenance } = await context.client();
    const active = await maintenance.alarm({}, context.bounds);
    const disarmed: AlarmMember[] = [];
    for (const { memberID, alarm } of active.alarms) {
      const response = await maintenance.alarm(
        { action: AlarmRequest_AlarmAction.DEACTIVATE, memberID, alarm },
        context.bounds,
      );
      disarmed.push(...response.alarms);
    }
    // The printed response combines several responses, so it has no header.
    context.print.alarm({ header: undefined, alarms: disarmed });
  },
});
