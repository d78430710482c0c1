import { ClientError } from '../../../client/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { int64 } from '../../flags/index.ts';
import { clusterFlag } from '../../connection/index.ts';
import { askEach, findTargets } from '../../command-parts/endpoint-targets.ts';

const flags = {
  ...clusterFlag,
  rev: int64(0n, 'highest revision to hash (0: the latest)'),
} as const;

interface Options {
  readonly wholeCluster: boolean;
  readonly revision: bigint;
}

async function run(context: Context, { wholeCluster, revision }: Options): Promise<void> {
  const targets = await findTargets(context, wholeCluster);
  const results = await askEach(context, targets, 'hash', ({ maintenance }) =>
    maintenance.hashKV({ revision }, context.freshBounds()),
  );
  context.print.endpointHashKv(
    results.map(({ endpoint, answer }) =>
      answer instanceof ClientError ? { endpoint, failure: answer.summary() } : { endpoint, hashKv: answer },
    ),
  );
  const failure = results.map(({ answer }) => answer).findLast((answer) => answer instanceof ClientError);
  if (failure !== undefined) throw failure;
}

export const command = defineCommand({
  usage: '',
  endpointUse: 'each',
  surveysMembers: true,
  purpose: 'health',
  mutatesCluster: false,
  flags,
  prints: () => ['endpointHashKv'],
  options: ({ cluster, rev }): Options => ({ wholeCluster: cluster, revision: rev }),
  run,
});
