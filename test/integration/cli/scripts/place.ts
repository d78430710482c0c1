/** Runs command lines as users type them: in a temporary directory, with the built tools on PATH. */
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { run, type RunOptions } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';

export interface Said {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

type Options = Pick<RunOptions, 'steps' | 'terminal' | 'shell'> & { readonly env?: Readonly<Record<string, string>> };

export class Place {
  readonly path = mkdtempSync(join(tmpdir(), 'place-'));
  /** The environment variables that every command gets. */
  env: Readonly<Record<string, string>> = {};

  constructor() {
    for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(subject(tool), join(this.path, tool));
    symlinkSync(process.execPath, join(this.path, 'node'));
  }

  /** Runs a line of shell. On a terminal, both streams are in `out`. */
  async sh(line: string, options: Options = {}): Promise<Said> {
    return this.#run(['sh', '-c', line], [this.path, process.env['PATH']].join(delimiter), options);
  }

  /** Runs a command where PATH has the two tools and Node.js, and nothing else. */
  async bare(...words: string[]): Promise<Said> {
    return this.#run([subject('etcdctl'), ...words], this.path, {});
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }

  async #run(argv: readonly [string, ...string[]], path: string, { env, ...options }: Options): Promise<Said> {
    const result = await run({
      ...options,
      argv,
      cwd: this.path,
      env: { PATH: path, HOME: this.path, ...this.env, ...env },
      timeoutMs: 60_000,
    });
    const said = { code: result.exitCode, out: String(result.stdout), err: String(result.stderr) };
    if (result.timedOut || result.stepFailure !== undefined) {
      throw new Error(`${argv.at(-1)}: ${result.stepFailure ?? 'does not end'}\n${said.out}\n${said.err}`);
    }
    return said;
  }
}
