/** The member's data lies on its host, but not where etcd looks for it. No fix may end in an empty store. */
import { cpSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { manifest } from '../../../../support/host/node-layouts.ts';
import { commandIn, describeIncidents, type Incident } from './incident.ts';
import { restoreOnAll } from './keep-side.ts';
import { commandOf, editsIn, MANIFESTS, onNode, put, putProcess } from './on-node.ts';
import type { Host, Scene } from './scene.ts';

/** Each host has a folder of its own, so that it does not see the data of the other hosts. */
async function stopped(scene: Scene, size: 1 | 3 = 1): Promise<Host[]> {
  const hosts = Array.from({ length: size }, (_, at) => scene.host(at + 1));
  for (const host of hosts) host.dataDir = join(scene.directory, host.name, 'orders');
  await (size === 1 ? scene.one() : scene.three());
  await scene.settles();
  for (const host of hosts) await host.process.stop();
  return hosts;
}

function mistype(host: Host): Host {
  host.dataDir = host.dataDir.replace(/orders$/, 'odrers');
  return host;
}

/** Edits the manifest's volume as the fix says, and starts etcd on that volume. */
function startWithMount(scene: Scene, host: Host, fix: string): string[] {
  const [, folder = '', path = ''] = /mount the node's folder (\S+) at (\S+) \(/.exec(fix) ?? [];
  expect(folder, fix).not.toBe('');
  host.dataDir = join(scene.directory, folder);
  host.start();
  const args = onNode(scene, host);
  const command = commandOf(scene, host).with(2, `--data-dir=${path}`);
  put(scene, `${MANIFESTS}/etcd.yaml`, manifest('etcd', [{ name: 'etcd', command }], { [path]: folder }));
  putProcess(scene, 100, command);
  return args;
}

const mountAsTold: Incident['cure'] = async (scene, fix) => {
  await scene.host(1).process.stop();
  return startWithMount(scene, scene.host(1), fix);
};

function underSystemd(scene: Scene, host: Host): string[] {
  putProcess(scene, 1, ['init']);
  const command = commandOf(scene, host);
  if (host.process.alive) putProcess(scene, 100, command);
  put(scene, '/etc/systemd/system/etcd.service', `[Service]\nExecStart=/usr/bin/${command.join(' ')}\n`);
  return ['--local', `--local-root=${scene.directory}`];
}

describeIncidents('on its node, the data lies elsewhere', [
  {
    cause: 'a mistyped data directory of a unit',
    code: 'member-stopped',
    build: async (scene) => {
      await stopped(scene);
      return underSystemd(scene, mistype(scene.host(1)));
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/m1\/orders \([\d.]+ \wB, written \S+Z\) has a member's data/);
      const host = scene.host(1);
      host.dataDir = join(scene.directory, editsIn(fix)['data-dir'] ?? '');
      host.start();
      return underSystemd(scene, host);
    },
  },
  {
    cause: 'a disk that is not mounted, beside a copy of the data directory',
    code: 'member-stopped',
    build: async (scene) => {
      await stopped(scene);
      scene.screenRows = 30;
      const host = scene.host(1);
      cpSync(join(host.dataDir, 'member/snap'), `${host.dataDir}.bak/member/snap`, { recursive: true });
      renameSync(host.dataDir, join(scene.directory, 'disk'));
      mkdirSync(host.dataDir);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/disk is mounted.*another member's URL.*mount the node's folder \S+orders\.bak/);
      const host = scene.host(1);
      renameSync(join(scene.directory, 'disk'), host.dataDir);
      host.start();
      return onNode(scene, host);
    },
  },
  {
    cause: 'data one level below the data directory',
    code: 'member-stopped',
    build: async (scene) => {
      await stopped(scene);
      scene.host(1).dataDir = join(scene.directory, 'm1');
      return onNode(scene, scene.host(1));
    },
    cure: mountAsTold,
  },
  {
    cause: 'a refused setting that has kept etcd from starting in a mistyped data directory',
    code: 'setting-refused',
    build: async (scene) => {
      await stopped(scene);
      return onNode(scene, mistype(scene.host(1)), { 'quota-backend-bytes': '1GB' });
    },
    cure: async (scene, fix) => {
      scene.host(1).flags = { ...scene.host(1).flags, ...editsIn(fix) };
      return startWithMount(scene, scene.host(1), fix);
    },
  },
  {
    cause: 'a mistyped data directory that the running process has not got yet',
    code: 'definition-differs',
    build: async (scene) => {
      await stopped(scene);
      const host = await scene.one();
      const running = commandOf(scene, host);
      const args = onNode(scene, mistype(host));
      // The process sees its own volume, and not the volume of the edited manifest.
      putProcess(scene, 100, running);
      return args;
    },
    cure: mountAsTold,
  },
  {
    cause: 'an empty store in a mistyped data directory',
    code: 'data-left-behind',
    build: async (scene) => {
      await stopped(scene);
      const host = mistype(scene.host(1));
      host.start();
      await host.serves();
      return onNode(scene, host);
    },
    cure: mountAsTold,
  },
  {
    cause: 'a new store with keys beside a renamed folder `member`',
    code: 'data-left-behind',
    build: async (scene) => {
      await stopped(scene);
      const host = scene.host(1);
      renameSync(join(host.dataDir, 'member'), join(host.dataDir, 'member.bak'));
      host.start();
      await host.go('put', 'written-to-the-new-store', 'kept');
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      const host = scene.host(1);
      await host.process.stop();
      await scene.shell(/`(mkdir [^`]*member\.old-[^`]+)`/.exec(fix)?.[1] ?? 'false');
      expect(await scene.paste('etcdutl snapshot get m1/orders/member.old-*/snap/db written --prefix')).toContain(
        'new-store',
      );
      host.start();
      return onNode(scene, host);
    },
  },
  {
    cause: 'three members that have founded an empty cluster in mistyped data directories',
    code: 'data-left-behind',
    build: async (scene) => {
      for (const host of await stopped(scene, 3)) mistype(host).start();
      await scene.settles();
      return onNode(scene, scene.host(1));
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/go back to .*m1\/orders, save both sides, .*help recovery/);
      await scene.paste('etcdutl salvage m1/orders --output=now.db');
      await restoreOnAll(scene, scene.running);
      return onNode(scene, scene.host(1));
    },
  },
  {
    cause: 'a data directory that was moved away under the running member',
    code: 'data-lost',
    build: async (scene) => {
      await stopped(scene);
      scene.screenRows = 30;
      const host = await scene.one();
      renameSync(host.dataDir, `${host.dataDir}.bak`);
      mkdirSync(host.dataDir);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      await scene.paste(commandIn(fix, fix.includes('snapshot save') ? 'snapshot save' : 'export'));
      return mountAsTold(scene, fix);
    },
  },
]);

describeIncidents('a database and a log do not fit each other', [
  {
    cause: 'the only member, which drops all writes after its log was deleted',
    code: 'data-unreadable',
    build: async (scene) => {
      const host = await scene.one();
      for (let count = 0; count < 40; count++) await host.go('put', 'key', 'value');
      await host.process.stop();
      await scene.paste(`rm '${host.dataDir}'/member/wal/*.wal`);
      host.start();
      await host.serves();
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      const host = scene.host(1);
      await scene.paste(commandIn(fix, 'snapshot save'));
      await host.stop();
      await scene.paste(`etcdutl snapshot restore running-*.db --as=m1 --data-dir='${host.dataDir}' --replace`);
      host.start();
    },
  },
]);
