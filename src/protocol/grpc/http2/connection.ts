import { asError } from '../../../base/index.ts';
import type { ClientSocket } from '../transport.ts';
import { Http2Error, http2Error, Http2ErrorCode } from './errors.ts';
import { type Admission, protocolError, checkFrame, numberIn, onlyNumber } from './frame-checks.ts';
import {
  DEFAULT_WINDOW_BYTES,
  Flag,
  type Frame,
  FRAME_HEADER_BYTES,
  frameHeader,
  FrameReader,
  FrameType,
  goAwayFrame,
  numbersFrame,
  settingsFrame,
  unpadded,
} from './frames.ts';
import { HeaderBlocks } from './header-blocks.ts';
import type { ReceivedHeaders } from './hpack-decoder.ts';
import { Outbox, type OutboxHooks } from './outbox.ts';
import { ReceiveWindow } from './windows.ts';
import type { Stream, StreamHost } from './stream.ts';

/** The hooks through which the client or the server adds its own behaviour to an HTTP/2 connection. */
export interface ConnectionHandler extends OutboxHooks, Admission {
  /** Whether this side opens the streams. The peer then cannot make it send more resets than it has calls. */
  readonly opensStreams?: boolean;
  /** @param stream undefined if the id belongs to no open stream, because the stream is new or has been reset */
  headers(stream: Stream | undefined, streamId: number, headers: ReceivedHeaders, isEnd: boolean): void;
  goAway(code: number, lastStreamId: number, debug: Buffer): void;
  /** The peer's first SETTINGS have arrived. */
  settled(): void;
  pinged(): void;
  /** A stream has been given data to send. */
  grow?(bytes: number): void;
  /** Whether the ACK of this PING may be delayed until other frames are sent. */
  mayPostponeAck?(payload: Uint8Array): boolean;
  /** The last open stream has been closed. */
  emptied(): void;
  /** The highest stream id from the peer that we have processed. It is sent in our GOAWAY. */
  lastPeerStreamId(): number;
  /**
   * Called when the connection has ended, before its streams are closed. `error` is set if the peer violated the
   * protocol.
   */
  closed(error: Error | undefined): void;
}

/**
 * The flow-control window of the whole connection. Received data is credited back to this window immediately, even
 * before it is read. Only the window of each stream limits unread data.
 */
const CONNECTION_WINDOW_BYTES = 8 * 1024 * 1024;
/**
 * The connection's window grows to this size when much data arrives, so that it does not slow down a stream from a
 * distant peer.
 */
const MAX_CONNECTION_WINDOW_BYTES = 32 * 1024 * 1024;
const PING_BYTES = 8;
/** Maximum number of frames queued for a peer that does not read. Beyond this limit, the connection is closed. */
const MAX_BACKLOG = 10_000;

/** The parts of an HTTP/2 connection that are the same for client and server. */
export class Http2Connection implements StreamHost {
  readonly outbox: Outbox;
  readonly #transport: ClientSocket;
  readonly #side: ConnectionHandler;
  readonly #reader = new FrameReader();
  readonly #blocks = new HeaderBlocks();
  readonly #window = new ReceiveWindow(CONNECTION_WINDOW_BYTES, MAX_CONNECTION_WINDOW_BYTES);
  readonly #streams = new Map<number, Stream>();
  readonly #pings: Array<() => void> = [];
  #isSettled = false;
  #isDestroyed = false;

  constructor(transport: ClientSocket, side: ConnectionHandler) {
    this.#transport = transport;
    this.#side = side;
    this.outbox = new Outbox(transport, side);
  }

  get isDestroyed(): boolean {
    return this.#isDestroyed;
  }

  get streams(): ReadonlyMap<number, Stream> {
    return this.#streams;
  }

  /** Sends SETTINGS, which must be the first frame, and enlarges the connection's window. */
  sendInitialSettings(settings: ReadonlyArray<readonly [id: number, value: number]>): void {
    this.outbox.add(
      settingsFrame(settings),
      numbersFrame(FrameType.WindowUpdate, 0, CONNECTION_WINDOW_BYTES - DEFAULT_WINDOW_BYTES),
    );
  }

  /** Assigns an id to a stream and adds it to the connection. */
  enter(id: number, stream: Stream): void {
    stream.id = id;
    this.#streams.set(id, stream);
    stream.growSendWindow(this.outbox.settings.initialWindowBytes);
  }

  ping(onAnswer: () => void): void {
    this.#pings.push(onAnswer);
    this.outbox.add(frameHeader(FrameType.Ping, 0, 0, PING_BYTES), Buffer.alloc(PING_BYTES));
  }

  receive(chunk: Buffer): void {
    if (this.#isDestroyed) return;
    try {
      this.#reader.push(chunk, (frame) => {
        if (!this.#isDestroyed) this.#take(frame);
      });
    } catch (error) {
      this.destroy(asError(error));
    }
  }

  /** Closes the connection and all its streams immediately, with a GOAWAY if `error` is an Http2Error. */
  destroy(error?: Error): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    this.outbox.close();
    if (error instanceof Http2Error && !this.#transport.destroyed) {
      this.#transport.write(goAwayFrame(this.#side.lastPeerStreamId(), error.http2Code));
    }
    this.#side.closed(error);
    this.#transport.destroy();
    for (const stream of this.#streams.values()) stream.finish();
  }

