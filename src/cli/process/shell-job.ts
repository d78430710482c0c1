/** Finds out whether an interactive shell has started this process. */
import { readFileSync } from 'node:fs';
import { attempt } from '../../base/index.ts';

export interface ProcessFacts {
  readonly name: string;
  readonly parent: number;
  readonly group: number;
  /** Unknown if the facts come from `ps`. */
  readonly session?: number;
  /** Reads the arguments after the program's name. */
  readonly args?: () => readonly string[];
}

export type ReadProcess = (pid: number) => ProcessFacts | undefined;

const SHELL = /^-?(sh|ash|bash|rbash|dash|busybox|zsh|m?ksh|t?csh|fish|nu|pwsh|elvish|xonsh|yash)[-.\d]*$/;

/** `-c`, also among other letters, as in `bash -ic`. bash accepts its long options with one dash too. */
const COMMAND_OPTION = /^(-(?!norc$|rcfile$|restricted$)[a-zA-Z]*c[a-zA-Z]*$|--commands?(=|$))/;

/** The words after such an option name no script. They prepare an interactive shell, as in an editor's terminal. */
const STARTUP_OPTION = /^(--?(rcfile|init-file|init-command|execute|(env-)?config|emulate|features)|-[Cs])$/;

/** `bash -ic` may replace itself by its last command, whose parent is then the shell that runs the script's file. */
function runsScript(args: readonly string[]): boolean {
  if (args.some((arg) => COMMAND_OPTION.test(arg))) return true;
  const isFile = (arg: string, at: number): boolean => /^[^-+]/.test(arg) && !/^[-+]\w*[oO]$/.test(args[at - 1] ?? '');
  // busybox takes the name of its shell as an argument.
  const file = args.findIndex((arg, at) => isFile(arg, at) && !SHELL.test(arg));
  return file >= 0 && !args.slice(0, file).some((arg) => STARTUP_OPTION.test(arg));
}

/**
 * An interactive shell makes each command the leader of a new process group within the shell's session. sudo and the
 * init process of a container do that too, also for a script, so the parent has to be a shell. A shell with `-c` runs a
 * script, even if `-i` makes it read the user's aliases.
 */
export function isShellJob(pid: number, read: ReadProcess): boolean {
  const own = read(pid);
  const parent = own && read(own.parent);
  if (own === undefined || parent === undefined) return false;
  if (parent.name === 'sudo') return isShellJob(own.parent, read);
  const isJob = own.group === pid && own.session !== pid && SHELL.test(parent.name);
  return isJob && !runsScript(parent.args?.() ?? []);
}

export const fromProc: ReadProcess = (pid) => {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const nameEnd = stat.lastIndexOf(')');
    const [, parent = 0, group = 0, session = 0] = stat
      .slice(nameEnd + 2)
      .split(' ')
      .map(Number);
    const args = () => attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'latin1').split('\0').slice(1)) ?? [];
    return { name: stat.slice(stat.indexOf('(') + 1, nameEnd), parent, group, session, args };
  } catch {
    return undefined; // The process is outside this container, or there is no /proc.
  }
};

function ps(pid: number, columns: readonly string[]): string {
  // Loading this module takes milliseconds, and the caller cannot wait for `import()`.
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const options = columns.flatMap((column) => ['-o', `${column}=`]);
  return spawnSync('/bin/ps', [...options, '-p', String(pid)], { encoding: 'utf8' }).stdout ?? '';
}

/** For systems without /proc, such as macOS. */
export const fromPs: ReadProcess = (pid) => {
  const [, parent, group, path] = /^\s*(\d+)\s+(\d+)\s+(.+)/.exec(ps(pid, ['ppid', 'pgid', 'comm'])) ?? [];
  if (path === undefined) return undefined;
  const args = () => ps(pid, ['args']).trim().split(' ').slice(1);
  return { name: path.slice(path.lastIndexOf('/') + 1), parent: Number(parent), group: Number(group), args };
};

let known: boolean | undefined;

/** Windows has no process groups. There, a console counts as an interactive shell. */
export const isOwnShellJob = (): boolean =>
  (known ??= process.platform === 'win32' || isShellJob(process.pid, process.platform === 'linux' ? fromProc : fromPs));
