/** Runs before each test file. */
import { mkdtempSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeEach } from 'vitest';
import { cleanups } from '../cleanups.ts';
import '../equal-bytes.ts';
import { stderrOfChildren } from '../processes/run.ts';
import { removerOfNewFolders } from '../temporary-folder.ts';
import { confine, refusedAddresses } from './confine.ts';

confine();

// A context that one file saves must not become the current context of another file.
process.env['HOME'] = mkdtempSync(join(dirname(process.env['TEST_ETCD_HOST_ROOT']!), 'home-'));

function reportRefused(): void {
  const addresses = [...new Set(refusedAddresses.splice(0))];
  if (addresses.length > 0)
    throw new Error(`The test has tried to connect to ${addresses.join(', ')}, where the host's etcd may listen.`);
}

beforeEach(({ onTestFailed }) => {
  stderrOfChildren.length = 0;
  onTestFailed(({ task }) => {
    const [error] = task.result?.errors ?? [];
    if (error) error.message += stderrOfChildren.map((text) => `\n\nstderr of ${text}`).join('');
  });
});

// These hooks are registered first, and so run last, when the servers that use the folders have stopped.
afterAll(removerOfNewFolders());
beforeEach(({ task, onTestFinished }) => {
  if (!task.concurrent) onTestFinished(removerOfNewFolders());
});

afterEach(reportRefused);
afterAll(reportRefused);

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});
