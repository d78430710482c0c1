import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { bitnami } from '../../../support/host/bitnami-container.ts';
import { runOffline } from '../../../support/cli.ts';
import { type Changes, DockerHost, STOPPED } from '../../../support/host/docker-host.ts';
import { databaseOf, someHistory, withDigest } from '../../../support/offline/scratch.ts';

const MOUNTS = { '/bitnami/etcd': '/srv/usual', '/store': '/srv/store' };
const inVain = bitnami(['ETCD_NAME=m', 'ETCD_DATA_DIR=/store/data'], MOUNTS);
const withScript = { ...inVain, config: { ...inVain.config, Path: '/entrypoint.sh', Args: ['etcd'] } };
const withConfig = bitnami(['ETCD_CFG_NAME=m'], MOUNTS);

function hostWith(changes: Changes, hasOther: boolean) {
  const host = new DockerHost();
  host.image(host.container('milvus-etcd', changes));
  if (hasOther) host.container('app-e1-1', STOPPED);
  const file = host.put('/now.db', Buffer.from(withDigest(databaseOf(someHistory()))));
  const options = { userId: 0, env: { ETCDCTL_LOCAL_ROOT: host.path } };
  const restore = (dataDir: string, ...flags: string[]) =>
    runOffline(
      'etcdutl',
      ['snapshot', 'restore', file, '--as=m', `--data-dir=${host.at(dataDir)}`, '--replace', ...flags],
      options,
    );
  return { host, restore };
}

it.each([
  ["a volume that Bitnami's image never reads", inVain, false, 'would not read'],
  ['that volume, beside another container', inVain, true, 'would not read'],
  ['the volume of a container with an unknown script', withScript, false, 'cannot tell which directory'],
  ['the volume of a container whose directory is unknown', withConfig, false, 'cannot tell which directory'],
  ['that volume, beside another container', withConfig, true, 'cannot tell which directory'],
])('restore --as asks before it writes to %s', async (_, changes, hasOther, message) => {
  const { host, restore } = hostWith(changes, hasOther);
  expect(await restore('/srv/store/data')).toMatchObject({ code: 1, err: expect.stringContaining(message) });
  expect(existsSync(host.at('/srv/store/data'))).toBe(false);
});

it("restore --as does not ask about the directory that Bitnami's image reads", async () => {
  expect(await hostWith(inVain, false).restore('/srv/usual/data')).toMatchObject({ code: 0, err: '' });
});

it('with --yes, a restore in doubt says what to check, and does not claim that etcd ignores the files', async () => {
  const { code, out } = await hostWith(withScript, false).restore('/srv/store/data', '--yes');
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('check that the data directory') });
  expect(out).not.toContain('does not read');
});
