import type { ClientRequest } from 'node:http';
import { type LogSink, messageOf } from '../../base/index.ts';
import type { SnapshotImage } from '../member/index.ts';
import type { Message } from '../raft/index.ts';
import { frameMessage } from './codec/message-stream.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { PATHS, requestHeaders, type PeerInfo } from './headers.ts';
import { checkPosted } from './pipeline.ts';
import { type Dialer, readAll } from './request.ts';
import type { PeerUrls } from './urls.ts';

export interface SnapshotRoute {
  readonly dialer: Dialer;
  readonly urls: PeerUrls;
  readonly localInfo: () => PeerInfo;
  readonly log: LogSink;
  /** The transfer fails if it makes no progress for this long. */
  readonly idleTimeoutMs: number;
}

/**
 * Sends a `MsgSnap` followed by the database in a POST request. Resolves when the peer has stored and processed it.
 * @throws PeerError
 */
export async function sendSnapshot(route: SnapshotRoute, m: Message, image: SnapshotImage): Promise<void> {
  const { dialer, urls, localInfo, log, idleTimeoutMs } = route;
  const url = urls.pick();
  const fields = {
    'snapshot-index': m.snapshot?.index ?? 0n,
    'remote-peer-id': formatId(m.to),
    bytes: image.sizeBytes,
  };
  log({ level: 'info', message: 'sending database snapshot', fields });
  let opened: ClientRequest | undefined;
  try {
    const headers = { ...requestHeaders(localInfo()), 'Content-Type': 'application/octet-stream' };
    const outgoing = { method: 'POST', url, path: PATHS.snapshot, headers, idleTimeoutMs } as const;
    const response = await dialer.send(outgoing, (request) => {
      opened = request;
      return writeBody(request, m, image);
    });
    checkPosted({ status: response.statusCode ?? 0, text: await readAll(response, 1 << 20) });
    log({ level: 'info', message: 'sent database snapshot', fields });
  } catch (error) {
    // A peer can refuse the snapshot before it has read the body, and the caller is about to discard the image.
    opened?.destroy();
    urls.failed(url);
    const reason = messageOf(error);
    log({ level: 'warn', message: 'failed to send database snapshot', fields: { ...fields, error: reason } });
    throw error;
  }
}

async function writeBody(request: ClientRequest, m: Message, image: SnapshotImage): Promise<void> {
  for (const part of frameMessage(m)) request.write(part);
  for await (const chunk of image.chunks) {
    if (request.destroyed) return;
    // Wait for the peer to read, so that gigabytes are not buffered in memory.
    if (!request.write(chunk)) await drainedOrClosed(request);
  }
  request.end();
}

/** Unlike `events.once`, never rejects. The dialer reports the errors of the request. */
function drainedOrClosed(request: ClientRequest): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      request.off('drain', done).off('close', done);
      resolve();
    };
    request.on('drain', done).on('close', done);
  });
}
