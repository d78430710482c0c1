import { statSync } from 'node:fs';
import { type InputLimit, inputLimits, readLimitedFile } from '../../../base/index.ts';

/** A file that is read again when it changes, because certificates are renewed while the server runs. */
export class WatchedFile {
  readonly #path: string;
  readonly #limit: InputLimit;
  #content: Buffer | undefined;
  #stamp = '';

  constructor(path: string, limit: InputLimit = inputLimits.tlsFile) {
    this.#path = path;
    this.#limit = limit;
  }

  /**
   * Returns the same buffer until the file changes.
   * @throws Error that names the file that cannot be read
   */
  read(): Buffer {
    const { mtimeMs, size, ino } = statSync(this.#path);
    const stamp = `${mtimeMs}/${size}/${ino}`;
    if (this.#content === undefined || stamp !== this.#stamp) {
      this.#content = readLimitedFile(this.#path, this.#limit);
      this.#stamp = stamp;
    }
    return this.#content;
  }
}
