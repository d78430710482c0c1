/** Installs the packed executable with the command from docs/start/install.md. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { version } from '../../../../tools/project.ts';
import { pack } from '../../../../tools/standalone/pack.ts';
import { run, shellQuote } from '../../../support/processes/run.ts';
import { itWith } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile } from './file.ts';

const missing = ['xz', 'curl', 'tar'].filter((tool) => spawnSync(tool, ['--version']).error !== undefined);
if (missing.length > 0) console.log(`*** SKIPPED: the packed executable: ${missing.join(' and ')} not installed ***`);

/** Long enough to compress the executable, or to build its image, on a busy machine. */
const LIMIT_MS = 300_000;

const directory = temporaryFolder('pack-');

const release = join(directory, 'context/release');
const archive = join(release, `etcdctl-${version}-linux-x64.tar.xz`);

beforeAll(async () => {
  if (missing.length > 0) return;
  // Pack a copy, because other tests create hard links to the executable, which tar reports as a changed file.
  const copy = mkdtempSync(join(directory, 'copy-'));
  await run({ argv: ['cp', '-a', builtFile(), builtFile('etcdutl'), builtFile('etcd'), copy] });
  mkdirSync(release, { recursive: true });
  pack(copy, archive, undefined, 0);
}, LIMIT_MS);

async function expectOutput(...argv: [string, ...string[]]): Promise<string> {
  const { exitCode, stdout, stderr } = await run({ argv, env: { PATH: process.env.PATH }, timeoutMs: LIMIT_MS });
  expect(exitCode, stderr.toString()).toBe(0);
  return stdout.toString();
}

for (const [program, ...words] of [['bsdtar'], ['busybox', 'tar']] as const) {
  itWith(program)(`${program} unpacks the release`, async () => {
    const bin = mkdtempSync(join(directory, 'bin-'));
    await expectOutput(program, ...words, '-xJf', archive, '-C', bin, 'etcdctl', 'etcdutl');
    expect(await expectOutput(join(bin, 'etcdutl'), 'version')).toMatch(/^etcdutl version/);
  });
}

itWith('Buildah, as root')(
  'Buildah builds an image from the Dockerfile, in which etcdctl runs',
  async () => {
    const context = join(directory, 'context');
    for (const name of ['Dockerfile', '.dockerignore']) cpSync(name, join(context, name));
    const storage = ['--root', join(directory, 'root'), '--runroot', join(directory, 'run'), '--storage-driver=vfs'];
    const buildah = (...words: string[]) => expectOutput('buildah', ...storage, ...words);
    await buildah('build', '--isolation=chroot', '--pull-never', '--tag=trial', context);
    const container = (await buildah('from', '--pull-never', 'trial')).trim();
    expect(await buildah('run', '--isolation=chroot', container, 'etcdctl', 'version')).toMatch(/^etcdctl version/);
  },
  LIMIT_MS,
);

it.skipIf(missing.length > 0)(
  'the packed executable is installed with one command, and runs as etcdctl and etcdutl',
  async () => {
    const bin = join(directory, 'bin');
    mkdirSync(bin);
    const [line = ''] = /^curl .*tar .*$/m.exec(readFileSync('docs/start/install.md', 'utf8')) ?? [];
    const here = line
      .replace('VERSION', version)
      .replace('https://HOST', pathToFileURL(release).href)
      .replace('/usr/local/bin', shellQuote(bin));
    const installed = await run({ argv: ['sh', '-c', here], timeoutMs: LIMIT_MS });
    expect([installed.exitCode, installed.stderr.toString()]).toEqual([0, '']);
    expect(readdirSync(bin).toSorted()).toEqual(['etcdctl', 'etcdutl']);
    for (const tool of ['etcdctl', 'etcdutl']) {
      const { exitCode, stdout } = await run({ argv: [join(bin, tool), 'version'], timeoutMs: LIMIT_MS });
      expect([exitCode, stdout.toString()]).toEqual([0, expect.stringMatching(`^${tool} version: `)]);
      const build = await run({ argv: [join(bin, tool), 'version', '--build'], timeoutMs: LIMIT_MS });
      expect(build.stdout.toString()).toContain(`\nRelease: ${version}\n`);
    }
  },
  LIMIT_MS,
);
