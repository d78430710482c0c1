import type { Client } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';

const opened = new WeakMap<ClusterAccess, Map<string, Client>>();

/** Returns a client for one endpoint. It is reused, because each login costs a password hash and a log entry. */
export async function connectTo(access: ClusterAccess, endpoint: string): Promise<Client> {
  const clients = opened.get(access) ?? new Map<string, Client>();
  opened.set(access, clients);
  const client = clients.get(endpoint) ?? (await access.connect({ endpoints: [endpoint] }));
  clients.set(endpoint, client);
  return client;
}
