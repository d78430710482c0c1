// Runs Stryker on a seeded sample of the code that stryker.config.json lists. The arguments go to Stryker.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import process from 'node:process';
import { enterEnvironment } from '../../test/support/environment/create.ts';
import { matching } from './files.ts';
import { sampleOf } from './sample.ts';

const SAMPLE_CONFIG = 'coverage/stryker.config.json';

const seed = Number(process.env['SEED'] || 1);
const share = Number(process.env['MUTATION_SHARE'] || 0.2);
if (!Number.isInteger(seed)) throw new Error('SEED must be an integer');
if (!(share > 0 && share <= 1)) throw new Error('MUTATION_SHARE must be above 0, and at most 1');

const config: { mutate: string[] } = JSON.parse(readFileSync('tools/mutation/stryker.config.json', 'utf8'));
const mutate = config.mutate
  .flatMap(matching)
  .flatMap((path) => sampleOf(path, readFileSync(path, 'utf8'), { seed, share }));
mkdirSync('coverage', { recursive: true });
// Stryker would rewrite the paths in tsconfig.json with an API that TypeScript 7 lacks. No path leaves the sandbox.
writeFileSync(SAMPLE_CONFIG, JSON.stringify({ ...config, mutate, tsconfigFile: '' }));

console.log(`The sample has ${mutate.length} declarations (SEED=${seed} MUTATION_SHARE=${share}).`);
process.once('exit', enterEnvironment());
const stryker = 'tools/mutation/node_modules/@stryker-mutator/core/bin/stryker.js';
const { status, error } = spawnSync(process.execPath, [stryker, 'run', SAMPLE_CONFIG, ...process.argv.slice(2)], {
  stdio: 'inherit',
});
if (error) throw error;
process.exit(status ?? 1);
