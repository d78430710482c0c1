import { embedPackage } from './package.ts';
import type { Point, Report } from './report.ts';

const STARTS = 20;

export const CLUSTER_START = 'Test cluster: from its start to the first put';

/** Benchmarks the time that a test cluster takes to start. */
export async function embedBench(report: Report): Promise<void> {
  report.section(CLUSTER_START, { goal: '30 ms; 150 ms with three members' });
  for (const size of [1, 3]) {
    // The first start loads the modules and warms up the JIT compiler, and is not counted.
    await startMs(size);
    const points: Point[] = [];
    for (let turn = 0; turn < STARTS; turn++) points.push({ value: await startMs(size) });
    report.figure(size === 1 ? 'one member' : 'three members', 'ms', new Map([['ours, on Node', points]]));
  }
}

async function startMs(size: number): Promise<number> {
  const beganMs = performance.now();
  const cluster = await embedPackage().startCluster({ size, listen: false });
  try {
    await cluster.client().put('key').value('value');
    return performance.now() - beganMs;
  } finally {
    await cluster.stop();
  }
}
