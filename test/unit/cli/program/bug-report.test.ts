import { expect, it } from 'vitest';
import { AssertionFailure } from '../../../../src/base/assert.ts';
import { CliError } from '../../../../src/cli/errors/errors.ts';
import { reportError } from '../../../../src/cli/program/report-error.ts';
import { reportFailure, serverError } from '../../../../src/cli/v2/failures.ts';
import { fakeIo, fakeRun } from '../../../support/fakes/fake-io.ts';

const BUG = 'This is a bug in this program.';

const faultyStep = (message = 'broken'): Error => new TypeError(message);

async function report(error: unknown, line = '', env = {}) {
  const io = fakeIo({ env });
  const { exitCode } = await reportError(fakeRun(io), error, line.split(' '));
  return { exitCode, err: io.err() };
}

it.each([
  [faultyStep(), 1],
  [new RangeError('broken'), 1],
  [new AssertionFailure('broken'), 1],
  [Object.assign(faultyStep(), { code: 'ERR_INVALID_ARG_TYPE' }), 1],
  [new CliError(5, 'broken', { cause: faultyStep() }), 5],
])('%s is called a bug, and keeps its message and the exit code %d', async (error, code) => {
  const { exitCode, err } = await report(error);
  expect(exitCode).toBe(code);
  expect(err).toMatch(/^Error: broken\n {2}This is a bug.*open an issue.*version --build.*--debug adds/s);
});

it.each([
  new Error('no such file'),
  new RangeError('Array buffer allocation failed'),
  Object.assign(new TypeError('Invalid URL'), { code: 'ERR_INVALID_URL' }),
  new CliError(1, 'the file is damaged', { cause: new RangeError('premature EOF') }),
])('%s is not called a bug', async (error) => {
  expect((await report(error)).err).toBe(`Error: ${error.message}\n`);
});

it.each([
  ['get a --debug', {}, true],
  ['get a', { ETCDCTL_DEBUG: '1' }, true],
  ['get a', {}, false],
  ['--debug get a --debug=false', {}, false],
  ['lock a -- program --debug', {}, false],
])('the line "%s" with the variables %j prints the stack: %s', async (line, env, hasStack) => {
  expect((await report(faultyStep(), line, env)).err.includes('    at faultyStep')).toBe(hasStack);
});

it('--debug prints the stack of an unknown error, but not the stack of a foreseen failure', async () => {
  expect((await report(new Error('odd'), '--debug')).err).toMatch(/^Error: odd\n {2}Error\n {4}at /);
  expect((await report(new CliError(1, 'refused'), '--debug')).err).toBe('Error: refused\n');
});

it('a stack has neither the password nor the message of a cause', async () => {
  const error = new Error('root:secret failed', { cause: faultyStep('secret\n    at secret') });
  const { err } = await report(error, '--debug --user=root:secret');
  expect(err).toContain('caused by TypeError\n    at faultyStep');
  expect(err).not.toContain('secret');
});

it('a bug in a v2 command is called a bug, and keeps the exit code of v2', () => {
  const io = fakeIo();
  expect(reportFailure(fakeRun(io), serverError(faultyStep()), ['--debug'])).toBe(4);
  expect(io.err()).toContain(BUG);
  expect(io.err()).toContain('at faultyStep');
});
