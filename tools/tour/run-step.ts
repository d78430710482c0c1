import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import chalk from 'chalk';
import { spansOf } from '../../src/base/advice/render.ts';
import { advice, bare } from '../../src/base/index.ts';
import { wrapAdvice, wrapCommand, wrapWords } from '../../src/cli/printers/wrap-advice.ts';
import type { Step } from './steps.ts';

const COLUMNS = 80;
const INDENT = '  ';
const POLL_MS = 50;
const STEP_TIMEOUT_MS = 120_000;

/** Makes a child take its stdout for a terminal of the usual width. Node.js cannot create a real terminal. */
const AS_TERMINAL = `
  import fs from 'node:fs';
  import tty from 'node:tty';
  const [{ fstatSync }, { isatty }] = [fs, tty];
  fs.fstatSync = (fd, options) => Object.assign(fstatSync(fd, options), fd === 1 && { isCharacterDevice: () => true });
  tty.isatty = (fd) => fd === 1 || isatty(fd);
`;

/** The user's own settings could send a step to a real cluster, or change its output. */
const inherited = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(ETCDCTL|SANDBOX_ETCD)_/i.test(name)),
);

/** Without a listener, a failed write would end the process before the tour has cleaned up. */
const outputLost = new AbortController();
process.stdout.on('error', (error) => outputLost.abort(error));

export const say = (text: string): void => void process.stdout.write(`${text}\n`);

export function caption(text: string): void {
  say('');
  for (const line of wrapWords(text, COLUMNS - '# '.length)) say(chalk.cyan(`# ${line}`));
}

/** Prints a command for the user to paste. */
export function suggest(command: string): void {
  for (const line of wrapCommand(command, COLUMNS - INDENT.length)) say(INDENT + line);
}

/**
 * Runs one step, and prints its command line and output.
 * @param launcher the script that starts etcdctl
 * @throws Error unless the exit code and the output are as expected, or the error of an earlier write to stdout
 */
export async function runStep(
  launcher: string,
  cwd: string,
  env: Readonly<Record<string, string>>,
  step: Step,
): Promise<void> {
  outputLost.signal.throwIfAborted();
  if (step.about !== undefined) caption(step.about);
  say(chalk.bold(`$ etcdctl ${step.line}`));
  const preload = step.usesTerminal ? ['--import', `data:text/javascript,${encodeURIComponent(AS_TERMINAL)}`] : [];
  // One file for stdout and stderr keeps their lines in order. Node.js cannot give a child one pipe for both.
  const path = join(cwd, 'output');
  const output = openSync(path, 'w');
  const child = spawn(process.execPath, [...preload, launcher, ...step.line.split(' ')], {
    env: {
      ...inherited,
      ETCDCTL_API: '3',
      ETCDCTL_CONTEXT: '',
      ETCDCTL_REPLACES: '',
      // On a slow or busy machine, a TLS handshake can take longer than the default.
      ETCDCTL_DIAL_TIMEOUT: '30s',
      ...(chalk.level === 0 && { NO_COLOR: '1' }),
      ...env,
    },
    stdio: ['ignore', output, output],
    cwd,
    timeout: STEP_TIMEOUT_MS,
  });
  closeSync(output);
  const interruptOnMatch = (): unknown => step.expect.test(readFileSync(path, 'utf8')) && child.kill('SIGINT');
  const poll = step.isEndless ? setInterval(() => child.killed || interruptOnMatch(), POLL_MS) : undefined;
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  clearInterval(poll);
  const text = readFileSync(path, 'utf8');
  for (const line of text.split('\n').slice(0, -1)) say(step.usesTerminal ? line : fitted(line));
  if (step.isEndless && child.killed) say('^C');
  else if (code !== (step.exitCode ?? 0)) throw new Error(`the command has exited with ${code}`);
  if (!step.expect.test(text)) throw new Error(`the output does not match ${step.expect}`);
}

/** Breaks a long line between its words. A command in the line is continued with backslashes. */
function fitted(line: string): string {
  const [words = '', command] = line.split(/(?<=: )(etcd[cu]tl .*)/);
  const spans = spansOf(command === undefined ? words : advice`${words}${bare(command)}`, {});
  return line.length <= COLUMNS ? line : wrapAdvice(spans, COLUMNS - INDENT.length).join(`\n${INDENT}`);
}
