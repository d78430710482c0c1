/** Runs a program in a real pseudo-terminal, and reads its screen from a terminal emulator. */
import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import xterm from '@xterm/headless';
import { run, type RunOptions, shellQuote } from './run.ts';

const WAIT_MS = 45_000;

function visibleText({ buffer, rows }: xterm.Terminal): string {
  const lineAt = (row: number) =>
    buffer.active
      .getLine(buffer.active.baseY + row)
      ?.translateToString()
      .trimEnd();
  return Array.from({ length: rows }, (_, row) => lineAt(row)).join('\n');
}

/** Runs a program to its end, and returns what a terminal of 80 by 24 then shows. The last line is left for the prompt. */
export async function finalScreen(options: RunOptions, rows = 24): Promise<string> {
  const { stdout } = await run({
    ...options,
    argv: ['sh', '-c', `stty cols 80 rows ${rows}; exec "$@"`, 'sh', ...options.argv],
    env: { ...options.env, TERM: 'xterm-256color' },
    terminal: true,
  });
  const terminal = new xterm.Terminal({ cols: 80, rows, allowProposedApi: true });
  await new Promise<void>((resolve) => terminal.write(stdout, resolve));
  // As in a selection that the user copies, a line that the terminal has broken is one line.
  const { active } = terminal.buffer;
  return Array.from({ length: terminal.rows }, (_, row) => active.getLine(active.baseY + row))
    .map((line, row) => (row === 0 || line?.isWrapped ? '' : '\n') + line?.translateToString(true))
    .join('');
}

export class Screen {
  readonly terminal: xterm.Terminal;
  /** Everything that was written to the terminal. */
  output = '';
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;

  constructor(argv: readonly string[], env: Readonly<Record<string, string>> = {}, cols = 80, rows = 24) {
    this.terminal = new xterm.Terminal({ cols, rows, allowProposedApi: true });
    const program = `sh -c 'echo "pid $$ on $(tty)"; exec "$@"' sh ${argv.map(shellQuote).join(' ')}`;
    const report = 'code=$?; [ "$(stty -g)" = "$modes" ] && echo "modes restored"; echo "exit code $code."';
    const script = `stty cols ${cols} rows ${rows}; modes=$(stty -g); ${program}; ${report}`;
    this.#child = spawn('script', ['--quiet', '--flush', '--command', script, '/dev/null'], {
      env: { PATH: process.env.PATH, TERM: 'xterm-256color', ...env },
    });
    this.#closed = once(this.#child, 'close');
    this.#child.stdin.on('error', () => undefined);
    this.#child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.output += text;
      this.terminal.write(text);
    });
  }

  get pid(): number {
    return Number(/pid (\d+)/.exec(this.output)![1]);
  }

  get text(): string {
    return visibleText(this.terminal);
  }

  /** Waits until the screen shows a text and is not loading. Returns the screen. */
  async shows(expected: string | RegExp): Promise<string> {
    for (const endMs = Date.now() + WAIT_MS; Date.now() < endMs; await sleep(10)) {
      const { text } = this;
      const isComplete = !text.includes('loading…') && !this.terminal.modes.synchronizedOutputMode;
      if (isComplete && (typeof expected === 'string' ? text.includes(expected) : expected.test(text))) return text;
    }
    throw new Error(`the screen does not show ${String(expected)}:\n${this.text}`);
  }

  type(keys: string, expected: string | RegExp): Promise<string> {
    this.#child.stdin.write(keys);
    return this.shows(expected);
  }

  resize(cols: number, rows: number): void {
    this.terminal.resize(cols, rows);
    execFileSync('stty', ['-F', / on (\S+)/.exec(this.output)![1]!, 'cols', `${cols}`, 'rows', `${rows}`]);
  }

  /** Closes the terminal, as a lost SSH connection does. */
  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }
}
