import { createInspector, versionWithoutLearners, viewCluster } from '../../../operations/cluster/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool } from '../../flags/index.ts';
import { tooOldError, versionWithout } from '../../command-parts/server-version.ts';
import { sendChange } from './guarded-change.ts';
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

/**
 * Refuses --learner on servers without learners. Go's etcdctl sends the request anyway, which adds a voter that is not
 * running yet and can break the quorum.
 */
async function requireLearners(context: Context): Promise<void> {
  const own = await versionWithout(context, 'onlyPeersWithLearners');
  if (own === undefined) return;
  const deps = { access: clusterAccess(context), inspector: createInspector(context.settings.client) };
  const version = supports(own, 'learners')
    ? await versionWithoutLearners(deps, (await viewCluster(deps.access)).states)
    : own;
  if (version === undefined) return;
  const effect =
    version === own ? 'add a voting member, which counts for the quorum even before it has started' : 'crash';
  throw tooOldError(version, '--learner', 'learners', effect);
}

export const command = defineCommand({
  usage: '<memberName>',
  flags,
  printsMemberUrls: true,
  mutatesCluster: true,
  onlyReports: false,
  prints: () => ['memberAdd'],
  options: (values, { args }) => ({
    name: memberName(args),
    typedUrls: values.peerUrls,
    request: { peerURLs: peerUrls(values.peerUrls), isLearner: values.learner },
  }),
  run: async (context, { name, typedUrls, request }) => {
    const { cluster } = await context.client();
    if (request.isLearner) await requireLearners(context);
    const change = { kind: 'add', name, ...request } as const;
    const response = await sendChange(context, change, () => cluster.memberAdd(request, context.freshBounds()));
    context.print.memberAdd(response, name, typedUrls);
  },
});
