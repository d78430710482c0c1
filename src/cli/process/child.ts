import { existsSync } from 'node:fs';
import { constants, devNull } from 'node:os';
import { sep } from 'node:path';
import process from 'node:process';
import { codeOf, fileError, hasRawBytes, hint, inheritingHangup } from '../../base/index.ts';
import type { ChildExit, ChildOptions } from '../io/io.ts';
import { inheritedStdio } from './descriptors.ts';
import { endTree } from './end-tree.ts';
import { spawnFunction } from './spawn.ts';

const IS_WINDOWS = process.platform === 'win32';

/**
 * Runs a program with this process's stdout and stderr and returns how it ended. Loaded only when a
 * command runs one.
 */
export async function childExit(command: readonly string[], options: ChildOptions): Promise<ChildExit> {
  const [file = '', ...args] = command;
  // Refuse arguments that are not valid UTF-8, because spawn would replace their bytes with U+FFFD.
  if (command.some(hasRawBytes)) return { code: -1, startError: `fork/exec ${file}: an argument is not valid UTF-8` };
  const start = await spawnFunction(
    options.ignoresExit === true || (options.terminate ?? options.signal) !== undefined,
  );
  return new Promise<ChildExit>((resolve, reject) => {
    const env = { ...process.env, ...options.env };
    const child = start(...inheritingHangup(file, args, env['PATH']), {
      stdio: [options.stdin ?? emptyInput(), 'inherit', 'inherit', ...inheritedStdio()],
      env,
    });
    child.stdin?.end();
    child.on('error', reject);
    let ending = Promise.resolve();
    const listeners = [
      onAbort(options.terminate, () => child.kill?.(options.terminate?.reason === 'SIGINT' ? 'SIGINT' : 'SIGTERM')),
      onAbort(options.signal, () => {
        if (child.pid !== undefined) ending = endTree(child.pid);
      }),
    ];
    child.on('close', (code: number | null, signal: NodeJS.Signals | number | null) => {
      for (const remove of listeners) remove();
      const exit = { code: code ?? -1, ...(signal && describeSignal(signal)) };
      resolve(ending.then(() => exit));
    });
  }).catch((error: unknown) => {
    const code = codeOf(error);
    if (code === 'E2BIG')
      return { code: -1, startError: `fork/exec ${file}: argument list too long`, isTooLarge: true };
    const startHints = [hint`a script needs a first line such as #!/bin/sh`];
    if (code === 'ENOEXEC') return { code: -1, startError: `fork/exec ${file}: exec format error`, startHints };
    if (code === 'ENOENT' || code === 'EACCES') return { code: -1, startError: startErrorText(file, code) };
    return { code: -1, startError: fileError('fork/exec', file, error).message };
  });
}

/** Also calls the listener if the signal is already aborted. Returns a function that removes the listener. */
function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal?.aborted) listener();
  else signal?.addEventListener('abort', listener);
  return () => signal?.removeEventListener('abort', listener);
}

/** `ignore` opens /dev/null, which may not exist in a minimal container or chroot. */
const emptyInput = (): 'ignore' | 'pipe' => (IS_WINDOWS || existsSync(devNull) ? 'ignore' : 'pipe');

/** Go's error texts: a name without a slash is looked up on PATH, a path is started directly. */
function startErrorText(file: string, code: string): string {
  const reason = code === 'EACCES' ? 'permission denied' : 'no such file or directory';
  if (file.includes('/') || file.includes(sep)) return `fork/exec ${file}: ${reason}`;
  return `exec: "${file}": executable file not found in ${IS_WINDOWS ? '%PATH%' : '$PATH'}`;
}

const signalWords: Readonly<Record<string, string>> = {
  SIGKILL: 'killed',
  SIGTERM: 'terminated',
  SIGINT: 'interrupt',
  SIGHUP: 'hangup',
  SIGQUIT: 'quit',
  SIGABRT: 'aborted',
  SIGSEGV: 'segmentation fault',
  SIGPIPE: 'broken pipe',
};

const describeSignal = (signal: NodeJS.Signals | number): Pick<ChildExit, 'signal' | 'signalNumber'> =>
  typeof signal === 'number'
    ? { signal: `signal ${signal}`, signalNumber: signal }
    : { signal: signalWords[signal] ?? signal, signalNumber: constants.signals[signal] };
