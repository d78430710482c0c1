/** Slow disks, slow networks, and the load that makes requests slow. */
import { etcdctl, formatMs, formatSize, printable } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import { DISK_PARTS, FIND_STALLS, stallsText } from '../advice/stalls.ts';
import { type Detections, forEach, warning, when } from '../cause.ts';
import { disks, type Latency, roundTrips } from '../evidence/latency.ts';
import { loads, SLOW_MS } from '../evidence/load.ts';
import { memberName } from '../evidence/subject.ts';
import { throttlings } from '../evidence/throttling.ts';
import { sinceStart } from '../times.ts';
import { inline, phrase } from '../fix.ts';

const DISK_FIX = 'give etcd a disk (SSD) of its own, and restart it there';
const CPU_FIX = 'give etcd more CPU: raise or remove its CPU limit, or move other work off its host';
const NETWORK_FIX =
  'check the network between these two members with ping, and their --heartbeat-interval. If ping is fast, one of them is short of CPU, which delays these probes too. After the repair, a restart of one member at a time clears these figures';
const explains = ['slow-requests', 'frequent-elections', 'member-lagging'] as const;

function tooSlow(latency: Latency | undefined, what: string, fix: string): Detections {
  if (latency?.level === undefined) return false;
  const { level, isMedian, aboveMs, count, limits } = latency;
  const text = `${isMedian ? 'most' : 'more than 1%'} of ${what} take longer than ${formatMs(aboveMs)} (${limits.warn}ms is good)`;
  return { level, text, fix, values: { [isMedian ? 'p50_above_ms' : 'p99_above_ms']: aboveMs, count } };
}

const diskFix = ({ isStarved }: { isStarved: boolean }, fix = DISK_FIX): string =>
  isStarved ? `${CPU_FIX}. A restart clears these figures` : fix;

export const slowWalFsync = warning('slow-wal-fsync', {
  summary: "1% of the log's syncs take over 10 ms, or most of the latest syncs are slow. Over 100 ms is a failure.",
  explains,
  disk: [
    forEach(disks, (disk) => tooSlow(disk.syncs, DISK_PARTS.syncs, diskFix(disk))),
    forEach(disks, ({ recent }) => {
      if (recent === undefined) return false;
      const { slow, count, aboveMs, goodMs } = recent;
      const text = `${slow} of its latest ${count} syncs took longer than ${aboveMs}ms (${goodMs}ms is good)`;
      const fix = `its disk used to be faster: stop any other program that is using the disk, or ${DISK_FIX}`;
      return { text, fix, values: { slow, count } };
    }),
  ],
});

export const slowBackendCommit = warning('slow-backend-commit', {
  summary: "1% of the database's commits take over 25 ms. Over 250 ms is a failure.",
  explains,
  disk: forEach(disks, (disk) => tooSlow(disk.commits, DISK_PARTS.commits, diskFix(disk))),
});

export const diskStalls = warning('disk-stalls', {
  summary:
    'At least once a day, a sync takes over 1 s or a commit takes over 2 s. In a log, one recent sync over 1 s is enough.',
  explains,
  disk: forEach(disks, (disk) => {
    // One stall of the disk delays both the write-ahead log and the database, so only one of them is reported.
    const stalls = disk.stalls.find(({ areFrequent }) => areFrequent);
    if (stalls === undefined) return false;
    const fix = `${FIND_STALLS}, and stop the program that used the disk at those times, such as a backup; or ${DISK_FIX}`;
    const text = `${stallsText(stalls, disk.hours)}; a stall causes timeouts, elections and lost leases`;
    const values = { stalls: stalls.count, longest_above_ms: stalls.longestAboveMs, count: stalls.total };
    return { text, fix: diskFix(disk, fix), values };
  }),
});

export const slowNetwork = warning('slow-network', {
  summary: 'Most round trips to a peer take over 50 ms, or 1% take over 200 ms. Ten times as long is a failure.',
  explains,
  network: forEach(roundTrips, ({ peer, latency }) =>
    tooSlow(latency, `the round trips to ${memberName(peer)}`, NETWORK_FIX),
  ),
});

