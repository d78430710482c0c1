// Builds the standalone files: etcdctl, etcdutl and etcd as one executable under
// three names, which needs neither Node.js nor npm. The arguments are targets
// (`linux-arm64-musl`, or `all`); the default is that of this machine. With `--pack`, each
// is also packed for download. With `--bytecode`, none is compiled to machine code.
//
// The executable is that of Bun, in the version of tools/package-lock.json. npm
// installs the one for this machine. Those for other machines come from npm's
// cache or registry, and are checked against the lock file.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, linkSync, mkdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { installPrograms } from './install-programs.mjs';
import lock from './package-lock.json' with { type: 'json' };

const root = fileURLToPath(new URL('..', import.meta.url));
const programs = installPrograms();
const { version } = lock.packages['node_modules/bun'];

/** The package with the executable of each target. */
const packages = {
  'linux-x64': '@oven/bun-linux-x64',
  'linux-arm64': '@oven/bun-linux-aarch64',
  'linux-x64-musl': '@oven/bun-linux-x64-musl',
  'linux-arm64-musl': '@oven/bun-linux-aarch64-musl',
  'darwin-x64': '@oven/bun-darwin-x64',
  'darwin-arm64': '@oven/bun-darwin-aarch64',
};

/** The target whose file contains a C library: see tools/standalone/carry.ts. */
const carryingTarget = 'linux-x64';

/** The target that is compiled to machine code. Bun's compiler is experimental, and the tests run on this one. */
const compiledTarget = 'linux-x64';

const otherNames = ['etcdutl', 'etcd'];
const own = ownTarget();
const isPacked = process.argv.includes('--pack');
const wantsBytecode = process.argv.includes('--bytecode');
const asked = process.argv.slice(2).filter((word) => word !== '--pack' && word !== '--bytecode');
for (const target of asked.includes('all') ? Object.keys(packages) : asked.length > 0 ? asked : [own]) {
  if (!(target in packages)) fail(`there is no target ${target}; there are ${Object.keys(packages).join(', ')}, all`);
  buildFor(target);
}

function ownTarget() {
  const isMusl = process.platform === 'linux' && process.report.getReport().header.glibcVersionRuntime === undefined;
  return `${process.platform}-${process.arch}${isMusl ? '-musl' : ''}`;
}

function buildFor(target) {
  const isUsual = target === own && !wantsBytecode;
  const directory = `${root}dist/standalone${isUsual ? '' : `/${target}`}`;
  // Bun makes machine code only for the system on which it runs.
  const form = isUsual && target === compiledTarget ? 'machine code' : 'bytecode';
  // The file contains the name of the output file, so this must always be the same.
  const partial = `${directory}/partial-${process.pid}`;
  mkdirSync(partial, { recursive: true });
  const part = `${partial}/etcdctl`;
  const args = ['tools/standalone-compile.mjs', part, `bun-${target}`, executableFor(target), form];
  execFileSync(executableFor(own), args, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] });
  const inside = target === carryingTarget ? carry(part, smallRuntime(partial)) : 'no C library inside';
  for (const tool of otherNames) linkSync(part, `${partial}/${tool}`);
  // The previous files may be running, so each is replaced atomically.
  for (const tool of ['etcdctl', ...otherNames]) renameSync(`${partial}/${tool}`, `${directory}/${tool}`);
  rmSync(partial, { recursive: true });
  console.log(
    `${directory.slice(root.length)}/{etcdctl,etcdutl,etcd}: ${target}, ${megabytes(`${directory}/etcdctl`)}, Bun ${version}, ${form}, ${inside}`,
  );
  if (!isPacked) return;
  const archive = `${directory}/etcdctl-${target}.tar.xz`;
  execFileSync(process.execPath, ['tools/standalone-pack.mjs', directory, archive], { cwd: root, stdio: 'inherit' });
  console.log(`${archive.slice(root.length)}: ${megabytes(archive)}`);
}

function megabytes(path) {
  return `${(statSync(path).size / 1e6).toFixed(0)} MB`;
}

/** @param small the program and the image of the small runtime; empty if short commands run in Bun */
function carry(part, small) {
  const args = ['tools/standalone-carry.mjs', part, ...small];
  return execFileSync(executableFor(own), args, { cwd: root, encoding: 'utf8' }).trim();
}

/** Compiles the runtime of short commands, and makes the image of its memory in this directory. */
function smallRuntime(directory) {
  if (spawnSync('cargo', ['--version']).status !== 0) {
    console.log('Short commands take longer than they could: cargo, which compiles their runtime, is not installed');
    return [];
  }
  const source = `${root}tools/standalone/small-runtime`;
  const compiled = `${root}node_modules/.cache/small-runtime`;
  const options = { cwd: source, stdio: ['ignore', 'inherit', 'inherit'] };
  execFileSync('cargo', ['build', '--release', '--locked', '--quiet', '--target-dir', compiled], options);
  const program = `${compiled}/x86_64-unknown-linux-gnu/release/small-runtime`;
  const [bundle, image] = [`${directory}/small.js`, `${directory}/small.image`];
  execFileSync(executableFor(own), ['tools/standalone-small.mjs', bundle], { ...options, cwd: root });
  execFileSync(program, [bundle, image], options);
  return [program, image];
}

/** The package's install script puts the executable elsewhere, unless npm was told to run no scripts. */
function executableFor(target) {
  const name = packages[target];
  if (name === undefined) fail(`Bun has no executable for ${target}, so there is nothing to build with`);
  const candidates = [`${programs}/${name}/bin/bun`];
  if (target === own) candidates.push(`${programs}/bun/bin/bun.exe`);
  const found = candidates.find((path) => existsSync(path) && statSync(path).size > 1e6);
  if (found !== undefined) return found;
  if (target === own) fail(`${name} is not installed: remove tools/node_modules, and build without --omit=optional`);
  return fetched(name);
}

function fetched(name) {
  const directory = `${root}node_modules/.cache/standalone/${name.replace('/', '-')}-${version}`;
  const executable = `${directory}/bun`;
  if (existsSync(executable)) return executable;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const pack = ['pack', `${name}@${version}`, '--json', '--prefer-offline', '--pack-destination', directory];
  // Without `--force`, npm refuses packages for other machines.
  const [{ filename }] = JSON.parse(execFileSync('npm', [...pack, '--force'], { cwd: directory, encoding: 'utf8' }));
  const archive = `${directory}/${filename.replace('/', '-')}`;
  const wanted = lock.packages[`node_modules/${name}`].integrity;
  const integrity = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`;
  if (integrity !== wanted)
    fail(`${name}@${version} is not what tools/package-lock.json names: ${integrity}, not ${wanted}`);
  execFileSync('tar', ['-xzf', archive, '-C', directory, 'package/bin/bun']);
  copyFileSync(`${directory}/package/bin/bun`, `${executable}.part`);
  renameSync(`${executable}.part`, executable);
  rmSync(`${directory}/package`, { recursive: true });
  rmSync(archive);
  return executable;
}

function fail(text) {
  console.error(`build:standalone: ${text}`);
  process.exit(1);
}
