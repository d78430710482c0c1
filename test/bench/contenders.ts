import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { EtcdRelease } from '../support/binaries.ts';
import type { Contender } from './measure.ts';

/** Whoever can run the same words. */
export type Tools = (words: readonly string[], how?: Partial<Contender>) => readonly Contender[];

/** What starts a program, before its flags. */
export type Command = readonly [string, ...string[]];

/** The goal of most comparisons. */
export const AS_GO = "at most the time of Go's";

export const goName = ({ version }: EtcdRelease): string => `etcd ${version}`;

/** etcdctl as Go made it, in each of these releases, in the standalone file, and on Node. */
export function allTools(releases: EtcdRelease | readonly EtcdRelease[], withNode = true): Tools {
  return (words, how = {}) =>
    [
      ...[releases].flat().map((release) => ({ name: goName(release), argv: [release.etcdctl, ...words] as const })),
      ...standaloneTool('etcdctl', words),
      ...(withNode ? [nodeTool(words)] : []),
    ].map((contender) => ({ ...how, ...contender }));
}

/** The same of etcdutl; without Go's where the release has none. */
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

/** What the disk allows: the same bytes, on the disk at the end too. */
export const copyOf = (from: string, to: string): Contender => ({
  name: 'a copy by dd',
  argv: ['dd', `if=${from}`, `of=${to}`, 'bs=1M', 'conv=fsync'],
  quiet: true,
});

/** Servers by the name of who made them. */
export const allServers = (releases: readonly EtcdRelease[]): ReadonlyMap<string, Command> =>
  new Map<string, Command>([
    ...releases.map((release) => [goName(release), [release.etcd]] as const),
    ...standaloneFile('etcd').map((file) => ['ours, standalone', [file]] as const),
    ['ours, on Node', [process.execPath, 'bin/etcd.js']],
  ]);

const standaloneTool = (tool: string, words: readonly string[]): Contender[] =>
  standaloneFile(tool).map((file) => ({ name: 'ours, standalone', argv: [file, ...words] }));

export const standalonePath = (tool: string): string => resolve('dist/standalone', tool);

/** None before `npm run build:standalone`. */
function standaloneFile(tool: string): string[] {
  const file = standalonePath(tool);
  return existsSync(file) ? [file] : [];
}
