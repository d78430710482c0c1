// @also standalone
/** The data directory is in the writable layer of etcd's container. A folder and entries in `/proc` stand for that container. */
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { manifest } from '../../../../support/host/node-layouts.ts';
import { describeIncidents, firstCommandOf } from './incident.ts';
import { MANIFESTS, onNode, put, putProcess } from './on-node.ts';
import type { Scene } from './scene.ts';

async function inLayer(scene: Scene): Promise<string[]> {
  const layer = join(scene.directory, 'layer');
  scene.host(1).dataDir = join(layer, 'data');
  const host = await scene.one();
  const args = onNode(scene, host);
  const command = ['etcd', `--name=${host.name}`, '--data-dir=/data', ...host.args];
  put(scene, `${MANIFESTS}/etcd.yaml`, manifest('etcd', [{ name: 'etcd', command }]));
  putProcess(scene, 100, command);
  put(scene, '/proc/100/mountinfo', '1 0 0:1 / / rw - overlay overlay rw\n');
  symlinkSync(layer, join(scene.directory, 'proc/100/root'));
  return args;
}

/** Replaces the container, and with it its layer, by a container that has a folder of the node as its volume. */
async function startWithVolume(scene: Scene, folder: string): Promise<string[]> {
  const host = scene.host(1);
  await host.stop();
  rmSync(join(scene.directory, 'layer'), { recursive: true });
  host.dataDir = join(scene.directory, folder);
  host.start();
  return onNode(scene, host);
}

describeIncidents("on its node, the data is outside the container's volumes", [
  {
    cause: 'a member that serves from the layer of its container',
    code: 'data-outside-volumes',
    build: inLayer,
    cure: async (scene, fix) => {
      expect(firstCommandOf(fix)).toContain('snapshot save');
      expect(fix).toContain('If the cluster has no other member, restore the snapshot');
      await scene.paste(firstCommandOf(fix));
      await scene.paste('etcdutl snapshot restore in-container-*.db --as=m1 --data-dir=volume');
      return startWithVolume(scene, 'volume');
    },
  },
  {
    cause: 'a backup that was restored into a folder which the manifest does not mount',
    code: 'data-outside-volumes',
    build: async (scene) => {
      const host = await scene.one();
      await host.go('snapshot', 'save', 'backup.db');
      await host.wipe();
      await scene.paste('etcdutl snapshot restore backup.db --as=m1 --data-dir=data');
      // The API server writes to the empty store at once.
      scene.onClusterStarted = async () => void (await host.go('put', '/registry/namespaces/default', 'new'));
      return inLayer(scene);
    },
    cure: async (scene, fix) => {
      expect(fix).toContain("mount the node's folder /data at /data");
      expect(fix).toContain('restore nothing into that folder');
      await scene.paste(firstCommandOf(fix));
      return startWithVolume(scene, 'data');
    },
  },
  {
    cause: 'a member that hangs, with its data in the layer of its container',
    code: 'data-outside-volumes',
    build: async (scene) => {
      const args = await inLayer(scene);
      scene.host(1).process.pause();
      return args;
    },
    cure: async (scene, fix) => {
      const [, copy = 'false', folder = ''] = /`(cp -a '[^']+' '?([^'`]+)'?)`/.exec(fix) ?? [];
      expect(folder, fix).not.toBe('');
      await scene.shell(copy);
      return startWithVolume(scene, folder);
    },
  },
]);
