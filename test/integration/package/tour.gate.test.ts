import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it('the tour fits 100 lines of 80 columns, prints only to stdout, finishes successfully without input, and leaves no files behind', () => {
  const tours = (): string[] => readdirSync(tmpdir()).filter((name) => name.startsWith('etcdctl-tour-'));
  const before = tours();
  const { status, stdout, stderr } = spawnSync(process.execPath, ['dist/tour.js'], { encoding: 'utf8' });
  expect(stdout).toContain('# The tour is over.');
  expect(stdout).toMatch(/^Snapshot saved at backup\.db$[^]*^members +m\d /m);
  expect(stdout).toMatch(/^to undo: command etcdctl rollback .* --context=tour$/m);
  expect([status, stderr]).toEqual([0, '']);
  const lines = stdout.split('\n');
  expect(lines.length).toBeLessThanOrEqual(100);
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  expect(tours().filter((name) => !before.includes(name))).toEqual([]);
});

it('the tour ends quietly and leaves no files behind when its reader closes the pipe', async () => {
  const folder = temporaryFolder('closed-pipe-');
  const child = spawn(process.execPath, ['dist/tour.js'], { env: { ...process.env, TMPDIR: folder } });
  child.stdout.once('data', () => child.stdout.destroy());
  const [stderr] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  expect([child.exitCode, stderr, readdirSync(folder)]).toEqual([0, '', []]);
});
