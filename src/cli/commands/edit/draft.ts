import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { equalBytes, fileError, type InputLimit, readLimitedFile } from '../../../base/index.ts';
import { editedValue, fileNameFor, isEmptied } from './text.ts';

/** The temporary file in which a value is edited. It has a private folder, which also holds the editor's own copies. */
export class Draft {
  readonly path: string;
  readonly #folder: string;
  readonly #original: Uint8Array;
  readonly #limit: InputLimit;

  /** @throws FileError */
  constructor(parent: string, { key, value }: { key: Uint8Array; value: Uint8Array }, limit: InputLimit) {
    try {
      this.#folder = mkdtempSync(join(parent, 'etcdctl-edit-'));
    } catch (error) {
      throw fileError('mkdir', parent, error);
    }
    this.path = join(this.#folder, fileNameFor(key, value));
    this.#original = value;
    this.#limit = limit;
    try {
      writeFileSync(this.path, value, { mode: 0o600 });
    } catch (error) {
      this.remove();
      throw fileError('write', this.path, error);
    }
  }

  /** Returns the bytes of the file. A file that the editor has removed counts as empty. */
  read(): Uint8Array {
    return nodeFiles.stat(this.path) ? readLimitedFile(this.path, this.#limit) : new Uint8Array(0);
  }

  trimTo(length: number): void {
    truncateSync(this.path, length);
  }

  /** Whether the file may have text that the cluster lacks. */
  get hasChanges(): boolean {
    try {
      const saved = this.read();
      return !isEmptied(saved) && !equalBytes(editedValue(this.#original, saved), this.#original);
    } catch {
      return true;
    }
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
