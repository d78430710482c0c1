// Runs a program of tools/package.json: npx tsx tools/run.ts PROGRAM ARGUMENTS
import { spawnSync } from 'node:child_process';
import { delimiter } from 'node:path';
import process from 'node:process';
import { installPrograms } from './install-programs.ts';

const [program = '', ...args] = process.argv.slice(2);
// oxlint looks for its type-aware part on PATH.
const env = { ...process.env, PATH: `${installPrograms()}/.bin${delimiter}${process.env.PATH}` };
const { status, error } = spawnSync(program, args, { env, stdio: 'inherit' });
if (error) throw error;
process.exit(status ?? 1);
