/**
 * Limits the work that the standalone executable does for a short command. The tests use counts instead of times,
 * because counts are the same on every machine. The limits are slightly above the current values. Before you raise a
 * limit, look for a module that is loaded too early.
 *
 * The engine reports its counts only for bytecode. The executable with machine code loads the same modules.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type OneKeyServer, startOneKeyServer } from '../../../support/servers/one-key-server.ts';
import { run } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { buildWithBytecode, builtFile } from './file.ts';

const isTraced = process.platform === 'linux' && spawnSync('strace', ['-f', 'true']).status === 0;
if (!isTraced)
  console.log('*** SKIPPED: the system calls of the standalone executable are counted: strace cannot run ***');

/** The runtime prints 60,000 lines one by one. */
const LIMIT_MS = 180_000;

/** How often these system calls occur depends on how the threads and the server are scheduled. */
const SCHEDULED_CALL = /^(futex|epoll_pwait2?|recvfrom|gettid|madvise|getrusage|sched_yield)$/;

describe('get', () => {
  const directory = temporaryFolder('work-');
  let server: OneKeyServer;
  let file: string;
  beforeAll(async () => {
    file = join(buildWithBytecode(), 'etcdctl');
    server = await startOneKeyServer();
  }, LIMIT_MS);
  afterAll(() => server.close());

  /** Redirect stderr to a file, because the runtime writes it in very small pieces. */
  const get = async (env: Readonly<Record<string, string>>, program = [file]): Promise<string> => {
    const report = join(directory, 'report');
    const argv = [...program, 'get', 'foo', '--endpoints', server.endpoint];
    const { exitCode } = await run({
      argv: ['sh', '-c', 'exec "$@" > "$0" 2>&1', report, ...argv],
      env: { PATH: process.env.PATH, ...env },
      timeoutMs: LIMIT_MS,
    });
    const text = readFileSync(report, 'latin1');
    expect([exitCode, text]).toEqual([0, expect.stringContaining('bar')]);
    return text;
  };

  it('a standalone `get` loads few modules', async () => {
    const report = await get({ BUN_JSC_reportBytecodeCacheDecodeTimes: '1' });
    const sizes = [...report.matchAll(/^BytecodeCache: decoded \S+ \((\d+) bytes\)/gm)].map(([, bytes]) =>
      Number(bytes),
    );
    const total = sizes.reduce((sum, bytes) => sum + bytes, 0);
    console.log(`${sizes.length} modules with ${total} bytes of bytecode`);
    expect(sizes.length).toBeGreaterThan(10);
    expect(sizes.length).toBeLessThanOrEqual(45);
    expect(total).toBeLessThanOrEqual(1_105_000);
  });

  it(
    'a standalone `get` runs few functions and loads few built-in modules',
    async () => {
      // JavaScriptCore prints the code of each function when it first runs.
      const trace = async () => [
        ...(await get({ BUN_JSC_dumpGeneratedBytecodes: '1' })).matchAll(/^(.*)#\w{6}:\[0x/gm),
      ];
      // A late answer lets scheduled callbacks run, so the shortest trace shows the work that every `get` does.
      const traces = [await trace(), await trace(), await trace()];
      const functions = traces.toSorted((one, other) => one.length - other.length)[0]!;
      const modules = functions.flatMap(([, name = '']) => (name.startsWith('node:') ? [name] : []));
      console.log(`${functions.length} functions; ${modules.join(', ')}`);
      expect(functions.length).toBeGreaterThan(100);
      expect(functions.length).toBeLessThanOrEqual(910);
      // commander imports these modules. Any other built-in module can cost a tenth of the command's time, so load it
      // on first use (src/base/builtins.ts).
      expect(modules.toSorted()).toEqual(['node:events', 'node:fs', 'node:path']);
    },
    LIMIT_MS,
  );

  it('a standalone `get` parses no source code except a few functions of the runtime', async () => {
    const parsed = (await get({ BUN_JSC_reportParseTimes: '1' })).match(/^Parsed /gm) ?? [];
    console.log(`${parsed.length} functions of the runtime`);
    expect(parsed.length).toBeGreaterThan(0);
    expect(parsed.length).toBeLessThanOrEqual(30);
  });

  it.skipIf(!isTraced)(
    'a standalone `get` makes few system calls, opens few files and starts few threads',
    async () => {
      const calls = [...(await get({}, ['strace', '-f', builtFile()])).matchAll(/^(?:\[pid +\d+\] )?(\w+)\(/gm)].map(
        ([, name = '']) => name,
      );
      const opened = calls.filter((name) => name === 'open' || name === 'openat');
      const steady = calls.filter((name) => !SCHEDULED_CALL.test(name));
      console.log(`${calls.length} system calls (${steady.length} steady), ${opened.length} files`);
      expect(calls).toContain('connect');
      expect(calls.filter((name) => name.startsWith('clone')).length).toBeLessThanOrEqual(2);
      expect(steady.length).toBeLessThanOrEqual(242);
      expect(calls.length).toBeLessThanOrEqual(350);
      expect(opened.length).toBeLessThanOrEqual(25);
    },
  );
});