  wake(stream: Stream): void {
    this.outbox.wake(stream);
  }

  grow(bytes: number): void {
    this.#side.grow?.(bytes);
  }

  grant(stream: Stream, bytes: number): void {
    if (stream.id !== undefined) this.outbox.add(numbersFrame(FrameType.WindowUpdate, stream.id, bytes));
  }

  reset(stream: Stream, code: number): void {
    if (stream.id === undefined) return;
    const frame = numbersFrame(FrameType.RstStream, stream.id, code);
    if (this.#side.opensStreams === true) this.outbox.addOwn(frame);
    else this.outbox.add(frame);
  }

  forget(stream: Stream): void {
    this.outbox.forget(stream);
    if (stream.id !== undefined) this.#streams.delete(stream.id);
    if (this.#streams.size === 0) this.#side.emptied();
  }

  #take(frame: Frame): void {
    const { type, streamId } = frame;
    if (!this.#isSettled && type !== FrameType.Settings) throw protocolError('the first frame is not SETTINGS');
    // A peer that keeps sending frames without reading makes our replies pile up, such as SETTINGS and PING ACKs or
    // RST_STREAM.
    if (this.outbox.backlog > MAX_BACKLOG) {
      throw http2Error(Http2ErrorCode.EnhanceYourCalm, 'too many frames that need an answer');
    }
    checkFrame(frame, this.#side);
    const block = this.#blocks.take(frame);
    if (block !== undefined) return this.#takeHeaders(streamId, block.headers, block.isEnd);
    if (type === FrameType.Data) return this.#takeData(frame);
    if (type === FrameType.RstStream) return this.#streams.get(streamId)?.takeReset(onlyNumber(frame));
    if (type === FrameType.Settings) return this.#takeSettings(frame);
    if (type === FrameType.Ping) return this.#takePing(frame);
    if (type === FrameType.GoAway) return this.#takeGoAway(frame);
    if (type === FrameType.WindowUpdate) return this.#takeWindowUpdate(frame);
    if (type === FrameType.PushPromise) throw protocolError('PUSH_PROMISE, although push is disabled');
  }

  #takeHeaders(streamId: number, headers: ReceivedHeaders, isEnd: boolean): void {
    const stream = this.#streams.get(streamId);
    if (stream?.hasReceivedEnd === true) stream.close(Http2ErrorCode.StreamClosed);
    else this.#side.headers(stream, streamId, headers, isEnd);
  }

  #takeData(frame: Frame): void {
    const padded = frame.payload.length;
    this.#window.take(padded);
    const grant = this.#window.release(padded);
    if (grant > 0) this.outbox.add(numbersFrame(FrameType.WindowUpdate, 0, grant));
    const stream = this.#streams.get(frame.streamId);
    if (stream === undefined) return; // we have reset the stream, and the peer does not know yet
    if (stream.hasReceivedEnd) return stream.close(Http2ErrorCode.StreamClosed);
    stream.takeData(unpadded(frame), padded);
    if ((frame.flags & Flag.EndStream) !== 0) stream.takeEnd();
  }

  #takeSettings({ flags, payload }: Frame): void {
    if ((flags & Flag.Ack) !== 0) {
      if (payload.length > 0) throw http2Error(Http2ErrorCode.FrameSizeError, 'SETTINGS ACK with a payload');
      return;
    }
    const { settings } = this.outbox;
    const before = settings.initialWindowBytes;
    settings.update(payload);
    const grown = settings.initialWindowBytes - before;
    if (grown !== 0) for (const stream of this.#streams.values()) stream.growSendWindow(grown);
    this.outbox.add(frameHeader(FrameType.Settings, Flag.Ack, 0, 0));
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.#side.settled();
  }

  #takePing({ flags, payload }: Frame): void {
    if (payload.length !== PING_BYTES)
      throw http2Error(Http2ErrorCode.FrameSizeError, 'the payload of a PING is not 8 bytes long');
    if ((flags & Flag.Ack) !== 0) return this.#pings.shift()?.();
    const ack = frameHeader(FrameType.Ping, Flag.Ack, 0, PING_BYTES, PING_BYTES);
    ack.set(payload, FRAME_HEADER_BYTES);
    if (this.#side.mayPostponeAck?.(payload) === true) this.outbox.addToNextWrite(ack);
    else this.outbox.add(ack);
    this.#side.pinged();
  }

  #takeGoAway(frame: Frame): void {
    this.#side.goAway(numberIn(frame, 4), numberIn(frame, 0) & 0x7fffffff, frame.payload.subarray(8));
  }

  #takeWindowUpdate(frame: Frame): void {
    const bytes = onlyNumber(frame) & 0x7fffffff;
    if (bytes === 0) throw protocolError('WINDOW_UPDATE with an increment of 0');
    if (frame.streamId !== 0) return this.#streams.get(frame.streamId)?.takeWindowUpdate(bytes);
    this.outbox.window.grow(bytes);
    this.outbox.schedule();
  }
}
