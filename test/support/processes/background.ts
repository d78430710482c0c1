/** A command that runs beside a test, with its output in files. One of its streams may be broken. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../../../src/base/index.ts';
import { PYTHON, showOnFailure } from './run.ts';
import { tiedToTests } from '../system.ts';

/** broken-output.py describes the kinds. */
export type Breakage = readonly [
  descriptor: 1 | 2,
  kind: 'pipe' | 'socket' | 'terminal' | 'hangup' | 'full' | 'closed' | 'shared',
];

export class Background {
  /** The command's working directory. */
  readonly directory = mkdtempSync(join(tmpdir(), 'job-'));
  readonly child: ChildProcess;

  constructor(argv: readonly string[], breakage?: Breakage) {
    const script = join(import.meta.dirname, 'broken-output.py');
    const launcher = breakage ? [PYTHON, script, ...breakage.map(String), join(this.directory, 'trigger')] : [];
    const [program, ...args] = tiedToTests([...launcher, ...argv]);
    const outputs = ['stdout', 'stderr'].map((name) => openSync(join(this.directory, name), 'a'));
    const env = { PATH: process.env.PATH, ETCDCTL_API: '3' };
    this.child = spawn(program!, args, { cwd: this.directory, env, stdio: ['ignore', ...outputs], detached: true });
    outputs.forEach((output) => closeSync(output));
    this.child.once('exit', () => showOnFailure(argv, this.read('stderr')));
  }

  /** The exit code or the signal, or null while the command runs. */
  get ending(): number | string | null {
    return this.child.exitCode ?? this.child.signalCode;
  }

  /** Reads `stdout`, `stderr` or another file of the working directory. A missing file counts as empty. */
  read(name: string): string {
    return attempt(() => readFileSync(join(this.directory, name), 'latin1')) ?? '';
  }

  /** The file `trigger` lets a blocked stream flow, and hangs up a terminal. */
  touch(name: string): void {
    writeFileSync(join(this.directory, name), '');
  }

  stop(): void {
    attempt(() => process.kill(-this.child.pid!, 'SIGKILL'));
  }
}
