import type { Client, ClientConfig } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { isFromLearner, lacksQuorum, requestFailure } from './failures.ts';

const opened = new WeakMap<ClusterAccess, Map<string, Client>>();

/** Returns an access that reuses none of the clients of `access`, and opens its clients with `connect`. */
export function withOwnClients(access: ClusterAccess, connect: ClusterAccess['connect']): ClusterAccess {
  const own = { ...access, connect };
  opened.set(own, new Map());
  return own;
}

/** Clients are reused, because each login costs a password hash and a log entry. */
async function connectOnce(access: ClusterAccess, changes: Partial<ClientConfig>, connection = 0): Promise<Client> {
  const clients = opened.getOrInsert(access, new Map());
  const key = JSON.stringify([changes, connection]);
  const client = clients.get(key) ?? (await access.connect(changes));
  clients.set(key, client);
  return client;
}

/**
 * Returns a client for one endpoint. A learner refuses logins, but accepts the token that a voter has issued.
 * @param connection each distinct number gets its own connection, which a balancer may route to a different member
 */
export async function connectTo(access: ClusterAccess, endpoint: string, connection = 0): Promise<Client> {
  try {
    return await connectOnce(access, { endpoints: [endpoint] }, connection);
  } catch (error) {
    if (!isFromLearner(requestFailure(error))) throw error;
    const voter = await connectToAny(access);
    // A request renews the token if it has expired.
    await voter.maintenance.status(access.freshBounds()).catch(requestFailure);
    return connectOnce(access, { endpoints: [endpoint], jwt: voter.authToken() }, connection);
  }
}

/** Returns the client for all endpoints. If the login times out at one member, returns a client for another member. */
export async function connectToAny(access: ClusterAccess): Promise<Client> {
  try {
    return await access.client();
  } catch (failure) {
    const error = requestFailure(failure);
    if (access.endpoints.length < 2 || error.obstacle !== undefined || !lacksQuorum(error)) throw error;
    const logins = access.endpoints.map((endpoint) => connectOnce(access, { endpoints: [endpoint] }));
    return Promise.any(logins).catch(() => Promise.reject(error));
  }
}
