/**
 * Follows the manual's blocks for installing and switching twice, in a root folder of the test. Copies of small programs
 * stand in for the tools, because the blocks only move files.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { needs } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

needs("GNU's tar");

/** Ours runs until its input ends. */
const PROGRAMS = { ours: '/bin/cat', "Go's etcdctl": '/bin/true', "Go's etcdutl": '/bin/false' } as const;
type Folder = Record<string, keyof typeof PROGRAMS>;
const OURS: Folder = { etcdctl: 'ours', etcdutl: 'ours' };

function blocksUnder(page: string, heading: string): string[] {
  const section = readFileSync(page, 'utf8')
    .split(/^#+ /m)
    .find((text) => text.startsWith(`${heading}\n`));
  return section!.match(/(?<=^```sh\n)[^]*?(?=^```)/gm)!;
}

function hostWith(programs: Folder) {
  const root = temporaryFolder('host-');
  const place = (path: string, program: keyof typeof PROGRAMS): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    copyFileSync(PROGRAMS[program], join(root, path));
  };
  for (const [name, program] of Object.entries(programs)) place(`usr/local/bin/${name}`, program);
  for (const name of Object.keys(OURS))
    for (const path of [`dist/standalone/${name}`, `bin/${name}.js`]) place(path, 'ours');

  const follow = (...blocks: string[]): string => {
    const text = blocks.join('').replaceAll(/ (?=\/(usr|etc)\/)/g, ' "$HOME"');
    const env = { HOME: root, PATH: `${root}/usr/local/bin:${process.env['PATH']}` };
    return execFileSync('bash', ['-ec', `sudo() { "$@"; }; npm() { :; }\n${text}`], {
      cwd: root,
      env,
      encoding: 'utf8',
    });
  };
  follow(`mkdir etc usr/local/share dist/standalone/man
    tar -cJf etcdctl-VERSION-linux-x64.tar.xz -C dist/standalone etcdctl etcdutl man
    sha256sum *.xz >SHA256SUMS`);

  const identify = (path: string) =>
    Object.entries(PROGRAMS).find(([, source]) => readFileSync(source).equals(readFileSync(path)))?.[0];
  return {
    root,
    follow,
    programsIn: (folder: string) =>
      Object.fromEntries(readdirSync(join(root, folder)).map((name) => [name, identify(join(root, folder, name))])),
    keepRunning: async (path: string): Promise<void> => {
      const child = spawn(join(root, path));
      onTestFinished(() => void child.kill());
      await once(child, 'spawn');
    },
  };
}

describe.each<[string, Folder]>([
  ['etcdctl', { etcdctl: "Go's etcdctl" }],
  ['etcdctl and etcdutl', { etcdctl: "Go's etcdctl", etcdutl: "Go's etcdutl" }],
])("a host with Go's %s", (_, before) => {
  it("README's installation can be repeated while the program runs, and replaces no other program", async () => {
    const { root, follow, programsIn, keepRunning } = hostWith(before);
    for (let round = 0; round < 2; round++) {
      expect(follow(...blocksUnder('README.md', 'Install'), 'type -P etcdctl')).toBe(
        `${root}/.local/opt/etcdctl/etcdctl\n`,
      );
      await keepRunning('.local/opt/etcdctl/etcdctl');
    }
    expect([programsIn('.local/opt/etcdctl'), programsIn('usr/local/bin')]).toEqual([OURS, before]);
  });

  it.each(['Standalone executable', 'Linux', 'On Node.js'])(
    'switching with the installation "%s", and going back, can each be repeated while the program runs',
    async (way) => {
      const { root, follow, programsIn, keepRunning } = hostWith(before);
      const preparation = blocksUnder('docs/start/switching.md', 'Switch a host').slice(0, -1);
      const state = () => [programsIn('usr/local/bin'), existsSync(join(root, 'etc/etcdctl-replaces'))];
      const kept = Object.fromEntries(Object.entries(before).map(([name, program]) => [`${name}-go`, program]));
      for (let round = 0; round < 2; round++) {
        follow(...preparation, blocksUnder('docs/start/install.md', way)[0]!);
        expect(state()).toEqual([{ ...OURS, ...kept }, true]);
        await keepRunning('usr/local/bin/etcdctl');
      }
      for (let round = 0; round < 2; round++) {
        follow(...blocksUnder('docs/start/switching.md', 'Go back'));
        expect(state()).toEqual([before, false]);
      }
    },
  );
});
