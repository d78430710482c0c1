import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { packedName } from '../../../../tools/npm.ts';

export interface Run {
  readonly status: number | null;
  readonly output: string;
}

/** A new, empty npm project in a temporary directory. */
export class Project implements Disposable {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'install-'));

  constructor(files: Readonly<Record<string, string>> = {}) {
    this.write({ 'package.json': '{"private": true}', ...files });
  }

  write(files: Readonly<Record<string, string | Uint8Array>>): void {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(this.directory, name), content);
  }

  run(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Run {
    // Remove the variables that vitest and npm set for their children, because they would affect npm and the runners
    // here.
    const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|VITEST|NODE_|TEST$|ETCD)/.test(name));
    const { status, stdout, stderr, error } = spawnSync(command, args, {
      cwd: this.directory,
      encoding: 'utf8',
      env: { ...Object.fromEntries(inherited), ...env },
    });
    return { status, output: `${stdout}${stderr}${error?.message ?? ''}` };
  }

  /** Makes `install` choose the versions of this repository's lock file, instead of the newest ones that fit. */
  pinVersions(): void {
    const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
    this.write({ 'package-lock.json': JSON.stringify({ lockfileVersion: 3, packages: { ...packages, '': {} } }) });
  }

  install(...packages: readonly string[]): Run {
    return this.run('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...packages]);
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Packs the current build of this repository. @returns the path of the tarball in `directory` */
export function pack(directory: string): string {
  const { status, stdout, stderr } = spawnSync(
    'npm',
    ['pack', '--ignore-scripts', '--json', '--pack-destination', directory],
    { encoding: 'utf8' },
  );
  if (status !== 0) throw new Error(`npm pack: ${stderr}`);
  return join(directory, packedName(stdout));
}
