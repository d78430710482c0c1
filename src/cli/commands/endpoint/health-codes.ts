import { Deadline } from '../../../base/index.ts';
import { type Client, ClientError, hasReason } from '../../../client/index.ts';
import { hasNoLeader, isDenied } from '../../../operations/cluster/index.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Clients, Finding } from './check-endpoint.ts';

/** The exit codes of `endpoint health --exit-codes`. Scripts depend on them. */
const healthCodes = {
  unreachable: 10,
  certificate: 11,
  authentication: 12,
  noLeader: 13,
  alarm: 14,
} as const;

type Trouble = keyof typeof healthCodes;

/** The timeout of the extra request that distinguishes a member without a leader from a hung member. */
const statusTimeoutMs = 1000;

/**
 * Returns the exit code for all endpoints together: the code of their common problem, or 1 if they have different
 * problems.
 * @param needsQuorum whether the check is about the quorum, whose loss nearly always comes with unreachable members
 */
export async function healthCode(
  findings: readonly Finding[],
  clients: Clients,
  needsQuorum: boolean,
): Promise<number> {
  const troubles = await Promise.all(
    findings
      .filter(({ health }) => !health)
      .map(async ({ endpoint, failure, hasAlarm }) =>
        hasAlarm ? 'alarm' : failure && troubleOf(failure, await clients.get(endpoint)?.catch(() => undefined)),
      ),
  );
  if (needsQuorum && troubles.includes('noLeader') && !findings.some(({ hasQuorum }) => hasQuorum))
    return healthCodes.noLeader;
  const [first, ...others] = new Set(troubles);
  return first === undefined || others.length > 0 ? ExitCode.Error : healthCodes[first];
}

/** Returns the exit code for a failure to fetch the member list. */
export async function failureCode(failure: ClientError): Promise<number> {
  const trouble = await troubleOf(failure, undefined);
  return trouble === undefined ? ExitCode.Error : healthCodes[trouble];
}

async function troubleOf(error: ClientError, client: Client | undefined): Promise<Trouble | undefined> {
  const { message, obstacle } = error;
  if (obstacle !== undefined) return obstacle === 'certificate' ? 'certificate' : 'unreachable';
  if (hasReason(message, 'bad-gateway')) return 'unreachable';
  if (isDenied(error)) return 'authentication';
  if (hasNoLeader(error) || hasReason(message, 'timed-out', 'leader-changed')) return 'noLeader';
  if (!hasReason(message, 'deadline-exceeded')) return undefined;
  return (await answersStatus(client)) ? 'noLeader' : 'unreachable';
}

/**
 * Distinguishes a member without a leader, which still answers a status request, from a hung member, which does not.
 */
async function answersStatus(client: Client | undefined): Promise<boolean> {
  try {
    await client?.maintenance.status({ deadline: Deadline.after(statusTimeoutMs) });
    return client !== undefined;
  } catch (error) {
    if (error instanceof ClientError) return false;
    throw error;
  }
}
