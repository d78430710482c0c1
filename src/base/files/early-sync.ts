import type { File } from './files.ts';

/** A sync starts after this many new bytes. */
const SYNC_BYTES = 16 * 1024 * 1024;

/** Syncs a growing file in the background, so that the disk does not have to write everything at the end. */
export class EarlySync {
  readonly #file: File;
  #syncedTo = 0;
  #syncing: Promise<void> | undefined;
  /**
   * The first error of a sync. It is kept because the kernel reports a write error only once, and a later successful
   * sync does not recover the lost data.
   */
  #failure: unknown;

  constructor(file: File) {
    this.#file = file;
  }

  /** @throws the error of an earlier sync */
  grown(size: number): void {
    if (this.#failure) throw this.#failure;
    if (this.#syncing || size - this.#syncedTo < SYNC_BYTES) return;
    this.#syncedTo = size;
    this.#syncing = this.#file
      .fdatasyncAsync()
      .catch((error: unknown) => (this.#failure ??= error))
      .then(() => (this.#syncing = undefined));
  }

  /**
   * Waits for the sync that is under way. Call it before the last sync, and before the file is closed.
   * @throws the error of any sync
   */
  async settle(): Promise<void> {
    await this.#syncing;
    if (this.#failure) throw this.#failure;
  }
}
