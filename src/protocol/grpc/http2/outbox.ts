import { atTurnEnd, soon } from '../../../base/index.ts';
import type { ClientSocket } from '../transport.ts';
import { Flag, FRAME_HEADER_BYTES, frameHeader, FrameType } from './frames.ts';
import { HpackEncoder, type SentHeaders } from './hpack-encoder.ts';
import { PeerSettings } from './settings.ts';
import type { Stream } from './stream.ts';
import { SendWindow } from './windows.ts';

/**
 * Batches of at least this size are joined in reused buffers, because allocating each time costs more than copying the
 * data.
 */
const LARGE_BYTES = 64 * 1024;
/**
 * The size of a reused write buffer. It is larger than BATCH_BYTES, because the last frame of a batch may go beyond
 * that limit.
 */
const SPARE_BYTES = 320 * 1024;
const MAX_SPARES = 4;
const spares: Buffer[] = [];

/**
 * Joins the pieces into one buffer, writes it, and returns the result of `write`. This runs for almost every response,
 * so it avoids function calls.
 */
function writeJoined(transport: ClientSocket, pieces: readonly Uint8Array[], bytes: number): boolean {
  if (bytes < LARGE_BYTES || bytes > SPARE_BYTES) return transport.write(joined(Buffer.allocUnsafe(bytes), pieces));
  const memory = spares.pop() ?? Buffer.allocUnsafeSlow(SPARE_BYTES);
  return transport.write(joined(memory, pieces).subarray(0, bytes), (error) => {
    if (!error && spares.length < MAX_SPARES) spares.push(memory);
  });
}

function joined(batch: Buffer, pieces: readonly Uint8Array[]): Buffer {
  let at = 0;
  for (const piece of pieces) {
    batch.set(piece, at);
    at += piece.length;
  }
  return batch;
}

/** Maximum size of the frames that are combined in one write, approximately. */
const BATCH_BYTES = 256 * 1024;
/** How many bytes a stream may send before the next stream's turn, so that long responses do not hold up short ones. */
const TURN_BYTES = 32 * 1024;
/**
 * How long `addToNextWrite` may delay a frame. It does not delay the frame if the last write had at least
 * LARGE_WRITE_BYTES.
 */
const POSTPONE_MS = 25;
const LARGE_WRITE_BYTES = 16 * 1024;

/**
 * Sends all frames of a connection: control frames, and the data of its streams as far as the flow-control windows
 * allow. Frames that are added together are sent in one write.
 */
export class Outbox {
  readonly settings: PeerSettings = new PeerSettings();
  readonly window: SendWindow = new SendWindow();
  readonly #transport: ClientSocket;
  readonly #encoder = new HpackEncoder();
  readonly #hooks: OutboxHooks;
  #frames: Uint8Array[] = [];
  #bytes = 0;
  #ownFrames = 0;
  /** Streams that have something to send. */
  readonly #ready = new Set<Stream>();
  #lastWriteBytes = 0;
  #postponed: Uint8Array | undefined;
  #postponeTimer: NodeJS.Timeout | undefined;
  #isOpen = false;
  #isScheduled = false;
  #isLateInTurn = false;
  #isBlocked = false;
  #whenSent: (() => void) | undefined;

  constructor(transport: ClientSocket, hooks: OutboxHooks) {
    this.#transport = transport;
    this.#hooks = hooks;
    transport.on('drain', () => {
      this.#isBlocked = false;
      this.schedule();
    });
  }

  /** Called when the transport accepts data. */
  open(): void {
    this.#isOpen = true;
    this.flush();
  }

