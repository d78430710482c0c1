import { messageOf, parseInt64 } from '../../../base/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { secondsHint } from '../../flags/seconds.ts';
import { only } from '../../command-parts/arguments.ts';
import { wrapped } from './failures.ts';

function ttlSeconds(text: string): bigint {
  try {
    return parseInt64(text);
  } catch (error) {
    throw badArgs(`bad TTL (${messageOf(error)})`, secondsHint(text));
  }
}

export const command = defineCommand({
  usage: '<ttl>',
  flags: {},
  mutatesCluster: true,
  onlyReports: false,
  prints: () => ['leaseGrant'],
  options: (_flags, parsed) => ttlSeconds(only(parsed, 'lease grant command needs TTL argument')),
  run: async (context, TTL) => {
    const { lease } = await context.client();
    const response = await wrapped('failed to grant lease', lease.leaseGrant({ TTL }, context.bounds));
    context.print.leaseGrant(response);
  },
});
