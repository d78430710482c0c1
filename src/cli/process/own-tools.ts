/**
 * Lets a child process start etcdctl and etcdutl by name even if they are not installed, for example in a git clone.
 */
import { copyFileSync, existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
// oxlint-disable-next-line no-restricted-imports -- the launchers are tiny
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { isExecutable } from '../../base/files/executable.ts';
import { type Message, messageOf, shellQuote, warning } from '../../base/index.ts';
import type { ChildExit, ChildOptions } from '../io/io.ts';
import { childExit } from './child.ts';

/** Defined by the build of the standalone executable. */
declare const __STANDALONE__: boolean | undefined;

const IS_WINDOWS = process.platform === 'win32';
const TOOLS = ['etcdctl', 'etcdutl'];

/** The search path for a child process if PATH is not set. */
const DEFAULT_PATH = IS_WINDOWS ? '' : '/usr/bin:/bin';

/**
 * Runs a program that may need etcdctl and etcdutl. Missing tools are put into a temporary directory at the end of
 * PATH, so an installed tool, such as Go's etcdctl, takes precedence, unless `prefersOwnTools` is set.
 * @param warn is called if the tools cannot be provided. The program still runs, since it may not need them
 */
export async function childExitWithTools(
  command: readonly string[],
  options: ChildOptions,
  warn: (problem: Message) => void,
): Promise<ChildExit> {
  // Windows calls the variable `Path`, and adding `PATH` would hide it.
  const pathName = (IS_WINDOWS && Object.keys(process.env).find((name) => name.toUpperCase() === 'PATH')) || 'PATH';
  const path = process.env[pathName] || DEFAULT_PATH;
  const missing = TOOLS.filter((tool) => options.prefersOwnTools || !isInstalled(tool, path));
  if (missing.length === 0) return childExit(command, options);

  const env = { ...options.env };
  let words = command;
  let directory: string | undefined;
  try {
    directory = mkdtempSync(resolve(tmpdir(), 'etcdctl-tools-'));
    if (directory.includes(delimiter)) throw new Error(`${dirname(directory)} has "${delimiter}" in its name`);
    for (const tool of missing) {
      if (!IS_WINDOWS) provide(tool, directory);
      else {
        const program = provideOnWindows(tool, directory, env);
        // If the command is etcdctl or etcdutl itself, start it directly. Through its batch file, cmd.exe would parse
        // the arguments a second time.
        if (command[0] === tool) words = [...program, ...command.slice(1)];
      }
    }
    env[pathName] = (options.prefersOwnTools ? [directory, path] : [path, directory]).join(delimiter);
    if (options.prefersOwnTools) {
      env['SANDBOX_ETCD_TOOLS'] = directory;
      env['SANDBOX_ETCD_PROGRAM'] = launcherOf('etcdctl')?.at(-1) ?? process.execPath;
    }
  } catch (error) {
    warn(warning`cannot put ${missing.join(' and ')} on PATH: ${messageOf(error)}`);
  }
  try {
    return await childExit(words, { ...options, env });
  } finally {
    if (directory !== undefined) remove(directory);
  }
}

function isInstalled(tool: string, path: string): boolean {
  const extensions = IS_WINDOWS ? (process.env['PATHEXT'] ?? '.EXE;.CMD').split(';') : [''];
  return path
    .split(delimiter)
    .some((directory) => extensions.some((extension) => isExecutable(join(directory, `${tool}${extension}`))));
}

/**
 * Returns the command that starts a tool on this runtime. Returns undefined in the standalone executable, where the
 * file name selects the tool.
 */
function launcherOf(tool: string): string[] | undefined {
  if (typeof __STANDALONE__ === 'boolean') return undefined;
  const here = import.meta.filename;
  if (here.endsWith('.ts')) return [process.execPath, ...process.execArgv, join(dirname(here), '..', `${tool}.ts`)];
  return [process.execPath, join(dirname(here), '..', 'bin', `${tool}.js`)];
}

const shellScript = (words: readonly string[]): string => `#!/bin/sh\nexec ${words.map(shellQuote).join(' ')} "$@"\n`;

function provide(tool: string, directory: string): void {
  const file = join(directory, tool);
  const launcher = launcherOf(tool);
  if (launcher !== undefined) {
    writeFileSync(file, shellScript(launcher), { mode: 0o700 });
    if (isExecutable(file) && existsSync('/bin/sh')) return;
    // The script cannot be run, so use a symbolic link instead. A link works even in a `noexec` directory, but needs
    // `node` on PATH.
    rmSync(file);
  }
  symlinkSync(launcher?.at(-1) ?? process.execPath, file);
}

/**
 * Writes a batch file, and a script for shells such as Git Bash.
 * @param env gets the variable that the batch file needs
 * @returns the words that start the tool
 */
function provideOnWindows(tool: string, directory: string, env: Record<string, string | undefined>): string[] {
  const program = launcherOf(tool) ?? [executableOnWindows(tool, directory)];
  // The batch file gets the tool's paths from an environment variable. cmd.exe reads batch files in the console's code
  // page, which would garble non-ASCII paths.
  const variable = `SANDBOX_${tool.toUpperCase()}`;
  env[variable] = program.map((word) => `"${word}"`).join(' ');
  writeFileSync(join(directory, `${tool}.cmd`), `@%${variable}% %*\r\n`);
  writeFileSync(join(directory, tool), shellScript(program));
  return program;
}

/**
 * On Windows, creating a link requires a privilege. The executable is therefore copied, unless etcdutl.exe already
 * exists beside it.
 */
function executableOnWindows(tool: string, directory: string): string {
  if (tool === 'etcdctl') return process.execPath;
  const beside = join(dirname(process.execPath), `${tool}.exe`);
  if (existsSync(beside)) return beside;
  const copy = join(directory, `${tool}.exe`);
  copyFileSync(process.execPath, copy);
  return copy;
}

function remove(directory: string): void {
  try {
    rmSync(directory, { recursive: true, force: true });
  } catch {
    // Windows cannot delete a program that is still running. The error is ignored so that the child's exit code is
    // reported.
  }
}
