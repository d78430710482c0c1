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
import { checkEndpoint, type Clients, type Finding, hasExpired } from './check-endpoint.ts';
import { isFrom, missedMembers } from '../../command-parts/endpoint-coverage.ts';
import { listedMember } from '../../command-parts/find-member.ts';
import { commandError } from '../../errors/errors.ts';
import { distinctEndpoints } from '../../connection/index.ts';
import type { Round } from './answers.ts';
import { mustNotStop, namesOf } from './may-stop.ts';

/**
 * Checks whether a majority of the voting members is healthy. Members that are merely unreachable from this machine do
 * not fail the check if one member is healthy, because that member's linearizable read proves that there is a quorum.
 * A member with an expired certificate is not merely unreachable from here, because every client refuses it.
 * @param without the members that must not be needed. Each of the other voters then counts only with proof.
 */
export async function checkQuorum(
  access: ClusterAccess,
  { members, ...cluster }: MemberDirectory,
  clients: Clients,
  without: readonly string[] = [],
): Promise<Round> {
  const voters = votersOf({ members });
  const directory = { ...cluster, members: voters };
  const needed = majorityOf(voters.length);
  const leaving = without.length === 0 ? undefined : [...new Set(without.map((text) => listedMember(members, text)))];
  const counted = voters.filter((voter) => !leaving?.includes(voter));
  if (leaving !== undefined && counted.length < needed) {
    const votes = needed === voters.length ? 'every voting member' : `${needed} voting members`;
    throw commandError(
      `the cluster has no quorum without ${namesOf(leaving)}, because a cluster of ${voters.length} needs ${votes}`,
      [mustNotStop(leaving)],
    );
  }
  const findings: Finding[] = []; // in order of completion, as etcdctl prints them
  const urls = new Set(voters.flatMap(({ clientURLs }) => clientURLs));
  const check = (endpoint: string): Promise<Finding> =>
    voters.filter(({ clientURLs }) => clientURLs.includes(endpoint)).length === 1
      ? checkEndpoint(access, clients, endpoint, 'alarms')
      : checkAnyMember(access, clients, endpoint);
  // Start checking the configured endpoints now, as a fallback. If they were checked after the members' URLs,
  // unreachable URLs could use up all of `--wait`.
  const configured = Promise.all(unlistedEndpoints(access, { ...cluster, members }).map(check));
  configured.catch(() => undefined);
  await Promise.all([...urls].map(async (url) => findings.push(await check(url))));
  const isHealthy = (voter: Member, among: readonly Finding[]): boolean =>
    among.some((each) => each.health && isFrom(each, voter, directory));
  const round = (among: readonly Finding[]): Round => {
    const healthy = counted.filter((voter) => isHealthy(voter, among)).length;
    const count = `${healthy} of ${counted.length} voting members ${leaving ? `other than ${namesOf(leaving)} ` : ''}healthy, ${needed} needed`;
    // A list that no quorum has confirmed may lack a voter.
    const hasEnoughHealthy = healthy >= needed && (leaving === undefined || cluster.isConfirmed);
    const details = [count, ...among.flatMap((each) => each.details)];
    return { findings: among, missed: missedMembers(directory, among), hasEnoughHealthy, details, leaving };
  };
  if (round(findings).hasEnoughHealthy) return round(findings);
  const all = [...findings, ...(await configured)];
  if (leaving !== undefined) return round(all);
  const reached = all.filter((each) => each.failure?.obstacle === undefined || hasExpired(each));
  const isSick = ({ clientURLs }: Member): boolean =>
    clientURLs.length === 0 || reached.some(({ endpoint, health }) => !health && clientURLs.includes(endpoint));
  const unchecked = voters.filter((voter) => !isHealthy(voter, all) && !isSick(voter));
  const healthy = voters.filter((voter) => isHealthy(voter, all)).length;
  const isProved = healthy > 0 || all.some((each) => each.health && voters.every(({ ID }) => ID === 0n));
  if (isProved && healthy + unchecked.length - unnamedExpired(voters, all) >= needed) {
    const missed = unchecked.map((voter) => `member ${memberName(voter)} was not checked: ${whyUnchecked(voter, all)}`);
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
  if (healthy > 0 && reached.some(hasExpired)) return round(reached);
  return round(reached.some(({ endpoint }) => urls.has(endpoint)) ? findings : all);
}

/**
 * Counts the voters that may be behind given endpoints with an expired certificate. Such an endpoint cannot say which
 * member it is, and it may be a second name of a voter whose own URL has shown an expired certificate.
 */
function unnamedExpired(voters: readonly Member[], findings: readonly Finding[]): number {
  const expired = findings.filter(hasExpired).map(({ endpoint }) => endpoint);
  const urls = voters.flatMap(({ clientURLs }) => clientURLs);
  const named = voters.filter(({ clientURLs }) => clientURLs.some((url) => expired.includes(url)));
  return Math.max(distinctEndpoints(expired.filter((endpoint) => !urls.includes(endpoint))).length - named.length, 0);
}

function whyUnchecked({ clientURLs }: Member, findings: readonly Finding[]): string {
  const refusal = findings.find(({ endpoint, failure }) => clientURLs.includes(endpoint) && failure?.tlsCode);
  return refusal?.failure?.explanations[0]?.cause ?? 'it cannot be reached from here';
}

/**
 * Checks an address, such as a load balancer, that may lead to a different member with each connection or request. One
 * request may reach a partitioned or frozen member although the cluster has a quorum. Requests are therefore retried,
 * also on new connections.
 */
async function checkAnyMember(access: ClusterAccess, clients: Clients, endpoint: string): Promise<Finding> {
  let first: Promise<Finding> | undefined;
  // Each attempt has its own deadline, and all attempts end with the first attempt.
  return withResends({}, async (shared) => {
    const attempt = { ...access, freshBounds: () => ({ ...access.freshBounds(), ...shared }) };
    if (first === undefined) return (first = checkEndpoint(attempt, clients, endpoint, 'all'));
    const own: Clients = new Map();
    try {
      const finding = await checkEndpoint(attempt, own, endpoint, 'all');
      if (finding.failure !== undefined) throw finding.failure;
      return finding;
    } finally {
      (await own.get(endpoint))?.close();
    }
  });
}
