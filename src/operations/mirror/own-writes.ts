import { hint } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';

/**
 * Notices that a mirror within one cluster receives its own writes from its source. A gRPC proxy does not tell its
 * namespace, so only this shows that one namespace lies inside the other. The mirror would go on until etcd is full.
 */
export class OwnWrites {
  /** A revision that the mirror has written, and that the source's watch has not passed. One revision is enough. */
  #awaited: bigint | undefined;

  wrote(revision: bigint | undefined): void {
    this.#awaited ??= revision;
  }

  /** @throws OperationError `overlap` if a change of the source is the mirror's own write */
  refuse(revision: bigint): void {
    if (this.#awaited === undefined || revision < this.#awaited) return;
    if (revision === this.#awaited) {
      throw new OperationError(
        'overlap',
        'the namespaces of the source and the destination overlap in the same cluster',
        {
          details: [
            'the mirror has stopped, because it was about to copy its own copies. The keys that it has written remain',
            hint`give a destination outside the source, or another cluster`,
          ],
        },
      );
    }
    this.#awaited = undefined;
  }
}
