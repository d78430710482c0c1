// Runs in Bun, started by tools/standalone.mjs: puts the C library of this machine into a
// finished file for linux-x64. Argument: the path of the file. Prints what it did. If this
// machine has no suitable C library, the file has none, with a message. An executable in
// another form than that of the current Bun is an error.
import { chmodSync, closeSync, openSync, readFileSync, renameSync, writeSync } from 'node:fs';
import process from 'node:process';
import { carrying } from './standalone/carry.ts';
import { interpreterOf, readElf } from './standalone/elf.ts';
import { librariesFor, UnfitLibrary } from './standalone/libraries.ts';

const pieceBytes = 1024 * 1024;

const [path, program, image] = process.argv.slice(2);
const small = program && { elf: readElf(readFileSync(program), program), image: readFileSync(image) };
const executable = readElf(readFileSync(path), path);
try {
  const { version, files } = librariesFor(executable, interpreterOf(executable).path);
  replace(path, carrying(executable, files, small));
  console.log(`glibc ${version} inside`);
} catch (error) {
  if (!(error instanceof UnfitLibrary)) throw error;
  console.log(`no C library inside, because ${error.message}`);
}

/**
 * Writes large pieces, because the page cache keeps them as they were written, and a
 * start then has fewer page faults (0.5 ms of 8.5).
 */
function replace(path, bytes) {
  const part = `${path}.part`;
  const file = openSync(part, 'wx', 0o755);
  for (let offset = 0; offset < bytes.length; ) {
    offset += writeSync(file, bytes, offset, Math.min(pieceBytes, bytes.length - offset));
  }
  closeSync(file);
  chmodSync(part, 0o755);
  renameSync(part, path);
}
