/** Finds out whether an interactive shell has started this process. */
import { readFileSync } from 'node:fs';

export interface ProcessFacts {
  readonly name: string;
  readonly parent: number;
  readonly group: number;
  /** Unknown if the facts come from `ps`. */
  readonly session?: number;
}

export type ReadProcess = (pid: number) => ProcessFacts | undefined;

const SHELL = /^-?(sh|ash|bash|rbash|dash|busybox|zsh|m?ksh|t?csh|fish|nu|pwsh|elvish|xonsh|yash)[-.\d]*$/;

/**
 * An interactive shell makes each command the leader of a new process group within the shell's session. sudo and the
 * init process of a container do that too, also for a script, so the parent has to be a shell.
 */
export function isShellJob(pid: number, read: ReadProcess): boolean {
  const own = read(pid);
  const parent = own && read(own.parent);
  if (own === undefined || parent === undefined) return false;
  if (parent.name === 'sudo') return isShellJob(own.parent, read);
  return own.group === pid && own.session !== pid && SHELL.test(parent.name);
}

export const fromProc: ReadProcess = (pid) => {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const nameEnd = stat.lastIndexOf(')');
    const [, parent = 0, group = 0, session = 0] = stat
      .slice(nameEnd + 2)
      .split(' ')
      .map(Number);
    return { name: stat.slice(stat.indexOf('(') + 1, nameEnd), parent, group, session };
  } catch {
    return undefined; // The process is outside this container, or there is no /proc.
  }
};

/** For systems without /proc, such as macOS. */
export const fromPs: ReadProcess = (pid) => {
  const columns = ['-o', 'ppid=', '-o', 'pgid=', '-o', 'comm='];
  // Loading this module takes milliseconds, and the caller cannot wait for `import()`.
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const { stdout } = spawnSync('/bin/ps', [...columns, '-p', String(pid)], { encoding: 'utf8' });
  const [, parent, group, path] = /^\s*(\d+)\s+(\d+)\s+(.+)/.exec(stdout ?? '') ?? [];
  if (path === undefined) return undefined;
  return { name: path.slice(path.lastIndexOf('/') + 1), parent: Number(parent), group: Number(group) };
};

let known: boolean | undefined;

/** Windows has no process groups. There, a console counts as an interactive shell. */
export const isOwnShellJob = (): boolean =>
  (known ??= process.platform === 'win32' || isShellJob(process.pid, process.platform === 'linux' ? fromProc : fromPs));
