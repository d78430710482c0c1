import { onTestFinished, vi } from 'vitest';
import { dirname } from 'node:path';
import { type Machine, TemporarySpace, thisMachine } from '../../../src/base/files/temporary-space.ts';
import { MemoryFiles } from './memory-files.ts';

type Volume = NonNullable<ReturnType<Machine['volumeOf']>>;

export const MIB = 1024 * 1024;
/** What is left free on a small disk. */
export const RESERVE_BYTES = 128 * MIB;

/** A machine whose volumes lose the space that its open files take. */
export class MadeUpMachine implements Machine {
  readonly disk = new MemoryFiles();
  readonly open = new Set<ReturnType<MemoryFiles['open']>>();
  memory = { limitBytes: Infinity, freeBytes: Infinity };
  readonly #volumes: Record<string, Partial<Volume> | undefined>;

  /** @param volumes by their directories. An undefined volume cannot be written. */
  constructor(volumes: Record<string, Partial<Volume> | undefined> = { '/tmp': {} }) {
    this.#volumes = volumes;
    for (const directory of Object.keys(volumes)) this.disk.makeDirectories(directory);
  }

  readonly files: Machine['files'] = {
    ...thisMachine.files,
    stat: (path) => this.disk.stat(path),
    makeDirectories: (path) => this.disk.makeDirectories(path),
    removeTree: (path) => this.disk.removeTree(path),
    open: (path, mode) => {
      const file = this.disk.open(path, mode);
      const close = file.close.bind(file);
      this.open.add(file);
      return Object.assign(file, { close: () => void (this.open.delete(file) && close()) });
    },
  };

  fileBytes(directory = '/tmp'): number {
    return [...this.open].reduce((sum, file) => sum + (dirname(file.path) === directory ? file.size() : 0), 0);
  }

  volumeOf(directory: string): Volume | undefined {
    const volume = this.#volumes[directory];
    const { totalBytes = 0, freeBytes = 1e12, isMemory = false } = volume ?? {};
    return volume && { totalBytes, freeBytes: freeBytes - this.fileBytes(directory), isMemory };
  }

  memoryLimits() {
    const inMemory = Object.keys(this.#volumes).filter((directory) => this.#volumes[directory]?.isMemory);
    const usedBytes = inMemory.reduce((sum, directory) => sum + this.fileBytes(directory), 0);
    return [{ ...this.memory, freeBytes: this.memory.freeBytes - usedBytes }];
  }

  get space(): TemporarySpace {
    return new TemporarySpace('/tmp', this);
  }
}

/** A machine whose /tmp has this much room above the reserve. */
export const withRoom = (bytes: number): MadeUpMachine =>
  new MadeUpMachine({ '/tmp': { freeBytes: RESERVE_BYTES + bytes } });

/** Until the test ends, the commands of this process find that the memory is used up. */
export function useUpMemory(): void {
  const spy = vi.spyOn(thisMachine, 'memoryLimits').mockReturnValue([{ limitBytes: MIB, freeBytes: -1 }]);
  onTestFinished(() => spy.mockRestore());
}
