/** Runs before each test file that starts servers. These hooks wait for the budget before any timeout of a test begins. */
import { relative } from 'node:path';
import { aroundAll, aroundEach, expect, inject } from 'vitest';
import { root } from '../../../tools/project.ts';
import { type Claim, claimServers, ConcurrentTests } from './budget.ts';
import { serversOf } from './share.ts';

const NO_TIMEOUT = 0;

const file = relative(root, expect.getState().testPath ?? '');
const claim = (): Claim => claimServers(inject('budget'), serversOf(file));
const concurrent = new ConcurrentTests(claim);

aroundAll(async (runFile) => {
  const own = claim();
  await own.granted;
  await runFile().finally(() => own.release());
}, NO_TIMEOUT);

aroundEach((runTest) => concurrent.run(runTest), NO_TIMEOUT);
