/** `etcdutl migrate`, by our code and by Go's tool. */
import { join } from 'node:path';
import type { LogEvent } from '../../../../src/base/index.ts';
import { migrate, parseTargetVersion } from '../../../../src/offline/snapshot/index.ts';
import { run } from '../../../support/processes/run.ts';
import { databaseText } from './database-text.ts';

/** Target versions for a data directory of 3.7, and whether the migration is forced. */
export const TARGETS: readonly (readonly [target: string, force: boolean])[] = [
  ['3.5', false],
  ['3.6', false],
  ['3.7', false],
  ['3.8', false],
  ['3.8', true],
  ['4.0', false],
  ['3.x', false],
  ['3.4', false],
];

/** The outcome of a migration: the error message, the log lines, and the resulting database content. */
export interface Migration {
  readonly error: string | undefined;
  readonly told: readonly string[];
  readonly database: readonly string[];
}

export const databaseOf = (dataDir: string): string => join(dataDir, 'member/snap/db');

export async function migrateByOurs(dataDir: string, target: string, force: boolean): Promise<Migration> {
  const events: LogEvent[] = [];
  const options = { dataDir, force, lockTimeoutMs: 1000, log: (event: LogEvent) => events.push(event) };
  let error: string | undefined;
  try {
    await migrate({ ...options, target: parseTargetVersion(target) });
  } catch (thrown) {
    error = thrown instanceof Error ? thrown.message : 'no error';
  }
  const told = events.map(({ level, message, fields }) => {
    const shown = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`);
    return [level, message, ...shown].join(' ');
  });
  return { error, told, database: databaseText(databaseOf(dataDir)) };
}

export async function migrateByTheirs(
  etcdutl: string,
  dataDir: string,
  target: string,
  force: boolean,
): Promise<Migration> {
  const argv = [etcdutl, 'migrate', `--data-dir=${dataDir}`, `--target-version=${target}`, `--force=${force}`] as const;
  const { stderr } = await run({ argv });
  const lines = stderr.toString().split('\n');
  const told = lines.flatMap((line) => {
    const [, level = '', caller, message, fields] = line.split('\t');
    // A stack trace follows an error.
    if (!['info', 'warn', 'error'].includes(level) || caller === 'bbolt') return [];
    const parsed: Record<string, string> = JSON.parse(fields ?? '{}');
    return [[level, message, ...Object.entries(parsed).map(([name, value]) => `${name}=${value}`)].join(' ')];
  });
  const error = lines.find((line) => line.startsWith('Error: '))?.slice('Error: '.length);
  return { error, told, database: databaseText(databaseOf(dataDir)) };
}
