import { EarlySync, type File, FileError, nodeFiles, writeFully } from '../../../base/index.ts';
import { CliError } from '../../errors.ts';
import { ExitCode } from '../../exit-codes.ts';

/** Small enough for the CPU cache: with 1 MiB, writing took three times as much system time. */
const bufferBytes = 128 * 1024;

/**
 * A file that only its owner can access, and that appears under its name only when it is complete:
 * the data is written to `<name>.part`, synced and renamed. After `commit`, `discard` does nothing.
 */
export class PartFile {
  readonly #path: string;
  readonly #partPath: string;
  readonly #buffer = Buffer.allocUnsafe(bufferBytes);
  readonly #sync: EarlySync;
  #buffered = 0;
  #written = 0;
  #file: File | undefined;
  #isGone = false;

  private constructor(path: string, partPath: string, file: File) {
    this.#path = path;
    this.#partPath = partPath;
    this.#file = file;
    this.#sync = new EarlySync(file);
  }

  /** @throws {CliError} exit code 5 with etcdctl's message */
  static create(path: string): PartFile {
    const partPath = `${path}.part`;
    try {
      return new PartFile(path, partPath, nodeFiles.open(partPath, 'replace'));
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      throw new CliError(ExitCode.Interrupted, `could not open ${partPath} (${error.message})`, { cause: error });
    }
  }

  /** Bytes written so far, including buffered ones. */
  get size(): number {
    return this.#written + this.#buffered;
  }

  write(bytes: Uint8Array): void {
    if (this.#buffered + bytes.length > bufferBytes) this.#flush();
    if (bytes.length >= bufferBytes) {
      this.#writeOut(bytes);
      return;
    }
    this.#buffer.set(bytes, this.#buffered);
    this.#buffered += bytes.length;
  }

  async commit(): Promise<void> {
    await this.finish();
    this.rename(this.#path);
  }

  /** Completes `<name>.part` and returns its path, so that it can be checked before `rename`. */
  async finish(): Promise<string> {
    this.#flush();
    await this.#sync.settle();
    this.#open().fsync();
    this.#close();
    return this.#partPath;
  }

  /** Gives the finished file its name. */
  rename(path: string): void {
    try {
      nodeFiles.rename(this.#partPath, path);
      this.#isGone = true;
    } catch (error) {
      nodeFiles.removeTree(this.#partPath);
      if (!(error instanceof FileError)) throw error;
      throw new Error(`could not rename ${this.#partPath} to ${path} (${error.message})`, { cause: error });
    }
  }

  async discard(): Promise<void> {
    if (this.#isGone) return;
    this.#isGone = true;
    await this.#sync.settle().catch(() => undefined); // the data is not needed
    this.#close();
    nodeFiles.removeTree(this.#partPath);
  }

  #open(): File {
    if (this.#file === undefined) throw new Error(`${this.#partPath} is closed`);
    return this.#file;
  }

  #close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  #flush(): void {
    this.#writeOut(this.#buffer.subarray(0, this.#buffered));
    this.#buffered = 0;
  }

  #writeOut(bytes: Uint8Array): void {
    try {
      writeFully(this.#open(), bytes, this.#written);
      this.#sync.grown(this.#written + bytes.length);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      throw new Error(`could not write snapshot: ${error.message}`, { cause: error });
    }
    this.#written += bytes.length;
  }
}
