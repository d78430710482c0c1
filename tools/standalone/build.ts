import { execFileSync } from 'node:child_process';
import { closeSync, linkSync, mkdirSync, openSync, readFileSync, renameSync, rmSync, writeSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { root } from '../project.ts';
import { addLoader } from './loader/add-loader.ts';
import { compileStart } from './loader/compile-start.ts';
import { interpreterOf, readElf } from './loader/elf.ts';
import { librariesFor, UnfitMachine } from './loader/libraries.ts';
import { bunFor, executableName, hostTarget, type Target } from './targets.ts';
import { withoutSignature } from './unsign.ts';

/** The names of the executable, which are hard links to one file. */
export const TOOLS = ['etcdctl', 'etcdutl', 'etcd'] as const;

export const toolFiles = (target: Target): string[] => TOOLS.map((tool) => executableName(tool, target));

/**
 * Write in large chunks, because the page cache keeps a file in the chunks that it was written in, and large chunks
 * cause fewer page faults.
 */
const WRITE_BYTES = 1024 * 1024;

export interface StandaloneOptions {
  readonly target: Target;
  /** The output directory, which gets the executable under each of its names. */
  readonly directory: string;
  /** Compile to bytecode even if machine code is possible. */
  readonly bytecode?: boolean;
}

export interface StandaloneBuild {
  readonly form: 'machine code' | 'bytecode';
  /** Undefined if the executable contains no C library. */
  readonly glibcVersion: string | undefined;
}

/** Builds the standalone executable for one target. */
export function buildStandalone({ target, directory, bytecode = false }: StandaloneOptions): StandaloneBuild {
  // Bun cannot cross-compile to machine code. Its compiler is experimental, so only the tested target uses it.
  const form = !bytecode && target === 'linux-x64' && target === hostTarget() ? 'machine code' : 'bytecode';
  const partial = resolve(directory, `partial-${process.pid}`);
  mkdirSync(partial, { recursive: true });
  try {
    // The executable contains the name of the output file, so a reproducible build needs a fixed name.
    const file = join(partial, executableName('etcdctl', target));
    const args = ['tools/standalone/compile.ts', file, `bun-${target}`, bunFor(target), form];
    execFileSync(bunFor(hostTarget()), args, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] });
    const glibcVersion = target === 'linux-x64' ? bundleGlibc(file) : undefined;
    if (target === 'darwin-x64') overwrite(file, withoutSignature(readFileSync(file)));
    for (const tool of toolFiles(target).slice(1)) linkSync(file, `${partial}/${tool}`);
    // The previous files may be running, so each is replaced atomically.
    for (const tool of toolFiles(target)) renameSync(`${partial}/${tool}`, `${directory}/${tool}`);
    return { form, glibcVersion };
  } finally {
    rmSync(partial, { recursive: true });
  }
}

/**
 * Adds this machine's glibc to the executable and returns its version. Warns if there is no suitable glibc or no C
 * compiler.
 */
function bundleGlibc(path: string): string | undefined {
  const executable = readElf(readFileSync(path), path);
  try {
    const { version, files } = librariesFor(executable, interpreterOf(executable)?.path ?? '');
    overwrite(path, addLoader(executable, files, compileStart()));
    return version;
  } catch (error) {
    if (!(error instanceof UnfitMachine)) throw error;
    console.warn(`The executable will need the system's glibc, because ${error.message}`);
    return undefined;
  }
}

function overwrite(path: string, bytes: Buffer): void {
  const file = openSync(path, 'w');
  for (let offset = 0; offset < bytes.length;) {
    offset += writeSync(file, bytes, offset, Math.min(WRITE_BYTES, bytes.length - offset));
  }
  closeSync(file);
}
