/** This many diagnoses may follow each other at once, so that each failure of a command gets its own diagnosis. */
const BURST = 5;
/** After a burst, one diagnosis may begin in this time. So this is also the maximum age of a reused finding. */
const INTERVAL_MS = 1000;

/**
 * Limits the requests that diagnose one kind of failure. Calls tend to fail together, and just when the cluster can
 * least afford more work.
 */
export class SharedDiagnosis<Finding> {
  readonly #version: (() => number) | undefined;
  #running: Promise<Finding> | undefined;
  #last: { readonly finding: Finding; readonly version: number | undefined } | undefined;
  #nextAtMs = Number.NEGATIVE_INFINITY;

  /** @param version changes when a finding may be outdated. Without it, only a running diagnosis is shared. */
  constructor(version?: () => number) {
    this.#version = version;
  }

  /** Returns undefined if no diagnosis may begin yet, and there is no current finding. */
  async find(diagnose: () => Promise<Finding>): Promise<Finding | undefined> {
    if (this.#running !== undefined) return this.#running;
    const nowMs = performance.now();
    const version = this.#version?.();
    if (nowMs < this.#nextAtMs)
      return version !== undefined && version === this.#last?.version ? this.#last.finding : undefined;
    this.#nextAtMs = Math.max(this.#nextAtMs, nowMs - (BURST - 1) * INTERVAL_MS) + INTERVAL_MS;
    this.#last = undefined;
    this.#running = diagnose().finally(() => (this.#running = undefined));
    this.#last = { finding: await this.#running, version };
    return this.#last.finding;
  }
}
