/** Runs the steps of a page in one shell under `etcdctl sandbox`, with the standalone executable on a terminal. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { shellQuote } from '../../../../support/processes/run.ts';
import { builtFile } from '../../standalone/file.ts';
import type { Step } from './blocks.ts';

export interface Outcome extends Step {
  /** What the terminal shows. */
  readonly printed: string;
  readonly exitCode: number;
}

const TIMEOUT_MS = 150_000;
const COLUMNS = 100;
/** The shell prints a step's exit code between two of these marks. */
const MARK = '␞';

/** A status line is drawn and erased after a carriage return, so only the text after the last return remains. */
const onScreen = (bytes: string): string =>
  stripVTControlCharacters(bytes)
    .split(/\r*\n/)
    .map((line) => line.slice(line.lastIndexOf('\r') + 1))
    .join('\n');

/** What the reader of the page types when the terminal shows this: Ctrl-C, or the answer to a prompt. */
function keysFor({ shown = '' }: Step, printed: string): string | undefined {
  const lines = printed.split('\n');
  const linesBeforeCtrlC = shown.split('\n').indexOf('^C');
  if (linesBeforeCtrlC >= 0 && lines.length > linesBeforeCtrlC) return '\u0003';
  const prompt = /(\[y\/N\]|to go on:) $/.exec(printed)?.[0];
  // If the page does not show the prompt, an empty answer fails the step.
  return prompt && `${shown.split(prompt)[1]?.split('\n')[0] ?? ''}\n`;
}

function scriptOf(steps: readonly Step[]): string {
  const lines = steps.map(({ command, shown }) => {
    // A step without expected output may contain several commands, and each of them must succeed.
    const onError = shown === undefined ? `trap 'failed=$?' ERR` : 'trap - ERR';
    return `failed=; ${onError}; eval ${shellQuote(command)} <&3 3<&-\nprintf '${MARK}%s${MARK}' \${failed:-$?}`;
  });
  // The examples have to work under the semicolon of this common alias.
  const alias = "shopt -s expand_aliases; alias etcdctl='export ETCDCTL_API=3; etcdctl'";
  // With job control, each command is a job, as in an interactive shell.
  const start = `set -m; trap : INT; printf '${MARK}0${MARK}'`;
  return [alias, start, ...lines, 'kill $(jobs -p) 2>/dev/null; wait'].join('\n');
}

/** The steps run in `directory/home`, so a later session in the same directory finds their files. */
export async function runSession(directory: string, flags: string, steps: readonly Step[]): Promise<Outcome[]> {
  const home = join(directory, 'home');
  mkdirSync(home, { recursive: true });
  const own = mkdtempSync(join(directory, 'session-'));
  for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(builtFile(tool), join(own, tool));
  writeFileSync(join(own, 'script'), scriptOf(steps));
  // A shell that is given a file counts as a script, so this shell reads the steps from stdin. They get the terminal as 3.
  const shell = `bash -c 'exec bash 3<&0 <"$0"' ${shellQuote(join(own, 'script'))}`;
  const line = `stty cols ${COLUMNS} rows 40; exec etcdctl sandbox ${flags} -- ${shell}`;
  const terminal = spawn('script', ['-qec', line, '/dev/null'], {
    cwd: home,
    env: { PATH: `${own}:${process.env['PATH']}`, HOME: home, TMPDIR: own, LANG: 'C.UTF-8', TZ: 'UTC', TERM: 'xterm' },
    timeout: TIMEOUT_MS,
  });
  let output = '';
  /** The output and the exit code of each step in turn. */
  const parts = (): string[] => output.split(MARK).slice(2);
  const answered = new Set<Step>();
  terminal.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    const step = steps[(parts().length - 1) / 2];
    const keys = step && !answered.has(step) && keysFor(step, onScreen(parts().at(-1)!));
    if (!keys) return;
    answered.add(step);
    terminal.stdin.write(keys);
  });
  await once(terminal, 'close');
  return steps.map((step, at) => {
    const [printed = '', code] = parts().slice(2 * at);
    if (code === undefined) throw new Error(`did not end: ${step.command}\n${onScreen(output).slice(-2000)}`);
    return { ...step, printed: onScreen(printed), exitCode: printed.includes('^C') ? 0 : Number(code) };
  });
}
