/** Runs the tools under test in a temporary directory. Uses only Node's built-in modules (main-job.ts says why). */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import process from 'node:process';

type Tool = 'etcdctl' | 'etcdutl' | 'etcd';

export const isWindows = process.platform === 'win32';

/** The name contains spaces and a non-ASCII letter, to expose bugs in quoting and code pages. */
export const directory = mkdtempSync(join(tmpdir(), 'main job é '));

const [standalone, ...emulator] = process.argv.slice(2);

/** Returns the command line that starts a tool. */
export function commandOf(tool: Tool): string[] {
  if (standalone === undefined) return [process.execPath, resolve('bin', `${tool}.js`)];
  return [...emulator, resolve(standalone, isWindows ? `${tool}.exe` : tool)];
}

const inherited = Object.entries(process.env).filter(([name]) => !/^(ETCD|XDG_CONFIG|HOME$|SHELL$|npm_)/i.test(name));
const env = { ...Object.fromEntries(inherited), ETCDCTL_REPLACES: '', [isWindows ? 'USERPROFILE' : 'HOME']: directory };

export interface Result {
  readonly status: number | null;
  /** The combined stdout and stderr. */
  readonly output: string;
}

export function run(tool: Tool, args: readonly string[], input: string | Buffer = ''): Result {
  const [file = '', ...words] = [...commandOf(tool), ...args];
  const { status, stdout, stderr, error } = spawnSync(file, words, { cwd: directory, env, input, timeout: 300_000 });
  assert.ifError(error);
  return { status, output: `${stdout.toString()}${stderr.toString()}` };
}

/** Returns the output of a command that must succeed. */
export function succeed(tool: Tool, args: readonly string[], input?: string | Buffer): string {
  const { status, output } = run(tool, args, input);
  assert.equal(status, 0, `${tool} ${args.join(' ')}: ${output}`);
  return output;
}

/** Starts our server, and resolves when it is ready. */
export function startServer(args: readonly string[]): Promise<ChildProcess> {
  const [file = '', ...words] = [...commandOf('etcd'), ...args];
  const server = spawn(file, words, { cwd: directory, env, stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  return new Promise((ready, reject) => {
    server.on('error', reject).on('exit', () => reject(new Error(`the server has ended: ${log}`)));
    server.stderr.on('data', (chunk: Buffer) => {
      log += chunk.toString();
      if (log.includes('ready to serve client requests')) ready(server);
    });
  });
}

export async function kill(server: ChildProcess | undefined): Promise<void> {
  if (server?.kill('SIGKILL') === true) await once(server, 'exit');
}
