import { dlopen } from 'bun:ffi';
import { toNamespacedPath } from 'node:path';
import type { openUnshared as openWithLibuv } from '../base/files/open-unshared.ts';

interface Kernel32 {
  CreateFileW(
    name: Uint8Array,
    access: number,
    share: number,
    security: null,
    how: number,
    flags: number,
    template: null,
  ): bigint;
  GetLastError(): number;
  CloseHandle(handle: bigint): number;
}

const GENERIC_READ = 0x8000_0000;
const OPEN_EXISTING = 3;
const OPEN_ALWAYS = 4;
const FILE_FLAG_DELETE_ON_CLOSE = 0x0400_0000;
const INVALID_HANDLE_VALUE = -1n;
const ERROR_SHARING_VIOLATION = 32;

const { symbols: kernel32 } = dlopen<Kernel32>('kernel32.dll', {
  CreateFileW: { args: ['ptr', 'u32', 'u32', 'ptr', 'u32', 'u32', 'ptr'], returns: 'i64' },
  GetLastError: { args: [], returns: 'u32' },
  CloseHandle: { args: ['i64'], returns: 'i32' },
});

/** The standalone build for Windows uses this function, because Bun ignores libuv's flag for an unshared file. */
export const openUnshared: typeof openWithLibuv = (path, isTemporary) => {
  const name = Buffer.from(`${toNamespacedPath(path)}\0`, 'utf16le');
  const [how, flags] = isTemporary ? [OPEN_ALWAYS, FILE_FLAG_DELETE_ON_CLOSE] : [OPEN_EXISTING, 0];
  const handle = kernel32.CreateFileW(name, GENERIC_READ, 0, null, how, flags, null);
  if (handle === INVALID_HANDLE_VALUE) return kernel32.GetLastError() === ERROR_SHARING_VIOLATION ? 'busy' : 'failed';
  return () => void kernel32.CloseHandle(handle);
};
