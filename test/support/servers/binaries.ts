/**
 * Finds the real etcd tools that the tests compare with. A release is looked
 * for in the directory named by its variable, then on PATH.
 */
import { spawnSync } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { IMITATED_SERIES, compareReleases, RELEASES, seriesOf } from '../../../src/base/etcd/releases.ts';
import { depthOf } from '../depth.ts';

export type Series = (typeof RELEASES)[number]['series'];
export const SERIES: readonly Series[] = RELEASES.map(({ series }) => series);
const NEWEST = SERIES.at(-1)!;

/** The releases that most suites compare with. 3.6 produces the same output as 3.7, and 3.3 has its own tests. */
const USUALLY_COMPARED: readonly Series[] = ['3.4', '3.5', IMITATED_SERIES];

const comparedSeries = ({ TEST_SERIES }: Environment): readonly Series[] =>
  TEST_SERIES ? SERIES.filter((series) => TEST_SERIES.split(',').includes(series)) : USUALLY_COMPARED;

/** Directories come from these variables: ETCD_BIN_35=/path/to/dir. */
export const DIRECTORY_VARIABLES = Object.fromEntries(
  SERIES.map((series) => [series, `ETCD_BIN_${series.replace('.', '')}`]),
) as Readonly<Record<Series, string>>;

/** The releases that CI must have. 3.7 is not packaged by any distribution yet. */
const REQUIRED: readonly Series[] = ['3.4', '3.5'];

export interface EtcdRelease {
  /** A release that is later than all known releases counts as the newest known release. */
  readonly series: Series;
  /** Full version as the server prints it, such as `3.5.30`. */
  readonly version: string;
  readonly etcd: string;
  readonly etcdctl: string;
  readonly etcdutl: string | undefined;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** Every release found, oldest first. */
export function findReleases(
  env: Environment = process.env,
  wanted: readonly Series[] = comparedSeries(env),
): EtcdRelease[] {
  const onPath = releaseOnPath(env);
  return wanted.flatMap((series) => {
    const named = namedRelease(series, env);
    if (named) return [named];
    return onPath?.series === series ? [onPath] : [];
  });
}

/** Finds one specific release. If it is missing, prints why the tests that need it are skipped. */
export function findRelease(series: Series, env: Environment = process.env): EtcdRelease | undefined {
  const [release] = findReleases(env, [series]);
  if (release === undefined)
    console.log(`*** SKIPPED: no etcd ${series} (${DIRECTORY_VARIABLES[series]}=<directory>) ***`);
  return release;
}

/** Selects the servers for a long suite: only the last one, or all of them in a soak. */
export const lastOrEach = <T>(servers: readonly T[], env: Environment = process.env): readonly T[] =>
  depthOf(env) === 'soak' ? servers : servers.slice(-1);

/**
 * Returns the line printed at the start of a test run: the releases found, or a warning that says which tests are
 * skipped and how to get etcd. With ETCD_REQUIRED=1, throws if a release is missing.
 */
export function describeReleases(env: Environment = process.env): string {
  const found = findReleases(env);
  const missing = (env.TEST_SERIES ? comparedSeries(env) : REQUIRED).filter(
    (series) => !found.some((release) => release.series === series),
  );
  const help = missing.map((series) => `${series} (${DIRECTORY_VARIABLES[series]}=<directory>)`).join(', ');
  if (missing.length > 0 && env.ETCD_REQUIRED === '1')
    throw new Error(`ETCD_REQUIRED=1, but no etcd ${help} was found`);
  if (found.length > 0) return `real etcd: ${found.map((release) => release.version).join(', ')}`;
  return (
    '*** SKIPPED: there is no real etcd on PATH, so the suites against it do not run. ' +
    `Install it (Debian: etcd-server, etcd-client) or name its directory: ${help} ***`
  );
}

function namedRelease(series: Series, env: Environment): EtcdRelease | undefined {
  const variable = DIRECTORY_VARIABLES[series];
  const directory = env[variable];
  if (directory === undefined || directory === '') return undefined;
  const release = readRelease(directory);
  if (!release) throw new Error(`${variable}=${directory} holds no etcd and etcdctl that were built with Go`);
  if (release.series !== series)
    throw new Error(`${variable}=${directory} holds etcd ${release.version}, not ${series}`);
  return release;
}

function readRelease(directory: string): EtcdRelease | undefined {
  const lookup = (tool: string): string | undefined => executable(join(directory, tool));
  const [etcd, etcdctl] = [lookup('etcd'), lookup('etcdctl')];
  if (etcd === undefined || etcdctl === undefined) return undefined;
  const output = spawnSync(etcd, ['--version'], { encoding: 'utf8' }).stdout ?? '';
  // Our own server reports a release of etcd too, but not a release of Go.
  if (!/^Go Version: go/m.test(output)) return undefined;
  const version = /^etcd Version: (\S+)/m.exec(output)?.[1];
  const isLater = version !== undefined && compareReleases(seriesOf(version), NEWEST) > 0;
  const series = isLater ? NEWEST : SERIES.find((known) => version?.startsWith(`${known}.`));
  if (version === undefined || series === undefined || !isGoClient(etcdctl)) return undefined;
  return { series, version, etcd, etcdctl, etcdutl: lookup('etcdutl') };
}

/** A user who has switched has our etcdctl beside Go's etcd. */
function isGoClient(etcdctl: string): boolean {
  const { status, stdout } = spawnSync(etcdctl, ['--help'], {
    encoding: 'utf8',
    env: { PATH: process.env.PATH, ETCDCTL_API: '3' },
  });
  return status === 0 && !stdout.includes('sandbox');
}

/** The tools have to be in one folder, because an etcdctl elsewhere may be a wrapper for the caller's cluster. */
function releaseOnPath(env: Environment): EtcdRelease | undefined {
  const directories = (env.PATH ?? '').split(delimiter).filter((directory) => directory !== '');
  return directories.map(readRelease).find((release) => release !== undefined);
}

function executable(path: string): string | undefined {
  try {
    accessSync(path, constants.X_OK);
    return path;
  } catch {
    return undefined;
  }
}
