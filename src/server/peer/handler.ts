import type { IncomingMessage, ServerResponse } from 'node:http';
import { messageOf, onRelease } from '../../base/index.ts';
import type { Message } from '../raft/index.ts';
import { decodeMessage } from './codec/raft-message.ts';
import { MessageStreamDecoder } from './codec/message-stream.ts';
import { MAX_MESSAGE_BYTES } from './codec/streams.ts';
import { PeerError } from './errors.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { header, incompatibility, parseId, PATHS } from './headers.ts';
import { dropsMisdirected, type StreamName } from './peer.ts';
import { answer, type Host } from './host.ts';
import { readAll } from './request.ts';
import { answerService } from './service-handler.ts';

/**
 * The size limit for the raft message that precedes the database in a snapshot request. That message contains only the
 * membership.
 */
const MAX_SNAPSHOT_MESSAGE_BYTES = 64 * 1024 * 1024;

/** Answers a request to a peer URL. Never rejects: errors are logged and sent as the response. */
export async function handlePeerRequest(host: Host, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const path = (request.url ?? '').replace(/\?.*$/, '');
  try {
    if (path.startsWith(PATHS.stream)) return openStream(host, path, request, response);
    if (path === PATHS.pipeline) return await takePosted(host, request, response);
    if (path === PATHS.snapshot) return await takeSnapshot(host, request, response);
    if (path === PATHS.probing) return answer(response, 200, `{"OK":true,"Now":${JSON.stringify(new Date())}}\n`);
    await answerService(host, path, request, response);
  } catch (error) {
    const reason = messageOf(error);
    host.log({ level: 'warn', message: 'failed to answer a peer', fields: { path, error: reason } });
    if (!response.headersSent) answer(response, error instanceof PeerError ? 400 : 500, reason);
    else response.destroy();
  }
}

/** Checks the cluster ID and the version of the sender. If they do not match, sends the response and returns false. */
function isCompatible(host: Host, request: IncomingMessage, response: ServerResponse): boolean {
  const localInfo = host.localInfo();
  response.setHeader('X-Etcd-Cluster-ID', formatId(localInfo.clusterId));
  const reason = incompatibility(request.headers, localInfo);
  if (reason === undefined) return true;
  const from = header(request.headers, 'X-Server-From');
  const fields = { 'remote-peer-id': from, error: reason, 'local-member-id': formatId(localInfo.id) };
  host.log({ level: 'warn', message: 'request from a peer was ignored', fields });
  answer(response, 412, reason);
  return false;
}

function allows(method: string, request: IncomingMessage, response: ServerResponse): boolean {
  if (request.method === method) return true;
  response.setHeader('Allow', method);
  answer(response, 405, 'Method Not Allowed');
  return false;
}

/** Opens a stream to the peer that made the request: the response stays open, and messages are written to it. */
function openStream(host: Host, path: string, request: IncomingMessage, response: ServerResponse): void {
  if (!allows('GET', request, response)) return;
  const localInfo = host.localInfo();
  response.setHeader('X-Server-Version', localInfo.version);
  if (!isCompatible(host, request, response)) return;
  const [, name = '', fromText = ''] = /^\/raft\/stream\/([^/]+)\/([^/]+)$/.exec(path) ?? [];
  if (!isStreamName(name)) return answer(response, 404, 'invalid path');
  const from = parseId(fromText);
  if (from === undefined) return answer(response, 404, 'invalid from');
  if (host.isRemoved(from)) return answer(response, 410, 'removed member');
  const peer = host.peer(from);
  if (peer === undefined) {
    host.learnSender();
    return answer(response, 404, 'error sender not found');
  }
  if (header(request.headers, 'X-Raft-To') !== formatId(localInfo.id))
    return answer(response, 412, 'to field mismatch');
  response.writeHead(200);
  response.flushHeaders();
  peer.attach(name, response);
}

const isStreamName = (name: string): name is StreamName => name === 'msgapp' || name === 'message';

async function takePosted(host: Host, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (!allows('POST', request, response) || !isCompatible(host, request, response)) return;
  host.learnSender();
  const [m, bytes] = await received(host, request, async () => {
    const body = await readAll(request, MAX_MESSAGE_BYTES);
    return [decodeMessage(body), body.length] as const;
  });
  if (refuses(host, m, response)) return;
  host.peer(m.from)?.status.metrics.received(bytes);
  host.receiver.message(m);
  response.writeHead(204).end();
}

/**
 * Reads a message, and counts a failure in the metrics. After a failure the sender's id is unknown, so etcd uses the
 * remote address as the label. We omit the port, because it differs for each connection.
 */
async function received<T>(host: Host, { socket }: IncomingMessage, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    host.metrics.add('etcd_network_peer_received_failures_total', 1, socket.remoteAddress ?? '');
    throw error;
  }
}

/** Rejects a message for another member or from a removed member. Returns true if the message was rejected. */
function refuses(host: Host, m: Message, response: ServerResponse): boolean {
  const isMisdirected = dropsMisdirected(m, host.localInfo().id, host.log);
  if (!isMisdirected && !host.isRemoved(m.from)) return false;
  // The rest of a snapshot stays unread, so the connection cannot be used again.
  if (m.type === 'MsgSnap') response.setHeader('Connection', 'close');
  // etcd answers both with 403, which the sender takes for its own removal.
  if (isMisdirected) answer(response, 412, 'to field mismatch');
  else answer(response, 403, 'cannot process message from removed member');
  return true;
}

async function takeSnapshot(host: Host, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (!allows('POST', request, response) || !isCompatible(host, request, response)) return;
  host.learnSender();
  const body = snapshotBody(host, request);
  const head = new MessageStreamDecoder(MAX_SNAPSHOT_MESSAGE_BYTES);
  const m = await received(host, request, async () => {
    for (;;) {
      const message = head.next();
      if (message !== undefined) return message;
      const { done, value } = await body.next();
      if (done === true) throw new PeerError('malformed', 'failed to decode raft message (unexpected EOF)');
      head.push(value);
    }
  });
  if (m.type !== 'MsgSnap') return answer(response, 400, 'wrong raft message type');
  if (refuses(host, m, response)) return;
  const metrics = host.peer(m.from)?.status.metrics;
  const rest = counted(theRest(head.rest(), body), (bytes) => metrics?.received(bytes));
  const receive = (): Promise<void> => host.receiver.snapshot(m, rest);
  await (metrics?.receivingSnapshot(host.clock, receive) ?? receive());
  response.writeHead(204).end();
}

/** Throws if the sender stalls, so that the part that has arrived does not stay on the disk. */
async function* snapshotBody({ clock, snapshotTimeoutMs }: Host, request: IncomingMessage): AsyncGenerator<Buffer> {
  const giveUp = (): void => void request.destroy(new PeerError('unreachable', 'the connection timed out'));
  let cancel = clock.after(snapshotTimeoutMs, giveUp);
  using _timer = onRelease(() => cancel());
  for await (const piece of request) {
    cancel();
    yield piece;
    cancel = clock.after(snapshotTimeoutMs, giveUp);
  }
}

async function* counted(pieces: AsyncIterable<Uint8Array>, count: (bytes: number) => void): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) {
    count(piece.length);
    yield piece;
  }
}

async function* theRest(first: readonly Uint8Array[], body: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* first;
  for (let next = await body.next(); next.done !== true; next = await body.next()) yield next.value;
}
