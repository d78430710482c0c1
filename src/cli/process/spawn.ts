/** In both runtimes, `spawn` reports exit code 0 for a child that a real-time signal of Linux has killed. */
import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process';
import { EventEmitter } from 'node:events';

/** Emits `close` with the exit code and the name or number of the signal, or `error`. */
type Child = EventEmitter & Partial<Pick<ChildProcess, 'pid' | 'kill'> & { stdin: { end(): unknown } | null }>;
type Spawn = (file: string, args: string[], options: SpawnOptions) => Child;

declare const Bun:
  | { spawn(command: string[], options: object): ChildProcess & { exited: Promise<number> } }
  | undefined;

const IN_THREAD = `const { parentPort, workerData } = require('node:worker_threads');
const { status, signal, error } = require('node:child_process').spawnSync(...workerData);
if (error) throw error;
parentPort.postMessage([status, signal === '' ? 'real-time' : signal]);`;

/** @param isSignalled whether we may have to signal the child. Node.js then cannot notice a real-time signal. */
export async function spawnFunction(isSignalled: boolean): Promise<Spawn> {
  // On Windows, Node starts only .exe files. npm and most scripts are .cmd files, which need cmd.exe and its quoting.
  if (process.platform === 'win32') return (await import('cross-spawn')).default;
  if (process.platform !== 'linux') return spawn;
  const events = new EventEmitter();
  if (typeof Bun !== 'undefined') {
    return (file, args, options) => {
      const child = Bun.spawn([file, ...args], options);
      void child.exited.then(() => events.emit('close', child.exitCode, child.signalCode));
      return Object.assign(events, { pid: child.pid, stdin: child.stdin, kill: child.kill.bind(child) });
    };
  }
  if (isSignalled) return spawn;
  // Only `spawnSync` shows the difference in Node.js. It blocks its thread, and does not tell the child's ID in time.
  const { Worker } = await import('node:worker_threads');
  return (...workerData) => {
    new Worker(IN_THREAD, { eval: true, workerData, execArgv: [], stdout: true, stderr: true })
      .on('message', (exit: unknown[]) => events.emit('close', ...exit))
      .on('error', (error) => events.emit('error', error));
    return events;
  };
}
