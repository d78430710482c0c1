import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasReason, reasonIn } from '../../../src/client/reasons.ts';
import { etcdErrors } from '../../../src/protocol/wire/etcd-error.ts';

describe('reasonIn', () => {
  it.each([
    [etcdErrors.timeout().message, 'timed-out'],
    [etcdErrors.timeoutDueToLeaderFailure().message, 'leader-failed'],
    [etcdErrors.noLeader().message, 'no-leader'],
    [etcdErrors.memberNotLearner().message, 'not-a-learner'],
    [etcdErrors.learnerNotReady().message, 'learner-behind'],
    [etcdErrors.noPasswordUser().message, 'user-without-password'],
    ['rpc error: code = Unknown desc = auth: permission denied', 'permission-denied'],
    ['open /var/lib/etcd/member/snap/db.tmp: permission denied', undefined],
  ])('the error text "%s" is classified as %s', (text, reason) => {
    expect(reasonIn(text)).toBe(reason);
  });

  it('every specific kind of timeout error is also classified as "timed-out"', () => {
    expect(hasReason(etcdErrors.timeoutDueToLeaderFailure().message, 'timed-out')).toBe(true);
  });
});

const TEXTS = [
  ...Object.values(etcdErrors).map((create) => create().message),
  'trying to send message larger than max',
  'received message larger than max',
];

const COMPARISONS = [
  /\.(?:includes|startsWith|endsWith|indexOf)\(\s*'([^']+)'/g,
  /(?:[=!]==\s+|case )'([^']* [^']*)'/g,
  /\/([^/\n]+)\/[a-z]*\.(?:test|exec)\(/g,
  /(?:\.match\(|= )\/([^/\n]+)\//g,
];

/**
 * Returns the fragments of etcd's error messages that source code matches on: phrases, or single words tested against
 * an error.
 */
const comparedTexts = (source: string): string[] =>
  COMPARISONS.flatMap((pattern) => [...source.matchAll(pattern)])
    .flatMap(({ 1: text = '', index }) => {
      const isOfError = /(message|details|error|reason)\??$/i.test(source.slice(Math.max(0, index - 10), index));
      return text.split(/[|()^$]/).filter((part) => /\w \w|etcdserver:/.test(part) || (isOfError && part.length > 5));
    })
    .filter((part) => TEXTS.some((text) => text.includes(part)));

describe("etcd's error texts", () => {
  it.each([
    "error.message.includes('database space exceeded')",
    "error?.includes('compacted')",
    "message !== 'etcdserver: unhealthy cluster'",
    "case 'user name is empty':",
    '/ECONNRESET|leader changed/.test(message)',
  ])('the source code check recognizes this as a comparison with an etcd error message: %s', (source) => {
    expect(comparedTexts(source)).toHaveLength(1);
  });

  it("only src/client/reasons.ts compares strings with etcd's error texts", () => {
    const source = join(import.meta.dirname, '../../../src');
    const found = readdirSync(source, { recursive: true, encoding: 'utf8' })
      .map((file) => file.replaceAll(sep, '/'))
      .filter((file) => /^(cli|client|embed|library|operations)\/.*\.ts$/.test(file) && file !== 'client/reasons.ts')
      // The reader of etcd's log matches what the server has logged, not the errors of a call.
      .filter((file) => !file.startsWith('etcd-log/'))
      .flatMap((file) => comparedTexts(readFileSync(join(source, file), 'utf8')).map((text) => `${file}: ${text}`));
    // The operating system also says "permission denied", for EACCES.
    const ofFiles = /^cli\/(commands\/sandbox|contexts\/)[\w/.-]*: permission denied$/;
    expect(found.filter((finding) => !ofFiles.test(finding))).toEqual([]);
  });
});
