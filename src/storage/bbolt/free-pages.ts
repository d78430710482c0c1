/** The free pages that the next update can use. */
export class FreePages {
  /** In descending order, so that `pop` returns the lowest id: pages near the start of the file are used first. */
  #ids: number[];

  constructor(ids: Iterable<number> = []) {
    this.#ids = [...ids].sort((a, b) => b - a);
  }

  get size(): number {
    return this.#ids.length;
  }

  /** Removes `count` consecutive pages and returns the first id; undefined if there are not that many in a row. */
  take(count: number): number | undefined {
    if (count === 1) return this.#ids.pop();
    let run = 1;
    for (let at = this.#ids.length - 2; at >= 0; at--) {
      run = this.#ids[at] === (this.#ids[at + 1] ?? 0) + 1 ? run + 1 : 1;
      if (run < count) continue;
      return this.#ids.splice(at, count).at(-1);
    }
    return undefined;
  }

  add(ids: readonly number[]): void {
    if (ids.length === 0) return;
    this.#ids = [...this.#ids, ...ids].sort((a, b) => b - a);
  }
}
