/** Systems that lack /proc, as macOS does, or /bin/sh, as our image does. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { statFiles } from '../../../../src/base/files/system-files.ts';
import { endTree } from '../../../../src/cli/process/end-tree.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';

vi.mock('node:fs', async (original) => {
  const fs = await original<{ existsSync(path: string): boolean; readdirSync(path: string): string[] }>();
  return {
    ...fs,
    existsSync: (path: string) => !path.startsWith('/proc') && fs.existsSync(path),
    readdirSync: (path: string) => (path === '/proc' ? [] : fs.readdirSync(path)),
  };
});
vi.mock('../../../../src/embed/sandbox/index.ts', () => ({
  startSandbox: async () => ({ endpoints: ['http://127.0.0.1:1'], env: {}, envFile: 'env', stop: async () => {} }),
}));

it("without /proc, a command's descendants are ended too", async ({ skip }) => {
  if (spawnSync('ps').error) skip('needs ps');
  const child = spawn('sh', ['-c', '(sleep 60 >&- & echo started >&2; wait; echo survived) & wait']);
  const output = text(child.stdout);
  await once(child.stderr, 'data');
  await endTree(child.pid!);
  expect(await output).toBe('');
});

it('without a shell, sandbox on a terminal serves until it is interrupted', async () => {
  const stat = statFiles.stat.bind(statFiles);
  vi.spyOn(statFiles, 'stat').mockImplementation((path) => (path === '/bin/sh' ? undefined : stat(path)));
  const io = fakeIo({ tty: true });
  const ended = runCli(['sandbox'], undefined, { io });
  await expect.poll(() => io.err()).toContain('ends with Ctrl-C');
  io.interrupt('SIGINT');
  expect(await ended).toMatchObject({ code: 0, err: expect.stringContaining('runs without a shell') });
});
