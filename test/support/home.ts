/** A home directory with contexts, for commands that read them. */
import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from './temporary-folder.ts';

export class Home {
  readonly path = temporaryFolder('home-');
  readonly #folder = join(this.path, '.config/etcdctl');

  /** The environment variables that make a command use this home directory. */
  get env(): { readonly HOME: string } {
    return { HOME: this.path };
  }

  /** Writes a context file directly, as a user might. Returns its path. */
  write(name: string, content: string | Buffer | object, mode = 0o600): string {
    mkdirSync(join(this.#folder, 'contexts'), { recursive: true });
    const path = join(this.#folder, 'contexts', `${name}.json`);
    const isText = typeof content === 'string' || Buffer.isBuffer(content);
    writeFileSync(path, isText ? content : JSON.stringify(content));
    chmodSync(path, mode);
    return path;
  }

  /** Makes a context the current one. */
  use(name: string | Buffer): void {
    mkdirSync(this.#folder, { recursive: true });
    writeFileSync(join(this.#folder, 'context'), name);
  }

  /** The fields of a context's file. */
  read(name: string): unknown {
    return JSON.parse(readFileSync(join(this.#folder, 'contexts', `${name}.json`), 'utf8'));
  }

  /** The names of all files, below the folder of the configuration. */
  files(): string[] {
    return readdirSync(this.#folder, { recursive: true, encoding: 'utf8' }).sort();
  }
}
