/**
 * Records the logs of real etcd for the tests of the log's rules. It needs root and strace, and namespaces of its own,
 * because the scenes use fixed ports and mount file systems:
 *
 *     unshare --net --mount sh -c 'ip link set lo up; node test/support/etcd-logs/record.ts 3.5=FOLDER… [SCENE…]'
 *
 * Each folder holds a release's etcd and etcdctl. If scenes are named, the logs of the other scenes are kept.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import process from 'node:process';
import { gzipSync } from 'node:zlib';
import { messageOf } from '../../../src/base/index.ts';
import { Lab } from './lab.ts';
import { recordedLogs, recordingPath } from './recorded.ts';
import { clusterScenes } from './cluster-scenes.ts';
import { connectionScenes } from './connection-scenes.ts';
import { startScenes } from './start-scenes.ts';

const PARALLEL_SCENES = 8;
const PORTS_PER_SCENE = 10;

const args = process.argv.slice(2);
const releases = new Map(args.filter((arg) => arg.includes('=')).map((arg) => [arg.slice(0, 3), arg.slice(4)]));
const named = args.filter((arg) => !arg.includes('='));
const root = mkdtempSync(join(tmpdir(), 'etcd-'));
const logs = new Map(
  [...releases.keys()].map((release) => [release, named.length > 0 ? { ...recordedLogs(release) } : {}]),
);
const jobs = Object.entries({ ...clusterScenes, ...connectionScenes, ...startScenes })
  .filter(([name]) => named.length === 0 || named.includes(name))
  .flatMap(([name, scene]) => [...releases].map(([release, programs]) => ({ name, scene, release, programs })))
  .entries();

/** Stacks name the folders in which the programs were built, which differ from one machine to the next. */
const withoutBuildFolders = (json: string): string =>
  json.replace(/(\\t)(?:\/[\w.-]+)*?\/(src|pkg\/mod)\//g, '$1/go/$2/');

async function work(): Promise<void> {
  for (const [index, { name, scene, release, programs }] of jobs) {
    const lab = new Lab(join(root, String(index)), programs, releases, 10_000 + index * PORTS_PER_SCENE);
    try {
      const result = await scene(lab, release);
      Object.assign(logs.get(release) ?? {}, typeof result === 'string' ? { [name]: result } : result);
    } catch (error) {
      process.stderr.write(`${release} ${name}: ${messageOf(error)}\n`);
      process.exitCode = 1;
    } finally {
      await lab.close();
      rmSync(lab.directory, { recursive: true });
    }
  }
}

await Promise.all(Array.from({ length: PARALLEL_SCENES }, work));
rmSync(root, { recursive: true });
for (const [release, ofRelease] of logs) {
  const sorted = Object.fromEntries(Object.entries(ofRelease).sort(([a], [b]) => a.localeCompare(b)));
  mkdirSync(dirname(recordingPath(release)), { recursive: true });
  writeFileSync(recordingPath(release), gzipSync(withoutBuildFolders(JSON.stringify(sorted)), { level: 9 }));
}
