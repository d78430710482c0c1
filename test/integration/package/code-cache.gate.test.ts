import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { run } from '../../support/processes/run.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Prints whether V8 was given a code cache for the tool's script, and whether it accepted the cache. */
const REPORT = `const vm = require('node:vm');
  vm.Script = class extends vm.Script {
    constructor(source, options) {
      super(source, options);
      const state = options.cachedData === undefined ? 'none' : this.cachedDataRejected ? 'rejected' : 'used';
      if (options.filename.endsWith('etcdutl.cjs')) process.stderr.write(state);
    }
  };`;

let directory: string;
const at = (...names: string[]): string => join(directory, ...names);

beforeEach(() => {
  directory = temporaryFolder('code-cache-');
  cpSync('bin', at('bin'), { recursive: true });
  cpSync('dist/etcdutl.cjs', at('dist', 'etcdutl.cjs'));
  symlinkSync(resolve('node_modules'), at('node_modules'));
  mkdirSync(at('home'), { mode: 0o700 });
  writeFileSync(at('report.cjs'), REPORT);
});

/** Runs `etcdutl version`, and returns the output of the REPORT script. */
async function start(flags: readonly string[] = [], env: Record<string, string> = {}): Promise<string> {
  const { exitCode, stdout, stderr } = await run({
    argv: [process.execPath, '--require', at('report.cjs'), ...flags, at('bin', 'etcdutl.js'), 'version'],
    env: { HOME: at('home'), ...env },
  });
  expect([exitCode, stdout.toString()], stderr.toString()).toEqual([0, expect.stringContaining('etcdutl version')]);
  return stderr.toString();
}

const written = (): string[] => ['dist/cache', 'home/.cache/etcdctl'].filter((name) => existsSync(at(name)));

describe('the directory of the code cache', () => {
  it('the code cache is written into the package directory', async () => {
    await start();
    expect(written()).toEqual(['dist/cache']);
  });

  it("the code cache goes into the user's own directory if others can write to the package", async () => {
    chmodSync(at('dist'), 0o777);
    await start();
    expect(written()).toEqual(['home/.cache/etcdctl']);
  });

  it("the code cache is never written into another user's directory", async ({ skip }) => {
    skip(process.getuid?.() !== 0, 'only root can give a directory away');
    for (const name of ['dist', 'home']) chownSync(at(name), 12345, 12345);
    await start();
    expect(written()).toEqual([]);
  });

  it('no code cache is written if NODE_DISABLE_COMPILE_CACHE is set', async () => {
    await start([], { NODE_DISABLE_COMPILE_CACHE: '1' });
    expect(written()).toEqual([]);
  });

  it('a command still works if the code cache directory is unusable', async () => {
    writeFileSync(at('dist', 'cache'), '');
    await start();
    expect(readFileSync(at('dist', 'cache'), 'utf8')).toBe('');
  });
});

it('npm dependencies are cached in the compile cache of Node.js', async () => {
  for (const name of ['etcdutl-common.cjs', 'etcdutl-more.cjs']) cpSync(join('dist', name), at('dist', name));
  // The printer of YAML loads js-yaml.
  await run({ argv: [process.execPath, at('bin', 'etcdutl.js'), 'version', '-w', 'yaml'], env: { HOME: at('home') } });
  const folder = readdirSync(at('dist', 'cache')).find((name) => name.startsWith(process.version));
  expect(readdirSync(at('dist', 'cache', String(folder)))).not.toEqual([]);
});

describe('the code cache of the scripts', () => {
  const file = (): string =>
    at('dist', 'cache', readdirSync(at('dist', 'cache')).find((name) => name.startsWith('etcdutl'))!);

  beforeEach(async () => {
    expect(await start()).toBe('none');
  });

  it('the next run uses the code cache and does not rewrite it', async () => {
    const { mtimeMs } = statSync(file());
    expect(await start()).toBe('used');
    expect(statSync(file()).mtimeMs).toBe(mtimeMs);
  });

  it('the code cache is not used by another Node.js executable of the same version', async () => {
    writeFileSync(at('other.cjs'), 'process.execPath = __filename;');
    expect(await start(['--require', at('other.cjs')])).toBe('none');
  });

  it.each([
    ['the script has changed', () => utimesSync(at('dist', 'etcdutl.cjs'), 1, 1)],
    ['it is truncated', () => truncateSync(file(), 5000)],
  ])('the code cache is replaced when %s', async (_, change) => {
    change();
    expect([await start(), await start()]).toEqual(['none', 'used']);
  });
});
