/** Judges `doctor --log` on the sequences that test/slow/doctor/judge.test.ts has recorded on real etcd. */
import { afterEach, expect, it, vi } from 'vitest';
import { groupBy } from '../../../../src/base/index.ts';
import { runCli } from '../../../support/cli.ts';
import { recordedCheckpoints } from '../../../support/doctor-judge/recorded.ts';
import { describeFaults, judge, linesOf } from '../../../support/doctor-judge/verdict.ts';

afterEach(() => void vi.useRealTimers());

it.each([...groupBy(recordedCheckpoints(), ({ setup }) => String(setup.seed))])(
  "doctor's verdicts on the recorded logs of seed %s agree with real etcd",
  async (_, checkpoints) => {
    const faults: string[] = [];
    for (const at of checkpoints) {
      vi.useFakeTimers({ toFake: ['Date'], now: at.nowMs });
      for (const view of ['log', ...at.tails] as const) {
        const stdin = linesOf(at.log, view);
        const { code, out } = await runCli(['doctor', '--log=-', '-w=json'], undefined, { stdin });
        faults.push(...describeFaults(at, out, judge(at, view, { exitCode: code, output: out })));
      }
    }
    expect(faults.length, faults.join('\n\n')).toBe(0);
  },
);
