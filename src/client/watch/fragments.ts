import type { WatchResponse } from '../../protocol/wire/index.ts';

/** Joins the fragments of a watch response, should a server or proxy send one in parts. */
export class Fragments {
  #head: WatchResponse | undefined;

  /**
   * Returns the complete response when its last fragment has arrived, else undefined. An incomplete response is
   * discarded with its stream.
   */
  push(response: WatchResponse): WatchResponse | undefined {
    const whole = this.#head === undefined ? response : join(this.#head, response);
    this.#head = response.fragment ? whole : undefined;
    return response.fragment ? undefined : whole;
  }
}

function join(head: WatchResponse, tail: WatchResponse): WatchResponse {
  for (const event of tail.events) head.events.push(event);
  return head;
}
