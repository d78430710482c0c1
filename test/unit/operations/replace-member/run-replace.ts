import { viewCluster } from '../../../../src/operations/cluster/index.ts';
import { planReplacement, type ReplaceEvent, replaceMember } from '../../../../src/operations/replace-member/index.ts';
import { textOf } from '../../../support/advice.ts';
import { errorLines, finish, type SimulatedCluster } from '../cluster/simulated-cluster.ts';

export async function start(
  cluster: SimulatedCluster,
  id: number,
  { isDryRun = false, name = '', peerURLs = ['p4'] } = {},
) {
  const events: ReplaceEvent[] = [];
  const deps = { ...cluster.dependencies(), onProgress: (event: ReplaceEvent) => events.push(event) };
  const view = await viewCluster(deps.access);
  const plan = await planReplacement(
    deps,
    view,
    view.states.find(({ member }) => member.ID === BigInt(id)),
    { name, peerURLs, waitMs: 9000, isDryRun },
  );
  return { events, ...(await replaceMember(deps, plan, { isDryRun })) };
}

/** Returns the changes, the steps that were not done, and the failure. If planning is refused, returns the refusal. */
export const replace = (...args: Parameters<typeof start>) =>
  finish(start(...args)).then(
    ({ report, failure }) => [
      args[0].changes.join(', ') || 'no change',
      ...report.steps
        .filter(({ result }) => result !== 'done')
        .map(({ result, command }) => `${result}: ${textOf(command)}`),
      ...errorLines(failure),
    ],
    errorLines,
  );

export const progress = async (...args: Parameters<typeof start>) =>
  (await finish(start(...args))).events.map((event) =>
    'text' in event ? `${event.kind} ${textOf(event.text)}` : event.kind,
  );
