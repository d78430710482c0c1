import { childController, ignoresHangup, isFirstProcess } from '../../base/index.ts';
import { interruptExitCodes } from '../errors/exit-codes.ts';
import type { ChildExit, ChildOptions, Input, Interrupt, Io } from '../io/io.ts';
import { REPLACES_FILE } from '../io/replaced-release.ts';
import { descriptorOutput, outputs } from './outputs.ts';
import { isTerminal } from './standard-descriptors.ts';
import { isOwnShellJob } from './shell-job.ts';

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
    useOutput: (use) => outputs.use(use),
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

function processInput(): Input {
  return {
    get isTty(): boolean {
      return isTerminal(0);
    },
    async *[Symbol.asyncIterator]() {
      const { readChunks } = await import('./stdin.ts');
      yield* readChunks();
    },
    readLine: async (limit, waitMs) => {
      const { readLine } = await import('./stdin.ts');
      return readLine(limit, waitMs);
    },
    readSecret: async (prompt, output) => {
      const { readSecret } = await import('./stdin.ts');
      return readSecret(prompt, output);
    },
  };
}

let interruption: AbortController | undefined;
let listening: 'always' | 'until-output' | undefined;

function onSignal(signal: Interrupt): void {
  if (signal === 'SIGINT' && isEditing) return;
  // A second signal ends the process at once. While a child is running, the command waits for the child instead.
  if (interruption?.signal.aborted && runningChildren === 0) outputs.exit(interruptExitCodes[signal], signal);
  interruption?.abort(signal);
}

/** A closed terminal can send SIGHUP twice, so a second one does not end the process. */
function interruptOnHangup(): void {
  if (!ignoresHangup()) process.on('SIGHUP', () => interruption?.abort('SIGHUP'));
}

function interrupts(scope?: 'until-output' | 'with-hangup'): AbortSignal {
  if (scope === 'with-hangup') interruptOnHangup();
  interruption ??= childController();
  if (listening === undefined) process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
  if (listening !== 'always') listening = scope === 'until-output' ? scope : 'always';
  outputs.listeners.blockingWrite = listening === 'always' ? undefined : stopListening;
  return interruption.signal;
}

function stopListening(): void {
  process.off('SIGINT', onSignal).off('SIGTERM', onSignal);
  listening = undefined;
}

/** Waits for the output that is still queued. Returns the function that exits. */
export async function prepareExit(commandExitCode: number): Promise<() => never> {
  const exitCode = await outputs.finish(commandExitCode, interruption?.signal);
  return () => outputs.exit(exitCode, interruption?.signal.reason);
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
  if (isEditing) interruptOnHangup();
  try {
    // Our queued output comes before the output of the child.
    await outputs.queued?.catchUp();
    if (options.withTools === undefined) {
      const { childExit } = await import('./child.ts');
      return await childExit(command, options);
    }
    const { childExitWithTools } = await import('./own-tools.ts');
    return await childExitWithTools(command, options, options.withTools.onFailure);
  } finally {
    ended.abort();
    runningChildren -= 1;
    isEditing = false;
  }
}
