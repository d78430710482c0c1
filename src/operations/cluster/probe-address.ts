import { childController } from '../../base/index.ts';
import { type Client, ClientError } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { isTransient } from './failures.ts';
import { type Probe, probeEndpoint } from './probe.ts';
import { sleep } from './sleep.ts';

const MAX_CONNECTIONS = 5;
/** How long a connection may take before the next one is tried beside it. */
const HEAD_START_MS = 400;

export const isProbe = (result: Probe | ClientError | undefined): result is Probe =>
  result !== undefined && !(result instanceof ClientError);
export const isCurrent = ({ doubt }: Probe): boolean => doubt === undefined;
export const revisionOf = ({ header }: Probe): bigint => header?.revision ?? 0n;
export const byRevision = (a: Probe, b: Probe): number => Number(revisionOf(b) - revisionOf(a));

/**
 * Like `probeEndpoint`, for an address that may lead to another member with each connection or request. While no member
 * is proved current, more connections are tried. They overlap, so that a failure takes no longer than with one.
 * @returns the first member that is current, else the one with the highest revision, else the first error
 */
export async function probeAddress(
  access: ClusterAccess,
  endpoint: string,
  options: Parameters<typeof probeEndpoint>[2],
): Promise<Probe | ClientError> {
  const done = childController(options.signal);
  const { signal } = done;
  const opened: Promise<Client>[] = [];
  const answers: Probe[] = [];
  const attempt = async (through: ClusterAccess): Promise<Probe | ClientError> => {
    const result = await probeEndpoint(through, endpoint, { ...options, signal });
    if (isProbe(result) && !signal.aborted) answers.push(result);
    if (isProbe(result) && isCurrent(result)) done.abort();
    return result;
  };
  /** Clients are reused for each access, so a copy of it gets a new connection. */
  const withNewConnection = (number: number): ClusterAccess => ({
    ...access,
    connect: async (changes) => {
      const opening = access.connect(changes);
      opened.push(opening);
      const client = await opening;
      // With the same number of requests in each attempt, round robin could send each read to the same member.
      if (number % 2 === 0) client.maintenance.status({ ...access.freshBounds(), signal }).catch(() => undefined);
      return client;
    },
  });
  const ended = new Promise<undefined>((resolve) => signal.addEventListener('abort', () => resolve(undefined)));
  const headStartMs = Math.min(HEAD_START_MS, access.requestTimeoutMs / MAX_CONNECTIONS);
  const first = attempt(access);
  let picked: Probe | undefined;
  try {
    for (let number = 1, latest = first; ; latest = attempt(withNewConnection(++number))) {
      const result = await Promise.race([latest, sleep(headStartMs, signal)]);
      const isRefused = result instanceof ClientError && !isTransient(result);
      if (signal.aborted || isRefused || number === MAX_CONNECTIONS) break;
    }
    await Promise.race([first, ended]);
    picked = answers.find(isCurrent) ?? answers.toSorted(byRevision)[0];
    return picked ?? (await first);
  } finally {
    done.abort();
    for (const opening of opened) {
      opening.then((client) => client === picked?.client || client.close()).catch(() => undefined);
    }
  }
}
