// A reporter for vitest that writes the results of a stage of .ci/run to the file that STAGE_RESULTS names. It fails the
// stage if no test passes, or if a test is skipped that .ci/allowed-skips does not list.
import { readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import process from 'node:process';
import { stripVTControlCharacters } from 'node:util';
import type { Reporter, SerializedError, TestModule } from 'vitest/node';
import { root } from '../project.ts';
import { type Failure, type FileResult, isAllowedSkip } from './results.ts';

const allowedSkips = readFileSync(`${root}.ci/allowed-skips`, 'utf8');

const failuresOf = (title: string, errors: readonly SerializedError[]): Failure[] =>
  errors.length === 0
    ? []
    : [{ title, message: stripVTControlCharacters(errors.map(({ message }) => message).join('\n')) }];

function resultOf(file: TestModule): FileResult {
  const path = relative(root, file.moduleId);
  const failures = [
    ...failuresOf('outside of its tests', file.errors()),
    ...[...file.children.allSuites()].flatMap((suite) => failuresOf(suite.fullName, suite.errors())),
  ];
  // After a failed hook, vitest reports the tests that it could not start as skipped.
  const hasFailedHook = failures.length > 0;
  const skipped: string[] = [];
  let passed = 0;
  for (const test of file.children.allTests()) {
    const { fullName: title } = test;
    const result = test.result();
    if (result.state === 'passed') passed += 1;
    else if (result.state === 'failed') failures.push(...failuresOf(title, result.errors));
    else if (result.state === 'pending') failures.push({ title, message: 'The test did not finish.' });
    else {
      const skip = `${title}: ${result.note ?? 'its condition is not met'}`;
      if (hasFailedHook || isAllowedSkip(allowedSkips, `${path}: ${skip}`)) skipped.push(skip);
      else failures.push({ title: skip, message: 'The test was skipped, but .ci/allowed-skips does not list it.' });
    }
  }
  const { collectDuration, duration } = file.diagnostic();
  const seconds = (collectDuration + duration) / 1000;
  return { path, seconds, cpuSeconds: file.meta().cpuSeconds, passed, skipped, failures };
}

export default class StageReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    const results = modules.map(resultOf);
    const failures = failuresOf('unhandled errors', unhandled);
    if (results.every((file) => file.passed === 0 && file.failures.length === 0))
      failures.push({ title: 'no test has passed', message: 'The stage has no tests, or all of them were skipped.' });
    const files: FileResult[] = [...results, { path: '', seconds: 0, passed: 0, skipped: [], failures }];
    if (files.some((file) => file.failures.length > 0)) process.exitCode = 1;
    const path = process.env['STAGE_RESULTS'];
    if (path !== undefined) writeFileSync(path, `${JSON.stringify(files, undefined, 1)}\n`);
  }
}
