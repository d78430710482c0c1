import { existsSync } from 'node:fs';
import { nodeFiles } from '../../../src/base/files/node-files.ts';
import { type File, FileError, type FileSystem, type OpenMode } from '../../../src/base/index.ts';

/** A disk fault. It takes effect once the file at the path `armed` exists. */
export interface Fault {
  /** A regular expression that matches part of the paths of the affected files. */
  readonly where: string;
  /**
   * - `short`: a write stores only half of its bytes, which POSIX allows
   * - `torn`: a write stores half of its bytes, and the next write finds the disk full
   * - `ENOSPC`, `EIO`: a write fails
   * - `fsync`: fsync fails
   */
  readonly what: 'short' | 'torn' | 'ENOSPC' | 'EIO' | 'fsync';
  readonly armed: string;
}

const REASONS = { ENOSPC: 'no space left on device', EIO: 'input/output error' } as const;

/** Returns the real file system with one injected fault. */
export function faultyFiles(fault: Fault): FileSystem {
  const where = new RegExp(fault.where);
  const faulty = (file: File): File => new FaultyFile(file, fault);
  return new Proxy(nodeFiles, {
    get(target, name: keyof FileSystem) {
      if (name !== 'open') return target[name]?.bind(target);
      return (path: string, mode: OpenMode) => {
        const file = target.open(path, mode);
        return where.test(path) ? faulty(file) : file;
      };
    },
  });
}

class FaultyFile implements File {
  readonly #inner: File;
  readonly #fault: Fault;
  #isTorn = false;

  constructor(inner: File, fault: Fault) {
    this.#inner = inner;
    this.#fault = fault;
  }

  get path(): string {
    return this.#inner.path;
  }

  size(): number {
    return this.#inner.size();
  }

  readAt(into: Uint8Array, position: number): number {
    return this.#inner.readAt(into, position);
  }

  readAtAsync(into: Uint8Array, position: number): Promise<number> {
    return this.#inner.readAtAsync(into, position);
  }

  writeAt(bytes: Uint8Array, position: number): number {
    return this.#inner.writeAt(this.#written(bytes), position);
  }

  async writeAtAsync(bytes: Uint8Array, position: number): Promise<number> {
    return this.#inner.writeAtAsync(this.#written(bytes), position);
  }

  truncate(size: number): void {
    this.#inner.truncate(size);
  }

  fsync(): void {
    this.#refuseSync('fsync');
    this.#inner.fsync();
  }

  fdatasync(): void {
    this.#refuseSync('fdatasync');
    this.#inner.fdatasync();
  }

  async fdatasyncAsync(): Promise<void> {
    this.#refuseSync('fdatasync');
    await this.#inner.fdatasyncAsync();
  }

  close(): void {
    this.#inner.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  get #isArmed(): boolean {
    return existsSync(this.#fault.armed);
  }

  /** Returns the part of `bytes` that the faulty disk writes. */
  #written(bytes: Uint8Array): Uint8Array {
    const { what } = this.#fault;
    if (what === 'fsync' || !this.#isArmed) return bytes;
    const isPart = (what === 'short' || (what === 'torn' && !this.#isTorn)) && bytes.length > 1;
    if (isPart) {
      this.#isTorn = true;
      return bytes.subarray(0, bytes.length >> 1);
    }
    if (what === 'short') return bytes;
    throw this.#failure('write', what === 'EIO' ? 'EIO' : 'ENOSPC');
  }

  #refuseSync(operation: string): void {
    if (this.#fault.what === 'fsync' && this.#isArmed) throw this.#failure(operation, 'EIO');
  }

  #failure(operation: string, code: keyof typeof REASONS): FileError {
    return new FileError(operation, this.path, code, REASONS[code]);
  }
}
