// `npm run check`: lint, types, format, rules between modules and unused code.
import { once } from 'node:events';
import process from 'node:process';
import { spawn } from 'cross-spawn';

/** Runs the checks in turn, until one fails. */
async function pass(...checks: readonly string[]): Promise<boolean> {
  for (const check of checks) {
    const [status] = await once(spawn('npm', ['run', '--silent', `check:${check}`], { stdio: 'inherit' }), 'close');
    if (status !== 0) return false;
  }
  return true;
}

// The quick checks come first, and install the programs of tools/package.json. Each of the others uses only one core,
// and the types take as long as the remaining two.
const isClean =
  (await pass('lint', 'format')) && (await Promise.all([pass('types'), pass('layers', 'dead')])).every(Boolean);
if (!isClean) process.exitCode = 1;
