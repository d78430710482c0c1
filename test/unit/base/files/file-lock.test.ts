import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs, { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { lockFile, tryLockFile } from '../../../../src/base/files/file-lock.ts';
import { lockingDescriptors, nodeFiles } from '../../../../src/base/files/node-files.ts';
import { needs } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

let dir: string;
let path: string;
const savedPath = process.env.PATH;
beforeEach(() => {
  dir = temporaryFolder('lock-');
  path = join(dir, 'db');
  writeFileSync(path, '');
});
afterEach(() => (process.env.PATH = savedPath));

/** Simulates a machine without the flock utility. */
function withoutUtility(): void {
  process.env.PATH = dir;
}

describe('a lock', () => {
  needs('flock');

  it('the holder of a mandatory lock, as on CIFS, can read and write the file through another descriptor', () => {
    writeFileSync(`${path}.other`, '');
    const [other, lock] = [tryLockFile(`${path}.other`, 'exclusive'), tryLockFile(path, 'exclusive')];
    const file = nodeFiles.open(path, 'update');
    onTestFinished(() => (vi.restoreAllMocks(), file.close(), other?.release()));
    for (const name of ['readSync', 'writeSync'] as const) {
      const real = fs[name];
      vi.spyOn(fs, name).mockImplementation((fd: number, ...rest: unknown[]) => {
        if (!lockingDescriptors.has(fd)) throw Object.assign(new Error('EACCES'), { code: 'EACCES', errno: -13 });
        return Reflect.apply(real, fs, [fd, ...rest]);
      });
    }
    const read = Buffer.alloc(4);
    file.writeAt(Buffer.from('data'), 0);
    file.readAt(read, 0);
    expect([String(read), file.size()]).toEqual(['data', 4]);
    lock?.release();
    expect(() => file.readAt(read, 0)).toThrow('permission denied');
  });

  it.each([
    ['exclusive', 'exclusive', false],
    ['exclusive', 'shared', false],
    ['shared', 'exclusive', false],
    ['shared', 'shared', true],
  ] as const)('while a file has an %s lock, a second %s lock can be taken: %s', (first, second, fits) => {
    const lock = tryLockFile(path, first);
    expect(lock?.held).toBe(true);
    const other = tryLockFile(path, second);
    expect(other !== undefined).toBe(fits);
    other?.release();
    lock?.release();
  });

  it('if a file is replaced while it is being locked, the new file is locked', () => {
    // Like a server that defragments its database: a new file is renamed over the path while another process waits for
    // the lock.
    const utility = join(dir, 'flock');
    writeFileSync(join(dir, 'new'), 'new');
    writeFileSync(
      utility,
      `#!/bin/sh\n[ -e '${dir}/new' ] && mv '${dir}/new' '${path}'\nPATH='${savedPath}' exec flock "$@"\n`,
    );
    chmodSync(utility, 0o755);
    process.env.PATH = `${dir}:${savedPath}`;
    const lock = tryLockFile(path, 'exclusive');
    process.env.PATH = savedPath;
    expect(lock?.held).toBe(true);
    expect(tryLockFile(path, 'exclusive')).toBeUndefined();
    lock?.release();
  });

  it('a file lock can be taken again after it is released', () => {
    tryLockFile(path, 'exclusive')?.release();
    const again = tryLockFile(path, 'exclusive');
    expect(again?.held).toBe(true);
    again?.release();
  });

  it("our file lock and another process's lock exclude each other", async () => {
    const lock = tryLockFile(path, 'exclusive');
    expect(spawnSync('flock', ['-n', path, 'true']).status).toBe(1);
    lock?.release();
    const other = spawn('flock', [path, 'sh', '-c', 'echo locked; read line'], { stdio: ['pipe', 'pipe', 'inherit'] });
    await once(other.stdout, 'data');
    expect(tryLockFile(path, 'shared')).toBeUndefined();
    await expect(lockFile(path, 'exclusive', 120)).rejects.toThrow(
      `lock ${path}: another process has it open, such as a running etcd`,
    );
    const waiting = lockFile(path, 'exclusive', Number.POSITIVE_INFINITY);
    other.stdin.end();
    const mine = await waiting;
    expect(mine.held).toBe(true);
    mine.release();
  });
});

describe('without the utility', () => {
  needs('flock');
  needs('/proc');

  it.each([
    ['exclusive', 'exclusive', false],
    ['exclusive', 'shared', false],
    ['shared', 'exclusive', false],
    ['shared', 'shared', true],
  ] as const)(
    "without the flock utility, a file's %s lock is still detected (a second %s lock is allowed: %s)",
    async (first, second, fits) => {
      // In a PID namespace, /proc/locks shows a lock only while the process that took it runs, as etcd does.
      const holder = spawn('flock', [`--${first}`, path, 'sh', '-c', 'echo locked; read line']);
      await once(holder.stdout, 'data');
      withoutUtility();
      const other = tryLockFile(path, second);
      expect(other !== undefined).toBe(fits);
      if (other) expect(other.held).toBe(false);
      holder.stdin.end();
      await once(holder, 'close');
      expect(tryLockFile(path, second)?.held).toBe(false);
    },
  );
});

it('locking a missing file fails', () => {
  expect(() => tryLockFile(join(dir, 'missing'), 'shared')).toThrow(`open ${dir}/missing: no such file or directory`);
});
