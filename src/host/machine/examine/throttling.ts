/** Reads how much the limits of its cgroups hold a process back. Only cgroup v2 is read. */
import { posix } from 'node:path';
import type { Throttling } from '../facts/index.ts';
import { below } from '../files/node-root.ts';
import { cgroupsOf, textIn } from '../files/proc.ts';

/** The kernel counts only the periods in which the cgroup has run. A start alone uses up the quota in many periods. */
const MIN_PERIODS = 100;
const HEAVY_CPU_PERCENT = 25;
/** The share of the last minute in which all threads have waited for memory. */
const HEAVY_MEMORY_PERCENT = 10;

/** @param process `/proc/PID` */
export function throttlingOf(process: string, root: string): Throttling[] {
  const own = /^0::(\/.*)$/m.exec(cgroupsOf(process))?.[1];
  // From another cgroup namespace, the path begins with `/..` and leads nowhere.
  if (own === undefined || own.startsWith('/..')) return [];
  const parts = own.split('/').filter(Boolean);
  // In a container, the root has limits too.
  const cgroups = Array.from({ length: parts.length + 1 }, (_, up) =>
    posix.join('/', ...parts.slice(0, parts.length - up)),
  );
  const first = (read: typeof ofCpu): Throttling[] =>
    cgroups.flatMap((cgroup) => read(below(root, `/sys/fs/cgroup${cgroup}`), cgroup) ?? []).slice(0, 1);
  return [...first(ofCpu), ...first(ofMemory)];
}

const counter = (text: string, name: string): number =>
  Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? 0);

function ofCpu(folder: string, cgroup: string): Throttling | undefined {
  const [quota = Number.NaN, period = Number.NaN] = textIn(folder, 'cpu.max').split(' ').map(Number);
  const stat = textIn(folder, 'cpu.stat');
  const periods = counter(stat, 'nr_periods');
  const percent = Math.round((100 * counter(stat, 'nr_throttled')) / periods);
  const isHeavy = quota > 0 && periods >= MIN_PERIODS && percent >= HEAVY_CPU_PERCENT;
  return isHeavy ? { kind: 'cpu', cgroup, limit: quota / period, percent } : undefined;
}

/** A healthy etcd reaches its limit too, when the cache of its files fills the cgroup. Only the waiting shows harm. */
function ofMemory(folder: string, cgroup: string): Throttling | undefined {
  const events = textIn(folder, 'memory.events');
  const reached = ['max', 'high'].filter((name) => counter(events, name) > 0);
  const limit = Math.min(
    ...reached.map((name) => Number(textIn(folder, `memory.${name}`)) || Number.POSITIVE_INFINITY),
  );
  const percent = Math.round(Number(/^full .*avg60=([\d.]+)/m.exec(textIn(folder, 'memory.pressure'))?.[1]));
  const isHeavy = Number.isFinite(limit) && percent >= HEAVY_MEMORY_PERCENT;
  return isHeavy ? { kind: 'memory', cgroup, limit, percent } : undefined;
}
