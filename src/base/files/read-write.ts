/** Reads and writes whole buffers, although a single call may transfer fewer bytes. */
import { FileError } from './file-errors.ts';
import type { File } from './files.ts';

/** Reads until `into` is full or the file ends; returns the bytes read. */
export function readFully(file: File, into: Uint8Array, position: number): number {
  let done = 0;
  while (done < into.length) {
    const count = file.readAt(into.subarray(done), position + done);
    if (count === 0) break;
    done += count;
  }
  return done;
}

/** Like `readFully`, without blocking. */
export async function readFullyAsync(file: File, into: Uint8Array, position: number): Promise<number> {
  let done = 0;
  while (done < into.length) {
    const count = await file.readAtAsync(into.subarray(done), position + done);
    if (count === 0) break;
    done += count;
  }
  return done;
}

/** Writes all of `bytes`, with as many calls as needed. */
export function writeFully(file: File, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length;) {
    done += progress(file, file.writeAt(bytes.subarray(done), position + done));
  }
}

/** Like `writeFully`, without blocking. */
export async function writeFullyAsync(file: File, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    done += progress(file, await file.writeAtAsync(bytes.subarray(done), position + done));
  }
}

/** Throws if a write stored no bytes, because the caller would otherwise retry forever. */
function progress(file: File, written: number): number {
  if (written <= 0) throw new FileError('write', file.path, 'EIO', 'short write');
  return written;
}
