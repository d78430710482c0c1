/** In both runtimes, `spawn` reports exit code 0 for a child that a real-time signal of Linux has killed. */
import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { attempt } from '../../base/index.ts';

/** Emits `close` with the exit code and the name or number of the signal, or `error`. */
type Child = EventEmitter & Partial<Pick<ChildProcess, 'pid' | 'kill'> & { stdin: { end(): unknown } | null }>;
type Spawn = (file: string, args: string[], options: SpawnOptions) => Child;

declare const Bun:
  | { spawn(command: string[], options: object): ChildProcess & { exited: Promise<number> } }
  | undefined;

const IN_THREAD = `const { parentPort } = require('node:worker_threads');
const { spawnSync } = require('node:child_process');
parentPort.once('message', (call) => {
  const { status, signal, error } = spawnSync(...call);
  if (error) throw error;
  parentPort.postMessage([status, signal === '' ? 'real-time' : signal]);
}).postMessage('ready');`;

/** @param avoidsThread on Node.js, the child can be signalled and starts fast, but a real-time signal is not noticed */
export async function spawnFunction(avoidsThread: boolean): Promise<Spawn> {
  // On Windows, Node starts only .exe files. npm and most scripts are .cmd files, which need cmd.exe and its quoting.
  if (process.platform === 'win32') {
    const { spawn: crossSpawn } = await import('cross-spawn');
    return crossSpawn;
  }
  if (process.platform !== 'linux') return spawn;
  const events = new EventEmitter();
  if (typeof Bun !== 'undefined') {
    return (file, args, options) => {
      const child = Bun.spawn([file, ...args], options);
      void child.exited.then(() => events.emit('close', child.exitCode, child.signalCode));
      return Object.assign(events, { pid: child.pid, stdin: child.stdin, kill: child.kill.bind(child) });
    };
  }
  if (avoidsThread) return spawn;
  // Only `spawnSync` shows the difference in Node.js. It blocks its thread, and does not tell the child's ID in time.
  const { Worker } = await import('node:worker_threads');
  const thread = attempt(() => new Worker(IN_THREAD, { eval: true, execArgv: [], stdout: true, stderr: true }));
  // A thread may fail to start, as in a deleted working directory.
  if (thread === undefined || !(await once(thread, 'message').catch(() => false))) return spawn;
  thread.on('message', (exit: unknown[]) => events.emit('close', ...exit));
  thread.on('error', (error) => events.emit('error', error));
  return (...call) => {
    thread.postMessage(call, []);
    return events;
  };
}
