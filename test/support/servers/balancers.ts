/**
 * Load balancers that put several plaintext members behind one address: in-process ones, HAProxy and `etcd grpc-proxy`.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import * as http2 from 'node:http2';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { lastingPorts, portOf } from './ports.ts';
import { tiedToTests } from '../system.ts';

export interface Balancer {
  readonly url: string;
  close(): void;
}

/** @param urls the client URLs of the members */
export type StartBalancer = (urls: readonly string[]) => Promise<Balancer>;

const ignore = () => undefined;

function dial(url: string): Socket {
  const { hostname, port } = new URL(url);
  return connect(Number(port), hostname).setNoDelay();
}

async function listen(server: Server): Promise<Balancer> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    sockets.add(socket.setNoDelay());
    socket.on('error', ignore).on('close', () => sockets.delete(socket));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${portOf(server)}`,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function forward(inbound: Socket, url: string): void {
  const outbound = dial(url);
  outbound.on('error', () => inbound.destroy());
  inbound.on('close', () => outbound.destroy());
  inbound.pipe(outbound).pipe(inbound);
}

/** Sends each connection to the next member, like a Kubernetes Service. With a single URL, it acts as a tunnel. */
export const byConnection: StartBalancer = (urls) => {
  let connections = 0;
  return listen(createServer((socket) => forward(socket, urls[connections++ % urls.length]!)));
};

/** Closes every connection that is not HTTP/2, as the client port of an etcd with `--listen-client-http-urls` does. */
export const grpcOnly = (target: () => string | undefined): Promise<Balancer> =>
  listen(
    createServer((socket) => {
      socket.once('data', (first) => {
        const url = target();
        if (url === undefined || !first.toString('latin1').startsWith('PRI')) socket.destroy();
        else {
          socket.pause().unshift(first);
          forward(socket, url);
        }
      });
    }),
  );

interface ProxyFaults {
  /** The paths of requests that get no answer. */
  readonly drops?: Pick<RegExp, 'test'>;
  /** Every error gets the status Unknown, as in `etcd grpc-proxy`. */
  readonly isRecoding?: boolean;
}

/** Each request goes to the next member that accepts a connection, as with nginx's `grpc_pass`. */
export function byRequest(urls: readonly string[], { drops, isRecoding }: ProxyFaults = {}): Promise<Balancer> {
  let requests = 0;
  const connectNext = async (): Promise<http2.ClientHttp2Session | undefined> => {
    for (let tries = urls.length; tries > 0; tries--) {
      const url = urls[requests++ % urls.length]!;
      const session = http2.connect(url, { createConnection: () => dial(url) }).on('error', ignore);
      if (await once(session, 'connect').then(Boolean, ignore)) return session;
    }
    return undefined;
  };
  const pass = async (inbound: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders): Promise<void> => {
    inbound.on('error', ignore);
    if (drops?.test(headers[':path']!)) return;
    const session = await connectNext();
    if (inbound.destroyed) return session?.destroy();
    if (session === undefined) return inbound.respond({ ':status': 502 }, { endStream: true });
    inbound.on('close', () => session.destroy());
    forwardStream(inbound, session.request(headers), isRecoding ? withUnknownStatus : (same) => same);
  };
  return listen(
    http2.createServer().on('stream', (inbound: http2.ServerHttp2Stream, headers) => void pass(inbound, headers)),
  );
}

export const recodingProxy: StartBalancer = (urls) => byRequest(urls, { isRecoding: true });

type Recode = (headers: http2.IncomingHttpHeaders) => http2.IncomingHttpHeaders;

const withUnknownStatus: Recode = (headers) =>
  headers['grpc-status'] === '0' ? headers : { ...headers, 'grpc-status': '2' };

function forwardStream(inbound: http2.ServerHttp2Stream, outbound: http2.ClientHttp2Stream, recode: Recode): void {
  let trailers: http2.IncomingHttpHeaders | undefined;
  outbound.on('error', ignore).on('trailers', (received) => (trailers = recode(received)));
  outbound.on('response', (headers) => {
    if (inbound.destroyed) return;
    if ('grpc-status' in headers) {
      trailers = headers;
      return inbound.respond(recode(headers), { endStream: true });
    }
    inbound.respond(headers, { waitForTrailers: true });
    inbound.on('wantTrailers', () => inbound.sendTrailers(trailers ?? {}));
    outbound.pipe(inbound);
  });
  outbound.on('close', () => trailers ?? inbound.close(http2.constants.NGHTTP2_INTERNAL_ERROR));
  inbound.pipe(outbound);
}

const START_ATTEMPTS = 600;

/** Starts a program on a free loopback port, and waits until it listens. */
export async function startProgram(commandLine: (address: string, directory: string) => string[]): Promise<Balancer> {
  const address = `127.0.0.1:${(await lastingPorts(1))[0]}`;
  const directory = mkdtempSync(join(tmpdir(), 'balancer-'));
  const argv = commandLine(address, directory);
  const [program = '', ...args] = tiedToTests(argv);
  const child = spawn(program, args, {
    cwd: directory,
    env: { PATH: process.env.PATH },
    stdio: 'ignore',
  });
  const close = () => {
    child.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  };
  const url = `http://${address}`;
  for (let attempt = 0; attempt < START_ATTEMPTS && child.exitCode === null; attempt++) {
    const socket = dial(url);
    const isListening = await once(socket, 'connect').then(Boolean, ignore);
    socket.destroy();
    if (isListening) return { url, close };
    await sleep(50);
  }
  close();
  throw new Error(`${argv.join(' ')} does not listen`);
}

const HAPROXY = process.env.HAPROXY ?? 'haproxy';

/** The reason to skip tests with HAProxy, if there is one. */
export const missingHaproxy = (): string | undefined =>
  spawnSync(HAPROXY, ['-v']).status === 0 ? undefined : 'needs haproxy on PATH, or in HAPROXY';

/** HAProxy in TCP mode, with round robin. */
export const haproxy: StartBalancer = (urls) =>
  startProgram((address, directory) => {
    const lines = [
      'global\n maxconn 200\n nbthread 1',
      `listen etcd\n bind ${address}\n mode tcp\n balance roundrobin\n option redispatch 1`,
      ' timeout connect 5s\n timeout client 1h\n timeout server 1h',
      ...urls.map((url, at) => ` server m${at + 1} ${new URL(url).host}`),
    ];
    writeFileSync(join(directory, 'haproxy.cfg'), `${lines.join('\n')}\n`);
    return [HAPROXY, '-db', '-f', 'haproxy.cfg'];
  });

/** @param etcd the path of a real etcd */
export const grpcProxy =
  (etcd: string, ...flags: string[]): StartBalancer =>
  (urls) =>
    startProgram((address) => [
      etcd,
      'grpc-proxy',
      'start',
      `--endpoints=${urls.join(',')}`,
      `--listen-addr=${address}`,
      `--advertise-client-url=${address}`,
      ...flags,
    ]);
