/** Chroots for the standalone executable. They contain only the executable and the files that a test adds. */
import { spawnSync } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import process from 'node:process';
import { run, type RunResult } from '../../../support/processes/run.ts';
import { builtFile } from './file.ts';

interface RunInside {
  /** Mount /proc, which also requires a PID namespace. */
  readonly proc?: boolean;
  /** A shell command to run first. It can use `$root`. Its mounts and limits apply only to this run. */
  readonly before?: string;
  /** A shell redirection, such as `<&-`. */
  readonly redirection?: string;
}

/** Become root in a new user namespace, which needs no special privileges. */
const NAMESPACE = ['unshare', '--map-root-user', '--mount'] as const;
const OF_PROCESSES = ['--pid', '--fork'] as const;

export class Root {
  readonly directory: string;

  private constructor(directory: string) {
    this.directory = directory;
  }

  static async make(): Promise<Root> {
    const root = new Root(await mkdtemp(join(tmpdir(), 'root-')));
    await copyFile(builtFile(), join(root.directory, 'etcdctl'));
    return root;
  }

  /** @param path an absolute path inside the chroot, such as `/etc/resolv.conf` */
  async write(path: string, content: string | Uint8Array): Promise<void> {
    await mkdir(dirname(this.directory + path), { recursive: true });
    await writeFile(this.directory + path, content, { mode: 0o755 });
  }

  /** Copies a file from this machine into the chroot. */
  async take(from: string, path = from): Promise<void> {
    await mkdir(dirname(this.directory + path), { recursive: true });
    await copyFile(from, this.directory + path);
  }

  async list(): Promise<string[]> {
    return (await readdir(this.directory, { recursive: true })).sort();
  }

  /** Returns the command line that runs a program inside the chroot with an empty environment. */
  command(words: readonly string[], options: RunInside = {}): [string, ...string[]] {
    const { before = 'true', redirection = '', proc = false } = options;
    const mount = proc ? 'mkdir -p "$root/proc" && mount -t proc proc "$root/proc"' : 'true';
    const inside = `exec env -i "$(command -v chroot)" "$root" "$@"`;
    const script = `root=$1; shift; ${mount} && ${before} && ${inside} ${redirection}`;
    return [...NAMESPACE, ...(proc ? OF_PROCESSES : []), 'sh', '-c', script, 'sh', this.directory, ...words];
  }

  etcdctl(words: readonly string[], options?: RunInside): Promise<RunResult> {
    return run({ argv: this.command(['/etcdctl', ...words], options), env: rootEnv });
  }

  remove(): Promise<void> {
    return rm(this.directory, { recursive: true });
  }
}

export const rootEnv = { PATH: `${process.env.PATH}:/usr/sbin:/sbin` };

/** Returns the reason why no chroot can be created on this machine, or undefined if it can. */
export function whyNoRoot(): string | undefined {
  if (process.platform !== 'linux' || process.arch !== 'x64') return 'only the file for linux-x64 runs in one';
  const [file, ...words] = NAMESPACE;
  const made = spawnSync(file, [...words, ...OF_PROCESSES, 'mount', '-t', 'proc', 'proc', '/proc'], { env: rootEnv });
  return made.status === 0 ? undefined : `no root can be made here: ${made.error?.message ?? made.stderr.toString()}`;
}
