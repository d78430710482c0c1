/**
 * Puts this machine's C library into a standalone file for linux-x64, so that it runs on systems without one. Adds
 * two segments after those of Bun: the entry code (start.c), and its settings with the libraries.
 */
import { addressOf, type Elf, freeAddress, interpreterOf, PAGE, PF_R, PF_X, withSegments } from './elf.ts';
import { withHook } from './hooks.ts';
import type { Library } from './libraries.ts';

/** These must equal the values in start.c. */
const HOOK_OFFSET = 32;
const MAX_FILES = 16;

/**
 * @param libraries the dynamic linker first
 * @param startCode the machine code of start.c
 * @returns the executable with the loader and the libraries in it
 * @throws Error if the executable or a library has an unknown form
 */
export function addLoader(executable: Elf, libraries: readonly Library[], startCode: Buffer): Buffer {
  const linker = interpreterOf(executable);
  if (linker === undefined) throw new Error('the executable names no dynamic linker');
  if (libraries.length > MAX_FILES) throw new Error(`at most ${MAX_FILES} libraries fit, not ${libraries.length}`);
  const code = freeAddress(executable);
  const settings = Buffer.alloc(PAGE);
  const data: Buffer[] = [settings];
  let end = code + 2 * PAGE;
  /** Adds bytes to the data segment and returns their address. */
  const append = (bytes: Buffer): number => {
    data.push(bytes);
    end += bytes.length;
    return end - bytes.length;
  };
  // The fields of `struct settings` in start.c.
  const fields = [
    executable.entry,
    addressOf(executable, executable.headersOffset),
    executable.headers.length,
    linker.address,
    libraries.length,
    ...libraries.flatMap(({ name, elf }, index) => {
      const bytes = index === 0 ? withHook(elf, code + HOOK_OFFSET, name) : elf.bytes;
      return [append(Buffer.from(`${name}\0`)), append(bytes), bytes.length];
    }),
  ];
  for (const [index, value] of fields.entries()) settings.writeBigUInt64LE(BigInt(value), index * 8);
  const segments = [
    { flags: PF_R | PF_X, address: code, bytes: startCode },
    { flags: PF_R, address: code + PAGE, bytes: Buffer.concat(data) },
  ];
  return withSegments(executable, segments, code);
}
