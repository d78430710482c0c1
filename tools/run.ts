// Runs a program of tools/package.json: node tools/run.ts PROGRAM ARGUMENTS
import { delimiter, join } from 'node:path';
import process from 'node:process';
import { spawnSync } from 'cross-spawn';
import { installPrograms } from './install-programs.ts';

const [program = '', ...args] = process.argv.slice(2);
// oxlint looks for its type-aware part on PATH.
process.env.PATH = `${join(installPrograms(), '.bin')}${delimiter}${process.env.PATH}`;
const { status, error } = spawnSync(program, args, { stdio: 'inherit' });
if (error) throw error;
process.exit(status ?? 1);
