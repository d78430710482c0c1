import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import { isTooLarge, type ReadRange } from '../../client/pages.ts';
import { StatusCode } from '../../grpc/index.ts';
import type { PackedKeyValues } from '../../wire/packed-range.ts';
import { connectTo } from '../cluster/connections.ts';
import { pickCurrentMember } from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { OperationError } from '../errors.ts';

export interface ReadDependencies {
  readonly access: ClusterAccess;
  /** A page that is larger is requested again with fewer keys. Default: the limit of `access`. */
  readonly pageLimits?: { readonly maxReceiveBytes?: number };
  readonly signal?: AbortSignal;
  readonly onWarning: (text: string) => void;
  readonly onProgress?: (done: number, total: number) => void;
}

/** Reads from one member, and from another one if that fails. */
export interface KeyReader {
  readonly range: ReadRange<PackedKeyValues>;
  /** Sends a request that may be repeated. */
  readonly call: <T>(request: (client: Client, bounds: CallBounds) => Promise<T>) => Promise<T>;
}

/** Whether a request failed for lack of a connection, a leader or time. */
export const isTransient = (error: unknown): boolean =>
  error instanceof ClientError && (error.code === StatusCode.Unavailable || error.code === StatusCode.DeadlineExceeded);

/**
 * Connects to a member that is current, a follower if possible.
 * @param key a key that the user may read
 * @param allowStale whether another member is used, with a warning, if none is current
 * @throws OperationError `not-current`
 */
export async function openKeyReader(
  { access, pageLimits, signal, onWarning }: ReadDependencies,
  key: Uint8Array,
  allowStale = false,
): Promise<KeyReader> {
  const connect = async (): Promise<Client> => {
    const { endpoint, isCurrent, warnings } = await pickCurrentMember(access, { key, signal });
    if (!isCurrent && !allowStale) {
      throw new OperationError('not-current', 'no member is known to have the latest data', {
        details: [...warnings, 'hint: etcdctl doctor shows the cause; --consistency=s reads what a member has'],
      });
    }
    for (const warning of warnings) onWarning(warning);
    return access.connect({ ...pageLimits, endpoints: [endpoint] });
  };
  const bounds = (): CallBounds => ({ ...access.freshBounds(), ...(signal && { signal }) });
  let current = connect();
  await current;
  const call: KeyReader['call'] = async (request) => {
    const used = current;
    try {
      return await request(await used, bounds());
    } catch (error) {
      if (!isTransient(error)) throw error;
      if (current === used) current = connect();
      return request(await current, bounds());
    }
  };
  const range: KeyReader['range'] = async (page) => {
    // The member has just been checked, so that a page needs no further round to the leader.
    const request = { ...page, serializable: true };
    try {
      return await call(({ kv }, limits) => kv.packedRange(request, limits));
    } catch (error) {
      // One key cannot be divided, so only the user's own limit applies.
      if (page.limit !== 1n || !isTooLarge(error)) throw error;
      const { kv } = await access.connect({ endpoints: (await current).endpoints });
      return kv.packedRange(request, bounds());
    }
  };
  return { range, call };
}

/**
 * Returns a client for linearizable reads and writes. Of several endpoints it uses one that is current, because another
 * may have lost data or belong to another cluster. Never uses an endpoint that is not configured.
 */
export async function connectToCurrent(
  access: ClusterAccess,
  key: Uint8Array,
  onWarning: (text: string) => void,
): Promise<Client> {
  if (access.endpoints.length === 1) return access.client();
  const { endpoint, isCurrent, hasRejectedOthers, warnings } = await pickCurrentMember(access, {
    key,
    discover: false,
  });
  if (!isCurrent && !hasRejectedOthers) return access.client();
  for (const warning of warnings) onWarning(warning);
  return connectTo(access, endpoint);
}
