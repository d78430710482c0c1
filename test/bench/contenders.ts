import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import type { Contender } from './measure.ts';

/** Returns one contender for each build that can run these arguments. */
export type Tools = (words: readonly string[], how?: Partial<Contender>) => readonly Contender[];

/** The command line that starts a program, without its flags. */
export type Command = readonly [string, ...string[]];

/** The goal of most comparisons. */
export const AS_GO = "at most the time of Go's";

export const goName = ({ version }: EtcdRelease): string => `etcd ${version}`;

/** Returns the path of an outside program, from a variable or from PATH. The list is empty if it is not installed. */
export function lookup(env: NodeJS.ProcessEnv, variable: string, name: string): string[] {
  const named = env[variable];
  if (named && !existsSync(named)) throw new Error(`${variable}=${named} does not exist`);
  const onPath = (env['PATH'] ?? '').split(delimiter).map((directory) => join(directory, name));
  return [...(named ? [named] : []), ...onPath.filter((path) => existsSync(path))].slice(0, 1);
}

/** Returns the etcdctl contenders: Go's build of each release, the standalone executable, and the Node build. */
export function allTools(releases: EtcdRelease | readonly EtcdRelease[], withNode = true): Tools {
  return (words, how = {}) =>
    [
      ...[releases].flat().map((release) => ({ name: goName(release), argv: [release.etcdctl, ...words] as const })),
      ...standaloneTool('etcdctl', words),
      ...(withNode ? [nodeTool(words)] : []),
    ].map((contender) => ({ ...how, ...contender }));
}

/** Returns the etcdutl contenders. Go's is left out if the release has no etcdutl. */
export const offlineTools =
  (release: EtcdRelease): Tools =>
  (words, how = {}) =>
    [
      ...(release.etcdutl === undefined ? [] : [{ name: goName(release), argv: [release.etcdutl, ...words] as const }]),
      ...standaloneTool('etcdutl', words),
      nodeTool(words, 'etcdutl'),
    ].map((contender) => ({ ...how, ...contender }));

export const nodeTool = (words: readonly string[], tool: 'etcdctl' | 'etcdutl' = 'etcdctl'): Contender => ({
  name: 'ours, on Node',
  argv: [process.execPath, `bin/${tool}.js`, ...words],
});

/** A baseline for the disk's speed: copies the same bytes and flushes them to disk. */
export const copyOf = (from: string, to: string): Contender => ({
  name: 'a copy by dd',
  argv: ['dd', `if=${from}`, `of=${to}`, 'bs=1M', 'conv=fsync'],
  quiet: true,
});

/** The server commands to compare, by display name. */
export const allServers = (releases: readonly EtcdRelease[]): ReadonlyMap<string, Command> =>
  new Map<string, Command>([
    ...releases.map((release) => [goName(release), [release.etcd]] as const),
    ...standaloneFile('etcd').map((file) => ['ours, standalone', [file]] as const),
    ['ours, on Node', [process.execPath, 'bin/etcd.js']],
  ]);

const standaloneTool = (tool: string, words: readonly string[]): Contender[] =>
  standaloneFile(tool).map((file) => ({ name: 'ours, standalone', argv: [file, ...words] }));

export const standalonePath = (tool: string): string => resolve('dist/standalone', tool);

/** Returns an empty list until `npm run build:standalone` has been run. */
function standaloneFile(tool: string): string[] {
  const file = standalonePath(tool);
  return existsSync(file) ? [file] : [];
}
