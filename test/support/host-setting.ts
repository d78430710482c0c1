/**
 * Keeps the host's ETCDCTL_REPLACES away from tests and benchmarks. Many of them start programs with an environment of
 * their own, in which the host's file would apply. So on such a host, each environment gets the empty variable that
 * turns it off.
 */
import childProcess from 'node:child_process';
import { existsSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { REPLACES_FILE } from '../../src/cli/io/replaced-release.ts';

const withoutSetting = (argument: unknown): unknown =>
  typeof argument === 'object' && argument !== null && 'env' in argument && argument.env
    ? { ...argument, env: { ETCDCTL_REPLACES: '', ...argument.env } }
    : argument;

/** The function that `promisify` uses is a property of the original function, and needs the same treatment. */
const wrapped = (start: (...args: unknown[]) => unknown): unknown =>
  Object.assign(
    (...args: unknown[]) => start(...args.map(withoutSetting)),
    Object.fromEntries(
      Object.getOwnPropertySymbols(start).map((key) => {
        const variant = Reflect.get(start, key) as typeof start;
        return [key, (...args: unknown[]) => variant(...args.map(withoutSetting))];
      }),
    ),
  );

if (existsSync(REPLACES_FILE)) {
  process.env['ETCDCTL_REPLACES'] = '';
  for (const name of ['spawn', 'spawnSync', 'exec', 'execSync', 'execFile', 'execFileSync', 'fork'])
    Reflect.set(childProcess, name, wrapped(Reflect.get(childProcess, name)));
  syncBuiltinESMExports();
} else delete process.env['ETCDCTL_REPLACES'];
