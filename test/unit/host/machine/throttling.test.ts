/** The files of the throttled cgroups were recorded on Linux 6.1, with CPUQuota=2% and with MemoryHigh=9M. */
import { expect, it } from 'vitest';
import { throttlingOf } from '../../../../src/host/machine/examine/throttling.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';

const UNIT = '/system.slice/etcd.service';

const cpu = (periods: number, throttled: number, max = '2000 100000') => ({
  'cpu.max': `${max}\n`,
  'cpu.stat': `usage_usec 3990952\nnr_periods ${periods}\nnr_throttled ${throttled}\nthrottled_usec 87673304\n`,
});
const memory = (events: number, share: string) => ({
  'memory.max': '419430400\n',
  'memory.high': '9437184\n',
  'memory.events': `low 0\nhigh ${events}\nmax 0\noom 0\noom_kill 0\n`,
  'memory.pressure': `some avg10=98.47 avg60=77.26 avg300=26.73 total=93504150\nfull avg10=91.02 avg60=${share} avg300=24.25 total=84704909\n`,
});

it.each([
  [
    'a CPU quota that is always used up',
    UNIT,
    cpu(902, 901),
    [{ kind: 'cpu', cgroup: UNIT, limit: 0.02, percent: 100 }],
  ],
  [
    "the CPU quota of the unit's slice",
    '/system.slice',
    cpu(902, 451),
    [{ kind: 'cpu', cgroup: '/system.slice', limit: 0.02, percent: 50 }],
  ],
  ['a CPU quota that is rarely used up', UNIT, cpu(902, 90), []],
  ['a CPU quota that only the start has used up', UNIT, cpu(30, 29), []],
  ['a CPU quota that has been removed', UNIT, cpu(902, 901, 'max 100000'), []],
  [
    'waiting at a memory limit',
    UNIT,
    memory(1884, '70.71'),
    [{ kind: 'memory', cgroup: UNIT, limit: 9_437_184, percent: 71 }],
  ],
  ['a memory limit that only the cache of files reaches', UNIT, memory(1884, '0.20'), []],
  ['waiting for memory below the limit', UNIT, memory(0, '70.71'), []],
])('%s is judged by the files of its cgroup', (_, cgroup, files, expected) => {
  const root = new NodeRoot({ '/proc/7/cgroup': `0::${UNIT}\n` });
  for (const [name, text] of Object.entries(files)) root.put(`/sys/fs/cgroup${cgroup}/${name}`, text);
  expect(throttlingOf(root.at('/proc/7'), root.path)).toEqual(expected);
});
