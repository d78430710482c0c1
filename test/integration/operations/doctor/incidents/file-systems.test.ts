/** Fixes that move data from one file system to another. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { SERIES } from '../../../../support/binaries.ts';
import { shellQuote } from '../../../../support/run.ts';
import { describeIncidents } from './incident.ts';
import { withClient } from './load.ts';
import { onNode } from './on-node.ts';
import { eventually } from './scene.ts';

const needsMounts =
  spawnSync('unshare', ['-rm', 'nsenter', '-V']).status === 0
    ? {}
    : { notOn: Object.fromEntries(SERIES.map((each) => [each, 'needs nsenter and the right to create namespaces'])) };

function commandWith(fix: string, program: string): string {
  const command = fix.split('`').find((part, at) => at % 2 === 1 && part.split(' ').includes(program));
  expect(command, fix).toBeDefined();
  return command ?? '';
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
      expect(fix).toMatch(/snapshot save.*; then .*cp -a.*use NEW-FOLDER in place of .*; then .*start/);
      await scene.paste(commandWith(fix, 'save'));
      expect(await scene.paste('etcdutl snapshot get in-memory-*.db written --prefix')).toContain('kept');
      await host.process.stop();
      const copy = commandWith(fix, 'cp').replaceAll('NEW-FOLDER', folder);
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
    cause: 'a disk that an old copy of the data has filled',
    code: 'disk-nearly-full',
    ...needsMounts,
    build: async (scene) => {
      await scene.mountTmpfs(scene.host(1).dataDir, 300);
      const host = await scene.one();
      await host.process.stop();
      await scene.shell(`cd ${shellQuote(host.dataDir)} && cp -a member member.old`);
      host.start();
      await host.go('put', 'newer-than-the-copy', 'kept');
      await scene.shell(`cd ${shellQuote(host.dataDir)} && { cat /dev/zero > member.old/filler || true; }`);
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
      await scene.shell(commandWith(fix, 'mv').replace('FOLDER', folder));
      expect(readFileSync(join(folder, 'member.old/snap/db')).includes('written-before-the-incident')).toBe(true);
      expect(fix).toMatch(/; then .*start/);
      host.start();
      expect(await host.go('get', 'newer-than-the-copy')).toContain('kept');
      return onNode(scene, host);
    },
    // A tmpfs stands for the small disk.
    remains: ['data-in-memory'],
  },
]);
