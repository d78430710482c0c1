import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { run } from '../../support/run.ts';

const directory = mkdtempSync(join(tmpdir(), 'ci-results-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Results as vitest writes them: the tests of each file, and whether they passed. */
function write(name: string, files: Readonly<Record<string, Readonly<Record<string, boolean>>>>): string {
  const tests = Object.values(files).flatMap((outcomes) => Object.values(outcomes));
  const failed = tests.filter((passed) => !passed).length;
  const testResults = Object.entries(files).map(([file, outcomes]) => ({
    name: resolve(file),
    status: Object.values(outcomes).every(Boolean) ? 'passed' : 'failed',
    assertionResults: Object.entries(outcomes).map(([fullName, passed]) => ({
      fullName,
      status: passed ? 'passed' : 'failed',
      failureMessages: passed ? [] : ['Error: \u001b[31mwrong\u001b[39m'],
    })),
  }));
  const counts = { numPassedTests: tests.length - failed, numFailedTests: failed, numPendingTests: 0 };
  const path = join(directory, name);
  writeFileSync(path, JSON.stringify({ ...counts, success: failed === 0, numFailedTestSuites: 0, testResults }));
  return path;
}

const count = (...paths: string[]): ReturnType<typeof run> =>
  run({ argv: [process.execPath, '.ci/results.mjs', ...paths] });

describe('the last lines of .ci/run', () => {
  it('the CI summary adds up the tests of all steps', async () => {
    const short = write('short', { 'test/a.test.ts': { 'a one': true, 'a two': true } });
    const { exitCode, stdout } = await count(short, write('node', { 'test/b.test.ts': { 'b one': true } }));
    expect([exitCode, stdout.toString()]).toEqual([0, '3 passed, 0 failed, 0 skipped\n']);
  });

  it('the CI summary names a failed test with its message, and fails the run', async () => {
    const { exitCode, stdout } = await count(write('server', { 'test/a.test.ts': { 'a one': false, 'a two': true } }));
    expect(exitCode).toBe(1);
    expect(stdout.toString()).toBe(
      'failed (server): test/a.test.ts: a one\n  Error: wrong\n1 passed, 1 failed, 0 skipped\n',
    );
  });

  it('the CI summary counts a step without results as a failure', async () => {
    const { exitCode, stdout } = await count(join(directory, 'missing'));
    expect(exitCode).toBe(1);
    expect(stdout.toString()).toMatch(/^no results in .*\n0 passed, 1 failed, 0 skipped\n$/);
  });
});
