import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Latencies, type LoadResult } from '../../../../../src/cli/commands/check/latencies.ts';
import { mergeThreads } from '../../../../../src/cli/commands/check/threads.ts';
import { judge } from '../../../../../src/cli/commands/check/verdict.ts';

/** A thread that makes one put in one second, and ends later than a thread that cannot connect. */
async function writing(): Promise<LoadResult> {
  await setImmediate();
  const latencies = new Latencies();
  latencies.took(5);
  return latencies.result(1000);
}

const refused = new Error('connection refused');

it('a load passes if all of its threads pass', async () => {
  const result = await mergeThreads([writing(), writing()]);
  expect([result.puts, result.elapsedMs, judge(result, 2).isGood]).toEqual([2, 1000, true]);
});

it('if a thread cannot connect, the load waits for the threads that write keys, and fails', async () => {
  const result = await mergeThreads([Promise.reject(refused), writing()]);
  expect(result.puts).toBe(1);
  expect(judge(result, 1)).toMatchObject({
    isGood: false,
    lines: expect.arrayContaining(['FAIL: ERROR(connection refused) -> 1']),
  });
});

it('if no thread can connect, the load throws the error of the first thread', async () => {
  await expect(mergeThreads([Promise.reject(refused), Promise.reject(new Error('second'))])).rejects.toBe(refused);
});
