import type { Clock, LogSink } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import type { Metrics } from '../metrics/index.ts';
import type { PeerReceiver } from '../member/index.ts';
import type { Message } from '../raft/index.ts';
import type { ServerResponse } from 'node:http';
import { AppendStreamDecoder, AppendStreamEncoder } from './codec/append-stream.ts';
import { messageStreamEncoder, MessageStreamDecoder } from './codec/message-stream.ts';
import type { PeerInfo } from './headers.ts';
import { PeerMetrics } from './peer-metrics.ts';
import { Pipeline } from './pipeline.ts';
import { Prober } from './prober.ts';
import type { Dialer } from './request.ts';
import { PeerStatus } from './status.ts';
import { StreamReader } from './stream-reader.ts';
import { StreamWriter } from './stream-writer.ts';
import { PeerUrls } from './urls.ts';

export interface PeerOptions {
  readonly id: bigint;
  readonly peerUrls: readonly string[];
  readonly localInfo: () => PeerInfo;
  readonly dialer: Dialer;
  readonly clock: Clock;
  readonly log: LogSink;
  readonly metrics: Metrics;
  readonly receiver: PeerReceiver;
  readonly streamHeartbeatMs: number;
}

export type StreamName = 'msgapp' | 'message';

/**
 * Logs a message that is meant for another member, and returns true if it must be dropped. Such a message arrives if this
 * member runs at the other member's address. Its commit index would make this member apply entries that were discarded.
 */
export function dropsMisdirected({ to }: Message, self: bigint, log: LogSink): boolean {
  if (to === self) return false;
  const fields = { 'local-member-id': formatId(self), 'mismatch-member-id': formatId(to) };
  log({ level: 'warn', message: 'rejected Raft message to mismatch member', fields });
  return true;
}

/** All connections to and from one other member. */
export class Peer {
  readonly id: bigint;
  readonly urls: PeerUrls;
  readonly status: PeerStatus;
  readonly #readers: readonly StreamReader[];
  readonly #writers: Readonly<Record<StreamName, StreamWriter>>;
  readonly #pipeline: Pipeline;
  readonly #prober: Prober;

  constructor(options: PeerOptions) {
    const { id, localInfo, dialer, clock, receiver } = options;
    this.id = id;
    this.urls = new PeerUrls(options.peerUrls);
    const metrics = new PeerMetrics(options.metrics, localInfo().id, id);
    this.status = new PeerStatus(clock, options.log, metrics, localInfo().id, id);
    this.#prober = new Prober({ clock, dialer, urls: this.urls, metrics });
    const common = { localInfo, dialer, clock, urls: this.urls, status: this.status };
    const lost = (): void => receiver.unreachable(id);
    const removed = (): void => receiver.removed();
    const receive = (m: Message): void =>
      dropsMisdirected(m, localInfo().id, options.log) ? undefined : receiver.message(m);
    const writer = (name: StreamName, makeEncoder: () => AppendStreamEncoder | typeof messageStreamEncoder) =>
      new StreamWriter({ name, clock, status: this.status, heartbeatMs: options.streamHeartbeatMs, makeEncoder, lost });
    this.#writers = {
      msgapp: writer('msgapp', () => new AppendStreamEncoder()),
      message: writer('message', () => messageStreamEncoder),
    };
    this.#pipeline = new Pipeline({ ...common, lost, removed });
    const reader = { ...common, peerId: id, receive, removed };
    this.#readers = [
      new StreamReader({ ...reader, name: 'msgapp', makeDecoder: () => new AppendStreamDecoder(id, localInfo().id) }),
      new StreamReader({ ...reader, name: 'message', makeDecoder: () => new MessageStreamDecoder() }),
    ];
  }

  /**
   * Sends a message on the first channel that accepts it. The order is: the msgapp stream (only for MsgApp, with the
   * most compact encoding), the message stream, and a POST request.
   */
  send(m: Message): void {
    if (m.type === 'MsgApp' && this.#writers.msgapp.send(m)) return;
    if (this.#writers.message.send(m)) return;
    this.#pipeline.send(m);
  }

  /** Writes the messages that `send` has given to the streams. */
  flush(): void {
    this.#writers.msgapp.flush();
    this.#writers.message.flush();
  }

  /** Starts sending messages on a stream that the peer has opened. */
  attach(name: StreamName, response: ServerResponse): void {
    this.#writers[name].attach(response);
  }

  close(): void {
    for (const reader of this.#readers) reader.close();
    for (const writer of Object.values(this.#writers)) writer.detach();
    this.#pipeline.close();
    this.#prober.close();
  }
}
