/**
 * Runs main-job.ts on other platforms: both builds for Windows under Wine, and the linux-arm64 executable under qemu-user.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildStandalone } from '../../../../tools/standalone/build.ts';
import { run } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const { WINE: wine = '', WINDOWS_NODE_DIR: nodeDirectory = '', QEMU_AARCH64: qemu = '' } = process.env;
const hasWine = wine !== '' && nodeDirectory !== '';
if (!hasWine) console.log('SKIPPED: Windows under Wine needs WINE and WINDOWS_NODE_DIR; .ci/platforms provides them');
if (qemu === '') console.log('SKIPPED: linux-arm64 under qemu-user needs QEMU_AARCH64; .ci/platforms provides it');

const TIMEOUT_MS = 900_000;
const directory = temporaryFolder('emulated-');
const mainJob = join(directory, 'main-job.cjs');

beforeAll(() => {
  buildSync({
    entryPoints: ['test/integration/package/platforms/main-job.ts'],
    bundle: true,
    platform: 'node',
    outfile: mainJob,
  });
});

/** The output goes through a file, because Node.js under Wine cannot use a Linux socket as its stdout. */
async function outputOf([file = '', ...args]: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  const path = join(mkdtempSync(join(directory, 'run-')), 'output');
  const output = openSync(path, 'w');
  const [status] = await once(spawn(file, args, { env, stdio: ['ignore', output, output] }), 'exit');
  closeSync(output);
  const text = readFileSync(path, 'utf8');
  expect(status, text).toBe(0);
  return text;
}

describe.runIf(hasWine).concurrent('Windows', { timeout: TIMEOUT_MS }, () => {
  const node = [wine, join(nodeDirectory, 'node.exe')];
  // Wine passes on variables such as SHELL, which Windows does not have.
  const env = { PATH: process.env.PATH, LANG: 'C.UTF-8', WINEPATH: `Z:${nodeDirectory}` };

  it('the basic commands work on Node.js for Windows', async () => {
    expect(await outputOf([...node, mainJob], env)).toMatch(/ pass [1-9]/);
  });

  it('the basic commands work with the windows-x64 executable', async () => {
    const tools = join(directory, 'windows-x64');
    buildStandalone({ target: 'windows-x64', directory: tools });
    expect(await outputOf([...node, mainJob, tools], env)).toMatch(/ pass [1-9]/);
  });

  it('the tour works on Node.js for Windows', async () => {
    expect(await outputOf([...node, 'dist/tour.js'], env)).toContain('The tour is over');
  });

  it('non-ASCII text is shown correctly on a Windows console', async () => {
    const argv = [wine, ...node.slice(1), 'bin/etcdctl.js', 'clé'] as const;
    const { stdout } = await run({ argv, env, terminal: true, timeoutMs: TIMEOUT_MS });
    expect(stdout.toString()).toContain('"clé"');
  });
});

it.runIf(qemu !== '').concurrent(
  'the basic commands work with the linux-arm64 executable',
  { timeout: TIMEOUT_MS },
  async () => {
    const tools = join(directory, 'linux-arm64');
    buildStandalone({ target: 'linux-arm64', directory: tools });
    expect(await outputOf([process.execPath, mainJob, tools, qemu], process.env)).toMatch(/ pass [1-9]/);
  },
);
