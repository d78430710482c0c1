/** Asks whether repeated `--endpoints` name one cluster, before one of our own commands acts on any of them. */
import { cause, type Detail, hint, type Message, printable } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { ClientError } from '../../../client/index.ts';
import {
  distinctEndpoints,
  type EndpointList,
  includesEndpoint,
  type Settings,
  type TargetTraits,
} from '../../connection/index.ts';
import { type CliError, commandError } from '../../errors/errors.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import type { Arguments } from '../command.ts';
import type { ConfigChanges, Context } from '../context.ts';
import { type ClusterIdentity, identifyCluster, mayBeOneCluster } from '../../../operations/cluster/index.ts';

interface Answer extends ClusterIdentity {
  readonly list: EndpointList;
}

async function ask(context: Context, config: ConfigChanges, list: EndpointList): Promise<Answer | undefined> {
  try {
    const client = await context.connect({ ...config, endpoints: list });
    return { list, ...(await identifyCluster(client, context.freshBounds())) };
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

const addUpHint = (last: EndpointList): Message =>
  hint`repeated --endpoints add up, also with an alias's. To use only the last list, write --only-endpoints=${printable(last.join(','))}`;

function refusal(problem: string, causes: readonly Detail[], last: EndpointList): CliError {
  return commandError(`${problem}: nothing was done`, [...causes, addUpHint(last)]);
}

interface Question {
  readonly lists: readonly EndpointList[];
  /** The command reads one member, so a second list selects that member even if the first list lacks it. */
  readonly prefersSecond?: boolean;
  /** Replaces the command's own connection settings. */
  readonly config?: ConfigChanges;
}

/**
 * Returns the endpoints that the command may use. If no list answers, these are all endpoints, and the command then
 * reports why it cannot connect.
 * @throws {CliError} exit code 1 if the lists name different clusters, or may do so
 */
export async function endpointsOfOneCluster(context: Context, question: Question): Promise<EndpointList> {
  const { lists, prefersSecond = false, config = {} } = question;
  const all = distinctEndpoints(lists.flat());
  const last = lists.at(-1) ?? [];
  const answers = (await Promise.all(lists.map((list) => ask(context, config, list)))).filter((one) => !!one);
  const [first, ...others] = answers;
  if (first === undefined) return all;
  const areSame = await Promise.all(others.map((other) => mayBeOneCluster(first, other, () => context.freshBounds())));
  if (areSame.includes(false)) {
    const causes = answers.map(({ list, clusterId }) => `${list.join(',')}: cluster ${formatId(clusterId)}`);
    throw refusal('the lists of --endpoints name different clusters', causes, last);
  }
  const unknown = lists.find(
    (list) => !answers.some((one) => one.list === list) && !list.some((url) => includesEndpoint(first.allUrls, url)),
  );
  if (unknown !== undefined) {
    const reason = cause`${unknown.join(',')} does not answer, and no member at ${first.list.join(',')} advertises it`;
    throw refusal('cannot tell whether the lists of --endpoints name one cluster', [reason], last);
  }
  const lastAnswer = answers.find(({ list }) => list === last);
  const earlier = lists.slice(0, -1).flat();
  // The last list may also narrow the earlier lists with another address of one of their members.
  const narrows = last.length < earlier.length && lastAnswer?.ownUrls.some((url) => includesEndpoint(earlier, url));
  return narrows || (prefersSecond && lists.length === 2 && lastAnswer !== undefined) ? last : all;
}

/**
 * Returns the settings for a command whose lists of `--endpoints` differ. Go's commands use all lists, and so does
 * `doctor`, which reports different clusters itself.
 */
export async function checkEndpointLists(
  context: Context,
  { endpointUse }: TargetTraits,
  { lists, mustBeOneCluster }: NonNullable<Arguments['endpointLists']>,
): Promise<Settings> {
  const { io, settings } = context;
  if (!mustBeOneCluster && isPersonAtShell(io)) context.report(addUpHint(lists.at(-1) ?? []));
  if (!mustBeOneCluster || endpointUse === 'compared') return settings;
  const endpoints = await endpointsOfOneCluster(context, { lists, prefersSecond: endpointUse === 'one' });
  return { ...settings, client: { ...settings.client, endpoints } };
}
