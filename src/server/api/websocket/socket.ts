import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { writeWithRoom } from '../gateway/adapters.ts';
import { CloseCode, encodeFrame, type Frame, FrameError, FrameReader, Opcode } from './frames.ts';

/** The maximum size of a WebSocket message. It equals the JSON gateway's limit for a request over plain HTTP. */
const MAX_MESSAGE_BYTES = 16 * 1024 * 1024;

/** The connection is destroyed if the client does not answer the close frame in time. */
const CLOSE_TIMEOUT_MS = 5_000;

/** The server side of a WebSocket. Provides all messages as one stream, with a newline after each. */
export class WebSocketEnd {
  readonly messages: Readable;
  readonly #socket: Socket;
  readonly #frames = new FrameReader(MAX_MESSAGE_BYTES);
  #pieces: Buffer[] = [];
  #isClosing = false;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.messages = new Readable({ read: () => void socket.resume() });
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.once('close', () => this.messages.destroy());
    socket.once('end', () => this.close(CloseCode.Normal));
  }

  /** Resolves when more data can be sent. */
  async send(text: string): Promise<void> {
    if (!this.#isClosing) await writeWithRoom(this.#socket, encodeFrame(Opcode.Text, Buffer.from(text)));
  }

  /** @param code the close code; absent if the client sent none */
  close(code?: number): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    const payload = Buffer.alloc(code === undefined ? 0 : 2);
    if (code !== undefined) payload.writeUInt16BE(code);
    this.#socket.end(encodeFrame(Opcode.Close, payload));
    const timer = setTimeout(() => this.#socket.destroy(), CLOSE_TIMEOUT_MS);
    this.#socket.once('close', () => clearTimeout(timer));
  }

  #take(chunk: Buffer): void {
    if (this.#isClosing) return;
    try {
      for (const frame of this.#frames.push(chunk)) this.#takeFrame(frame);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.#end(error.code);
    }
  }

  #takeFrame({ opcode, isFinal, payload }: Frame): void {
    switch (opcode) {
      case Opcode.Ping:
        this.#socket.write(encodeFrame(Opcode.Pong, payload));
        return;
      case Opcode.Pong:
        return;
      case Opcode.Close:
        return this.#end(payload.length < 2 ? undefined : payload.readUInt16BE(0));
      case Opcode.Text:
      case Opcode.Binary:
      case Opcode.Continuation:
        if ((opcode === Opcode.Continuation) === (this.#pieces.length === 0)) {
          throw new FrameError(
            CloseCode.ProtocolError,
            'a new message starts inside a fragmented message, or a continuation frame has no first frame',
          );
        }
        return this.#takePiece(payload, isFinal);
      default:
        throw new FrameError(CloseCode.ProtocolError, 'unknown opcode');
    }
  }

  #takePiece(payload: Buffer, isFinal: boolean): void {
    this.#pieces.push(payload);
    const bytes = this.#pieces.reduce((sum, { length }) => sum + length, 0);
    if (bytes > MAX_MESSAGE_BYTES) throw new FrameError(CloseCode.MessageTooBig, 'a message is too large');
    if (!isFinal) return;
    const message = Buffer.concat([...this.#pieces, Buffer.from('\n')]);
    this.#pieces = [];
    if (!this.messages.push(message)) this.#socket.pause();
  }

  /** Closes the connection after a close frame or a protocol violation. */
  #end(code: number | undefined): void {
    this.close(code);
    this.messages.destroy();
  }
}
