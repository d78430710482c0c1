import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { deniedReader, writeProblem } from '../../../../src/host/machine/examine/access.ts';
import type { MemberDefinition } from '../../../../src/host/machine/definition/definition.ts';
import type { LocalMember } from '../../../../src/host/machine/member/local-member.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

let root: string;
beforeEach(() => void (root = temporaryFolder('access-')));

/** A stopped member whose user owns none of the test's files. */
const member = (user: object = {}, more: object = {}) =>
  ({ user: { name: 'etcd', uid: 4242, gid: 4243, groups: [], ...user }, ...more }) as unknown as LocalMember;

function keyFile(mode: number): string {
  const path = join(root, 'peer.key');
  writeFileSync(path, '');
  chmodSync(path, mode);
  return path;
}

it("a file that only its owner can read is denied to etcd's user, who is named by ID if it has no name", () => {
  const path = keyFile(0o600);
  expect(deniedReader(member(), path)).toBe('etcd');
  expect(deniedReader(member({ name: undefined }), path)).toBe('4242');
});

it('no file is denied to root or to an unknown user, and a missing or public file is denied to nobody', () => {
  expect(deniedReader(member({ uid: 0 }), keyFile(0o600))).toBeUndefined();
  expect(deniedReader(member({}, { user: undefined }), keyFile(0o600))).toBeUndefined();
  expect(deniedReader(member(), join(root, 'missing'))).toBeUndefined();
  expect(deniedReader(member(), keyFile(0o604))).toBeUndefined();
});

it("the group's permission counts for a member of the group, and for any user whose etcd is running", () => {
  const path = keyFile(0o640);
  expect(deniedReader(member(), path)).toBe('etcd');
  expect(deniedReader(member({ groups: [statSync(path).gid] }), path)).toBeUndefined();
  expect(deniedReader(member({}, { running: {} }), path)).toBeUndefined();
});

/** Defines a member whose data directory does not exist yet. */
function definitionIn(folder: string, mode: number, kind = 'unit'): MemberDefinition {
  mkdirSync(join(root, folder));
  chmodSync(join(root, folder), mode);
  return { kind, dataDir: join(root, folder, 'data') } as MemberDefinition;
}

it("etcd's user cannot create its data directory in a folder that only another user can write", () => {
  const definition = definitionIn('lib', 0o755);
  expect(writeProblem(member(), definition)).toEqual({ user: 'etcd', missingDir: definition.dataDir });
  expect(writeProblem(member({ uid: 0 }), definition)).toBeUndefined();
});

it('a missing data directory is no problem in a writable folder, or if the kubelet creates it', () => {
  expect(writeProblem(member(), definitionIn('shared', 0o777))).toBeUndefined();
  expect(writeProblem(member(), definitionIn('lib', 0o755, 'pod'))).toBeUndefined();
});

it("the fix gives etcd's user a closed parent folder only if that folder is named after etcd", () => {
  expect(writeProblem(member(), definitionIn('etcd', 0o700))).toMatchObject({ path: join(root, 'etcd') });
  expect(writeProblem(member(), definitionIn('lib', 0o700))).not.toHaveProperty('command');
});
