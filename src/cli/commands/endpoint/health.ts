import { type Deadline, distinctMessages, warning } from '../../../base/index.ts';
import { type Client, ClientError, hasReason } from '../../../client/index.ts';
import { createInspector, type MemberDirectory, votersOf } from '../../../operations/cluster/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { quietFlag } from '../../command-parts/quiet-flag.ts';
import { defineCommand } from '../../program/command.ts';
import type { ConfigChanges, Context } from '../../program/context.ts';
import { badArgs, CliError } from '../../errors/errors.ts';
import { bool, duration, stringArray } from '../../flags/index.ts';
import { hasTrait, imitates } from '../../io/release-traits.ts';
import { clusterFlag, includesEndpoint, shownEndpoint } from '../../connection/index.ts';
import { checkEndpoint, type Clients, type Finding } from './check-endpoint.ts';
import { withGivenEndpoints } from './given-endpoints.ts';
import { failureCode } from './health-codes.ts';
import { repeatRounds } from './rounds.ts';
import type { Round } from './answers.ts';
import { mustNotStop, sayMayStop } from './may-stop.ts';
import { checkMembers } from './shared-urls.ts';
import { verdictOf } from './verdict.ts';
import { clusterMembers, findTargets, type Targets } from '../../command-parts/endpoint-targets.ts';

const flags = {
  ...clusterFlag,
  wait: duration('0s', 'retry every second until all endpoints are healthy, for at most this long'),
  quorum: bool(false, 'check all voting members; succeed if a majority of them is healthy'),
  without: stringArray(
    'with --quorum: succeed only if this member may stop; repeat it for members that stop together',
    {
      completes: 'members',
      empty: 'refused',
    },
  ),
  exitCodes: bool(
    false,
    'show the cause in the exit code: 10 unreachable, 11 certificate, 12 authentication, 13 no leader, 14 alarm, 1 several or other',
  ),
  ...quietFlag,
} as const;

interface Options {
  readonly wholeCluster: boolean;
  readonly waitMs: number;
  readonly needsQuorum: boolean;
  /** The members that are about to be stopped together. */
  readonly without: readonly string[];
  readonly hasExitCodes: boolean;
}

async function run(context: Context, options: Options): Promise<void> {
  const clients: Clients = new Map();
  let listing: Client | undefined;
  try {
    const round = await repeatRounds(context, options.waitMs, async (end) => {
      const limited = limitedAccess(context, end);
      // The client is cached only after it has connected, so `--wait` repeats a failed login with the next check.
      const access = { ...limited, client: async () => (listing ??= await limited.connect({})) };
      return verdictOf(await checkAll(context, access, clients, options), options);
    });
    // `--quorum` passes beside a dead member, and cron has to report that member.
    if (round.findings.some(({ health }) => !health)) context.reporter.endQuiet();
    context.print.endpointHealth(round.findings);
    for (const text of round.missed) context.report(warning`${text}`);
    if (round.state !== 'healthy')
      throw new CliError(await round.exitCode(clients), 'unhealthy cluster', {
        details: [...distinctMessages(round.details), ...(round.leaving ? [mustNotStop(round.leaving)] : [])],
      });
    await noteUnlistedEndpoints(context, round, clients);
    if (round.leaving) await sayMayStop(context, round, round.leaving, clients);
  } catch (error) {
    if (!options.hasExitCodes || !(error instanceof ClientError) || error.kind === 'config') throw error;
    throw new CliError(await failureCode(error), error.message, { details: error.details, cause: error });
  }
}

/**
 * `--cluster` and `--quorum` use the given endpoints only to find the members, and check the members' own URLs. A given
 * endpoint that leads to no healthy member is named, but says nothing against the cluster.
 */
async function noteUnlistedEndpoints(context: Context, round: Round, clients: Clients): Promise<void> {
  const { findings } = round;
  const given = context.settings.client.endpoints.filter((endpoint) => endpoint !== '');
  if (given.length < 2) return; // The only endpoint has returned the member list.
  const voters = round.given === undefined ? [] : votersOf(round.given.directory);
  const checked = [...findings.map(({ endpoint }) => endpoint), ...voters.flatMap(({ clientURLs }) => clientURLs)];
  const unlisted = given.filter((endpoint) => !includesEndpoint(checked, endpoint));
  const answers = unlisted.map(
    async (endpoint): Promise<Pick<Finding, 'endpoint' | 'error' | 'header' | 'failure'>> => {
      // Do not wait a second time for an endpoint that has not answered in this round.
      const failure = round.given?.failures.get(endpoint);
      if (failure !== undefined && hasReason(failure.message, 'deadline-exceeded'))
        return { endpoint, error: failure.message, failure };
      return checkEndpoint(clusterAccess(context), clients, endpoint, 'none');
    },
  );
  const clusterId = findings.find(({ header }) => header !== undefined)?.header?.cluster_id;
  for (const { endpoint, error, header, failure } of await Promise.all(answers)) {
    const isOfOtherCluster = header !== undefined && clusterId !== undefined && header.cluster_id !== clusterId;
    const cause = failure?.tlsCode === undefined ? error : failure.summary();
    const problem = isOfOtherCluster ? 'belongs to another cluster' : cause && `is unhealthy: ${cause}`;
    if (problem)
      context.report(warning`the given endpoint ${shownEndpoint(endpoint)} is not in the member list, and ${problem}`);
  }
}

