/** Describes the machine of a benchmark run, and detects other load on it. */
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { arch, availableParallelism, cpus, platform, totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import type { Build } from './results.ts';

export function machineName(): string {
  const gib = Math.round(totalmem() / 2 ** 30);
  return `${platform()} ${arch()}, ${cpus().length} x ${cpus()[0]?.model}, ${gib} GiB, Node ${process.version}`;
}

/** Time of all processors since the start of the system, in any unit. */
export interface ProcessorTime {
  readonly total: number;
  readonly idle: number;
  /** Steal time: CPU time that the hypervisor gave to other virtual machines. */
  readonly stolen: number;
}

const LOOK_MS = 1000;
/** If other work takes more than these fractions of the CPU time, the results are unreliable. */
const MOST_USED = 0.1;
const MOST_STOLEN = 0.02;

/** Detects other load on the machine: CPU use while no benchmark runs, and steal time during the whole run. */
export class Quiet {
  readonly #now: () => ProcessorTime;
  readonly #began: ProcessorTime;
  readonly #used = new Map<string, number>();

  constructor(now: () => ProcessorTime = processorTime) {
    this.#now = now;
    this.#began = now();
  }

  /** Samples the CPU use while nothing is being measured. @returns a warning if other processes are busy */
  async look(before: string, waitMs: number = LOOK_MS): Promise<string | undefined> {
    const from = this.#now();
    await sleep(waitMs);
    const to = this.#now();
    const used = 1 - (to.idle - from.idle) / (to.total - from.total);
    if (!(used > MOST_USED)) return undefined;
    this.#used.set(before, used);
    return `The machine is busy: others use ${percent(used)} of its processors.`;
  }

  /** Returns the warnings for the run so far. */
  warnings(): string[] {
    const now = this.#now();
    const stolen = (now.stolen - this.#began.stolen) / (now.total - this.#began.total);
    const parts = [...this.#used].map(([part, used]) => `${part} ${percent(used)}`);
    return [
      ...(parts.length === 0
        ? []
        : [`The machine was busy; before these parts others used so much of its processors: ${parts.join(', ')}.`]),
      ...(stolen > MOST_STOLEN ? [`The host gave ${percent(stolen)} of the processors' time to other machines.`] : []),
    ];
  }
}

/** Keeps every processor occupied during the work. */
export async function whileBusy(work: () => Promise<void>): Promise<void> {
  const threads = Array.from({ length: availableParallelism() }, () => new Worker('for (;;);', { eval: true }));
  try {
    await work();
  } finally {
    await Promise.all(threads.map((thread) => thread.terminate()));
  }
}

const percent = (part: number): string => `${(part * 100).toFixed(0)}%`;

function processorTime(): ProcessorTime {
  if (platform() === 'linux') {
    const fields = readFileSync('/proc/stat', 'utf8').split('\n')[0]?.split(/ +/).slice(1, 9).map(Number) ?? [];
    const [, , , idle = 0, waiting = 0, , , stolen = 0] = fields;
    return { total: fields.reduce((sum, field) => sum + field, 0), idle: idle + waiting, stolen };
  }
  const times = cpus().map((cpu) => cpu.times);
  const idle = times.reduce((sum, time) => sum + time.idle, 0);
  return {
    total: idle + times.reduce((sum, time) => sum + time.user + time.nice + time.sys + time.irq, 0),
    idle,
    stolen: 0,
  };
}

export const buildOf = ({ version, etcdctl }: EtcdRelease): Build => ({
  name: `etcd ${version}`,
  linked: linkageOf(etcdctl),
});

const ELF64 = Buffer.from('\x7fELF\x02\x01', 'latin1');
/** Type of the program header that names the dynamic loader. */
const PT_INTERP = 3;

/** Reads the linkage from the program headers of a 64-bit little-endian ELF file. Returns null for any other file. */
export function linkageOf(path: string): Build['linked'] {
  const head = Buffer.alloc(4096);
  const file = openSync(path, 'r');
  try {
    readSync(file, head, 0, head.length, 0);
  } finally {
    closeSync(file);
  }
  if (!head.subarray(0, ELF64.length).equals(ELF64)) return null;
  const [start, size, count] = [Number(head.readBigUInt64LE(32)), head.readUInt16LE(54), head.readUInt16LE(56)];
  const types = Array.from({ length: count }, (_, index) => start + index * size)
    .filter((at) => at + 4 <= head.length)
    .map((at) => head.readUInt32LE(at));
  return types.includes(PT_INTERP) ? 'dynamically' : 'statically';
}
