import { equalBytes, rawTextBytes } from '../../base/index.ts';
import type { KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import type { CallBounds } from '../api.ts';
import { candidacyExpired, notLeader } from './errors.ts';
import { Contender, holdPlace, isCreatedAt, readPlace, waitForTurn } from './queue.ts';
import { untilAnswered } from './until-answered.ts';

/**
 * A leader election that uses etcd's key layout. It is therefore compatible with Go's `etcdctl elect` and
 * concurrency.Election. The oldest key in the election's directory belongs to the leader, and holds the value that the
 * leader has proclaimed.
 */
export class Election extends Contender {
  #header: ResponseHeader | undefined;

  /** Header of the last response about this candidate's key. */
  get header(): ResponseHeader | undefined {
    return this.#header;
  }

  /**
   * Becomes a candidate with the given value and waits until it is the leader. On failure, or when `signal` fires
   * first, the candidate's key is deleted.
   * @throws ClientError, ConcurrencyError (`context canceled`, `election: session is expired`)
   */
  async campaign(proposal: string, signal?: AbortSignal): Promise<void> {
    await holdPlace(this.place, signal, candidacyExpired, async (waiting) => {
      await this.#stand(rawTextBytes(proposal), waiting);
      const hasWaited = await waitForTurn(this.place, waiting);
      if (hasWaited && (await readPlace(this.place, waiting)) === undefined) throw candidacyExpired();
    });
  }

  /** Changes the leader's proclaimed value. @throws ClientError, ConcurrencyError when this candidate's key is gone */
  async proclaim(proposal: string, bounds?: CallBounds): Promise<void> {
    if (this.place.revision === 0n) throw notLeader();
    await this.#put(rawTextBytes(proposal), bounds);
  }

  async #stand(proposal: Uint8Array, signal: AbortSignal): Promise<void> {
    const { client, lease } = this.place.session;
    const request = {
      compare: [isCreatedAt(this.place.key, 0n)],
      success: [{ request_put: { key: this.place.key, value: proposal, lease } }],
      failure: [{ request_range: { key: this.place.key } }],
    };
    const response = await untilAnswered(() => client.kv.txn(request, { signal }), { signal });
    this.#header = response.header;
    const own: KeyValue | undefined = response.responses[0]?.response_range?.kvs[0];
    this.place.revision = own?.create_revision ?? response.header?.revision ?? 0n;
    this.place.onQueued?.();
    // This session's key existed already, from an earlier campaign. Update its value if the proposal has changed.
    if (own !== undefined && !equalBytes(own.value, proposal)) await this.#put(proposal, { signal });
  }

  async #put(value: Uint8Array, bounds?: CallBounds): Promise<void> {
    const { client, lease } = this.place.session;
    const response = await client.kv.txn(
      {
        compare: [isCreatedAt(this.place.key, this.place.revision)],
        success: [{ request_put: { key: this.place.key, value, lease } }],
      },
      bounds,
    );
    if (!response.succeeded) {
      this.place.revision = 0n;
      throw notLeader();
    }
    this.#header = response.header;
  }
}
