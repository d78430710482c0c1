import type { Server } from 'node:http';
import { childController, type Clock, type LogSink, messageOf, sleep, systemClock } from '../../base/index.ts';
import { type Address, Channel, GrpcError, StatusCode, type Transport } from '../../protocol/grpc/index.ts';
import { GrpcServer, openPipe, type Outcome } from '../../protocol/grpc/server/index.ts';
import { EtcdError, etcdErrors } from '../../protocol/wire/etcd-error.ts';
import { DEFAULT_MAX_REQUEST_BYTES, type MemberApi } from '../member/index.ts';
import { Metrics } from '../metrics/index.ts';
import { Gateway } from './gateway/index.ts';
import { Guard } from './guard.ts';
import { OPEN_ACCESS } from './http/access.ts';
import { answerPlain, http1Server } from './http/adapters.ts';
import { HttpConnections } from './http/connections.ts';
import { makeRouter, metricsOnly } from './http/router.ts';
import { LeaderLoss } from './leader-loss.ts';
import { ProtocolListener, type Take } from './listen/protocol-listener.ts';
import { CallCounts } from './metrics/call-counts.ts';
import { CallTimes } from './metrics/call-times.ts';
import { Registrar } from './registrar.ts';
import { RequestStats } from './request-stats.ts';
import { serveAuth } from './services/auth.ts';
import { serveCluster } from './services/cluster.ts';
import { serveElection } from './services/election.ts';
import { serveHealth } from './services/health.ts';
import { serveKv } from './services/kv.ts';
import { serveLease } from './services/lease.ts';
import { serveLock } from './services/lock.ts';
import { serveMaintenance } from './services/maintenance.ts';
import { serveWatch } from './services/watch.ts';
import type { Served, ServeOptions } from './types.ts';

/** A gRPC message may exceed the maximum request size by this many bytes. */
const REQUEST_OVERHEAD_BYTES = 512 * 1024;
const DEFAULT_MIN_PING_INTERVAL_MS = 5_000;
const DEFAULT_ELECTION_TIMEOUT_MS = 1_000;
const DEFAULT_SLOW_REQUEST_MS = 300;
/** Detects clients that disappeared without closing the connection. */
const KEEP_ALIVE = { idleMs: 2 * 60 * 60 * 1000, timeoutMs: 20_000 };

const silent: LogSink = () => {};

/** Options for a server that binds its ports before the member exists. */
export interface Early {
  /** A listener that is already open. It replaces `listeners` and is closed with the server. */
  readonly gate?: ProtocolListener;
  /** Clients wait until this promise resolves. Separate metrics listeners answer without waiting. */
  readonly whenReady?: Promise<void>;
}

/**
 * Serves a member until `close` is called.
 * @throws Error if a listener cannot be opened or the TLS material is invalid. The error names the cause, and no
 * listener stays open.
 */
