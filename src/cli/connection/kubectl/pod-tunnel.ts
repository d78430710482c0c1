import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { attempt, Deadline, messageOf } from '../../../base/index.ts';
import { type ClientTunnel, type Explanation, within } from '../../../client/index.ts';
import type { Address } from '../../../protocol/grpc/index.ts';
import { routeError } from './errors.ts';
import type { Forwards } from './forwards.ts';
import { metricsUrlsOf, podOfHost, type Pods } from './pod.ts';

/** Reaches each member through a forward to its pod. It never connects directly. */
export class PodTunnel implements ClientTunnel {
  readonly #pods: Pods;
  readonly #forwards: Forwards;
  readonly #startTimeoutMs: number;

  /** @param startTimeoutMs how long `prepare` waits: a node that is down must not hold up the other members */
  constructor(pods: Pods, forwards: Forwards, startTimeoutMs: number) {
    this.#pods = pods;
    this.#forwards = forwards;
    this.#startTimeoutMs = startTimeoutMs;
  }

  async open(address: Address, signal: AbortSignal): Promise<Socket> {
    const port = await within(this.#localPort(address), { signal });
    const socket = connect({ host: '127.0.0.1', port, noDelay: true }).pause();
    await once(socket, 'connect');
    return socket;
  }

  async prepare(addresses: readonly Address[]): Promise<number> {
    const ordered = [...addresses.filter((address) => this.#isNamedPod(address)), ...addresses];
    for (const address of new Set(ordered)) {
      const deadline = Deadline.after(this.#startTimeoutMs);
      const port = await within(this.#localPort(address), { deadline }).catch(() => undefined);
      if (port !== undefined) return addresses.indexOf(address);
    }
    return 0;
  }

  explain(address: Address): Explanation {
    try {
      const [pod, port] = this.#destination(address);
      const failure = this.#forwards.recentFailure(pod, port);
      const [fix] = failure?.details ?? [];
      if (failure !== undefined) return { cause: `${pod}: ${failure.message}`, ...(fix && { hint: fix.text }) };
      return {
        cause: `no response from port ${port} of the pod ${pod} through kubectl`,
        hint: 'check that the pod and its node are running, and whether the endpoint needs http:// or https://',
      };
    } catch (error) {
      return { cause: messageOf(error), hint: 'check --endpoints and --kube-pod' };
    }
  }

  metricsUrls(address: Address): readonly string[] {
    if (address.kind === 'unix') return [];
    return [...new Set(attempt(() => metricsUrlsOf(podOfHost(this.#pods, address.host), address.host)))];
  }

  async #localPort(address: Address): Promise<number> {
    return this.#forwards.localPort(...this.#destination(address));
  }

  #isNamedPod(address: Address): boolean {
    return attempt(() => this.#destination(address)[0]) === this.#pods.named.name;
  }

  #destination(address: Address): [pod: string, port: number] {
    if (address.kind === 'unix') throw routeError('kubectl cannot forward to a unix socket');
    return [podOfHost(this.#pods, address.host).name, address.port];
  }
}
