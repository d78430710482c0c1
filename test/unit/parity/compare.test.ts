import { describe, expect, it } from 'vitest';
import type { Case } from '../../parity/harness/case.ts';
import { compare, compareExpected, olderThan, staleVersions, withoutApiWarning } from '../../parity/harness/compare.ts';
import type { View } from '../../parity/harness/view.ts';

const CASE: Case = { line: 'etcdctl get a', covers: [] };
const VIEW: View = { exitCode: 0, stdout: 'a\n', messages: [], after: '' };

describe('compare', () => {
  it("the comparison with Go's etcdctl finds no difference between equal results", () => {
    expect(compare(CASE, '3.5', VIEW, { ...VIEW })).toEqual([]);
  });

  it.each([
    ['exitCode', { exitCode: 1 }],
    ['stdout', { stdout: 'a' }],
    ['messages', { messages: ['Error: x'] }],
    ['after', { after: 'x' }],
  ] as const)("the comparison with Go's etcdctl finds a difference in %s", (aspect, change) => {
    expect(compare(CASE, '3.5', VIEW, { ...VIEW, ...change }).map((one) => one.aspect)).toEqual([aspect]);
  });

  it("the comparison with Go's etcdctl allows our extra explanations only if Go also printed an error", () => {
    const failed = { ...VIEW, exitCode: 1, messages: ['Error: x'] };
    expect(compare(CASE, '3.5', failed, { ...failed, messages: ['Error: x', '  why'] })).toEqual([]);
    expect(compare(CASE, '3.5', VIEW, { ...VIEW, messages: ['  why'] })).toHaveLength(1);
  });
});

describe('known differences between releases', () => {
  const parityCase: Case = { ...CASE, versions: ['alarms as text'] };
  const theirs = { ...VIEW, stdout: 'alarm:NOSPACE \n' };
  const ours = { ...VIEW, stdout: 'alarm:NOSPACE\n' };

  it('the comparison with an older etcdctl ignores output that is known to have changed in a later release', () => {
    expect(compare(parityCase, '3.5', theirs, ours)).toEqual([]);
    expect(staleVersions(parityCase, '3.5', theirs, ours)).toEqual([]);
  });

  it('a known change in output is not ignored in the comparison with an etcdctl release that has the change', () => {
    expect(compare(parityCase, '3.7', theirs, ours)).toHaveLength(1);
    expect(compare(parityCase, '3.7', ours, ours)).toEqual([]);
  });

  it('a test case that declares a difference between etcd releases is reported as stale if the outputs are equal', () => {
    expect(staleVersions(parityCase, '3.5', theirs, theirs)).toEqual(['alarms as text']);
    expect(staleVersions(parityCase, '3.7', theirs, theirs)).toEqual([]);
  });
});

describe('compareExpected', () => {
  it('by default, the expected result of a parity test case is success with no output', () => {
    expect(compareExpected({ stdout: 'a\n' }, VIEW)).toEqual([]);
    expect(compareExpected({}, VIEW).map(({ aspect }) => aspect)).toEqual(['stdout']);
  });

  it('a parity test case can match output with a regular expression, and checks the stored keys only if it lists them', () => {
    expect(compareExpected({ stdout: /^a/ }, { ...VIEW, after: 'x' })).toEqual([]);
    expect(compareExpected({ stdout: /^b/ }, VIEW).map(({ aspect }) => aspect)).toEqual(['stdout']);
    expect(compareExpected({ stdout: 'a\n', after: 'y' }, { ...VIEW, after: 'x' })).toHaveLength(1);
  });

  it('our extra explanations are ignored when stderr is compared with the expected error of a parity test case', () => {
    const failed = { exitCode: 4, stdout: '', messages: ['Error: x', '  why'], after: '' };
    expect(compareExpected({ exitCode: 4, stderr: 'Error: x' }, failed)).toEqual([]);
  });
});

describe('withoutApiWarning', () => {
  it('withoutApiWarning drops the warning about ETCDCTL_API and keeps other warnings', () => {
    const lines = ['unrecognized environment variable ETCDCTL_API', 'unrecognized environment variable ETCDCTL_X'];
    expect(withoutApiWarning({ ...VIEW, messages: lines }).messages).toEqual([lines[1]]);
  });
});

describe('olderThan', () => {
  it('olderThan compares etcd releases', () => {
    expect([olderThan('3.4', '3.5'), olderThan('3.5', '3.5'), olderThan('3.7', '3.6')]).toEqual([true, false, false]);
  });
});
