import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Sample } from '../../bench/measure.ts';
import { pageFigures, readmeFigures, withFigures } from '../../bench/page.ts';
import { Report } from '../../bench/report.ts';
import type { Results } from '../../bench/results.ts';

const kept: Results = JSON.parse(readFileSync('test/bench/testdata/results.json', 'utf8'));

describe('what `npm run bench` writes', () => {
  it('the figures in docs/reference/benchmarks.md match the stored results', () => {
    const page = readFileSync('docs/reference/benchmarks.md', 'utf8');
    expect(withFigures(page, pageFigures(kept))).toBe(page);
    const readme = readFileSync('README.md', 'utf8');
    expect(withFigures(readme, readmeFigures(kept))).toBe(readme);
  });

  it('the benchmark refuses to update a documentation page that lacks the markers for its results', () => {
    expect(() => withFigures('# Title\n', '')).toThrow('the page has no place for figures');
  });
});

describe('a report', () => {
  const sample = (wallMs: number, cpuMs?: number, peakBytes?: number): Sample => ({
    wallMs,
    cpuMs,
    peakBytes,
    exitCode: 0,
  });
  const printed: string[] = [];
  const report = new Report((text) => printed.push(text));
  report.section('a command', { goal: 'fast' });
  report.compare(
    new Map([
      ['etcd 3.7', [sample(20, 10, 2 ** 20), sample(40, 10, 3 * 2 ** 20), sample(3000, 10)]],
      ['etcd 3.5', [sample(20), sample(30), sample(40)]],
      ['ours', [sample(10, 20), sample(40, 20), sample(6000, 30)]],
    ]),
  );
  report.note('Once a day.');
  report.section('a server');
  report.figure(
    'puts',
    '/s',
    new Map([
      ['etcd', [100, 300, 200].map((value) => ({ value }))],
      ['on disk', [200, 600, 100].map((value) => ({ value }))],
    ]),
  );
  report.figure(
    'reads',
    '/s',
    new Map([
      ['etcd', [{ value: 100, cpu: 10 }]],
      ['ours', [{ value: 50, cpu: 5 }]],
    ]),
  );
  report.section('in memory');
  report.growth({ label: 'a <b> & c', unit: 'us', sizes: [10, 100, 1000], each: [1, 2, 4] });
  report.end();

  it('a benchmark report prints the median measurements, and the ratios to etcd with their quartiles', () => {
    expect(printed.join('\n')).toMatchInlineSnapshot(`
      "## a command

      Goal: fast.

      |          |    time | CPU time |   memory |         to etcd 3.7 |            CPU time |          to etcd 3.5 | CPU time |
      | -------- | ------: | -------: | -------: | ------------------: | ------------------: | -------------------: | -------: |
      | etcd 3.7 | 40.0 ms |  10.0 ms | 3.00 MiB |                     |                     |                      |          |
      | etcd 3.5 | 30.0 ms |        - |        - |                     |                     |                      |          |
      | ours     | 40.0 ms |  20.0 ms |        - | 1.00 (0.75 to 1.50) | 2.00 (2.00 to 2.50) | 1.33 (0.92 to 75.67) |          |

      Once a day.

      ## a server

      | puts    |    /s |             to etcd |
      | ------- | ----: | ------------------: |
      | etcd    | 200/s |                     |
      | on disk | 200/s | 0.50 (0.50 to 1.25) |

      | reads |    /s | CPU time | to etcd | CPU time |
      | ----- | ----: | -------: | ------: | -------: |
      | etcd  | 100/s |  10.0 us |         |          |
      | ours  |  50/s |  5.00 us |    2.00 |     0.50 |

      ## in memory

      | cost of each |  of so many | a tenth |   usual | tenfold |
      | ------------ | ----------: | ------: | ------: | ------: |
      | a <b> & c    | 10, 100, 1k | 1.00 us | 2.00 us | 4.00 us |
      "
    `);
  });
});
