/** Ends a child together with the processes that it has started. They are in our process group, so we cannot signal the group. */
import { readdirSync, readFileSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt, Deadline } from '../../base/index.ts';

const GRACE_MS = 5000;
const POLL_MS = 20;

/** The state and the parent from proc(5). Undefined if the process is gone, or the system has no /proc. */
function statusOf(pid: number): { readonly isZombie: boolean; readonly parent: number } | undefined {
  const [, state, parent] =
    /^.*\) (\S) (\d+)/s.exec(attempt(() => readFileSync(`/proc/${pid}/stat`, 'latin1')) ?? '') ?? [];
  return state === undefined ? undefined : { isZombie: state === 'Z', parent: Number(parent) };
}

function withDescendants(pids: readonly number[]): number[] {
  const all = (attempt(() => readdirSync('/proc')) ?? []).map(Number).filter(Number.isInteger);
  const parents = all.map((pid) => ({ pid, parent: statusOf(pid)?.parent }));
  // The loop also visits the processes that are added while it runs.
  const tree = new Set(pids);
  for (const member of tree) for (const { pid, parent } of parents) if (parent === member) tree.add(pid);
  return [...tree];
}

const send = (pid: number, signal: NodeJS.Signals | 0): boolean => attempt(() => process.kill(pid, signal)) === true;

/** Sends SIGTERM, and SIGKILL to the processes that are still running after a few seconds. */
export async function endTree(child: number): Promise<void> {
  let running = withDescendants([child]).filter((pid) => send(pid, 'SIGTERM'));
  for (const deadline = Deadline.after(GRACE_MS); running.length > 0 && !deadline.hasPassed; ) {
    await sleep(POLL_MS);
    running = running.filter((pid) => send(pid, 0) && statusOf(pid)?.isZombie !== true);
  }
  for (const pid of withDescendants(running)) send(pid, 'SIGKILL');
}
