/** Code that decides by the wording of our own messages breaks unnoticed when somebody improves that wording. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, it } from 'vitest';

const MESSAGE = String.raw`(?:\b\w*(?:[eE]rror|cause|failure)\??\.(?:message|hint)|messageOf\([^()]*\)|\b(?:detail|problem)\b)`;
const SEARCH = new RegExp(
  String.raw`${MESSAGE}\??\.(?:includes|startsWith|endsWith|match|replace|replaceAll)\(|\.(?:test|exec)\(${MESSAGE}`,
);

/** These files search a message whose wording is not ours to change. */
const FOREIGN: Readonly<Record<string, string>> = {
  'base/bugs.ts': "the runtime's errors for a lack of memory",
  'cli/commands/sandbox.ts': "the operating system's text for EADDRINUSE",
  'cli/commands/snapshot/old-failures.ts': "etcdutl's error for a used data directory",
  'cli/connection/kubectl/reader-pod.ts': "kubectl's error for an unknown flag",
  'cli/program/failure.ts': "Go's errors for a missing argument",
  'cli/v2/v3-hint.ts': "etcd's error for a missing v2 key",
  'client/tls/tls-diagnostics.ts': "the prefix of Go's x509 errors",
  'ecosystem/shell/reader.ts': 'the errors of the package unbash',
  'offline/snapshot/source/packed/age.ts': 'the error of the package age-encryption for a wrong key',
  'server/process/auto-compaction.ts': "etcd's error for a compacted revision",
  'standalone/bun-socket.ts': "BoringSSL's errors",
};

it.each([
  "error.message.endsWith('value out of range')",
  'error.hint?.endsWith(STOP)',
  "messageOf(error).replace(': nothing was changed', '')",
  '/in use/.test(error.message)',
  'problems.every((problem) => problem.startsWith(NOT_ETCD))',
])('the check recognizes this as a search in a message: %s', (source) => {
  expect(SEARCH.test(source)).toBe(true);
});

it("only the files that read other programs' errors search the text of an error", () => {
  const source = join(import.meta.dirname, '../../src');
  const found = readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && SEARCH.test(readFileSync(join(source, file), 'utf8')))
    .map((file) => file.replaceAll(sep, '/'));
  expect(found.toSorted()).toEqual(Object.keys(FOREIGN));
});
