import { fstatSync, write, writeSync } from 'node:fs';
import { builtins, childController, fileError, ignoresHangup, isFirstProcess } from '../../base/index.ts';
import { interruptExitCodes } from '../errors/exit-codes.ts';
import type { ChildExit, ChildOptions, Input, Interrupt, Io, Output } from '../io/io.ts';
import { REPLACES_FILE } from '../io/replaced-release.ts';
import { isOwnShellJob } from './shell-job.ts';

const pipeClosedExitCode = 141; // 128 + SIGPIPE: what a shell reports for a Go program that writes to a closed pipe

const IS_WINDOWS = process.platform === 'win32';

/**
 * Implements Io for this process. Each stream is only opened when it is used, because most commands
 * never read stdin.
 */
export function processIo(env: Io['env'] = process.env): Io {
  // Node's warnings concern Node's own settings, such as NODE_TLS_REJECT_UNAUTHORIZED=0, which this program ignores.
  process.removeAllListeners('warning');
  // Our tests hide the host's etcd with this variable. ETCDCTL_LOCAL_ROOT cannot do that: it conflicts with its flag, a
  // sandbox removes it, and Go's etcdctl warns about it.
  const nodeRoot = env['TEST_ETCD_HOST_ROOT'] ?? '';
  return {
    stdin: processInput(),
    stdout: descriptorOutput(1),
    stderr: descriptorOutput(2),
    env,
    get userId(): number | undefined {
      return process.geteuid?.();
    },
    interrupts,
    runChild,
    isShellJob: isOwnShellJob,
    endsWithCommand: true,
    nodeRoot,
    // On Windows, every user may create the folder \etc.
    ...(!IS_WINDOWS && { replacesFile: nodeRoot + REPLACES_FILE }),
    isKubectlPlugin: [process.argv0, process.argv[1] ?? ''].some((path) =>
      /(^|[/\\])kubectl-etcdctl(\.\w+)?$/.test(path),
    ),
  };
}

/**
 * Returns the same result as `isatty`. Loading `isatty` takes a millisecond, so it is loaded only if the descriptor is
 * a character device.
 */
function isTerminal(descriptor: 0 | 1 | 2): boolean {
  try {
    return (IS_WINDOWS || fstatSync(descriptor).isCharacterDevice()) && builtins.tty.isatty(descriptor);
  } catch {
    return false; // the descriptor is closed
  }
}

/** Serial consoles, and container terminals that were not resized yet, report a width of 0. */
const columnsIfUnknown = 80;

/**
 * Writes directly to the descriptor. The write is complete when the call returns, output stays in
 * order, and a short command need not load Node's stream classes.
 */
function descriptorOutput(descriptor: 1 | 2): Output {
  let isTty: boolean | undefined;
  return {
    get isTty(): boolean {
      return (isTty ??= isTerminal(descriptor));
    },
    get columns(): number | undefined {
      if (!this.isTty) return undefined;
      return (descriptor === 1 ? process.stdout : process.stderr).columns || columnsIfUnknown;
    },
    get lacksSize(): boolean {
      return this.isTty && !(descriptor === 1 ? process.stdout : process.stderr).columns;
    },
    get writeAsync() {
      if (IS_WINDOWS && this.isTty) return undefined;
      return this.isTty || isPipe(descriptor) ? (bytes: Uint8Array) => writeAllAsync(descriptor, bytes) : undefined;
    },
    write(chunk) {
      // A Windows console reads bytes in its code page. Node's stream converts them from UTF-8, and is synchronous there.
      if (IS_WINDOWS && this.isTty) (descriptor === 1 ? process.stdout : process.stderr).write(chunk);
      else writeAll(descriptor, typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
    },
  };
}

function writeAll(descriptor: number, bytes: Uint8Array): void {
  let offset = 0;
  while (offset < bytes.length) {
    try {
      offset += writeSync(descriptor, bytes, offset);
    } catch (error) {
      if (!mayRetryWrite(descriptor, error)) return;
      waitBriefly();
    }
  }
}

async function writeAllAsync(descriptor: number, bytes: Uint8Array): Promise<void> {
  const writeFrom = (offset: number): Promise<number> =>
    new Promise((resolve, reject) => {
      write(descriptor, bytes.subarray(offset), (error, written) => (error ? reject(error) : resolve(written)));
    });
  for (let offset = 0; offset < bytes.length; ) {
    try {
      offset += await writeFrom(offset);
    } catch (error) {
      if (!mayRetryWrite(descriptor, error)) return;
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  }
}

function mayRetryWrite(descriptor: number, error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'EPIPE' || code === 'EOF') process.exit(pipeClosedExitCode);
  if (code === 'EBADF') return false; // the descriptor was already closed at start, so there is nowhere to write
  if (code === 'EAGAIN') return true; // a non-blocking pipe with a slow reader
  throw fileError('write', descriptor === 1 ? '/dev/stdout' : '/dev/stderr', error);
}

function isPipe(descriptor: number): boolean {
  try {
    const stats = fstatSync(descriptor);
    return !stats.isFile() && !stats.isCharacterDevice();
  } catch {
    return false; // the descriptor is closed
  }
}

const sleeper = new Int32Array(new SharedArrayBuffer(4));
const waitBriefly = (): void => void Atomics.wait(sleeper, 0, 0, 2);

function processInput(): Input {
  return {
    get isTty(): boolean {
      return isTerminal(0);
    },
    [Symbol.asyncIterator]: () => (process.stdin as AsyncIterable<Uint8Array>)[Symbol.asyncIterator](),
    readSecret: async (prompt) => (await import('./secret.ts')).readSecret(prompt),
  };
}

let interruption: AbortController | undefined;

function interrupts(): AbortSignal {
  if (interruption === undefined) {
    const controller = childController();
    interruption = controller;
    const onSignal = (signal: Interrupt): void => {
      // A second signal ends the process at once. While a child is running, the command waits for the child instead.
      if (controller.signal.aborted && runningChildren === 0) process.exit(interruptExitCodes[signal]);
      controller.abort(signal);
    };
    process.on('SIGINT', () => isEditing || onSignal('SIGINT'));
    process.on('SIGTERM', () => onSignal('SIGTERM'));
  }
  return interruption.signal;
}

let runningChildren = 0;
let isEditing = false;

/** `docker stop` and the kubelet signal only process 1, which would wait for a child that knows nothing of the signal. */
function relayed(interrupted: AbortSignal, ended: AbortSignal): AbortSignal {
  const relay = new AbortController();
  const pass = (): void => {
    // A terminal sends Ctrl-C to the child itself.
    if (interrupted.reason !== 'SIGINT' || !isTerminal(0)) relay.abort(interrupted.reason);
  };
  interrupted.addEventListener('abort', pass, { signal: ended });
  return relay.signal;
}

async function runChild(command: readonly string[], given: ChildOptions): Promise<ChildExit> {
  const ended = new AbortController();
  const options =
    isFirstProcess() && interruption ? { ...given, terminate: relayed(interruption.signal, ended.signal) } : given;
  runningChildren += 1;
  isEditing = options.isEditor === true;
  if (isEditing && !ignoresHangup()) process.on('SIGHUP', () => interruption?.abort('SIGHUP'));
  try {
    if (options.withTools !== true) return await (await import('./child.ts')).childExit(command, options);
    const { childExitWithTools } = await import('./own-tools.ts');
    return await childExitWithTools(command, options, (text) => descriptorOutput(2).write(`${text}\n`));
  } finally {
    ended.abort();
    runningChildren -= 1;
    isEditing = false;
  }
}
