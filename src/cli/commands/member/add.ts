import { ClientError } from '../../../client/index.ts';
import {
  createInspector,
  isDenied,
  requestFailure,
  versionWithoutLearners,
  viewCluster,
} from '../../../operations/cluster/index.ts';
import { firstRelease, supports } from '../../../wire/releases.ts';
import { clusterAccess } from '../../cluster-access.ts';
import { defineCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { badArgs, CliError } from '../../errors.ts';
import { ExitCode } from '../../exit-codes.ts';
import { bool } from '../../flags/index.ts';
import { peerUrls, peerUrlsFlag } from './peer-urls.ts';

const flags = {
  peerUrls: peerUrlsFlag,
  learner: bool(false, 'add the member as a learner, which has no vote until it is promoted'),
} as const;

function memberName(args: readonly string[]): string {
  const [name] = args;
  if (name === undefined) throw badArgs('member name not provided');
  if (args.length === 1) return name;
  const hints = args.filter((word) => /^http/i.test(word)).map((word) => `, did you mean --peer-urls=${word}`);
  throw badArgs(`too many arguments${hints.join('')}`);
}

/** Go's etcdctl sends the request all the same, and a voter that is not running yet can cost the quorum. */
async function requireLearners(context: Context): Promise<void> {
  const { maintenance } = await context.client();
  const status = await maintenance.status(context.bounds).catch(requestFailure);
  // Releases without learners tell every user their version.
  if (status instanceof ClientError && isDenied(status)) return;
  if (status instanceof ClientError) throw status;
  if (supports(status.version, 'onlyPeersWithLearners')) return;
  const deps = { access: clusterAccess(context), inspector: createInspector(context.settings.client) };
  const version = supports(status.version, 'learners')
    ? await versionWithoutLearners(deps, (await viewCluster(deps.access)).states)
    : status.version;
  if (version === undefined) return;
  throw new CliError(
    ExitCode.Error,
    `etcd ${version} has no learners: all members need ${firstRelease('learners')} or later`,
    {
      details: ['hint: without --learner, the new member counts for the quorum at once, also before it is started'],
    },
  );
}

export const command = defineCommand({
  usage: '<memberName> [options]',
  examples: ['etcdctl member add m4 --learner --peer-urls=https://10.0.0.4:2380'],
  flags,
  mutatesCluster: true,
  prints: () => ['memberAdd'],
  options: (values, { args }) => ({
    name: memberName(args),
    typedUrls: values.peerUrls,
    request: { peerURLs: peerUrls(values.peerUrls), isLearner: values.learner },
  }),
  run: async (context, { name, typedUrls, request }) => {
    const { cluster } = await context.client();
    if (request.isLearner) await requireLearners(context);
    context.print.memberAdd(await cluster.memberAdd(request, context.freshBounds()), name, typedUrls);
  },
});
