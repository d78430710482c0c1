import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { staleDefragCopy } from '../../../../src/base/etcd/stale-defrag-copy.ts';
import { tryLockFile } from '../../../../src/base/files/file-lock.ts';
import { itWith } from '../../../support/skipped.ts';
import { LOCKS } from '../../../support/system.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

itWith(LOCKS)('a db.tmp is stale only while no defragmentation holds its lock', () => {
  const dataDir = temporaryFolder('stale-');
  const path = join(dataDir, 'member/snap/db.tmp');
  mkdirSync(dirname(path), { recursive: true });
  expect(staleDefragCopy(dataDir)).toBeUndefined();
  writeFileSync(path, '');
  const running = tryLockFile(path, 'exclusive');
  const whileRunning = staleDefragCopy(dataDir);
  running?.release();
  expect([whileRunning, staleDefragCopy(dataDir)]).toEqual([undefined, path]);
});
