import { type Client, ClientError } from '../../../client/index.ts';
import type { HashKVResponse } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { int64 } from '../../flags/index.ts';
import { clusterFlag } from '../../connection/index.ts';
import { answered } from '../../printers/endpoints.ts';
import type { EndpointHashKv } from '../../printers/index.ts';
import { askEach, findTargets, noteFailure } from '../../command-parts/endpoint-targets.ts';

const flags = {
  ...clusterFlag,
  rev: int64(0n, 'highest revision to hash (0: the latest)'),
} as const;

interface Options {
  readonly wholeCluster: boolean;
  readonly revision: bigint;
}

async function run(context: Context, { wholeCluster, revision }: Options): Promise<void> {
  const list: EndpointHashKv[] = [];
  let failure: ClientError | undefined;
  const targets = await findTargets(context, wholeCluster);
  const ask = ({ maintenance }: Client): Promise<HashKVResponse> =>
    maintenance.hashKV({ revision }, context.freshBounds());
  for (const { endpoint, answer } of await askEach(context, targets.endpoints, ask)) {
    try {
      list.push({ endpoint, hashKv: await answer });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      list.push({ endpoint, failure: error.summary() });
      noteFailure(context, `Failed to get the hash of endpoint ${endpoint} (${error.message})`, error);
      failure = error;
    }
  }
  const answers = answered(list).map(({ endpoint, hashKv }) => ({ endpoint, header: hashKv.header }));
  for (const text of targets.missed(answers)) context.note(`Warning: ${text}`);
  context.print.endpointHashKv(list);
  if (failure !== undefined) throw failure;
}

export const command = defineCommand({
  usage: '[options]',
  examples: ['etcdctl endpoint hashkv --cluster'],
  endpointUse: 'each',
  surveysMembers: true,
  savesOrJudges: true,
  checksHealth: () => ({ usesArguments: false }),
  mutatesCluster: false,
  flags,
  prints: () => ['endpointHashKv'],
  options: ({ cluster, rev }): Options => ({ wholeCluster: cluster, revision: rev }),
  run,
});
