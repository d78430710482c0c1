import process from 'node:process';
import { afterEach, expect, it, vi } from 'vitest';
import { compileStart } from '../../../../tools/standalone/loader/compile-start.ts';
import { UnfitMachine } from '../../../../tools/standalone/loader/libraries.ts';

afterEach(() => void vi.unstubAllEnvs());

it('start.c compiles reproducibly, and its code fits into one memory page', ({ skip }) => {
  skip(process.platform !== 'linux' || process.arch !== 'x64', 'the loader is for linux-x64');
  const code = compileStart();
  expect(code.length).toBeGreaterThan(500);
  expect(code.length).toBeLessThanOrEqual(4096);
  expect(compileStart()).toEqual(code);
});

it('compiling start.c throws UnfitMachine if gcc is not installed', () => {
  vi.stubEnv('PATH', '/no-such-path');
  expect(compileStart).toThrow(UnfitMachine);
});
