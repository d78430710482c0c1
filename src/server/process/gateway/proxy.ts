import { connect, type Server, type Socket } from 'node:net';
import { type Clock, formatMs, type LogSink, messageOf } from '../../../base/index.ts';
import { addressOf, type Endpoint, type Endpoints } from './endpoints.ts';

export interface ProxyOptions {
  readonly endpoints: Endpoints;
  /** How long to wait before an unreachable endpoint is tried again. */
  readonly retryMs: number;
  readonly clock: Clock;
  readonly log: LogSink;
}

/** Forwards each connection of the server to an endpoint. Returns a function that stops the retries. */
export function proxy(server: Server, { endpoints, retryMs, clock, log }: ProxyOptions): () => void {
  const interval = formatMs(retryMs);
  const noted = (endpoint: Endpoint, error?: unknown) => ({
    address: addressOf(endpoint),
    ...(error !== undefined && { interval, error: messageOf(error) }),
  });

  const serve = async (client: Socket): Promise<void> => {
    for (let endpoint = endpoints.pick(); endpoint !== undefined; endpoint = endpoints.pick()) {
      try {
        return join(client, await dial(endpoint));
      } catch (error) {
        endpoints.deactivate(endpoint);
        log({ level: 'warn', message: 'deactivated endpoint', fields: noted(endpoint, error) });
      }
    }
    client.destroy();
  };

  const retry = async (endpoint: Endpoint): Promise<void> => {
    try {
      (await dial(endpoint)).destroy();
      endpoints.activate(endpoint);
      log({ level: 'info', message: 'activated', fields: noted(endpoint) });
    } catch (error) {
      const message = 'failed to activate endpoint (stay inactive for another interval)';
      log({ level: 'warn', message, fields: noted(endpoint, error) });
    }
  };

  let cancel: () => void;
  const watch = (): void => {
    cancel = clock.after(retryMs, () => {
      for (const endpoint of endpoints.inactive) void retry(endpoint);
      watch();
    });
  };
  server.on('connection', (client: Socket) => {
    // The client's data stays buffered until an endpoint is connected.
    client.on('error', () => {});
    void serve(client);
  });
  watch();
  return () => cancel();
}

function dial({ host, port }: Endpoint): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true });
    socket.once('connect', () => resolve(socket));
    socket.on('error', reject);
  });
}

/** Connects the two sockets. When one closes, the other is closed, too. */
function join(client: Socket, server: Socket): void {
  if (client.destroyed) return void server.destroy();
  client.once('close', () => server.destroy());
  server.once('close', () => client.destroy());
  client.pipe(server);
  server.pipe(client);
}
