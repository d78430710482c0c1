// @also mutation
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import type { FileSystem } from '../../../../src/base/index.ts';
import { accessProblem, likelyEtcdUser } from '../../../../src/offline/snapshot/index.ts';
import { type DataDirPaths, dataDirPaths } from '../../../../src/storage/schema/index.ts';
import { textOf } from '../../../support/advice.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const USER = { uid: 4242, gid: 4243, groups: [] };
const SEGMENT = '0000000000000000-0000000000000000.wal';
const SNAP_FILE = '0000000000000001-0000000000000001.snap';

let root: string;
beforeEach(({ skip }) => {
  skip(process.getuid?.() !== 0, 'only root can give files to another user');
  root = temporaryFolder("access's ");
  chmodSync(root, 0o755);
});

const filesOf = ({ database, walDir, snapDir }: DataDirPaths): string[] => [
  database,
  join(walDir, SEGMENT),
  join(snapDir, SNAP_FILE),
];

/** Creates the files of a member that belong to root. */
function member(name = 'data', walDir?: string): DataDirPaths {
  const paths = dataDirPaths(join(root, name), walDir);
  for (const path of filesOf(paths)) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, '', { mode: 0o600 });
  }
  return paths;
}

const giveToUser = (...paths: string[]) => execFileSync('chown', ['-R', `${USER.uid}:${USER.gid}`, ...paths]);

/** Asks the kernel, by opening the files in a process of the user. */
function canOpen(paths: DataDirPaths): boolean {
  const script =
    'for d in "$1" "$2" "$3" "$4"; do : >"$d/.touch" && rm "$d/.touch" || exit; done; : <>"$5" <>"$6" <"$7"';
  const names = [paths.dataDir, paths.memberDir, paths.snapDir, paths.walDir, ...filesOf(paths)];
  return spawnSync('sh', ['-c', script, 'sh', ...names], { uid: USER.uid, gid: USER.gid, cwd: '/' }).status === 0;
}

function expectCure(paths: DataDirPaths, path: string, parents: string[] = []): void {
  const problem = accessProblem(nodeFiles, paths, USER, parents);
  expect([canOpen(paths), problem?.path]).toEqual([false, path]);
  execFileSync('sh', ['-c', textOf(problem?.command ?? 'false')]);
  expect([canOpen(paths), accessProblem(nodeFiles, paths, USER, parents)]).toEqual([true, undefined]);
}

describe('the check of access to the files of a member', () => {
  it.each(['', 'member', 'member/snap', 'member/snap/db', `member/snap/${SNAP_FILE}`, `member/wal/${SEGMENT}`])(
    "the access check finds a wrong owner or mode of data/%s, and its suggested command gives etcd's user access",
    (name) => {
      const paths = member();
      const path = join(paths.dataDir, name);
      giveToUser(paths.dataDir);
      chownSync(path, 0, 0);
      expectCure(paths, path);
      chmodSync(path, 0o100);
      expectCure(paths, path);
    },
  );

  it('the suggested chown command also covers a separate WAL directory, the targets of links, and parent directories', () => {
    const paths = member('lib/data', join(root, 'log'));
    renameSync(paths.snapDir, join(root, 'disk'));
    symlinkSync(join(root, 'disk'), paths.snapDir);
    expectCure(paths, join(root, 'lib'), [join(root, 'lib')]);
  });

  it('the access check accepts root, and access through a group', () => {
    const paths = member();
    expect(accessProblem(nodeFiles, paths, { uid: 0, gid: 0 })).toBeUndefined();
    execFileSync('sh', ['-c', 'chgrp -R 77 "$0" && chmod -R g=u "$0"', paths.dataDir]);
    expect(accessProblem(nodeFiles, paths, { ...USER, groups: [77] })).toBeUndefined();
    expect(accessProblem(nodeFiles, paths, { uid: USER.uid, gid: USER.gid })).toBeUndefined();
    expect(accessProblem(nodeFiles, paths, USER)?.message).toBe(`user 4242 cannot open ${paths.dataDir}`);
  });
});

describe("the guess of etcd's user", () => {
  it("likelyEtcdUser finds no user if root owns the member's files, even if another user owns an unrelated directory", () => {
    giveToUser(member('other').dataDir);
    expect(likelyEtcdUser(nodeFiles, member())).toBeUndefined();
  });

  it.each(['lib', 'lib/data', 'lib/data.bak/member'])('likelyEtcdUser picks the owner of %s', (name) => {
    member('lib/data.bak');
    const paths = member('lib/data');
    chownSync(join(root, name), USER.uid, USER.gid);
    expect(likelyEtcdUser(nodeFiles, paths)).toEqual({ uid: 4242, gid: 4243, reason: `owns ${join(root, name)}` });
  });

  it('likelyEtcdUser picks the account "etcd" if the data directory is in that account\'s home', () => {
    writeFileSync(join(root, 'passwd'), `root:x:0:0::/root:/bin/sh\netcd:x:107:112::${root}/lib/:/usr/sbin/nologin\n`);
    const files: FileSystem = {
      ...nodeFiles,
      open: (path, mode) => nodeFiles.open(path === '/etc/passwd' ? join(root, 'passwd') : path, mode),
    };
    expect(likelyEtcdUser(files, member('lib/default'))).toMatchObject({ name: 'etcd', uid: 107 });
    expect(likelyEtcdUser(files, member('elsewhere'))).toBeUndefined();
  });
});
