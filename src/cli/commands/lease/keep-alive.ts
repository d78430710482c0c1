import { warning } from '../../../base/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { bool } from '../../flags/index.ts';
import { leaseIdArgument, only } from '../../command-parts/arguments.ts';
import { asBadConnection } from './failures.ts';

const flags = {
  once: bool(false, 'renew once and exit'),
} as const;

interface Options {
  readonly id: bigint;
  readonly once: boolean;
}

/** Renews the lease until it expires or is revoked. Like etcdctl, also exits with 0 if the lease never existed. */
async function run(context: Context, { id, once }: Options): Promise<void> {
  const { lease } = await context.client();
  if (once) return context.print.leaseKeepAlive(await asBadConnection(lease.keepAliveOnce(id, context.bounds)));
  const onOverdue = (cause: string): void => {
    context.report(warning`no renewal was confirmed within the TTL: ${cause}`);
    awaitStderr(context);
  };
  for await (const response of lease.keepAlive(id, { onOverdue })) {
    awaitStderr(context, false);
    context.print.leaseKeepAlive(response);
  }
  if (context.settings.format === 'simple') {
    const hex = BigInt.asUintN(64, id).toString(16).padStart(16, '0');
    context.io.stdout.write(`lease ${hex} expired or revoked.\n`);
  }
}

/** The exit code may not tell of a loss, so the process does not end before a slow reader has taken its warning. */
function awaitStderr({ io }: Context, isAwaited = true): void {
  const pending = io.stderr.pending?.();
  if (pending !== undefined) pending.isAwaited = isAwaited;
}

export const command = defineCommand({
  usage: '<leaseID>',
  completions: 'leases',
  mutatesCluster: false,
  onlyReports: true,
  runsLong: ({ once }) => !once,
  flags,
  waits: true,
  prints: () => ['leaseKeepAlive'],
  options: ({ once }, parsed): Options => ({
    id: leaseIdArgument(only(parsed, 'lease keep-alive command needs lease ID as argument')),
    once,
  }),
  run,
});
