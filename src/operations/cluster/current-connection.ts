/** What can be proved on one connection, whose requests a proxy may send to any member. */
import { childController } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import type { SourceMember } from './current-member.ts';
import { requestFailure } from './failures.ts';
import { readLinearizable } from './probe.ts';
import { sleep } from './sleep.ts';

const ROUTE_SAMPLES = 8;
/** When a read without an answer is sent again. */
const RESEND_MS = [400, 800, 1600];

/**
 * Makes a linearizable read, and sends it again while it has no answer, all within the timeout of one request.
 * @throws ClientError without a quorum
 */
export async function proveCurrent(
  client: Client,
  { access, signal }: { readonly access: ClusterAccess; readonly signal?: AbortSignal | undefined },
  key: Uint8Array,
): Promise<SourceMember> {
  const done = childController(signal);
  const bounds = { ...access.freshBounds(), signal: done.signal };
  const first = readLinearizable(client, bounds, key);
  const resend = async (afterMs: number): typeof first => {
    await sleep(afterMs, done.signal);
    return done.signal.aborted ? first : readLinearizable(client, bounds, key).catch(() => first);
  };
  try {
    const header = await Promise.race([first, ...RESEND_MS.map(resend)]);
    const endpoint = client.endpoints.join();
    return {
      endpoint,
      client,
      header,
      status: undefined,
      isCurrent: true,
      isAlone: false,
      hasRejectedOthers: false,
      warnings: [],
    };
  } finally {
    done.abort();
  }
}

/** Whether requests on the connection of a current member are seen to go to others too, or to get no answer. */
export async function reachesSeveralMembers(
  { client, isCurrent: isProved, header, status }: SourceMember,
  bounds: CallBounds,
): Promise<boolean> {
  if (!isProved || status === undefined) return false;
  const ask = () => client.maintenance.status(bounds).catch(requestFailure);
  const answers = [status, ...(await Promise.all(Array.from({ length: ROUTE_SAMPLES }, ask)))];
  return answers.some((answer) => answer instanceof ClientError || answer.header?.member_id !== header?.member_id);
}
