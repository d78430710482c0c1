/** Something that is held, such as a lock. `using` releases it at the end of the block, and `release` does so at once. */
export interface Releasable extends Disposable {
  readonly release: () => void;
}

/** Gives `using` a step to run at the end of the block. */
export const onRelease = (release: () => void): Releasable => ({ release, [Symbol.dispose]: release });
