/**
 * Supports `nohup`, which starts a program with SIGHUP ignored. Go's tools and their children inherit that
 * setting. Node.js resets it before our first line runs, and both runtimes reset it in every child process.
 */
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { builtins } from '../builtins.ts';
import { isExecutable } from '../files/executable.ts';

const IS_BUN = process.versions['bun'] !== undefined;
const STREAMS = [0, 1, 2];
/** The search path of `spawn` if PATH is not set. */
const DEFAULT_PATH = '/usr/bin:/bin';

/** Undefined if /proc does not show the process. */
function isIgnoredBy(pid: number | 'self'): boolean | undefined {
  try {
    const lastDigit = /^SigIgn:\s*\w*(\w)$/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1];
    return lastDigit === undefined ? undefined : Number.parseInt(lastDigit, 16) % 2 === 1;
  } catch {
    return undefined;
  }
}

const isTerminal = (stream: number): boolean => fstatSync(stream).isCharacterDevice() && builtins.tty.isatty(stream);

/** Whether the process belongs to a terminal, but its streams are redirected as `nohup` leaves them. */
function hasLeftItsTerminal(): boolean {
  const output = fstatSync(1);
  if (!output.isFile() && !output.isCharacterDevice()) return false;
  try {
    closeSync(openSync('/dev/tty', 'r'));
  } catch {
    return false;
  }
  return !STREAMS.some(isTerminal);
}

/**
 * Infers the setting that the runtime has erased. bash and zsh put the program that they start into `_`. A script under
 * `nohup` still has the setting itself. Behind sudo or dash, only the redirected streams remain as a trace.
 */
const seemsIgnored = (): boolean =>
  basename(process.env['_'] ?? '') === 'nohup' || isIgnoredBy(process.ppid) === true || hasLeftItsTerminal();

let known: boolean | undefined;

/** Whether this process was started with SIGHUP ignored. The first call has to come before any listener for SIGHUP. */
export const ignoresHangup = (): boolean =>
  (known ??= process.platform !== 'win32' && ((IS_BUN ? isIgnoredBy('self') : undefined) ?? seemsIgnored()));

/** Every program calls this function first. Bun leaves the setting alone, so it need not spend time on finding it out. */
export function keepIgnoringHangup(): void {
  if (!IS_BUN && ignoresHangup()) process.on('SIGHUP', () => undefined);
}

/**
 * Returns the command line with which a child process inherits an ignored SIGHUP. The child stays in our process group,
 * so that every other signal to the group still reaches it.
 * @param path the child's PATH
 */
export function inheritingHangup(file: string, args: readonly string[], path = DEFAULT_PATH): [string, string[]] {
  const find = (name: string): string | undefined =>
    (name.includes('/') ? [name] : path.split(delimiter).map((folder) => join(folder, name))).find(isExecutable);
  // A program that cannot be started is left to `spawn`, whose error the callers explain.
  if (!ignoresHangup() || find(file) === undefined) return [file, [...args]];
  // nohup passes on every variable, which a shell does not. On a terminal, however, it would redirect the output.
  const nohup = STREAMS.some(isTerminal) ? undefined : find('nohup');
  if (nohup !== undefined) return [nohup, [file, ...args]];
  if (isExecutable('/bin/sh')) return ['/bin/sh', ['-c', 'trap "" HUP; exec "$@"', 'sh', file, ...args]];
  return [file, [...args]];
}
