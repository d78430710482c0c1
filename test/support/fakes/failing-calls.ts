/** Fails each call that a command makes through `nodeFiles`, one call in each run. */
import { nodeFiles } from '../../../src/base/files/node-files.ts';
import { statFiles } from '../../../src/base/files/system-files.ts';
import { type File, FileError } from '../../../src/base/index.ts';

/**
 * `once`: only that call fails. `for good`: that call keeps failing on that file. `killed`: all later calls fail.
 * `with close`: that call fails, and the close of its file reports an error too, as on NFS.
 */
export type FileFault = 'once' | 'for good' | 'killed' | 'with close';

const REASON = 'input/output error';

/** Runs `work`, and fails its call with the index `at`. Returns the calls, each as `operation path`. */
export async function withFailingCall<Result>(
  { at, fault }: { readonly at: number; readonly fault: FileFault },
  work: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly calls: readonly string[] }> {
  const calls: string[] = [];
  const step = (operation: string, path: string): void => {
    const index = calls.push(`${operation} ${path}`) - 1;
    const repeats = fault === 'killed' || (fault === 'for good' && calls[index] === calls[at]);
    if (index === at || (index > at && repeats)) throw new FileError(operation, path, 'EIO', REASON);
  };
  let failedFile: File | undefined;
  const failing = (file: File): File =>
    new Proxy(file, {
      get(target, key) {
        const name = key === Symbol.dispose ? 'close' : String(key);
        const value = Reflect.get(target, name);
        if (typeof value !== 'function') return value;
        const call = (...args: unknown[]): unknown => {
          // A failed close would leak the descriptor into the next test.
          if (name !== 'close' && calls.length === at) failedFile = file;
          if (name !== 'close') step(name, file.path);
          const result = value.apply(target, args);
          if (name === 'close' && fault === 'with close' && file === failedFile)
            throw new FileError(name, file.path, 'EIO', REASON);
          return result;
        };
        return name.endsWith('Async') ? async (...args: unknown[]) => call(...args) : call;
      },
    });
  const original = { ...nodeFiles };
  for (const [name, method] of Object.entries(original)) {
    Reflect.set(nodeFiles, name, (path: string, ...args: unknown[]) => {
      step(name, path);
      const result = Reflect.apply(method, original, [path, ...args]);
      return name === 'open' ? failing(result) : result;
    });
  }
  statFiles.stat = (path) => nodeFiles.stat(path);
  try {
    return { result: await work(), calls };
  } finally {
    Object.assign(nodeFiles, original);
    statFiles.stat = (path) => original.stat(path);
  }
}

/** The calls of a run in which nothing fails. */
export const callsOf = async (work: () => Promise<unknown>): Promise<readonly string[]> =>
  (await withFailingCall({ at: Infinity, fault: 'once' }, work)).calls;
