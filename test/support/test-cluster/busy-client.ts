import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Etcd3 } from '../../../src/embed/index.ts';

/** Writes in a loop without a pause, and ignores errors, until it is disposed of. */
export class BusyClient {
  /** The number of acknowledged writes. */
  writes = 0;
  #isOver = false;

  constructor(client: Etcd3) {
    void this.#run(client);
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
  }

  async #run(client: Etcd3): Promise<void> {
    while (!this.#isOver) {
      try {
        await client.put('busy').value(this.writes);
        this.writes += 1;
      } catch {
        await nextTurn();
      }
    }
  }
}
