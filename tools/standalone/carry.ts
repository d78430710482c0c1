/**
 * Puts this machine's C library into a standalone file for linux-x64, so that it runs on systems without one. Adds
 * three segments after those of Bun: the entry code (start.c), its data, and the libraries.
 */
import { readFileSync } from 'node:fs';
import { RUNTIME_VARIABLES, SERVER_VARIABLES } from '../../src/standalone/variables.ts';
import {
  addressOf,
  freeAddress,
  PAGE,
  PT_LOAD,
  type Segment,
  interpreterOf,
  PF_R,
  PF_W,
  PF_X,
  roundUp,
  withSegments,
  type Elf,
} from './elf.ts';
import { withHook } from './hooks.ts';
import { C_LIBRARY, type Library } from './libraries.ts';

/** Must equal the value in start.c. */
const CODE_BYTES = 4096;
const ENTRY = 0;
const OPEN_LIBRARY = 32;
const OPEN_FILE = 48;
const MAX_FILES = 16;
/** Of a client, and of the server. */
const VARIABLES = 6 + 3;

/** The functions with which the runtime and the C library open files. */
const OPENING = ['open64', 'openat64', '__open64_nocancel'];

/** The program for short commands: see small-runtime/. */
export interface SmallProgram {
  readonly elf: Elf;
  /** Its memory when it is ready for a command, which begins at IMAGE_ADDRESS. */
  readonly image: Buffer;
}

/** Must equal the value in small-runtime/src/memory.rs. */
const IMAGE_ADDRESS = 0x6000_0000;

/** The machine code of start.c. */
export function startCode(): Buffer {
  const hex = readFileSync(new URL('start.hex', import.meta.url), 'latin1');
  const [, ...lines] = hex.split('\n');
  return Buffer.from(lines.join(''), 'hex');
}

/**
 * @param small is absent if all commands run in Bun
 * @returns the executable with the libraries in it
 * @throws Error if the executable or a library has an unknown form
 */
export function carrying(executable: Elf, libraries: readonly Library[], small?: SmallProgram): Buffer {
  const loader = interpreterOf(executable);
  if (loader === undefined) throw new Error('the executable asks for no loader');
  if (libraries.length > MAX_FILES)
    throw new Error(`there is room for ${MAX_FILES} libraries, not ${libraries.length}`);
  const code = freeAddress(executable);
  const settings = code + CODE_BYTES;
  const contents = settings + CODE_BYTES;
  const files = libraries.map(({ name, elf }, index) => ({ name, bytes: hooked(name, elf, index, code) }));

  const parts: Buffer[] = [];
  let end = contents;
  const place = (bytes: Buffer): number => {
    const address = end;
    parts.push(bytes, Buffer.alloc(roundUp(bytes.length, 16) - bytes.length));
    end += roundUp(bytes.length, 16);
    return address;
  };
  const variables = [...Object.entries(RUNTIME_VARIABLES), ...Object.entries(SERVER_VARIABLES)].map(([name, value]) =>
    place(Buffer.from(`${name}=${value}\0`)),
  );
  if (variables.length !== VARIABLES) throw new Error(`start.c adds ${VARIABLES} variables, not ${variables.length}`);
  const table = files.flatMap(({ name, bytes }) => [place(Buffer.from(`${name}\0`)), place(bytes), bytes.length]);
  const headers = addressOf(executable, executable.headersOffset);
  const program = [executable.entry, headers, executable.headers.length, loader.address];
  const other = small === undefined ? [0, 0, 0] : placeOf(small.elf);
  const known = [...program, ...variables, ...other, files.length, ...table];
  const page = Buffer.alloc(CODE_BYTES);
  for (const [index, value] of known.entries()) page.writeBigUInt64LE(BigInt(value), index * 8);
  return withSegments(
    executable,
    [
      { flags: PF_R | PF_X, address: code, bytes: startCode() },
      { flags: PF_R | PF_W, address: settings, bytes: page },
      { flags: PF_R, address: contents, bytes: Buffer.concat(parts) },
      ...(small === undefined ? [] : segmentsOf(small, contents)),
    ],
    code + ENTRY,
  );
}

const placeOf = (elf: Elf): number[] => [elf.entry, addressOf(elf, elf.headersOffset), elf.headers.length];

/** The program and its memory, at the addresses for which they were made. */
function segmentsOf({ elf, image }: SmallProgram, before: number): Segment[] {
  const program = elf.headers
    .filter(({ type }) => type === PT_LOAD)
    .map((header) => {
      // The kernel maps whole pages. Memory that the file leaves out is zeros.
      const skew = header.address % PAGE;
      const bytes = Buffer.alloc(skew + header.memorySize);
      elf.bytes.copy(bytes, 0, header.offset - skew, header.offset + header.fileSize);
      return { flags: header.flags, address: header.address - skew, bytes };
    });
  const all = [...program, { flags: PF_R | PF_W, address: IMAGE_ADDRESS, bytes: image }];
  if (all.some(({ address }) => address <= before)) throw new Error('the small runtime is not above the executable');
  return all;
}

/** The loader opens libraries, and the C library opens files. The other libraries open nothing. */
function hooked(name: string, elf: Elf, index: number, code: number): Buffer {
  if (index === 0) return withHook(elf, code + OPEN_LIBRARY, name);
  return name === C_LIBRARY ? withHook(elf, code + OPEN_FILE, name, OPENING) : elf.bytes;
}