/** Returns a cluster access in which every request and login times out when `--wait` ends, at the latest. */
function limitedAccess(context: Context, end: Deadline): ClusterAccess {
  const dialLimit = (): ConfigChanges => {
    if (imitates(context, 'connectsAtOnce')) return { connectsAtOnce: true };
    const dialTimeoutMs = end.remainingMs() + 1;
    const endsSooner = dialTimeoutMs < (context.settings.client.dialTimeoutMs || Infinity);
    return endsSooner ? { dialTimeoutMs, dialTimeoutSource: 'wait' } : {};
  };
  return {
    ...clusterAccess(context),
    connect: (changes) => context.connect({ ...changes, ...dialLimit() }),
    freshBounds: () => ({ deadline: context.freshBounds().deadline?.min(end) ?? end }),
  };
}

/** These flags ask for the stricter verdict. A flag for the connection or the output, such as `--context`, changes no verdict. */
const isStrict = ({ waitMs, hasExitCodes }: Options): boolean => waitMs > 0 || hasExitCodes;

/**
 * etcdctl 3.3 and 3.4 do not ask for alarms. When we replace them, an alarm is only a warning, unless the check is
 * strict. The warning avoids the word "healthy", which scripts count.
 */
function asReplacedRelease(context: Context, finding: Finding, options: Options): Finding {
  const ignoresAlarms = hasTrait(context.replaces, 'healthIgnoresAlarms') && !isStrict(options);
  if (!ignoresAlarms || finding.health || finding.hasQuorum !== true) return finding;
  context.report(warning`${finding.endpoint}: ${finding.error.trim()}`);
  return { ...finding, health: true, error: '' };
}

async function checkAll(context: Context, access: ClusterAccess, clients: Clients, options: Options): Promise<Round> {
  const asOneCluster = async (directory: MemberDirectory, check: () => Promise<Round>): Promise<Round> => {
    const inspector = createInspector(context.settings.client);
    return withGivenEndpoints({ access, inspector }, directory, clients, check);
  };
  if (options.needsQuorum) {
    const { checkQuorum } = await import('./quorum.ts');
    const directory = await clusterMembers(access);
    return asOneCluster(directory, () => checkQuorum(access, directory, clients, options.without));
  }
  const targets = await findTargets(context, options.wholeCluster, access);
  const check = (): Promise<Round> => checkTargets(context, access, clients, targets, options);
  return targets.directory === undefined || !isStrict(options) ? check() : asOneCluster(targets.directory, check);
}

async function checkTargets(
  context: Context,
  access: ClusterAccess,
  clients: Clients,
  targets: Targets,
  options: Options,
): Promise<Round> {
  const isPlain = !isStrict(options);
  const check = async (endpoints: readonly string[]): Promise<Finding[]> => {
    const done: Finding[] = []; // in order of completion, as etcdctl prints them
    await Promise.all(
      endpoints.map(async (endpoint) => {
        const finding = await checkEndpoint(access, clients, endpoint, isPlain ? 'none' : 'alarms');
        done.push(asReplacedRelease(context, finding, options));
      }),
    );
    return done;
  };
  const { directory } = targets;
  const { findings, warnings } =
    directory === undefined || isPlain
      ? { findings: await check(targets.endpoints), warnings: [] }
      : await checkMembers(access, directory, check);
  const missed = targets.missed(findings);
  // Go's etcdctl exits with 0 even if some members were not checked. We do the same for compatibility, unless `--wait`
  // or `--exit-codes` is given.
  const isComplete = missed.length === 0 || isPlain;
  // A gRPC proxy hides the members behind it. That causes a warning but no failure, because `--wait` could otherwise
  // never succeed.
  if (targets.isProxy && !isPlain) missed.push('the members were not checked: a gRPC proxy lists only itself');
  return {
    findings,
    missed: [...missed, ...warnings],
    hasEnoughHealthy: isComplete && findings.every(({ error }) => error === ''),
    details: findings.flatMap(({ details }) => details),
  };
}

export const command = defineCommand<typeof flags, Options>({
  usage: '',
  endpointUse: 'all',
  surveysMembers: true,
  purpose: 'health',
  isCheck: () => true,
  mutatesCluster: false,
  flags,
  prints: () => ['endpointHealth'],
  options({ cluster, wait, quorum, without, exitCodes }) {
    if (without.length > 0 && !quorum) throw badArgs('--without needs --quorum');
    return { wholeCluster: cluster, waitMs: wait, needsQuorum: quorum, without, hasExitCodes: exitCodes };
  },
  run,
});
