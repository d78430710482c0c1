/** `endpoint health --quorum`. */
import {
  majorityOf,
  type MemberDirectory,
  memberName,
  unlistedEndpoints,
  votersOf,
  withResends,
} from '../../../operations/cluster/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { checkEndpoint, type Clients, type Finding } from './check-endpoint.ts';
import { isFrom, missedMembers } from '../../command-parts/endpoint-coverage.ts';
import type { Round } from './answers.ts';

/**
 * Checks whether a majority of the voting members is healthy. Members that are merely unreachable from this machine do
 * not fail the check if one member is healthy, because that member's linearizable read proves that there is a quorum.
 */
export async function checkQuorum(
  access: ClusterAccess,
  { members, ...cluster }: MemberDirectory,
  clients: Clients,
): Promise<Round> {
  const voters = votersOf({ members });
  const directory = { ...cluster, members: voters };
  const needed = majorityOf(voters.length);
  const findings: Finding[] = []; // in order of completion, as etcdctl prints them
  const urls = new Set(voters.flatMap(({ clientURLs }) => clientURLs));
  const check = (endpoint: string): Promise<Finding> =>
    voters.filter(({ clientURLs }) => clientURLs.includes(endpoint)).length === 1
      ? checkEndpoint(access, clients, endpoint, access.freshBounds())
      : checkAnyMember(access, clients, endpoint);
  // Start checking the configured endpoints now, as a fallback. If they were checked after the members' URLs,
  // unreachable URLs could use up all of `--wait`.
  const configured = Promise.all(unlistedEndpoints(access, { ...cluster, members }).map(check));
  configured.catch(() => undefined);
  await Promise.all([...urls].map(async (url) => findings.push(await check(url))));
  const isHealthy = (voter: Member, among: readonly Finding[]): boolean =>
    among.some((each) => each.health && isFrom(each, voter, directory));
  const round = (among: readonly Finding[]): Round => {
    const healthy = voters.filter((voter) => isHealthy(voter, among)).length;
    const count = `${healthy} of ${voters.length} voting members healthy, ${needed} needed`;
    const details = [count, ...among.flatMap((each) => each.details)];
    return { findings: among, missed: missedMembers(directory, among), hasEnoughHealthy: healthy >= needed, details };
  };
  if (round(findings).hasEnoughHealthy) return round(findings);
  const all = [...findings, ...(await configured)];
  const reached = all.filter(({ failure }) => failure?.obstacle === undefined);
  const isSick = ({ clientURLs }: Member): boolean =>
    clientURLs.length === 0 || reached.some(({ endpoint, health }) => !health && clientURLs.includes(endpoint));
  const unchecked = voters.filter((voter) => !isHealthy(voter, all) && !isSick(voter));
  const healthy = voters.filter((voter) => isHealthy(voter, all)).length;
  const isProved = healthy > 0 || all.some((each) => each.health && voters.every(({ ID }) => ID === 0n));
  if (isProved && healthy + unchecked.length >= needed) {
    const missed = unchecked.map(
      (voter) => `member ${memberName(voter)} was not checked: it cannot be reached from here`,
    );
    return { findings: reached, missed, hasEnoughHealthy: true, details: [] };
  }
  // A member has listed an alarm, which it can only do with a quorum. So report the alarm as the problem, and leave out
  // the members that are unreachable from here.
  if (reached.some(({ hasAlarm }) => hasAlarm) && reached.length < needed)
    return {
      findings: reached,
      missed: [],
      hasEnoughHealthy: false,
      details: ['the cluster has a quorum, but an alarm is active'],
    };
  return round(reached.some(({ endpoint }) => urls.has(endpoint)) ? findings : all);
}

/**
 * Checks an address, such as a load balancer, that may lead to a different member with each connection or request. One
 * request may reach a partitioned or frozen member although the cluster has a quorum. Requests are therefore retried,
 * also on new connections.
 */
async function checkAnyMember(access: ClusterAccess, clients: Clients, endpoint: string): Promise<Finding> {
  let first: Promise<Finding> | undefined;
  return withResends(access.freshBounds(), async (bounds) => {
    if (first === undefined) return (first = checkEndpoint(access, clients, endpoint, bounds, withResends));
    const own: Clients = new Map();
    try {
      const finding = await checkEndpoint(access, own, endpoint, bounds, withResends);
      if (finding.failure !== undefined) throw finding.failure;
      return finding;
    } finally {
      (await own.get(endpoint))?.close();
    }
  });
}
