import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SharedDiagnosis } from '../../../../src/client/explain/shared-diagnosis.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** Each finding is the number of its diagnosis. */
function counting(version?: () => number) {
  const shared = new SharedDiagnosis<number>(version);
  let count = 0;
  const find = () => shared.find(async () => ++count);
  async function inTurn(times: number): Promise<unknown[]> {
    const findings = [];
    while (findings.length < times) findings.push(await find());
    return findings;
  }
  return { find, inTurn };
}

it('calls that fail during a diagnosis share its finding', async () => {
  expect(await Promise.all(Array.from({ length: 3 }, counting().find))).toEqual([1, 1, 1]);
});

it('a few failures get a diagnosis each, and further failures get one diagnosis in a second', async () => {
  const { inTurn } = counting(() => 0);
  expect(await inTurn(8)).toEqual([1, 2, 3, 4, 5, 5, 5, 5]);
  vi.advanceTimersByTime(1000);
  expect(await inTurn(3)).toEqual([6, 6, 6]);
});

it('a finding is not reused once it may be outdated', async () => {
  let version = 0;
  const { find, inTurn } = counting(() => version);
  await inTurn(6);
  version += 1;
  expect(await find()).toBeUndefined();
  expect((await counting().inTurn(6)).at(-1)).toBeUndefined();
});
