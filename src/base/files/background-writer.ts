import { EarlySync } from './early-sync.ts';
import type { File } from './files.ts';
import { writeFullyAsync } from './read-write.ts';

/**
 * Writes a growing file in the background, one write at a time. It starts syncing to disk before the file is complete.
 */
export class BackgroundWriter {
  readonly #file: File;
  readonly #sync: EarlySync;
  #writing: Promise<void> | undefined;

  constructor(file: File) {
    this.#file = file;
    this.#sync = new EarlySync(file);
  }

  /**
   * Waits for the previous write and starts the next write. The chunk must not change until its write has finished.
   * @throws the error of an earlier write or sync
   */
  async write(chunk: Uint8Array, position: number): Promise<void> {
    await this.#writing;
    this.#sync.grown(position);
    this.#writing = writeFullyAsync(this.#file, chunk, position);
    this.#writing.catch(() => undefined); // reported to the next caller that awaits it
  }

  /**
   * Waits for the write and the sync that are under way. Call it before the last sync, and before the file is closed.
   * @throws the error of any write or sync
   */
  async settle(): Promise<void> {
    try {
      await this.#writing;
    } finally {
      await this.#sync.settle();
    }
  }
}
