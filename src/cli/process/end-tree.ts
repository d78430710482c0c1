/** Ends a child together with the processes that it has started. They are in our process group, so we cannot signal the group. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import process from 'node:process';
import { attempt, Deadline, sleep } from '../../base/index.ts';

const GRACE_MS = 5000;
const POLL_MS = 100;
const PS_TIMEOUT_MS = 5000;

const statOf = (pid: string): string => attempt(() => readFileSync(`/proc/${pid}/stat`, 'latin1')) ?? '';

/** Returns a line with the ID, the state and the parent of each process. macOS has no /proc, so `ps` is asked there. */
function processLines(): string[] {
  if (existsSync('/proc/self/stat')) {
    const pids = (attempt(() => readdirSync('/proc')) ?? []).filter((name) => /^\d+$/.test(name));
    return pids.map((pid) => statOf(pid).replace(/\(.*\)/s, ''));
  }
  if (process.platform === 'win32') return [];
  const options = { encoding: 'latin1', stdio: 'pipe', timeout: PS_TIMEOUT_MS } as const;
  return (
    attempt(() => execFileSync('ps', ['-A', '-o', 'pid=', '-o', 'stat=', '-o', 'ppid='], options).split('\n')) ?? []
  );
}

const listProcesses = (): { pid: number; isZombie: boolean; parent: number }[] =>
  processLines().flatMap((line) => {
    const [, pid, state, parent] = /^\s*(\d+) +(\S)\S* +(\d+)/.exec(line) ?? [];
    return pid === undefined ? [] : { pid: Number(pid), isZombie: state === 'Z', parent: Number(parent) };
  });

function withDescendants(pids: readonly number[]): number[] {
  const parents = listProcesses();
  // The loop also visits the processes that are added while it runs.
  const tree = new Set(pids);
  for (const member of tree) for (const { pid, parent } of parents) if (parent === member) tree.add(pid);
  return [...tree];
}

const send = (pid: number, signal: NodeJS.Signals | 0): boolean => attempt(() => process.kill(pid, signal)) === true;

/** Sends SIGTERM, and SIGKILL to the processes that are still running after a few seconds. */
export async function endTree(child: number): Promise<void> {
  let running = withDescendants([child]).filter((pid) => send(pid, 'SIGTERM'));
  for (const deadline = Deadline.after(GRACE_MS); running.length > 0 && !deadline.hasPassed;) {
    await sleep(POLL_MS);
    const zombies = listProcesses().flatMap(({ pid, isZombie }) => (isZombie ? pid : []));
    running = running.filter((pid) => send(pid, 0) && !zombies.includes(pid));
  }
  for (const pid of withDescendants(running)) send(pid, 'SIGKILL');
}
