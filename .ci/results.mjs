// Sums up the results that vitest wrote as JSON: the failures, and last of all the counts. Exit code 1 if anything failed.
//   node .ci/results.mjs FILE...
import { existsSync, readFileSync } from 'node:fs';
import { basename, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** A file that could not even be loaded has failed without a failed test. */
const failures = (results) =>
  results.numFailedTests || (results.success ? 0 : Math.max(1, results.numFailedTestSuites));

const MAX_FAILURES = 12;
const MAX_MESSAGE_LINES = 6;
const MAX_LINE_LENGTH = 240;

/** Each failure with the start of its message, because a CI system may keep only the end of a log. */
function describeFailures(path, { testResults }) {
  return testResults
    .filter(({ status }) => status === 'failed')
    .flatMap(({ name, message, assertionResults }) => {
      const tests = assertionResults.filter(({ status }) => status === 'failed');
      const failed = tests.length > 0 ? tests : [{ fullName: 'outside of its tests', failureMessages: [message] }];
      return failed.map(({ fullName, failureMessages }) =>
        [
          `failed (${basename(path)}): ${relative('.', name)}: ${fullName}`,
          ...stripVTControlCharacters(failureMessages.join('\n'))
            // In its JSON report, vitest has this placeholder instead of the message of a timeout.
            .replaceAll('STACK_TRACE_ERROR', 'the test or one of its hooks has timed out')
            .split('\n', MAX_MESSAGE_LINES)
            .map((line) => `  ${line.slice(0, MAX_LINE_LENGTH)}`),
        ].join('\n'),
      );
    });
}

const sum = { passed: 0, failed: 0, skipped: 0 };
const described = [];
for (const path of process.argv.slice(2)) {
  if (!existsSync(path)) {
    console.log(`no results in ${path}: the checks or the build failed, before any test`);
    sum.failed += 1;
    continue;
  }
  const results = JSON.parse(readFileSync(path, 'utf8'));
  sum.passed += results.numPassedTests;
  sum.skipped += results.numPendingTests;
  sum.failed += failures(results);
  described.push(...describeFailures(path, results));
}
for (const failure of described.slice(0, MAX_FAILURES)) console.log(failure);
console.log(`${sum.passed} passed, ${sum.failed} failed, ${sum.skipped} skipped`);
if (sum.failed > 0) process.exitCode = 1;
