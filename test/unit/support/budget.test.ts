import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { claimServers, ConcurrentTests, serveBudget } from '../../support/budget/budget.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { until } from '../../support/until.ts';

async function budgetOf(total: number) {
  const path = join(temporaryFolder('budget-'), 'socket');
  onTestFinished(await serveBudget(path, total));
  return (servers: number) => claimServers(path, servers);
}

it('a claim of the whole budget waits for the running servers, and no later claim overtakes it', async () => {
  const claim = await budgetOf(6);
  const events: string[] = [];
  const first = claim(3);
  await first.granted;
  const waiting = [];
  for (const servers of [Infinity, 3]) {
    const next = claim(servers);
    waiting.push(next.granted.then(() => events.push(`granted ${servers}`)).finally(() => next.release()));
    // The pause gives a wrong grant the time to arrive.
    await sleep(50);
  }
  events.push('released');
  first.release();
  await Promise.all(waiting);
  expect(events).toEqual(['released', 'granted Infinity', 'granted 3']);
});

it.each([
  [3, 1],
  [9, 3],
])('with a budget of %i servers, %i tests of a file run at the same time', async (total, expected) => {
  const claim = await budgetOf(total);
  const own = claim(3);
  await own.granted;
  const tests = new ConcurrentTests(() => claim(3));
  let [running, most] = [0, 0];
  const test = async (): Promise<void> => {
    most = Math.max(most, ++running);
    await until(() => most >= expected);
    await sleep(20);
    running -= 1;
  };
  await Promise.all(Array.from({ length: 6 }, () => tests.run(test)));
  own.release();
  expect(most).toBe(expected);
});
