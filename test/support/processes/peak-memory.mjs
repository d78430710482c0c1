// JavaScript, so that a child process can load it with --import.
import { existsSync, readFileSync } from 'node:fs';

const STATUS = '/proc/self/status';

/** The peak resident memory of this process in KiB. On Linux, `maxRSS` is never below the memory of the parent. */
export function peakKib() {
  if (!existsSync(STATUS)) return process.resourceUsage().maxRSS;
  return Number(/^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(STATUS, 'utf8'))[1]);
}
