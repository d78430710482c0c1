import { childController } from '../../../src/base/index.ts';
import { LineReader } from '../../../src/cli/io/input.ts';
import type { ChildExit, ChildOptions, Interrupt, Io } from '../../../src/cli/io/io.ts';
import { type Run, runOn } from '../../../src/cli/io/run.ts';

export interface FakeIoOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** What stdin holds. */
  readonly stdin?: string | Uint8Array;
  /** Answers to password prompts, in order. */
  readonly secrets?: readonly string[];
  /** Whether the three streams are a terminal. */
  readonly tty?: boolean;
  readonly columns?: number;
  /** The terminal is that of `kubectl exec -it` in a script: it has no size, and no shell has started the command. */
  readonly isBehindExec?: boolean;
  /** The user who runs the command; by default the one who runs the tests. */
  readonly userId?: number;
  /** Runs child processes. If it is not set, starting a child process fails the test. */
  readonly runChild?: (command: readonly string[], options: ChildOptions) => Promise<ChildExit>;
}

/** An Io that records its output and reads predefined input. */
export interface FakeIo extends Io {
  readonly out: () => string;
  readonly outBytes: () => Buffer;
  readonly err: () => string;
  /** Prompts that readSecret showed. */
  readonly prompts: readonly string[];
  /** Sends a signal. It has an effect only if the command has installed signal handlers. */
  interrupt(signal: Interrupt): void;
  readonly takesSignals: () => boolean;
}

export function fakeIo(options: FakeIoOptions = {}): FakeIo {
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  const prompts: string[] = [];
  const secrets = [...(options.secrets ?? [])];
  const isTty = options.tty ?? false;
  const controller = childController();
  let taken = false;
  let lines: LineReader | undefined;
  const output = (sink: Buffer[]): Io['stdout'] => ({
    isTty,
    columns: isTty ? (options.columns ?? 80) : undefined,
    lacksSize: options.isBehindExec,
    write: (chunk) => void sink.push(Buffer.from(chunk)),
  });
  return {
    env: options.env ?? {},
    userId: options.userId ?? process.geteuid?.(),
    nodeRoot: process.env['TEST_ETCD_HOST_ROOT'],
    stdout: output(out),
    stderr: output(err),
    stdin: {
      isTty,
      async *[Symbol.asyncIterator]() {
        if (options.stdin !== undefined && options.stdin.length > 0) yield Buffer.from(options.stdin);
      },
      async readLine(limit) {
        const line = await (lines ??= new LineReader(this, limit)).next();
        // The reader holds back a last line without a line feed.
        return line === undefined
          ? (Buffer.from(options.stdin ?? '')
              .toString()
              .split('\n')
              .at(-1) ?? '')
          : `${line}\n`;
      },
      async readSecret(prompt) {
        prompts.push(prompt);
        const secret = secrets.shift();
        if (secret === undefined) throw new Error(`unexpected prompt ${JSON.stringify(prompt)}`);
        return secret;
      },
    },
    isShellJob: () => isTty && options.isBehindExec !== true,
    interrupts: () => {
      taken = true;
      return controller.signal;
    },
    runChild:
      options.runChild ?? ((command) => Promise.reject(new Error(`unexpected child ${JSON.stringify(command)}`))),
    out: () => Buffer.concat(out).toString(),
    outBytes: () => Buffer.concat(out),
    err: () => Buffer.concat(err).toString(),
    prompts,
    interrupt: (signal) => controller.abort(signal),
    takesSignals: () => taken,
  };
}

/** A run of a command line that Go's tools refuse, on fake streams. */
export function fakeRun(io: Io = fakeIo()): Run {
  const run = runOn(io);
  return { ...run, isGoLine: false, reporter: run.reporter.forAudience({ io, isGoLine: false }) };
}
