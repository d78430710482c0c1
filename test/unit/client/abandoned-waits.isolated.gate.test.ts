import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { Semaphore } from '../../../src/base/waiting/semaphore.ts';
import { type CallBounds, within } from '../../../src/client/index.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

const connecting = new Promise<never>(() => undefined);
const creations = new Semaphore(100);
for (let slot = 0; slot < 100; slot++) void creations.acquire({});

it.each([
  ['a shared connection attempt', (bounds: CallBounds) => within(connecting, bounds)],
  ['its turn to create a watch', (bounds: CallBounds) => creations.acquire(bounds)],
])('a call that has given up waiting for %s leaves nothing on the heap', async (_, wait) => {
  const calls = 3000;
  async function heapAfterCalls(): Promise<number> {
    for (let call = 0; call < calls; call++) await wait({ signal: AbortSignal.abort('') }).catch(() => undefined);
    await nextTurn();
    collectGarbage();
    return process.memoryUsage().heapUsed;
  }
  const before = await heapAfterCalls();
  expect(((await heapAfterCalls()) - before) / calls).toBeLessThan(150);
});
