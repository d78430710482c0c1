// Prints the summary of a run of .ci/run, and exits with 1 if anything failed: node tools/ci/summary.ts FOLDER
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { type Stage, summarise } from './results.ts';

const [folder = ''] = process.argv.slice(2);

/** @param line `NAME SECONDS EXIT_CODE`, as .ci/run writes it */
function readStage(line: string): Stage {
  const [name = '', seconds, exitCode] = line.split(' ');
  const path = join(folder, `${name}.json`);
  const files = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
  return { name, seconds: Number(seconds), exitCode: Number(exitCode), files };
}

const { lines, hasFailed } = summarise(readFileSync(join(folder, 'stages'), 'utf8').trim().split('\n').map(readStage));
console.log(lines.join('\n'));
if (hasFailed) process.exitCode = 1;
