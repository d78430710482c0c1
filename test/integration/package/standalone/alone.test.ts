import { copyFile, link, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { run, type RunOptions, type RunResult, shellQuote } from '../../../support/processes/run.ts';
import type { Tool } from '../../../support/processes/subject.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile, onNode } from './file.ts';

const directory = temporaryFolder('standalone-');
beforeAll(async () => {
  builtFile();
});

type Seen = readonly [exitCode: number, stdout: string, stderr: string];
const seen = ({ exitCode, stdout, stderr }: RunResult): Seen => [exitCode, stdout.toString(), stderr.toString()];

/** Runs a command with only the given environment variables. */
const alone = async (argv: [string, ...string[]], options: Omit<RunOptions, 'argv'> = {}): Promise<Seen> =>
  seen(await run({ argv, env: {}, cwd: directory, ...options }));
const withNode = async (tool: Tool, words: readonly string[]): Promise<Seen> =>
  seen(await run({ argv: [process.execPath, onNode(tool), ...words], env: {}, cwd: directory }));

describe('the standalone file without an environment says what the tool says on Node', () => {
  const lines: [Tool, ...string[]][] = [
    ['etcdctl', 'version'],
    ['etcdctl'],
    ['etcdctl', '--help'],
    ['etcdctl', 'watch', '-h'],
    ['etcdctl', 'options'],
    ['etcdctl', 'completion', 'bash'],
    ['etcdctl', '--version'],
    ['etcdctl', 'nonsense'],
    ['etcdctl', 'get'],
    ['etcdctl', 'get', 'k', '-w', 'bad'],
    ['etcdctl', 'snapshot', 'status', 'no-such-file'],
    ['etcdctl', '--dial-timeout=1s', '--command-timeout=1s', '--endpoints=127.0.0.1:1', 'get', 'k'],
    ['etcdctl', '--cacert=no-such-file', 'get', 'k'],
    ['etcdutl', 'version'],
    ['etcdutl', '--help'],
    ['etcdutl', 'hashkv', 'no-such-file'],
    ['etcdutl', 'snapshot', 'verify', 'no-such-file'],
  ];
  it.each(lines)('the standalone executable prints the same as the Node build for %s %s %s', async (tool, ...words) => {
    expect(await alone([builtFile(tool), ...words])).toEqual(await withNode(tool, words));
  });

  // Arguments and files that have a meaning for the embedded Bun runtime must not affect the tool.
  it.each([['--inspect'], ['--bun'], ['--eval=1'], ['run'], ['x.ts'], ['--'], ['-e', '1'], ['--print', '1']])(
    'the standalone executable does not treat %s as an argument for its runtime',
    async (...words) => {
      expect(await alone([builtFile(), ...words])).toEqual(await withNode('etcdctl', words));
    },
  );

  it('the standalone executable works with a closed stdin', async () => {
    const argv: [string, ...string[]] = [builtFile(), 'version'];
    expect(await alone(argv, { stdin: 'closed', env: { PATH: process.env.PATH } })).toEqual(
      await withNode('etcdctl', ['version']),
    );
  });
});

describe('the name chooses the tool', () => {
  const place = { link, symlink, copy: copyFile };
  it.each([
    ['link', 'etcdutl', 'etcdutl'],
    ['link', 'etcdutl-3.7', 'etcdutl'],
    ['symlink', 'etcdutl.new', 'etcdutl'],
    ['copy', 'etcdutl-copy', 'etcdutl'],
    ['copy', 'etcdctl-copy', 'etcdctl'],
    ['symlink', 'etcd-ctl', 'etcdctl'],
    ['symlink', 'ctl', 'etcdctl'],
  ] as const)('a %s of the standalone executable named %s runs as %s', async (how, name, tool) => {
    const path = join(directory, name);
    await rm(path, { force: true });
    // Fall back to a copy, because a hard link fails if the temporary directory is on another file system.
    await place[how](builtFile(), path).catch(() => copyFile(builtFile(), path));
    const [exitCode, stdout] = await alone([path, 'version']);
    expect([exitCode, stdout.split(' ')[0]]).toEqual([0, tool]);
    const env = { PATH: directory };
    const found = await run({ argv: ['/bin/sh', '-c', `${basename(path)} version`], env });
    expect(found.stdout.toString()).toBe(stdout);
    await rm(path);
  });
});

it("the standalone executable ignores Bun's configuration files in the working directory", async () => {
  const files = {
    '.env': 'ETCDCTL_WRITE_OUT=bad',
    'bunfig.toml': 'preload = ["./preload.ts"]',
    'preload.ts': 'console.log("preloaded")',
    'package.json': '{ broken',
    'tsconfig.json': '{ broken',
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
  const words = ['--command-timeout=1s', '--endpoints=127.0.0.1:1', 'get', 'k'];
  expect(await alone([builtFile(), ...words])).toEqual(await withNode('etcdctl', words));
  for (const name of Object.keys(files)) await rm(join(directory, name));
});

it('the standalone executable works with few file descriptors, and without a home or temporary directory', async () => {
  const env = { HOME: '/no-such-path', TMPDIR: '/no-such-path' };
  const limited = await run({ argv: ['/bin/sh', '-c', `ulimit -n 16; exec ${shellQuote(builtFile())} version`], env });
  expect(seen(limited)).toEqual(await withNode('etcdctl', ['version']));
});

it('in a sandbox, the standalone executable is on PATH as both etcdctl and etcdutl', async () => {
  const words = ['sandbox', '--', '/bin/sh', '-c', 'etcdctl put k v && etcdutl version'];
  const [exitCode, stdout] = await alone([builtFile(), ...words], { env: { PATH: '/no-such-path' } });
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^OK\netcdutl version: /)]);
});

it('the standalone executable contains the server that `sandbox` needs', async () => {
  const [exitCode, stdout] = await alone([builtFile(), 'sandbox', '--', builtFile(), 'put', 'k', 'v']);
  expect([exitCode, stdout]).toEqual([0, 'OK\n']);
});
