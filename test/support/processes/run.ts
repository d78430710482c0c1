/**
 * Runs a command as a child process and collects what it writes, byte for byte.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Transcript } from './transcript.ts';
import { play, type Step } from './steps.ts';

/** The child's stdin: a text, empty input, or a closed descriptor. */
export type Stdin = { readonly text: string | Buffer } | 'empty' | 'closed';

export interface RunOptions {
  readonly argv: readonly [string, ...string[]];
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Default: empty. With steps, stdin is a pipe that the steps write to. */
  readonly stdin?: Stdin;
  /** Steps to perform while the child runs: waiting for output, sending input and sending signals. */
  readonly steps?: readonly Step[];
  /** Runs the child on a terminal of its own; stdout then carries both streams. */
  readonly terminal?: boolean;
  /** Gives stdout and stderr a terminal each, without a size and without a shell. Needs python3. */
  readonly outputTerminals?: boolean;
  /** The child is killed after this long, and `timedOut` is set. Default 150 s. */
  readonly timeoutMs?: number;
  /** Runs the command of a `shell` step. Required if there is such a step. */
  readonly shell?: (command: string) => Promise<void>;
  /** Waits for the watchers of a `watchers` step. Required if there is such a step. */
  readonly watchers?: (count: number) => Promise<void>;
}

export interface RunResult {
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  /** As a shell shows it: 128 + n after death by signal n. */
  readonly exitCode: number;
  readonly timedOut: boolean;
  /** The reason why a step failed, or undefined if all steps succeeded. */
  readonly stepFailure: string | undefined;
}

/** With these variables, a command on a real connection does not time out on a busy machine. */
export const PATIENT_ENV = { ETCDCTL_DIAL_TIMEOUT: '60s', ETCDCTL_COMMAND_TIMEOUT: '60s' };

const SIGNAL_NUMBERS: Readonly<Record<string, number>> = {
  SIGHUP: 1,
  SIGINT: 2,
  SIGABRT: 6,
  SIGKILL: 9,
  SIGSEGV: 11,
  SIGPIPE: 13,
  SIGTERM: 15,
};

export async function run(options: RunOptions): Promise<RunResult> {
  const [file, ...args] = commandLine(options);
  // A process group of its own, so that after a timeout its children end too.
  // Without PATH, a launcher would run on the system's Node.js, which may be too old.
  const env = { PATH: process.env['PATH'], ...options.env };
  const child = spawn(file, args, { cwd: options.cwd, env, stdio: 'pipe', detached: true });
  const transcript = new Transcript(child.stdout, child.stderr);
  // Ignore write errors, because the child may exit without reading its input.
  child.stdin.on('error', () => undefined);
  let timedOut = false;
  const timer = setTimeout(() => {
    timedOut = true;
    killGroup(child);
  }, options.timeoutMs ?? 150_000);
  const ended = exitOf(child);
  const playing = feed(child, options, transcript, ended);
  try {
    const [exitCode, stepFailure] = await Promise.all([ended, playing]);
    showOnFailure(options.argv, transcript.bytes('stderr'));
    return { stdout: transcript.bytes('stdout'), stderr: transcript.bytes('stderr'), exitCode, timedOut, stepFailure };
  } finally {
    clearTimeout(timer);
  }
}

/** A test may compare only a child's exit code or stdout, and the reason for a difference is usually on stderr. */
export function showOnFailure(argv: readonly string[], stderr: Buffer | string): void {
  if (stderr.length === 0) return;
  stderrOfChildren.push(`${argv.join(' ').slice(0, 200)}\n${stderr.slice(-2000).toString()}`);
  if (stderrOfChildren.length > 5) stderrOfChildren.shift();
}

/** What the latest children of the running test have written to stderr. */
export const stderrOfChildren: string[] = [];

/** Quotes a word for POSIX sh. */
export function shellQuote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * Returns a command that runs a line as a job of a shell, like a command that a person has typed. The line reaches that shell
 * on stdin, because a shell with `-c` or a file counts as a script.
 */
export const asShellJob = (line: string): string =>
  `bash -c ${shellQuote('exec bash 3<&0 <<<"$0"')} ${shellQuote(`set -m; { ${line}\n} <&3 3<&-; exit $?`)}`;

/** Puts a command line on a terminal of 80 by 24, as a job of a shell. */
export const asTyped = (line: string): string => `stty cols 80 rows 24; exec ${asShellJob(line)}`;

/** A version manager's `python3` on PATH takes many times as long to start. */
export const PYTHON = existsSync('/usr/bin/python3') ? '/usr/bin/python3' : 'python3';
const OUTPUT_TERMINALS = fileURLToPath(new URL('output-terminals.py', import.meta.url));

function commandLine(options: RunOptions): [string, ...string[]] {
  if (options.outputTerminals) return [PYTHON, '-S', OUTPUT_TERMINALS, ...options.argv];
  if (options.stdin === 'closed') return ['sh', '-c', 'exec "$@" <&-', 'sh', ...options.argv];
  if (!options.terminal) return [...options.argv];
  // Every Debian system has util-linux's `script`. --return passes on the child's exit code.
  return ['script', '--quiet', '--return', '--flush', '--command', options.argv.map(shellQuote).join(' '), '/dev/null'];
}

async function feed(
  child: ChildProcess,
  options: RunOptions,
  transcript: Transcript,
  ended: Promise<unknown>,
): Promise<string | undefined> {
  if (options.steps) {
    const failure = await play(options.steps, {
      child,
      transcript,
      ended,
      shell: options.shell,
      watchers: options.watchers,
    });
    child.stdin?.end();
    if (failure !== undefined) killGroup(child);
    return failure;
  }
  const stdin = options.stdin ?? 'empty';
  child.stdin?.end(typeof stdin === 'object' ? stdin.text : undefined);
  return undefined;
}

function killGroup(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

function exitOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      resolve(code ?? 128 + (SIGNAL_NUMBERS[signal ?? ''] ?? 127));
    });
  });
}
