import type { Deadline } from '../../../base/index.ts';
import { type CallBounds, ClientError } from '../../../client/index.ts';
import type { Member } from '../../../wire/index.ts';
import { defineCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { CliError } from '../../errors.ts';
import { ExitCode } from '../../exit-codes.ts';
import { bool, duration } from '../../flags/index.ts';
import { clusterFlag } from '../../globals.ts';
import { checkEndpoint, type Clients, type Finding } from './check-endpoint.ts';
import { repeatRounds, type Round } from './rounds.ts';
import { clusterMembers, targetEndpoints } from './targets.ts';

const flags = {
  ...clusterFlag,
  wait: duration('0s', 'check again every second until all is healthy, but no longer than this'),
  quorum: bool(false, 'check all voting members; a healthy majority of them is enough'),
  exitCodes: bool(
    false,
    'show the cause in the exit code: 10 unreachable, 11 certificate, 12 authentication, 13 no leader, 14 alarm, 1 several or other',
  ),
} as const;

interface Options {
  readonly wholeCluster: boolean;
  readonly waitMs: number;
  readonly needsQuorum: boolean;
  readonly hasExitCodes: boolean;
}

async function run(context: Context, options: Options): Promise<void> {
  const clients: Clients = new Map();
  try {
    const round = await repeatRounds(context.io, options.waitMs, (deadline) =>
      checkAll(context, clients, options, deadline),
    );
    context.print.endpointHealth(round.findings);
    if (round.isHealthy) return;
    const code = options.hasExitCodes
      ? await (await import('./health-codes.ts')).healthCode(round.findings, clients)
      : ExitCode.Error;
    throw new CliError(code, 'unhealthy cluster', { details: [...new Set(round.details)] });
  } catch (error) {
    if (!options.hasExitCodes || !(error instanceof ClientError) || error.kind === 'config') throw error;
    const { failureCode } = await import('./health-codes.ts');
    throw new CliError(await failureCode(error), error.message, { details: error.lines(), cause: error });
  }
}

async function checkAll(context: Context, clients: Clients, options: Options, end: Deadline): Promise<Round> {
  const findings: Finding[] = []; // in order of completion, as etcdctl prints them
  const freshBounds = (): CallBounds => ({ deadline: context.freshBounds().deadline?.min(end) ?? end });
  const check = async (endpoint: string): Promise<boolean> => {
    const finding = await checkEndpoint(context, clients, endpoint, freshBounds());
    findings.push(finding);
    return finding.health;
  };
  if (options.needsQuorum) {
    const { members } = await clusterMembers(context, freshBounds);
    return { findings, ...(await checkQuorum(members, check, findings)) };
  }
  await Promise.all((await targetEndpoints(context, options.wholeCluster, freshBounds)).map(check));
  return {
    findings,
    isHealthy: findings.every(({ error }) => error === ''),
    details: findings.flatMap(({ details }) => details),
  };
}

/** Checks all client URLs of the voting members. One healthy URL is enough for a member. */
async function checkQuorum(
  members: readonly Member[],
  check: (endpoint: string) => Promise<boolean>,
  findings: readonly Finding[],
): Promise<Omit<Round, 'findings'>> {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const results = await Promise.all(
    voters.map(async ({ clientURLs }) => (await Promise.all(clientURLs.map(check))).includes(true)),
  );
  const healthy = results.filter(Boolean).length;
  const needed = Math.floor(voters.length / 2) + 1;
  const count = `${healthy} of ${voters.length} voting members healthy, ${needed} needed`;
  return { isHealthy: healthy >= needed, details: [count, ...findings.flatMap(({ details }) => details)] };
}

export const command = defineCommand<typeof flags, Options>({
  usage: '[options]',
  mutatesCluster: false,
  flags,
  prints: () => ['endpointHealth'],
  options: ({ cluster, wait, quorum, exitCodes }) => ({
    wholeCluster: cluster,
    waitMs: wait,
    needsQuorum: quorum,
    hasExitCodes: exitCodes,
  }),
  run,
});
