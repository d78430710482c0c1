/** On a system with glibc, the standalone executable uses that glibc and behaves like an ordinary program. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { describe, expect, it } from 'vitest';
import { HEADER_BYTES, offsetOf, readElf } from '../../../../tools/standalone/loader/elf.ts';
import { run } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile } from './file.ts';

const why = process.platform === 'linux' && process.arch === 'x64' ? undefined : 'it is not linux-x64';
if (why !== undefined) console.log(`*** SKIPPED: the standalone file on an ordinary system: ${why} ***`);

describe.skipIf(why !== undefined)('on an ordinary system', () => {
  /** Runs a script as a child of the standalone executable, so that the script can inspect its parent. */
  const ofItself = async (script: string, variables: Readonly<Record<string, string>> = {}): Promise<string> => {
    const { stdout } = await run({
      argv: [builtFile(), 'sandbox', '--', 'sh', '-c', script],
      env: { PATH: process.env.PATH, ...variables },
    });
    return stdout.toString();
  };

  it("the standalone executable loads the system's C library instead of its bundled copy", async () => {
    const maps = await ofItself('cat /proc/$PPID/maps');
    expect(maps).toMatch(/ \/\S+\/libc\.so\.6$/m);
    expect(maps).toMatch(/ \/\S+\/ld-linux-x86-64\.so\.2$/m);
    expect(maps).not.toContain('memfd');
  });

  it('/proc/PID/exe of the running process points to the standalone executable', async () => {
    expect((await ofItself('readlink /proc/$PPID/exe')).trim()).toBe(realpathSync(builtFile()));
  });

  it("the standalone executable passes the addresses of Bun's program headers and entry point to the loader", async () => {
    const { stdout } = await run({ argv: [builtFile(), 'options'], env: { LD_SHOW_AUXV: '1' } });
    const told = (name: string): number => Number(new RegExp(`^AT_${name}: +(.*)$`, 'm').exec(stdout.toString())?.[1]);
    const file = readFileSync(builtFile());
    // These are Bun's original headers. The first header (PT_PHDR) describes the header table itself.
    const first = offsetOf(readElf(file, 'etcdctl'), told('PHDR'));
    expect([file.readUInt32LE(first), file.readUInt32LE(first + 32)]).toEqual([6, told('PHNUM') * HEADER_BYTES]);
    expect(told('BASE')).toBeGreaterThan(0);
    // The entry point is Bun's own, which lies before the start code that the build has added.
    expect(told('ENTRY')).toBeLessThan(Number(file.readBigUInt64LE(24)));
  });

  it('the standalone executable honours loader variables such as LD_PRELOAD', async () => {
    const { stdout, stderr } = await run({ argv: [builtFile(), 'version'], env: { LD_PRELOAD: '/no-such-path.so' } });
    expect(stdout.toString()).toMatch(/^etcdctl version: /);
    expect(stderr.toString()).toContain("object '/no-such-path.so' from LD_PRELOAD cannot be preloaded");
  });

  it('the standalone executable passes its environment unchanged to child processes', async () => {
    const names = (text: string): string[] => text.match(/^(FIRST|MIMALLOC|BUN)\w*=.*$/gm) ?? [];
    expect(names(await ofItself('env'))).toEqual([]);
    const set = { FIRST: '1', MIMALLOC_ALLOW_THP: '0' };
    expect(names(await ofItself('env', set)).toSorted()).toEqual(['FIRST=1', 'MIMALLOC_ALLOW_THP=0']);
  });

  it('the standalone executable appears as etcdctl in the process list', async () => {
    expect(await ofItself('cat /proc/$PPID/comm')).toBe('etcdctl\n');
  });

  it.each([
    ['-s 512', 'Revision'],
    ['-S -s 128', 'Revision'],
    ['-s 256', 'the stack limit (ulimit -s) must be at least 512 KiB'],
  ])(
    'with ulimit %s, the standalone executable either works or says which limit is too low',
    async (limit, expected) => {
      const script = `ulimit ${limit}; "$0" sandbox --tls -- "$0" put k v -w fields 2>&1`;
      expect(String((await run({ argv: ['sh', '-c', script, builtFile()] })).stdout)).toContain(expected);
    },
  );

  it.for(['strip', 'llvm-strip'])('the standalone executable still works after %s', async (strip, context) => {
    const directory = temporaryFolder('strip-');
    const copy = join(directory, 'etcdctl');
    copyFileSync(builtFile(), copy);
    if (spawnSync(strip, [copy]).error) context.skip(`${strip} is not installed`);
    expect(String((await run({ argv: [copy, 'version'] })).stdout)).toMatch(/^etcdctl version: /);
  });

  it('the standalone executable starts with a very large environment', async () => {
    const env = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`V${index}`, 'x'.repeat(index * 100)]));
    const { exitCode, stdout } = await run({ argv: [builtFile(), 'version'], env });
    expect([exitCode, stdout.toString()]).toEqual([0, expect.stringMatching(/^etcdctl version: /)]);
  });
});
