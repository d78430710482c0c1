import { childController, Deadline, sleep, whenAborted } from '../../base/index.ts';
import { type Client, ClientError } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { withOwnClients } from './connections.ts';
import { isTransient } from './failures.ts';
import { ELECTION_MS, type Probe, type ProbeOptions, probeEndpoint } from './probe.ts';

const MAX_CONNECTIONS = 5;
/** How long to wait for a connection before another connection is tried in parallel. */
const HEAD_START_MS = 400;

export const isProbe = (result: Probe | ClientError | undefined): result is Probe =>
  result !== undefined && !(result instanceof ClientError);
export const isCurrent = ({ doubt }: Probe): boolean => doubt === undefined;
export const revisionOf = ({ header }: Probe): bigint => header?.revision ?? 0n;
export const byRevision = (a: Probe, b: Probe): number => Number(revisionOf(b) - revisionOf(a));

/**
 * Like `probeEndpoint`, for an address that may lead to a different member with each connection or request. Opens more
 * connections until a member is proved to be up to date. The attempts overlap, and all end when the first attempt times
 * out.
 * @returns the first up-to-date member, or else the member with the highest revision, or else the first error
 */
export async function probeAddress(
  access: ClusterAccess,
  endpoint: string,
  options: ProbeOptions,
): Promise<Probe | ClientError> {
  const done = childController(options.signal);
  const { signal } = done;
  const opened: Promise<Client>[] = [];
  const answers: Probe[] = [];
  const electedBy = Deadline.after(ELECTION_MS);
  const deadline = Deadline.after(access.requestTimeoutMs);
  const attempt = async (through: ClusterAccess, own: ProbeOptions): Promise<Probe | ClientError> => {
    const result = await probeEndpoint(through, endpoint, { ...own, signal });
    if (isProbe(result) && !signal.aborted) answers.push(result);
    if (isProbe(result) && isCurrent(result)) done.abort();
    return result;
  };
  const withNewConnection = (number: number): ClusterAccess =>
    withOwnClients(access, async (changes) => {
      const opening = access.connect(changes);
      opened.push(opening);
      const client = await opening;
      // Send an extra request on every second connection. Otherwise a round-robin balancer could route the linearizable
      // read of every attempt to the same member.
      if (number % 2 === 0) client.maintenance.status({ ...access.freshBounds(), signal }).catch(() => undefined);
      return client;
    });
  const headStartMs = Math.min(HEAD_START_MS, access.requestTimeoutMs / MAX_CONNECTIONS);

  const first = attempt(access, options);
  const attempts = [first];
  let picked: Probe | undefined;
  try {
    while (attempts.length < MAX_CONNECTIONS) {
      const result = await Promise.race([attempts.at(-1), sleep(headStartMs, signal)]);
      if (signal.aborted || (result instanceof ClientError && !isTransient(result))) break;
      attempts.push(attempt(withNewConnection(attempts.length + 1), { ...options, electedBy }));
    }
    const overdue = Promise.all([first, sleep(deadline.remainingMs(), signal)]);
    await Promise.race([Promise.all(attempts), whenAborted(signal), overdue]);
    picked = answers.find(isCurrent) ?? answers.toSorted(byRevision)[0];
    return picked ?? (await first);
  } finally {
    done.abort();
    for (const opening of opened) {
      opening.then((client) => client === picked?.client || client.close()).catch(() => undefined);
    }
  }
}