export async function serveMember(member: MemberApi, options: ServeOptions & Early = {}): Promise<Served> {
  const { clock = systemClock, logger = silent, listeners = [] } = options;
  const metrics = member.counted ?? new Metrics();
  const calls = new CallCounts(metrics, options.callTimes === true ? new CallTimes(clock) : undefined);
  const route = makeRouter(member, metrics, [() => calls.families(), options.metrics ?? (() => [])]);
  const maxRequestBytes = options.maxRequestBytes ?? DEFAULT_MAX_REQUEST_BYTES;
  const connect = (): Transport => {
    const { near, far } = openPipe();
    server.accept(far, { address: 'in-process', isLocal: true });
    return near;
  };
  const gateway =
    options.gateway === false ? undefined : new Gateway(new Channel({ kind: 'unix', path: 'in-process' }, { connect }));
  const areNamesUsers = (): boolean => options.commonNames === true && member.isAuthEnabled?.() === true;
  const site = { route, gateway, access: { ...(options.access ?? OPEN_ACCESS), areNamesUsers } };
  const server: GrpcServer = new GrpcServer({
    // Connections and deadlines use real time, whatever clock the member has.
    clock: systemClock,
    maxReceiveBytes: maxRequestBytes + REQUEST_OVERHEAD_BYTES,
    ...(options.maxConcurrentStreams === undefined ? {} : { maxConcurrentStreams: options.maxConcurrentStreams }),
    minPingIntervalMs: options.minPingIntervalMs ?? DEFAULT_MIN_PING_INTERVAL_MS,
    keepAlive: options.keepAlive ?? KEEP_ALIVE,
    outcomeOf: outcomeOf(logger),
    fallback: (request) => answerPlain(site, request),
    observer: calls,
    onStreamsReset: (streams) =>
      logger({ level: 'warn', message: 'reset streams of clients that hold too much memory', fields: { streams } }),
  });
  const leaderLoss = new LeaderLoss(member, clock, options.electionTimeoutMs ?? DEFAULT_ELECTION_TIMEOUT_MS);
  const stats = new RequestStats({ clock, log: logger, slowMs: options.slowRequestMs ?? DEFAULT_SLOW_REQUEST_MS });
  const watch = { guard: new Guard(member, leaderLoss), calls, stats };
  const routes = new Registrar(server, watch, options);
  registerServices(routes, member, { maxRequestBytes, clock, metrics });
  const http1 = http1Server(site);
  const metricsServer = http1Server({ route: metricsOnly(route), access: OPEN_ACCESS });
  const gate = options.gate ?? new ProtocolListener(logger);
  const connections = new HttpConnections(http1);

  const shutDown = async (graceMs: number): Promise<void> => {
    if (graceMs > 0) {
      // Stop accepting clients, and let the calls in progress finish. As in etcd, the metrics listeners stay open
      // meanwhile and still answer health probes.
      void gate.shutClients();
      await Promise.all([atMost(graceMs, connections.drain()), server.drain(graceMs, etcdErrors.stopped())]);
    }
    const closed = gate.close();
    await server.stop();
    gateway?.close();
    leaderLoss.stop();
    await closed;
  };
  const addresses: Address[] = [];
  try {
    for (const listener of listeners) addresses.push(await gate.open(listener, options.tls));
  } catch (error) {
    await shutDown(0);
    throw error;
  }
  gate.answerForMetrics((protocol, socket) => {
    if (protocol === 'h2') socket.destroy();
    else metricsServer.emit('connection', socket);
  });
  const answer = (): void => gate.answer(byProtocol(server, http1));
  if (options.whenReady === undefined) answer();
  else void options.whenReady.then(answer, () => undefined);
  let closed: Promise<void> | undefined;
  return {
    addresses,
    connect,
    disconnect: () => server.disconnect(),
    close: (graceMs = 0) => (closed ??= shutDown(graceMs)),
  };
}

/** Passes a connection to the gRPC or the HTTP/1.1 server, by its protocol and listener. */
function byProtocol(server: GrpcServer, http1: Server): Take {
  return (protocol, socket, peer, serves) => {
    // etcd does not limit the rate of pings on a TLS listener that also serves HTTP, because Go's net/http handles that
    // listener.
    const mayPing = peer.isSecure === true && serves !== 'grpc';
    if (protocol === 'h2' && serves !== 'http')
      server.accept(socket, { ...peer, mayPing, isGrpcOnly: serves === 'grpc' });
    else if (protocol === 'h2' || serves === 'grpc') socket.destroy();
    else http1.emit('connection', socket);
  };
}

/** Resolves when `done` resolves or the timeout expires. */
async function atMost(timeoutMs: number, done: Promise<void>): Promise<void> {
  using over = childController();
  await Promise.race([done, sleep(timeoutMs, over.signal, systemClock)]);
}

function registerServices(
  routes: Registrar,
  member: MemberApi,
  { maxRequestBytes, clock, metrics }: { maxRequestBytes: number; clock: Clock; metrics: Metrics },
): void {
  serveKv(routes, member, maxRequestBytes);
  serveWatch(routes, member, { clock, metrics });
  serveLease(routes, member);
  serveCluster(routes, member);
  serveMaintenance(routes, member);
  serveAuth(routes, member);
  serveLock(routes, member);
  serveElection(routes, member);
  serveHealth(routes);
}

/** Maps an error to a gRPC status. Errors other than EtcdError and GrpcError are bugs, so they are logged. */
function outcomeOf(log: LogSink): (error: unknown, path: string) => Outcome {
  return (error, path) => {
    if (error instanceof EtcdError) return { code: error.code, details: error.message };
    if (error instanceof GrpcError) return { code: error.code, details: error.details, trailers: error.metadata };
    const details = messageOf(error);
    log({ level: 'error', message: 'a request failed unexpectedly', fields: { path, error: details } });
    return { code: StatusCode.Unknown, details };
  };
}