  close(): void {
    this.#isOpen = false;
    clearTimeout(this.#postponeTimer);
  }

  /** The number of frames that the peer may have caused, and that have not been written to the transport. */
  get backlog(): number {
    return this.#frames.length - this.#ownFrames;
  }

  /** Adds a frame that does not count as backlog, because this side decides how many such frames there can be. */
  addOwn(frame: Uint8Array): void {
    this.#ownFrames += 1;
    this.add(frame);
  }

  add(...frames: readonly Uint8Array[]): void {
    for (const frame of frames) this.#push(frame);
    this.schedule();
  }

  /**
   * Sends a frame together with the next write, or after a short delay. If the last write was large, sends it at once.
   */
  addToNextWrite(frame: Uint8Array): void {
    if (this.#postponed !== undefined || this.#lastWriteBytes >= LARGE_WRITE_BYTES) return this.add(frame);
    this.#postponed = frame;
    this.#postponeTimer ??= setTimeout(() => {
      this.#postponeTimer = undefined;
      if (this.#takePostponed()) this.schedule();
    }, POSTPONE_MS).unref();
  }

  #takePostponed(): boolean {
    if (this.#postponed === undefined) return false;
    this.#push(this.#postponed);
    this.#postponed = undefined;
    return true;
  }

  wake(stream: Stream): void {
    if (stream.id === undefined) return;
    this.#ready.add(stream);
    this.schedule();
  }

  forget(stream: Stream): void {
    this.#ready.delete(stream);
  }

  /** Calls the listener once, when everything has been written to the transport. */
  whenSent(listener: () => void): void {
    this.#whenSent = listener;
    this.schedule();
  }

  schedule(): void {
    if (this.#isScheduled || !this.#isOpen) return;
    this.#isScheduled = true;
    // The first frames of an event loop iteration are sent in a microtask. Later frames wait until the iteration ends,
    // so that many small frames are combined in one write.
    if (this.#isLateInTurn) return;
    this.#isLateInTurn = true;
    atTurnEnd(() => {
      this.#isLateInTurn = false;
      this.#flushScheduled();
    });
    soon(() => this.#flushScheduled());
  }

  /** Writes as much as possible. Writes nothing while the transport is waiting to drain. */
  flush(): void {
    if (!this.#isOpen || this.#isBlocked) return;
    // Pretend that a flush is scheduled, so that frames added during this flush do not schedule another. This flush
    // sends them too.
    this.#isScheduled = true;
    this.#hooks.beforeFlush();
    this.#sendReady();
    this.#isScheduled = false;
    if (this.#frames.length > 0) this.#write();
    if (this.#ready.size > 0 || this.#whenSent === undefined) return;
    this.#whenSent();
    this.#whenSent = undefined;
  }

  #write(): void {
    this.#takePostponed();
    this.#lastWriteBytes = this.#bytes;
    const wasFull = this.#bytes >= BATCH_BYTES;
    const isAccepted = writeJoined(this.#transport, this.#frames, this.#bytes);
    this.#frames = [];
    this.#ownFrames = 0;
    this.#bytes = 0;
    if (!isAccepted) this.#isBlocked = true;
    else if (wasFull) this.schedule();
  }

  /** Adds a stream's initial HEADERS, which are not subject to flow control. */
  sendHead(stream: Stream): void {
    const { outgoing, id = 0 } = stream;
    const { head = {} } = outgoing;
    outgoing.head = undefined;
    this.#sendHeaders(id, head, outgoing.takeEnd());
  }

  #sendHeaders(id: number, headers: SentHeaders, isEnd: boolean): void {
    this.#encoder.limitTable(this.settings.headerTableBytes);
    const block = this.#encoder.encode(headers);
    const { maxFrameBytes } = this.settings;
    if (block.length <= maxFrameBytes) {
      const flags = Flag.EndHeaders | (isEnd ? Flag.EndStream : 0);
      const frame = frameHeader(FrameType.Headers, flags, id, block.length, block.length);
      frame.set(block, FRAME_HEADER_BYTES);
      return this.#push(frame);
    }
    for (let offset = 0; offset < block.length; offset += maxFrameBytes) {
      const piece = block.subarray(offset, offset + maxFrameBytes);
      const isFirst = offset === 0;
      const endHeaders = offset + maxFrameBytes >= block.length ? Flag.EndHeaders : 0;
      const flags = endHeaders | (isFirst && isEnd ? Flag.EndStream : 0);
      this.#push(frameHeader(isFirst ? FrameType.Headers : FrameType.Continuation, flags, id, piece.length));
      this.#push(piece);
    }
  }

  #flushScheduled(): void {
    if (!this.#isScheduled) return;
    this.#isScheduled = false;
    this.flush();
  }

  #push(frame: Uint8Array): void {
    this.#frames.push(frame);
    this.#bytes += frame.byteLength;
  }

  #sendReady(): void {
    for (const stream of this.#ready) {
      if (this.#bytes >= BATCH_BYTES) return;
      this.#sendFrom(stream);
    }
  }

  /**
   * Adds a stream's data to the batch, up to `TURN_BYTES`. If more data remains, the stream stays in `#ready`. If the
   * stream's flow-control window is used up, the stream returns to `#ready` when the window grows.
   */
  #sendFrom(stream: Stream): void {
    const { outgoing } = stream;
    const id = stream.id ?? 0;
    const turnEnd = Math.min(this.#bytes + TURN_BYTES, BATCH_BYTES);
    while (outgoing.hasMore) {
      if (this.#bytes >= turnEnd) return this.#putLast(stream);
      if (outgoing.head !== undefined) this.sendHead(stream);
      else if (outgoing.isAtTrailers) this.#sendHeaders(id, outgoing.takeTrailers(), true);
      else if (!this.#sendData(stream, id)) {
        if (outgoing.window.left <= 0) this.#ready.delete(stream);
        return;
      }
    }
    this.#ready.delete(stream);
    if (outgoing.hasSentEnd) this.#hooks.sentEnd(stream);
  }

  /** Adds one DATA frame. Returns false if the flow-control windows do not allow it. */
  #sendData(stream: Stream, id: number): boolean {
    const { outgoing } = stream;
    const taken = outgoing.take(Math.min(this.window.left, this.settings.maxFrameBytes));
    if (taken === undefined) return false;
    const { pieces, bytes } = taken;
    this.window.take(bytes);
    this.#push(frameHeader(FrameType.Data, outgoing.takeEnd() ? Flag.EndStream : 0, id, bytes));
    for (const piece of pieces) this.#push(piece);
    if (outgoing.takeDrained()) stream.listener.drain();
    return true;
  }

  /**
   * Moves a stream to the end of the queue, so that it sends again after the other streams. That happens in the same
   * batch if there is room.
   */
  #putLast(stream: Stream): void {
    this.#ready.delete(stream);
    this.#ready.add(stream);
  }
}

export interface OutboxHooks {
  /** Called before each flush; frames added here are sent with it. */
  beforeFlush(): void;
  /** The last frame of a stream has been added for sending. */
  sentEnd(stream: Stream): void;
}
