import type { CallBounds, Client, ClientConfig } from '../client/index.ts';

/** How an operation connects to one cluster. The caller closes the clients when the operation has ended. */
export interface ClusterAccess {
  /** The endpoints as configured. */
  readonly endpoints: readonly string[];
  /** The endpoint to pick if its member is as good as any other member. */
  readonly preferredEndpoint?: string | undefined;
  /** The timeout of one request. */
  readonly requestTimeoutMs: number;
  /** Returns the client for all configured endpoints. */
  client(): Promise<Client>;
  /** Creates a client with the same credentials but some changed settings, such as the endpoint of one member. */
  connect(changes: Partial<ClientConfig>): Promise<Client>;
  /** Returns the limits for one request, with a deadline that is `requestTimeoutMs` from now. */
  freshBounds(): CallBounds;
}
