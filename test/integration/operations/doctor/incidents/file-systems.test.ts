// @also standalone
/** Fixes that move data from one file system to another. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { SERIES } from '../../../../support/servers/binaries.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { describeIncidents } from './incident.ts';
import { withClient } from './load.ts';
import { editsIn, follow, onNode } from './on-node.ts';
import { eventually, type Host } from './scene.ts';

const needsMounts =
  spawnSync('unshare', ['-rm', 'nsenter', '-V']).status === 0
    ? {}
    : { notOn: Object.fromEntries(SERIES.map((each) => [each, 'needs nsenter and the right to create namespaces'])) };

function commandWith(fix: string, program: string): string {
  const command = fix.split('`').find((part, at) => at % 2 === 1 && part.split(' ').includes(program));
  expect(command, fix).toBeDefined();
  return command ?? '';
}

/** The temporary files of a defragmentation, and of a snapshot from the leader. */
const SET_ASIDE = 'member.old-20240101T000000Z';
const LEFTOVERS = ['m1.data/member/snap/db.tmp.123', 'm1.data/member/snap/tmp456'];

/** Only a restart shows that the member's files are still complete. */
async function restart(host: Host): Promise<void> {
  await host.process.stop();
  host.start();
}

describeIncidents('on its node, the file system of the data', [
  {
    cause: 'a data directory in memory',
    code: 'data-in-memory',
    ...needsMounts,
    build: async (scene) => {
      await scene.mountTmpfs(scene.host(1).dataDir, 400);
      return onNode(scene, await scene.one());
    },
    cure: async (scene, fix) => {
      const [host, folder] = [scene.host(1), join(scene.directory, 'on-disk')];
      expect(fix).toMatch(/snapshot save.* then .*cp -a.*use NEW-FOLDER in place of .*; then .*start/);
      await scene.paste(commandWith(fix, 'save'));
      expect(await scene.paste('etcdutl snapshot get in-memory-*.db written --prefix')).toContain('kept');
      await host.process.stop();
      const copy = commandWith(fix, 'cp').replaceAll('NEW-FOLDER', shellQuote(folder));
      await scene.shell(copy);
      await expect(scene.shell(copy)).rejects.toThrow('File exists');
      // A restart of the node empties the tmpfs.
      await scene.shell(`rm -r ${shellQuote(host.dataDir)}/member`);
      host.dataDir = folder;
      host.start();
      return onNode(scene, host);
    },
  },
  {
    cause: 'a --wal-dir in memory',
    code: 'data-in-memory',
    ...needsMounts,
    build: async (scene) => {
      await scene.mountTmpfs(join(scene.directory, 'memory'), 400);
      return onNode(scene, await scene.one({ 'wal-dir': join(scene.directory, 'memory/wal') }));
    },
    cure: async (scene, fix) => {
      const [host, folder] = [scene.host(1), join(scene.directory, 'disk/wal')];
      expect(fix).toContain(`use NEW-FOLDER in place of ${scene.directory}/memory/wal in the moved etcd.yaml;`);
      await scene.paste(commandWith(fix, 'save'));
      await host.process.stop();
      mkdirSync(dirname(folder));
      await scene.shell(commandWith(fix, 'cp').replaceAll('NEW-FOLDER', shellQuote(folder)));
      await scene.shell('rm -r memory/wal');
      host.start({ 'wal-dir': folder });
      return onNode(scene, host);
    },
  },
  {
    cause: 'a data directory and a separate --wal-dir on one tmpfs',
    code: 'data-in-memory',
    ...needsMounts,
    build: async (scene) => {
      await scene.mountTmpfs(join(scene.directory, 'memory'), 400);
      scene.host(1).dataDir = join(scene.directory, 'memory/data');
      return onNode(scene, await scene.one({ 'wal-dir': join(scene.directory, 'memory/log/wal') }));
    },
    cure: async (scene, fix) => {
      const [host, disk] = [scene.host(1), join(scene.directory, 'disk')];
      await host.process.stop();
      mkdirSync(disk);
      const copy = commandWith(fix, 'cp');
      await scene.shell(copy.replaceAll('NEW-FOLDER', 'disk/data').replaceAll('NEW-WAL-FOLDER', 'disk/wal'));
      await scene.shell('rm -r memory/data memory/log');
      expect(readdirSync(disk), fix).toEqual(['data', 'wal']);
      host.dataDir = join(disk, 'data');
      host.start({ 'wal-dir': join(disk, 'wal') });
      return onNode(scene, host);
    },
  },
  {
    cause: 'a disk that leftover files and data that was set aside have filled',
    code: 'disk-nearly-full',
    ...needsMounts,
    build: async (scene) => {
      await scene.mountTmpfs(scene.host(1).dataDir, 300);
      const host = await scene.one();
      await host.go('snapshot', 'save', 'backup.db');
      await scene.shell(`mkdir m1.data/${SET_ASIDE} && cp backup.db m1.data/${SET_ASIDE}/db`);
      await scene.shell(`fallocate -l 50M m1.data/${SET_ASIDE}/db`);
      for (const file of LEFTOVERS) await scene.shell(`fallocate -l 50M ${file} && touch -d '2 hours ago' ${file}`);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      const removals = fix.split(/;? or (?=delete|enlarge)/).filter((step) => step.startsWith('delete the leftover'));
      expect(removals, fix).toHaveLength(LEFTOVERS.length);
      for (const step of removals) await scene.shell(commandWith(step, 'rm'));
      mkdirSync(join(scene.directory, 'other-disk'));
      await scene.shell(commandWith(fix, 'mv').replace('FOLDER', 'other-disk'));
      expect(readFileSync(join(scene.directory, 'other-disk', SET_ASIDE, 'db')).includes('written-before')).toBe(true);
      expect(await scene.shell('ls m1.data m1.data/member/snap')).not.toMatch(/old|tmp/);
      await restart(scene.host(1));
    },
    remains: ['data-in-memory'],
  },
  {
    cause: 'a disk that the write-ahead log has filled',
    code: 'disk-nearly-full',
    ...needsMounts,
    build: async (scene) => {
      await scene.mountTmpfs(scene.host(1).dataDir, 700);
      const host = await scene.one();
      // This file stands for old segments, which would take minutes of writes.
      await scene.shell('fallocate -l 550M m1.data/member/wal/segments');
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      expect(editsIn(fix), fix).toEqual({ 'snapshot-count': '5000' });
      await scene.shell('rm m1.data/member/wal/segments');
      return follow(scene, scene.host(1), fix);
    },
    remains: ['data-in-memory'],
  },
  {
    cause: "a disk that etcd's log file has filled",
    code: 'disk-nearly-full',
    notOn: { ...needsMounts.notOn, '3.3': 'etcd 3.3 cannot log to a file' },
    build: async (scene) => {
      const { dataDir } = scene.host(1);
      await scene.mountTmpfs(dataDir, 300);
      await scene.shell('fallocate -l 150M m1.data/etcd.log');
      return onNode(scene, await scene.one({ logger: 'zap', 'log-outputs': join(dataDir, 'etcd.log') }));
    },
    cure: async (scene, fix) => {
      await scene.shell(commandWith(fix, 'truncate'));
      await restart(scene.host(1));
    },
    remains: ['data-in-memory'],
  },
  {
    cause: 'a disk that an old copy of the data has filled',
    code: 'disk-nearly-full',
    ...needsMounts,
    build: async (scene) => {
      await scene.mountTmpfs(scene.host(1).dataDir, 300);
      const host = await scene.one();
      await host.process.stop();
      await scene.shell(`cd ${shellQuote(host.dataDir)} && cp -a member member.old-20261201T000000Z`);
      host.start();
      await host.go('put', 'newer-than-the-copy', 'kept');
      await scene.shell(
        `cd ${shellQuote(host.dataDir)} && { cat /dev/zero > member.old-20261201T000000Z/filler || true; }`,
      );
      // The write-ahead log is preallocated, so etcd runs until its database has to grow.
      const writes = withClient(host, async ({ kv }) => {
        for (let turn = 0; turn < 50; turn++)
          await kv.put({ key: Buffer.from('large'), value: Buffer.alloc(1_000_000) });
      });
      await writes.catch(() => undefined);
      await eventually(() => expect(host.process.alive).toBe(false));
      // etcd 3.3 panics while it rolls the failed commit back.
      await host.logs(/no space left on device|bbolt\.\(\*Tx\)\.rollback/);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      const [host, folder] = [scene.host(1), join(scene.directory, 'other-disk')];
      mkdirSync(folder);
      await scene.shell(commandWith(fix, 'mv').replace('FOLDER', shellQuote(folder)));
      expect(
        readFileSync(join(folder, 'member.old-20261201T000000Z/snap/db')).includes('written-before-the-incident'),
      ).toBe(true);
      expect(fix).toMatch(/ then .*start/);
      host.start();
      expect(await host.go('get', 'newer-than-the-copy')).toContain('kept');
      return onNode(scene, host);
    },
    // A tmpfs stands for the small disk.
    remains: ['data-in-memory'],
  },
]);