/** The metrics do not show how many requests waited for a defragmentation, so that stays a possible cause. */
const orDefrag = (defrags: number): string =>
  defrags === 0
    ? ''
    : `. They may instead have waited for its ${counted(defrags, 'defragmentation')}: compare the times in its log`;

const SMALL_READS_FIX =
  'the responses are small, so look up "took too long" in its log. If those requests cover wide ranges, etcd visits all their keys even for a count or a limit: make the client use narrower ranges, or watch instead';

export const expensiveReads = warning('expensive-reads', {
  summary: '1% of the range requests take over 100 ms because they read much data, or visit many keys.',
  explains,
  load: when(loads, 'expensive-reads', ({ slowReads, reads, hours, bytesPerRead, defrags, areLarge }) => ({
    text: `${slowReads} of ${reads} range requests took longer than ${SLOW_MS}ms ${sinceStart(hours)}, and it sent about ${formatSize(Math.round(bytesPerRead))} for each on average${orDefrag(defrags)}`,
    fix: !areLarge
      ? SMALL_READS_FIX
      : phrase`make the client read in pages or watch instead, or delete keys that it does not need; the log names the ranges in the lines with "took too long". ${inline(etcdctl`du`)} shows the large prefixes, but reads all keys`,
  })),
});

export const cpuStarved = warning('cpu-starved', {
  summary:
    "A member's process waits for the CPU for 40% of the time, or a slow member uses up its CPU quota in 25% of the periods.",
  explains: [
    'slow-wal-fsync',
    'slow-backend-commit',
    'disk-stalls',
    'slow-network',
    'read-failed',
    'member-not-serving',
    'member-unreachable',
  ],
  node: when(throttlings, 'cpu', ({ cgroup, limit, percent }) => ({
    text: `is short of CPU: its cgroup ${printable(cgroup)} may use ${Number(limit.toFixed(2))} CPUs, and has used that up in ${percent}% of the periods in which it ran`,
    fix: 'raise or remove that limit: CPUQuota of a unit, --cpus of a container, or resources.limits.cpu of a pod',
    values: { cpu_limit: limit, throttled_percent: percent },
  })),
  load: when(loads, 'starved', ({ pausedPercent, values }) => ({
    text: `is short of CPU: for ${pausedPercent}% of the time, it did not answer requests that need neither disk nor peers`,
    fix: CPU_FIX,
    values: { ...values, paused_percent: pausedPercent },
  })),
});

export const slowRequests = warning('slow-requests', {
  summary:
    '5% of the requests take over 100 ms, or a heartbeat is late every minute. With `--log`, requests that time out are a failure. With `--local`, a slow member has waited at its memory limit for 10% of the last minute.',
  node: when(throttlings, 'memory', ({ cgroup, limit, percent }) => ({
    text: `is short of memory: its cgroup ${printable(cgroup)} is at its limit of ${formatSize(limit)}, and has waited for memory for ${percent}% of the last minute`,
    fix: 'raise or remove that limit: MemoryMax or MemoryHigh of a unit, --memory of a container, or resources.limits.memory of a pod',
    values: { limit_bytes: limit, stalled_percent: percent },
  })),
  load: when(loads, 'slow', (load) => {
    const { isSlow, isLate, isDiskSlow, slow, requests, lateHeartbeats, defrags, hours } = load;
    const symptoms = [
      ...(isSlow ? [`${slow} of ${requests} requests took longer than ${SLOW_MS}ms`] : []),
      ...(isLate ? [`${lateHeartbeats} heartbeats were sent late`] : []),
    ];
    const cause = isDiskSlow
      ? 'its disk is slow'
      : 'its disk is not known to be slow, so the likely causes are too little CPU, expensive requests, or a slow leader';
    const fix = `look up "took too long" in its log: if the same large ranges appear repeatedly, read them in pages; otherwise ${CPU_FIX}`;
    return {
      text: `${symptoms.join(', and ')} ${sinceStart(hours)}; ${cause}${isSlow ? orDefrag(defrags) : ''}`,
      fix: isDiskSlow ? DISK_FIX : fix,
    };
  }),
});
