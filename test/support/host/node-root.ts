import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryFolder } from '../temporary-folder.ts';

/** A folder that represents the root directory of a node. It is removed when the test ends. */
export class NodeRoot {
  readonly path = realpathSync(temporaryFolder('node-'));

  constructor(files: Readonly<Record<string, string | Buffer>> = {}) {
    for (const [path, content] of Object.entries(files)) this.put(path, content);
  }

  at(path: string): string {
    return join(this.path, path);
  }

  put(path: string, content: string | Buffer = ''): string {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), content);
    return this.at(path);
  }

  link(path: string, target: string): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    symlinkSync(target, this.at(path));
  }

  /** Writes the /proc files of a fake process. */
  process(pid: number, args: readonly string[], env: Readonly<Record<string, string>> = {}): void {
    const joined = (words: readonly string[]): string => words.map((word) => `${word}\0`).join('');
    this.put(`/proc/${pid}/cmdline`, joined(args));
    this.put(`/proc/${pid}/environ`, joined(Object.entries(env).map((pair) => pair.join('='))));
  }
}
