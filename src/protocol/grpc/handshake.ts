import { isIpAddress } from './address.ts';
import { OwnFailureCode, TransportFailure, type TransportPhase } from './errors.ts';
import type { ClientSocket } from './transport.ts';
import type { Address } from './types.ts';

const waitingFor = {
  resolve: 'the name server',
  connect: 'the host',
  tls: 'the TLS handshake',
  http2: 'HTTP/2 settings',
  stream: 'the stream',
} as const satisfies Record<TransportPhase, string>;

/** Tracks the phase of a new connection: DNS lookup, TCP connect, TLS handshake, HTTP/2. */
export class Handshake {
  readonly isEncrypted: boolean;
  readonly #peer: string;
  readonly #isConnecting: boolean;
  #phase: TransportPhase;

  /** @param onRefused called if the TLS server did not select HTTP/2 */
  constructor(socket: ClientSocket, address: Address, peer: string, onRefused: (error: Error) => void) {
    this.isEncrypted = socket.encrypted === true;
    this.#peer = peer;
    this.#isConnecting = socket.connecting === true;
    this.#phase = address.kind === 'tcp' && !isIpAddress(address.host) ? 'resolve' : 'connect';
    // A socket emits these events again when it retries, for example with another address.
    socket.on('lookup', () => {
      this.#phase = 'connect';
    });
    socket.on('connect', () => {
      this.#phase = this.isEncrypted ? 'tls' : 'http2';
    });
    socket.on('secureConnect', () => {
      if (socket.destroyed) return; // the server is not trusted, and `error` follows
      if (socket.alpnProtocol === 'h2') this.#phase = 'http2';
      else onRefused(refusedAlpn());
    });
  }

  /** The event to wait for before writing to the socket. Undefined if the socket is already writable. */
  get readyEvent(): string | undefined {
    if (this.isEncrypted) return 'secureConnect';
    return this.#isConnecting ? 'connect' : undefined;
  }

  /** `http2` once the TCP and TLS handshakes are complete. */
  get phase(): TransportPhase {
    return this.#phase;
  }

  /** Returns a failure that names the phase in which the connection is still waiting. */
  progress(): TransportFailure {
    return this.#unanswered(OwnFailureCode.NoAnswer, `still waiting for ${waitingFor[this.#phase]}`);
  }

  timeout(afterMs: number): TransportFailure {
    return this.#unanswered('ETIMEDOUT', `still waiting for ${waitingFor[this.#phase]} after ${afterMs} ms`);
  }

  #unanswered(code: string, message: string): TransportFailure {
    return new TransportFailure(this.#phase, code, this.#peer, message);
  }
}

function refusedAlpn(): Error {
  return Object.assign(new Error('the TLS server did not choose h2'), { code: OwnFailureCode.AlpnRefused });
}
