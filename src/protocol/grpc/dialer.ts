import type { NetConnectOpts, Socket } from 'node:net';
import { builtins } from '../../base/index.ts';
import { isIpAddress } from './address.ts';
import { connectToHost } from './connect-any.ts';
import { LateSocket } from './late-socket.ts';
import { connectTls, createContext, type TlsContext } from './tls.ts';
import type { ClientSocket } from './transport.ts';
import type { Address, ChannelOptions, Proxy, TlsMaterial, TlsOptions, Tunnel } from './types.ts';

const READ_BYTES = 256 * 1024;

/** Opens connections to one address. The standalone build replaces this class with its own. */
export class Dialer {
  readonly address: Address;
  readonly #proxy: Proxy | Tunnel | undefined;
  #tls: TlsOptions | undefined;
  #context: TlsContext | undefined;

  constructor(address: Address, { tls, proxy }: Pick<ChannelOptions, 'tls' | 'proxy'>) {
    this.address = address;
    this.#tls = tls;
    this.#proxy = address.kind === 'tcp' || (proxy !== undefined && 'open' in proxy) ? proxy : undefined;
  }

  /** The TLS options, or undefined for a plaintext connection. */
  get tls(): TlsOptions | undefined {
    return this.#tls;
  }

  /**
   * Starts to connect; the socket emits events for the result.
   * @throws Error if the TLS files or the address are invalid
   */
  dial(): ClientSocket {
    const renewal = this.#tls?.renewal;
    if (renewal?.isDue === true) return this.#later(async () => this.#renew(await renewal.read()));
    return this.#proxy === undefined ? this.connect() : this.#later(async () => {});
  }

  /** Connects without a proxy, using the TLS files that are already loaded. */
  protected connect(): ClientSocket {
    const { address } = this;
    if (this.#tls !== undefined) this.#context ??= createContext(this.#tls);
    if (address.kind === 'tcp' && !isIpAddress(address.host)) {
      return this.#connectByName(address.host, address.port);
    }
    const target = address.kind === 'unix' ? { path: address.path } : { host: address.host, port: address.port };
    return this.#tls === undefined ? this.#connectPlain(target) : this.#connectTls(this.#tls, target);
  }

  /**
   * Whether plaintext sockets read into one reused buffer, which halves the system time of a large snapshot download.
   */
  protected readonly readsInPlace: boolean = true;

  /**
   * True if TLS is configured but no TLS context could be created. A failure to connect is then caused by the TLS
   * files.
   */
  get lacksContext(): boolean {
    return this.#tls !== undefined && this.#context === undefined;
  }

  /** Connects after an asynchronous step: reloading the TLS files or opening a tunnel through the proxy. */
  #later(prepare: () => Promise<void>): ClientSocket {
    return new LateSocket(this.#tls !== undefined, async (late, signal) => {
      await prepare();
      if (this.#proxy === undefined) return this.connect();
      late.emit('lookup');
      return this.#secure(await this.#tunnel(this.#proxy, signal));
    });
  }

  #renew(material: TlsMaterial): void {
    this.#tls = { ...this.#tls, ...material };
    this.#context = undefined;
  }

  async #tunnel(proxy: Proxy | Tunnel, signal: AbortSignal): Promise<Socket> {
    const { openTunnel } = await import('./tunnel.ts');
    const socket = await openTunnel(proxy, this.address, signal);
    // The tunnel's socket is paused. A TLS socket resumes it automatically. Without TLS, resume it once the HTTP/2
    // session listens for data.
    if (this.#tls === undefined) setImmediate(() => socket.resume());
    return socket;
  }

  #connectByName(host: string, port: number): ClientSocket {
    const connect = (ip: string): Socket => {
      const target = { host: ip, port };
      return this.#tls === undefined ? this.#connectPlain(target) : builtins.net.connect({ ...target, noDelay: true });
    };
    return new LateSocket(this.#tls !== undefined, async (late, signal) =>
      this.#secure(await connectToHost(host, connect, signal, () => late.emit('lookup'))),
    );
  }

  /** Starts TLS on a connected socket if TLS is configured. */
  #secure(socket: Socket): ClientSocket {
    return this.#tls === undefined ? socket : this.#connectTls(this.#tls, { socket });
  }

  #connectTls(
    options: TlsOptions,
    target: { socket: Socket } | { path: string } | { host: string; port: number },
  ): ClientSocket {
    this.#context ??= createContext(options);
    return connectTls(target, this.address, options, this.#context);
  }

  #connectPlain(target: NetConnectOpts): Socket {
    const plain = { ...target, noDelay: true };
    if (!this.readsInPlace) return builtins.net.connect(plain);
    const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
    const take = (length: number, bytes: Uint8Array): boolean => socket.emit('data', bytes.subarray(0, length));
    const socket = builtins.net.connect({ ...plain, onread: { buffer, callback: take } });
    return socket;
  }
}
