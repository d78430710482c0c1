import { expect, it } from 'vitest';
import { inTurn, quantile } from '../../bench/measure.ts';
import { itWith } from '../../support/skipped.ts';

const MIB = 2 ** 20;
const ALLOCATE = `const held = Buffer.alloc(${100 * MIB}, 1); setTimeout(() => held, 300)`;

itWith('/proc')(
  "when a program is started through a shell, the benchmark measures the program's memory and not the shell's",
  async () => {
    const script = `"${process.execPath}" -e "${ALLOCATE}"; true`;
    const samples = await inTurn([{ name: 'in a shell', argv: ['sh', '-c', script] }], 1);
    expect(samples.get('in a shell')?.[0]?.peakBytes).toBeGreaterThan(100 * MIB);
  },
);

it('the benchmark averages consecutive runs, and includes the CPU time of all child processes', async () => {
  const busy = `const until = process.cpuUsage().user + 200_000; while (process.cpuUsage().user < until);`;
  const argv = ['sh', '-c', `"${process.execPath}" -e "${busy}"; true`] as const;
  const samples = await inTurn([{ name: 'busy', argv }], 1, { repeat: 2, warmUps: 0 });
  const [sample] = samples.get('busy') ?? [];
  expect(sample?.cpuMs).toBeGreaterThanOrEqual(200);
  expect(sample?.wallMs).toBeGreaterThan(0);
});

it('the benchmark names a failed command and its exit code', async () => {
  const failing = inTurn([{ name: 'a tool', argv: ['sh', '-c', 'exit 3'] }], 1);
  await expect(failing).rejects.toThrow('a tool ended with exit code 3');
});

it('quantile interpolates between values', () => {
  expect([0, 0.25, 0.5, 1].map((part) => quantile([30, 10, 20, 50], part))).toEqual([10, 17.5, 25, 50]);
});
