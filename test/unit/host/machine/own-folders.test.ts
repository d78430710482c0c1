/** Which folders count as old copies of a member's data, and which settings its next start loses. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { definitionOf } from '../../../../src/host/machine/definition/definition.ts';
import { dataDirectoryOf } from '../../../../src/host/machine/examine/data-directory.ts';
import { droppedFlags, folderDoubt } from '../../../../src/host/machine/index.ts';
import { unitLaunch } from '../../../../src/host/machine/supervisors/systemd/unit.ts';
import { failOpens } from '../../../support/fakes/fail-opens.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';

function unitWith(args: string, directives = '', files: Record<string, string> = {}) {
  const root = new NodeRoot({
    '/etcd.service': `[Service]\n${directives}\nExecStart=/usr/bin/etcd ${args}\n`,
    ...files,
  });
  return { root, definition: definitionOf(unitLaunch(root.at('/etcd.service'), ['etcd.service'], [], root.path)) };
}

it('only a folder that was set aside, and that neither this start nor the next uses, is an old copy', () => {
  const [live, next, old] = ['etcd.old-20300101T000000Z', 'etcd.old-20300102T000000Z', 'etcd.old-20300103T000000Z'];
  const files = [live, next, old, 'etcd-backup'].map((name) => [`/lib/${name}/member/snap/db`, 'x'.repeat(2e6)]);
  const { root, definition } = unitWith('--data-dir=/lib/etcd', '', Object.fromEntries(files));
  symlinkSync(live, root.at('/lib/etcd'));
  const [volume] = dataDirectoryOf(definition, root.path, undefined, [root.at(`/lib/${next}`)])?.volumes() ?? [];
  expect(volume?.spaceUsers().map(({ path }) => basename(path))).toEqual([old]);
});

it('a file of the log is missing if the process has it open, and its folder lacks it', () => {
  const [gone, kept] = ['0000000000000000-0000000000000000.wal', '0000000000000001-0000000000000030.wal'];
  const { root, definition } = unitWith('--data-dir=/data', '', { [`/data/member/wal/${kept}`]: '' });
  mkdirSync(root.at('/proc/7/fd'), { recursive: true });
  for (const [fd, name] of [`${gone} (deleted)`, kept, '0.tmp'].entries())
    symlinkSync(`/data/member/wal/${name}`, root.at(`/proc/7/fd/${fd}`));
  const process = { ...definition, source: root.at('/proc/7') };
  expect(dataDirectoryOf(process, root.path)?.missingLogFiles?.()).toEqual([gone]);
});

it.each(['data-dir', 'wal-dir'])('a --%s that only systemd knows is named as unknown', (flag) => {
  expect(folderDoubt(unitWith(`--${flag}=\${HOME}/etcd`).definition)).toContain(`--${flag}`);
  expect(folderDoubt(unitWith(`--${flag}=/etcd`).definition)).toBeUndefined();
});

it('a flag that the next start lacks counts as dropped, although a variable keeps its value', () => {
  const [running, next] = ['--name=m', ''].map((args) => unitWith(args, 'Environment=ETCD_NAME=m').definition);
  expect(droppedFlags(running!, next!)).toEqual(['name']);
  expect(droppedFlags(next!, next!)).toEqual([]);
});

it('an I/O error at db.tmp is not taken for its absence', () => {
  const { root, definition } = unitWith('--data-dir=/data', '', { '/data/member/snap/db.tmp': '' });
  failOpens(root.at('/data/member/snap/db.tmp'), 'EIO');
  expect(() => dataDirectoryOf(definition, root.path)?.staleDefragCopy()).toThrow('input/output error');
});
