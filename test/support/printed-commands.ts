/** Finds the commands that a message suggests, and runs them as a user who pastes them would. */
import { execFileSync } from 'node:child_process';
import { rawText } from '../../src/base/index.ts';
import { run, type RunOptions, shellQuote } from './processes/run.ts';
import { subject } from './processes/subject.ts';

/** Returns the commands in a text. Each is in backticks, or follows `: ` or the indentation and ends its line. */
export const printedCommands = (text: string): string[] =>
  [...text.matchAll(/`(etcd[cu]tl [^`\n]*)`|(?:^ *|: )((?:kubectl )?etcd[cu]tl [^\r\n]*)/gm)].map(
    ([, inline, last]) => inline ?? last ?? '',
  );

/** Returns the arguments that bash passes to the tool, for `runCli` and `runOffline`. Needs no build. */
export function printedArguments(command: string): string[] {
  const script = `etcdctl() { printf '%s\\0' "$@"; }; etcdutl() { etcdctl "$@"; }; ${command}`;
  return rawText(execFileSync('bash', ['--norc', '-c', script]))
    .split('\0')
    .slice(0, -1);
}

/** Runs a command in bash with the built tools. Its environment contains only PATH and the variables in `env`. */
export async function runPrinted(
  command: string,
  options: Omit<RunOptions, 'argv'> = {},
): Promise<{ readonly code: number; readonly out: string; readonly err: string }> {
  const tools = (['etcdctl', 'etcdutl'] as const).map((tool) => `${tool}() { ${shellQuote(subject(tool))} "$@"; }`);
  const { exitCode, stdout, stderr } = await run({
    ...options,
    argv: ['bash', '--norc', '-c', [...tools, command].join('\n')],
    env: { PATH: process.env['PATH'], ...options.env },
  });
  return { code: exitCode, out: stdout.toString(), err: stderr.toString() };
}
