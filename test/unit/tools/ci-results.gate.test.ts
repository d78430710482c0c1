import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type FileResult, isAllowedSkip, type Stage, summarise } from '../../../tools/ci/results.ts';
import { run } from '../../support/processes/run.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const directory = temporaryFolder('ci-results-');

const file = (path: string, seconds = 1): FileResult => ({ path, seconds, passed: 2, skipped: [], failures: [] });
const stage = (name: string, exitCode: number, ...files: FileResult[]): Stage => ({
  name,
  seconds: 5,
  exitCode,
  files,
});

/** Runs vitest on one test file as a stage of .ci/run does, and then the summary. */
async function runStage(source: string): Promise<{ exitCodes: number[]; summary: string }> {
  const folder = mkdtempSync(join(directory, 'run-'));
  writeFileSync(join(folder, 'a.test.js'), source);
  const env = { PATH: process.env.PATH, STAGE_RESULTS: join(folder, 'server.json') };
  const reporter = `--reporter=${resolve('tools/ci/reporter.ts')}`;
  const tests = await run({
    argv: [resolve('node_modules/.bin/vitest'), 'run', '--globals', reporter],
    cwd: folder,
    env,
  });
  writeFileSync(join(folder, 'stages'), `server 1 ${tests.exitCode}\n`);
  const summary = await run({ argv: [process.execPath, 'tools/ci/summary.ts', folder], env });
  return { exitCodes: [tests.exitCode, summary.exitCode], summary: summary.stdout.toString() };
}

describe('the last lines of .ci/run', () => {
  it('the CI summary adds up the tests of all steps', () => {
    const { lines, hasFailed } = summarise([stage('short', 0, file('a'), file('b')), stage('long', 0, file('c'))]);
    expect([lines.at(-1), hasFailed]).toEqual(['6 passed, 0 failed, 0 skipped', false]);
  });

  it('the CI summary names a failed test or hook with its message, and fails the run', async () => {
    const { exitCodes, summary } = await runStage(`
      it('a one', () => { throw new Error('\\u001b[31mwrong\\u001b[39m'); });
      it('a two', () => {});
      describe('a suite', () => {
        beforeAll(() => { throw new Error('no server'); });
        it('a three', () => {});
      });`);
    expect(exitCodes).toEqual([1, 1]);
    expect(summary).toMatch(/^failed \(server\): .*a\.test\.js: a suite\n {2}no server\n/m);
    expect(summary).toMatch(/^failed \(server\): .*a\.test\.js: a one\n {2}wrong\n1 passed, 2 failed, 1 skipped\n$/m);
  });

  it('a skipped test fails its stage of CI, unless .ci/allowed-skips lists it', async () => {
    const { exitCodes, summary } = await runStage(`
      it('a one', ({ skip }) => skip('needs etcdutl 3.7'));
      it('a two', ({ skip }) => skip('needs a real etcd'));
      describe.skipIf(true)('a suite', () => it('a three', () => {}));`);
    expect(exitCodes).toEqual([1, 1]);
    expect(summary).toContain(
      'a two: needs a real etcd\n  The test was skipped, but .ci/allowed-skips does not list it.\n',
    );
    expect(summary).toMatch(/\n0 passed, 2 failed, 1 skipped\n$/);
  });

  it('a stage of CI fails if all its tests are skipped, even for an allowed reason', async () => {
    const { exitCodes, summary } = await runStage(`it('a one', ({ skip }) => skip('needs etcdutl 3.7'));`);
    expect(exitCodes).toEqual([1, 1]);
    expect(summary).toContain('failed (server): no test has passed');
  });

  it('the CI summary counts a step without results as a failure', () => {
    const { lines, hasFailed } = summarise([stage('install', 0), stage('lint', 1)]);
    expect([lines.at(-1), hasFailed]).toEqual(['0 passed, 1 failed, 0 skipped', true]);
  });

  it('the CI summary lists the 20 slowest files, the slowest first', () => {
    const files = Array.from({ length: 30 }, (_, seconds) => file(`file-${seconds}`, seconds));
    const listed = summarise([stage('long', 0, ...files)]).lines.flatMap((line) => /file-(\d+)/.exec(line)?.[1] ?? []);
    expect(listed.map(Number)).toEqual(Array.from({ length: 20 }, (_, at) => 29 - at));
  });
});

it.each([
  ['needs real etcd 3.3', false],
  ['KUBE_BIN does not name a folder with kubeadm', false],
  ['needs mmdebstrap, to build the base system', false],
  ['needs the right to create namespaces', true],
  ['etcd 3.5 has no such command or flag', true],
])('CI accepts a test that is skipped with the reason "%s": %s', (reason, isAllowed) => {
  const list = readFileSync('.ci/allowed-skips', 'utf8');
  expect(isAllowedSkip(list, `test/real-node/a.test.ts: a title: ${reason}`)).toBe(isAllowed);
});
