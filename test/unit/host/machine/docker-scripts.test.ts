/** Containers whose settings depend on the scripts and files of their image. */
import { utimesSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { findInstallation, findLocalMember, givenValueOf } from '../../../../src/host/machine/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { bitnami } from '../../../support/host/bitnami-container.ts';
import { runOffline } from '../../../support/cli.ts';
import { type Changes, DockerHost, STOPPED } from '../../../support/host/docker-host.ts';

const CONFIG = '/opt/bitnami/etcd/conf/etcd.yaml';
const MOUNTS = { '/bitnami/etcd': '/srv/usual', '/store': '/srv/store' };

/** @param image the files of the image. Without them, the image is in a store that cannot be read. */
function hostWith(changes: Changes, image?: Record<string, string>) {
  const host = new DockerHost();
  const id = host.container('milvus-etcd', changes);
  if (image !== undefined) host.image(id, image);
  const search = { root: host.path, member: '' };
  return {
    host,
    id,
    installed: () => findInstallation(search),
    find: () => findLocalMember({ env: {}, userId: 0 }, search),
  };
}

describe("Bitnami's image", () => {
  it("Bitnami's image replaces the container's ETCD_DATA_DIR, and --local says so", () => {
    const { host, installed, find } = hostWith(bitnami(['ETCD_DATA_DIR=/store/data'], MOUNTS), {});
    expect(installed().main?.dataDir).toBe(host.at('/srv/usual/data'));
    expect(installed().main?.definition.dataDirDoubt).toBeUndefined();
    expect(find().warnings).toEqual([warningOf(expect.stringContaining('ETCD_DATA_DIR=/store/data has no effect'))]);
  });

  it.each([
    ['a configuration file', [], { [CONFIG]: 'data-dir: /store/a\n' }, '/srv/store/a'],
    ['ETCD_CFG_DATA_DIR', ['ETCD_CFG_DATA_DIR=/store/b'], {}, '/srv/store/b'],
    ['both', ['ETCD_CFG_DATA_DIR=/store/b'], { [CONFIG]: 'data-dir: /store/a\n' }, '/srv/store/b'],
    ['an empty ETCD_CFG_DATA_DIR', ['ETCD_CFG_DATA_DIR='], {}, '/srv/usual/data'],
    ['a configuration file without a data directory', [], { [CONFIG]: 'name: m\n' }, undefined],
    ['another ETCD_CFG_ variable', ['ETCD_CFG_LOG_LEVEL=warn'], {}, undefined],
  ])("with %s, Bitnami's image decides the data directory by that file", (_, variables, image, folder) => {
    const { host, installed } = hostWith(bitnami(variables, MOUNTS), image);
    const { main, obscure } = installed();
    expect([main?.dataDir, obscure?.length]).toEqual(folder ? [host.at(folder), 0] : [undefined, 1]);
  });

  it("Bitnami's image gives an empty variable its default, and leaves the peer address to etcd", () => {
    const { definition } = hostWith(bitnami(['ETCD_LISTEN_CLIENT_URLS='], MOUNTS), {}).find();
    const urls = ['client', 'peer'].map((side) => definition && givenValueOf(definition, `listen-${side}-urls`));
    expect(urls).toEqual(['http://0.0.0.0:2379', undefined]);
  });
});

describe('a directory that a script may have replaced', () => {
  const state = { ...STOPPED.state, StartedAt: '2020-01-01T00:00:00Z', FinishedAt: '2020-01-03T00:00:00Z' };
  const usual = bitnami([], MOUNTS);
  const ownScript = { ...usual, config: { ...usual.config, Path: '/entrypoint.sh', Args: ['etcd'] } };

  it.each([
    ['an unknown script', ownScript, {}],
    ["Bitnami's scripts in an image that cannot be read", usual, undefined],
  ])("with %s, the directory is certain only if it was written in the container's latest run", (_, changes, image) => {
    const { host, installed } = hostWith({ ...changes, state }, image);
    const isCertain = (): boolean => installed().main?.definition.dataDirDoubt === undefined;
    const afterWriteOn = (day: string): boolean => {
      utimesSync(host.put('/srv/usual/data/member/snap/db'), new Date(day), new Date(day));
      return isCertain();
    };
    expect(isCertain(), 'without a database').toBe(false);
    expect(afterWriteOn('2019-12-31'), 'written before the run').toBe(false);
    expect(afterWriteOn('2020-01-02'), 'written during the run').toBe(true);
    expect(afterWriteOn('2020-01-04'), 'written after the run').toBe(false);
  });

  it('help recovery warns that the directory is not certain', async () => {
    const env = { ETCDCTL_LOCAL_ROOT: hostWith(ownScript, {}).host.path };
    const { out } = await runOffline('etcdutl', ['help', 'recovery'], { env });
    expect(out).toMatch(/Warning: cannot tell which directory etcd will read: .*entrypoint\.sh/);
  });
});

describe("a stopped container whose image is in containerd's store", () => {
  const withArgs = (Args: string[], hostConfig = {}): Changes => ({ ...STOPPED, config: { Args }, hostConfig });
  const tls = ['--listen-client-urls=https://0.0.0.0:2379', '--cert-file=/pki/a.crt', '--key-file=/pki/a.key'];

  it.each([
    ['its configuration file', withArgs(['--config-file=/etc/etcd.yaml'])],
    [
      "its configuration file, and the node's network",
      withArgs(['--config-file=/etc/etcd.yaml'], { NetworkMode: 'host' }),
    ],
    ['its certificates', withArgs(['--data-dir=/etcd', ...tls, '--trusted-ca-file=/pki/ca.crt'])],
  ])('doctor reads the log of a container with %s in the image, and invents no path', async (_, changes) => {
    const { host, id } = hostWith(changes);
    const log = '2030-01-01 00:00:00.000000 C | etcdmain: listen tcp 127.0.0.1:1: bind: address already in use\n';
    const lines = ['2030-01-01 00:00:00.000000 I | etcdmain: etcd Version: 3.3.15\n', log];
    const json = lines.map(
      (each) => `${JSON.stringify({ log: each, stream: 'stderr', time: '2030-01-01T00:00:00Z' })}\n`,
    );
    host.put(`/var/lib/docker/containers/${id}/${id}-json.log`, json.join(''));
    const argv = ['--local', `--local-root=${host.path}`, '--command-timeout=200ms', '--dial-timeout=200ms', 'doctor'];
    const { code, out, err } = await runOffline('etcdctl', argv, { userId: 0 });
    expect({ code, out }).toEqual({ code: 1, out: expect.stringContaining('address already in use') });
    expect(out + err).not.toMatch(/rootfs|no such file/);
  });

  it('the data directory of a container with its configuration file in the image is not guessed', () => {
    const changes = { ...withArgs(['--config-file=/etc/etcd.yaml']), settings: { WorkingDir: '/etcd' } };
    const { installed, find } = hostWith(changes);
    expect(installed().obscure).toMatchObject([{ isMain: true, reason: expect.stringContaining('/etc/etcd.yaml') }]);
    expect(find().definition?.dataDir).toBeUndefined();
  });
});
