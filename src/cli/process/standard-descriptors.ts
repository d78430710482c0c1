/** What the descriptors 0, 1 and 2 are, and plain writes to them. */
import { closeSync, fstatSync, write, writeSync } from 'node:fs';
import { attempt, builtins, codeOf, sleep } from '../../base/index.ts';

export const IS_WINDOWS = process.platform === 'win32';

/**
 * Returns the same result as `isatty`. Loading `isatty` takes a millisecond, so it is loaded only if the descriptor is
 * a character device.
 */
export function isTerminal(descriptor: 0 | 1 | 2): boolean {
  try {
    return (IS_WINDOWS || fstatSync(descriptor).isCharacterDevice()) && builtins.tty.isatty(descriptor);
  } catch {
    return false; // the descriptor is closed
  }
}

export function isPipe(descriptor: number): boolean {
  try {
    const stats = fstatSync(descriptor);
    return !stats.isFile() && !stats.isCharacterDevice();
  } catch {
    return false; // the descriptor is closed
  }
}

export const canBlock = (descriptor: 1 | 2): boolean => (isTerminal(descriptor) ? !IS_WINDOWS : isPipe(descriptor));

/** Node.js restores its terminals when it exits, and aborts if a terminal has hung up. It skips a closed descriptor. */
export function closeLostTerminals(): void {
  if (IS_WINDOWS) return;
  for (const descriptor of [0, 1, 2] as const)
    attempt(() => fstatSync(descriptor).isCharacterDevice() && !isTerminal(descriptor) && closeSync(descriptor));
}

const sleeper = new Int32Array(new SharedArrayBuffer(4));

export function writeAll(descriptor: number, bytes: Uint8Array): void {
  let offset = 0;
  while (offset < bytes.length) {
    try {
      offset += writeSync(descriptor, bytes, offset);
    } catch (error) {
      // A non-blocking pipe has a slow reader.
      if (codeOf(error) !== 'EAGAIN') throw error;
      Atomics.wait(sleeper, 0, 0, 2);
    }
  }
}

export async function writeAllAsync(descriptor: number, bytes: Uint8Array): Promise<void> {
  const writeFrom = (offset: number): Promise<number> =>
    new Promise((resolve, reject) => {
      write(descriptor, bytes.subarray(offset), (error, written) => (error ? reject(error) : resolve(written)));
    });
  for (let offset = 0; offset < bytes.length;) {
    try {
      offset += await writeFrom(offset);
    } catch (error) {
      if (codeOf(error) !== 'EAGAIN') throw error;
      await sleep(1);
    }
  }
}
