import { Timer } from '../base/index.ts';

/**
 * Keeps the process alive until `work` is done. The members do not keep it alive, so that a program exits even if it
 * forgets to stop its cluster.
 */
export async function holdingProcess<Result>(work: Promise<Result>): Promise<Result> {
  using _timer = new Timer(Number.POSITIVE_INFINITY, () => undefined);
  return await work;
}
