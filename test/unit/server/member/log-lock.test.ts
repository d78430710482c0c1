import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { isLogInUse } from '../../../../src/base/files/log-lock.ts';
import { itWith } from '../../../support/skipped.ts';
import { LOCKS } from '../../../support/system.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { Lab } from './support.ts';

itWith(LOCKS)('a member with another data directory cannot open a log until its owner has stopped', async () => {
  const folder = temporaryFolder('log-lock-');
  const walDir = join(folder, 'wal');
  const lab = new Lab();
  onTestFinished(async () => void (await Promise.all(lab.members.map((member) => member.kill()))));
  const start = (name: string) =>
    lab.add({ ...lab.options(0), storage: { dataDir: join(folder, name), walDir, segmentBytes: 100_000 } });
  const first = await start('first');
  await expect(start('second')).rejects.toThrow(`'${walDir}' is in use: another member writes to this log`);
  await expect(start('first')).rejects.toThrow('another member runs on this data directory');
  const segment = join(walDir, readdirSync(walDir).find((name) => name.endsWith('.wal'))!);
  expect(isLogInUse(segment)).toBe(true);
  await first.kill();
  expect(isLogInUse(segment)).toBe(false);
  expect((await start('first')).id).toBe(first.id);
  await expect(start('second')).rejects.toThrow('is in use');
});

itWith(LOCKS)('a log whose last segment is a broken link is not in use', () => {
  const folder = temporaryFolder('log-lock-');
  const segment = join(folder, '0000000000000000-0000000000000000.wal');
  symlinkSync(join(folder, 'gone'), segment);
  expect(isLogInUse(segment)).toBe(false);
});
