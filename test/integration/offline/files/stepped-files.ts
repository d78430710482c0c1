/** Stops an offline command before each of its changes, so that a test can start a real etcd at that step. */
import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import type { TakeLock } from '../../../../src/base/files/file-lock.ts';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { type File, type FileSystem, onRelease } from '../../../../src/base/index.ts';
import { thisMachine } from '../../../../src/offline/snapshot/index.ts';

export interface Stepped {
  readonly files: FileSystem;
  readonly lock: TakeLock;
}

/**
 * Files that no server opens: the staged member, the old member that was moved aside, and unfinished copies of the
 * database.
 */
const UNSEEN = /\.restoring|\.old-|db\.tmp\./;

/** Returns the real files and locks. `onStep` is called before each change that a server could see, and may block. */
export function stepped(onStep: (step: string) => void): Stepped {
  const step = (operation: string, path: string): void => void (UNSEEN.test(path) || onStep(`${operation} ${path}`));
  const watch = <Target extends object>(target: Target, methods: string[], pathOf: (args: unknown[]) => unknown) =>
    new Proxy(target, {
      get(_, name) {
        const value: unknown = Reflect.get(target, name);
        if (typeof value !== 'function') return value;
        return (...args: unknown[]): unknown => {
          if (methods.includes(String(name))) step(String(name), String(pathOf(args)));
          return Reflect.apply(value, target, args);
        };
      },
    });
  const open: FileSystem['open'] = (path, mode): File =>
    watch(nodeFiles.open(path, mode), ['writeAt', 'writeAtAsync', 'truncate'], () => path);
  const changes = ['rename', 'link', 'remove', 'removeTree'];
  return {
    files: watch({ ...nodeFiles, open }, changes, (args) => args.at(-1)),
    async lock(path, timeoutMs) {
      step('lock', path);
      const lock = await thisMachine.lock(path, timeoutMs);
      const release = (): void => {
        try {
          onStep(`unlock ${path}`);
        } finally {
          lock.release();
        }
      };
      return { held: lock.held, ...onRelease(release) };
    },
  };
}

/** The files that a process has open. The paths of deleted files end with ` (deleted)`. */
export function openFiles(pid: number | 'self'): { path: string; inode: number; isLocked: boolean }[] {
  return (orGone(() => readdirSync(`/proc/${pid}/fd`)) ?? []).flatMap(
    (fd) =>
      orGone(() => ({
        path: readlinkSync(`/proc/${pid}/fd/${fd}`),
        inode: statSync(`/proc/${pid}/fd/${fd}`).ino,
        isLocked: readFileSync(`/proc/${pid}/fdinfo/${fd}`, 'utf8').includes('FLOCK'),
      })) ?? [],
  );
}

function orGone<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Blocks until a starting etcd has exited, has opened its log, or is waiting for our lock. */
export function blockWhileStarting(pid: number): void {
  const hasEnded = (): boolean => /\) Z /.test(orGone(() => readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? ') Z ');
  const isSettled = (): boolean => {
    const ours = openFiles('self').flatMap(({ inode, isLocked }) => (isLocked ? inode : []));
    return openFiles(pid).some(
      ({ path, inode }) => path.endsWith('.wal') || (/\/db/.test(path) && ours.includes(inode)),
    );
  };
  for (let turn = 0; !hasEnded() && !isSettled(); turn++) {
    if (turn > 12_000) throw new Error('etcd neither opened its files nor ended');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  }
}
