// The targets of the standalone build, and Bun's executable for each. npm installs the one for this machine. The others
// are downloaded with npm and checked against tools/package-lock.json.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import process from 'node:process';
import { installPrograms } from '../install-programs.ts';
import { npm, packedName } from '../npm.ts';
import lock from '../package-lock.json' with { type: 'json' };
import { root } from '../project.ts';

export const bunVersion = lock.packages['node_modules/bun'].version;

/** The package with the executable of each target. */
const PACKAGES = {
  'linux-x64': '@oven/bun-linux-x64',
  'linux-arm64': '@oven/bun-linux-aarch64',
  'linux-x64-musl': '@oven/bun-linux-x64-musl',
  'linux-arm64-musl': '@oven/bun-linux-aarch64-musl',
  'darwin-x64': '@oven/bun-darwin-x64',
  'darwin-arm64': '@oven/bun-darwin-aarch64',
  'windows-x64': '@oven/bun-windows-x64',
} as const;

export type Target = keyof typeof PACKAGES;

export const TARGETS = Object.keys(PACKAGES) as Target[];

/** The file name of a program on a target. */
export const executableName = (name: string, target: Target): string =>
  target === 'windows-x64' ? `${name}.exe` : name;

export function parseTarget(name: string): Target {
  const target = TARGETS.find((known) => known === name);
  if (target === undefined) throw new Error(`unsupported target ${name}: must be one of ${TARGETS.join(', ')}`);
  return target;
}

export function hostTarget(): Target {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  const isMusl = process.platform === 'linux' && header.glibcVersionRuntime === undefined;
  const system = process.platform === 'win32' ? 'windows' : process.platform;
  return parseTarget(`${system}-${process.arch}${isMusl ? '-musl' : ''}`);
}

/** Returns the path of Bun's executable for a target. */
export function bunFor(target: Target): string {
  const name = PACKAGES[target];
  const programs = installPrograms();
  const isHost = target === hostTarget();
  // Bun's install script, if npm runs it, moves the executable over a small placeholder.
  const candidates = [
    `${programs}/${name}/bin/${executableName('bun', target)}`,
    ...(isHost ? [`${programs}/bun/bin/bun.exe`] : []),
  ];
  const found = candidates.find((path) => existsSync(path) && statSync(path).size > 1e6);
  if (found !== undefined) return found;
  if (isHost) throw new Error(`${name} is not installed: remove tools/node_modules, and build without --omit=optional`);
  return download(name, executableName('bun', target));
}

function download(name: (typeof PACKAGES)[Target], file: string): string {
  const directory = `${root}node_modules/.cache/standalone/${name.replace('/', '-')}-${bunVersion}`;
  const executable = `${directory}/${file}`;
  if (existsSync(executable)) return executable;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const pack = ['pack', `${name}@${bunVersion}`, '--json', '--prefer-offline', '--pack-destination', directory];
  // Without `--force`, npm refuses packages for other machines.
  const filename = packedName(npm([...pack, '--force'], { cwd: directory }));
  const archive = `${directory}/${filename.replace('/', '-')}`;
  const wanted = lock.packages[`node_modules/${name}`].integrity;
  const integrity = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`;
  if (integrity !== wanted)
    throw new Error(`${name}@${bunVersion} is not what tools/package-lock.json names: ${integrity}, not ${wanted}`);
  execFileSync('tar', ['-xzf', basename(archive), `package/bin/${file}`], { cwd: directory });
  renameSync(`${directory}/package/bin/${file}`, executable);
  rmSync(`${directory}/package`, { recursive: true });
  rmSync(archive);
  return executable;
}
