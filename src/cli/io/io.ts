import type { InputLimit, Message, Warning } from '../../base/index.ts';

/**
 * An output of the process. Writes are in order. If the pipe of stdout is closed, `write` ends the process
 * and does not throw. `OutputUse` decides about other failures, and about a slow reader.
 */
export interface Output {
  readonly isTty: boolean;
  write(chunk: string | Uint8Array): void;
  /** Writes without blocking the process, one call at a time. Only set for a pipe, a socket or a terminal. */
  readonly writeAsync?: ((bytes: Uint8Array) => Promise<void>) | undefined;
  /** If stdout is a pipe, calls the listener before its first write, or at once if that write has been made. */
  onPipedData?(listener: () => void): void;
  /** Sets the one listener that runs before each write to a terminal, whether through stdout or through stderr. */
  beforeTerminalWrite?(listener: (() => void) | undefined): void;
  /** Returns undefined if each write is complete when it returns. */
  pending?(): PendingOutput | undefined;
  /** Returns the regular file that takes the output, if the system tells its path. */
  redirectedTo?(): string | undefined;
  /** Width of the terminal in columns; undefined if the output is not a terminal. */
  readonly columns: number | undefined;
  /** The width at which hints are broken, if a person reads this output. */
  hintWidth?(): number | undefined;
  /** The output is a terminal that reports no size, so `columns` is only the usual width. */
  readonly lacksSize?: boolean | undefined;
}

/** The system does not mix a write to a pipe with the writes of other processes, up to this size. */
export const ATOMIC_WRITE_BYTES = process.platform === 'darwin' ? 512 : 4096;

/** The output of a long command that its reader has not taken yet. */
export interface PendingOutput {
  readonly bytes: number;
  /** Whether the command has to wait before it produces more of its result. */
  readonly isFull: boolean;
  /** The warning of a watch that has to wait. */
  readonly warning: Warning;
  /** If a command sets this, even a successful run waits for the reader of stderr, until a signal arrives. */
  isAwaited: boolean;
  /** Resolves when `bytes` may have become less. */
  progress(): Promise<void>;
}

/** How the running command uses stdout and stderr. */
export interface OutputUse {
  /** stdout only reports on other work, so a failed write gives a warning. Otherwise it fails the command. */
  readonly isReport: boolean;
  /** Reports a failed write. */
  readonly reporter?: { report(problem: Message): void; reportFailure(headline: string, details: []): void };
  /** Output waits in a queue for a slow reader, and does not block the process. */
  readonly runsLong: boolean;
}

/** An input of the process. */
export interface Input extends AsyncIterable<Uint8Array> {
  readonly isTty: boolean;
  /**
   * Takes one line and no further byte. The result lacks a line feed only at the end of the input.
   * @param waitMs on a terminal, the result is empty if no line begins within this time
   */
  readLine(limit: InputLimit, waitMs?: number): Promise<string>;
  /** Takes one line without echo, and returns it without its line break. Commands call `askPassword` instead. */
  readSecret(prompt: string, output: Output): Promise<string>;
}

/** A signal the user sent (SIGINT or SIGTERM). */
export type Interrupt = 'SIGINT' | 'SIGTERM';

/** How a child process ended. */
export interface ChildExit {
  /** The exit code, or -1 if a signal killed the child or it could not be started. */
  readonly code: number;
  readonly signal?: string;
  /** The number of the signal that killed the child. */
  readonly signalNumber?: number;
  /** Set if the child could not be started. Uses Go's error text, e.g. `fork/exec /x: no such file or directory`. */
  readonly startError?: string;
  readonly startHints?: readonly Message[];
  /** The child could not be started because its arguments or its environment exceed a limit of the system. */
  readonly isTooLarge?: boolean;
}

export interface ChildOptions {
  /** Variables to add to the inherited environment; undefined removes a variable. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The child inherits stdin. */
  readonly stdin?: 'inherit';
  /**
   * The child is an editor, which has its own use for Ctrl-C. SIGINT is ignored while it runs. From its start on, SIGHUP
   * aborts `Io.interrupts`, so that the command can clean up when its terminal is closed.
   */
  readonly isEditor?: boolean;
  /** The child finds etcdctl and etcdutl on PATH even if they are not installed. */
  readonly withTools?: { readonly onFailure: (problem: Message) => void };
  /**
   * With `withTools`, our tools come before the installed ones. SANDBOX_ETCD_TOOLS then names their folder, and
   * SANDBOX_ETCD_PROGRAM the file of the running etcdctl.
   */
  readonly prefersOwnTools?: boolean;
  /** When aborted, sends SIGTERM to the child, or SIGINT if that is the reason, and lets the child finish on its own. */
  readonly terminate?: AbortSignal;
  /** Ends the child and its descendants when aborted. */
  readonly signal?: AbortSignal | undefined;
  /** The caller needs only `startError`. On Node.js, an exact exit status takes a thread for each child. */
  readonly ignoresExit?: boolean;
}

/** A command's access to its process. Commands use it instead of `process`. */
export interface Io {
  readonly stdin: Input;
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The effective user ID of the process; undefined on Windows. */
  readonly userId: number | undefined;
  /**
   * Installs handlers for SIGINT and SIGTERM on the first call. These signals then abort the returned AbortSignal, with
   * the signal's name as the reason, instead of killing the process. A second signal ends the process immediately with
   * exit code 130 or 143, unless a child process is still running.
   * @param scope `until-output` is for work that leaves nothing to clean up once it prints its result. No handler can run
   * while a direct write is blocked, so the signals then kill the process again, unless another caller needs them.
   * `with-hangup` is for work that has to end in order: SIGHUP then aborts the signal too, unless it is ignored, as under `nohup`.
   */
  interrupts(scope?: 'until-output' | 'with-hangup'): AbortSignal;
  /** Called before a command runs. Until then, stdout counts as the result of a short command. */
  useOutput?(use: OutputUse): Promise<void>;
  /** Runs a program that inherits stdout and stderr. It inherits stdin only if `options.stdin` says so. */
  runChild(command: readonly string[], options: ChildOptions): Promise<ChildExit>;
  /** True if an interactive shell started the process. False for a script, `ssh -t` or `kubectl exec`. */
  isShellJob?(): boolean;
  /** The process exits as soon as the command ends, so connections need not be closed first. */
  readonly endsWithCommand?: boolean;
  /** The folder in which a command looks for this node's member, unless `--local-root` is given; empty for `/`. */
  readonly nodeRoot?: string | undefined;
  /** The file in which the host names the release that we replace. Only the real process has it. */
  readonly replacesFile?: string;
  /** The program was started under the name `kubectl-etcdctl`. */
  readonly isKubectlPlugin?: boolean;
}
