import { type Clock, systemClock } from '../../base/index.ts';
import { KubectlError } from './errors.ts';
import type { Kubectl } from './kubectl.ts';

const FIRST_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 4000;
/** An older failure neither explains a new one nor lengthens the back-off. */
const RECENT_MS = 10_000;

interface Failure {
  readonly error: KubectlError;
  readonly atMs: number;
  readonly backoffMs: number;
}

/** One `kubectl port-forward` for each pod and port. A refused connection ends kubectl, so it is restarted on demand. */
export class Forwards {
  readonly #kubectl: Pick<Kubectl, 'forward'>;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #ports = new Map<string, Promise<number>>();
  readonly #failures = new Map<string, Failure>();

  constructor(kubectl: Pick<Kubectl, 'forward'>, clock: Pick<Clock, 'nowMs'> = systemClock) {
    this.#kubectl = kubectl;
    this.#clock = clock;
  }

  /** @throws {KubectlError} during the back-off the last one at once, so that a client tries another member */
  localPort(pod: string, port: number): Promise<number> {
    const id = `${pod}:${port}`;
    const failure = this.#recent(id);
    if (failure !== undefined && this.#clock.nowMs() < failure.atMs + failure.backoffMs)
      return Promise.reject(failure.error);
    const localPort = this.#ports.get(id) ?? this.#start(id, pod, port);
    this.#ports.set(id, localPort);
    return localPort;
  }

  recentFailure(pod: string, port: number): KubectlError | undefined {
    return this.#recent(`${pod}:${port}`)?.error;
  }

  async #start(id: string, pod: string, port: number): Promise<number> {
    try {
      const { localPort, ended } = await this.#kubectl.forward(pod, port);
      void ended.then((error) => this.#fail(id, error));
      return localPort;
    } catch (error) {
      if (error instanceof KubectlError) this.#fail(id, error);
      throw error;
    }
  }

  #fail(id: string, error: KubectlError): void {
    const previous = this.#recent(id);
    const backoffMs = previous === undefined ? FIRST_BACKOFF_MS : Math.min(2 * previous.backoffMs, MAX_BACKOFF_MS);
    this.#ports.delete(id);
    this.#failures.set(id, { error, atMs: this.#clock.nowMs(), backoffMs });
  }

  #recent(id: string): Failure | undefined {
    const failure = this.#failures.get(id);
    return failure !== undefined && this.#clock.nowMs() - failure.atMs < RECENT_MS ? failure : undefined;
  }
}
