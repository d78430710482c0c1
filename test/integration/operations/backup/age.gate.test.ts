/** Judges encrypted backups by the programs `age` and `gunzip` and by Go's tools, under the alias of a kubeadm cluster. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { PATIENT_ENV, run } from '../../../support/processes/run.ts';
import { subject, type Tool } from '../../../support/processes/subject.ts';
import { findRelease } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { needs } from '../../../support/skipped.ts';

describeReleases([findRelease('3.3') ?? []].flat(), 'encrypted backups of etcd', (release) => {
  needs('age');
  let cluster: EtcdCluster;
  const at = (name: string): string => join(cluster.directory, name);
  const shell = (script: string): string =>
    execFileSync('bash', ['-eo', 'pipefail', '-c', script], { cwd: cluster.directory, stdio: 'pipe' }).toString();

  function alias(): string[] {
    const { caFile, client } = cluster.credentials!;
    return [
      `--endpoints=https://${cluster.endpoints[0]}`,
      `--cacert=${caFile}`,
      `--cert=${client.cert}`,
      `--key=${client.key}`,
    ];
  }

  const go = (...words: string[]): string =>
    execFileSync(release.etcdctl, [...alias(), ...words], { env: { ETCDCTL_API: '3' }, stdio: 'pipe' }).toString();

  async function ours(tool: Tool, ...words: string[]): Promise<Buffer> {
    const argv = [subject(tool), ...(tool === 'etcdctl' ? alias() : []), ...words] as const;
    const { exitCode, stdout } = await run({ argv, cwd: cluster.directory, env: { ...PATIENT_ENV, ETCDCTL_API: '3' } });
    expect(exitCode).toBe(0);
    return stdout;
  }

  const hash = (): unknown => JSON.parse(go('endpoint', 'hashkv', '-w', 'json'))[0].HashKV.hash;

  /** Replaces the member's data by a restore, and returns the hash of its keys. */
  async function hashAfter(restore: (flags: string[]) => unknown): Promise<unknown> {
    const { name, dataDirectory } = cluster.members[0]!;
    await cluster.members[0]!.kill();
    rmSync(dataDirectory, { recursive: true });
    const peer = `unix://${name}:1`;
    const member = [`--name=${name}`, `--initial-cluster=${name}=${peer}`, `--initial-advertise-peer-urls=${peer}`];
    await restore([`--data-dir=${dataDirectory}`, ...member]);
    await cluster.start();
    return hash();
  }

  beforeAll(async () => {
    cluster = await startCluster({ release, transport: 'mtls' });
    // The values fill several of age's chunks of 64 KiB, also when they are compressed.
    for (let key = 0; key < 4; key++)
      go('put', `/registry/secrets/default/s${key}`, shell('head -c 60000 /dev/urandom | base64'));
    return () => cluster.stop();
  });
  beforeAll(() => void shell('! command -v age-keygen || age-keygen -o key'));

  it("a backup is restored by our tools, and by age, gunzip and Go's tool, to a cluster with the same hash", async () => {
    mkdirSync(at('backups'));
    const before = hash();
    const file = String(
      await ours('etcdctl', 'snapshot', 'save', '--dir=backups', '--encrypt', '--identity=key'),
    ).trim();
    go('put', 'later', 'write');
    expect(hash()).not.toBe(before);
    expect(
      await hashAfter((flags) => ours('etcdutl', 'snapshot', 'restore', 'backups', '--identity=key', ...flags)),
    ).toBe(before);
    go('put', 'later', 'write');
    shell(`age -d -i key ${file} | gunzip >plain.db`);
    expect(await hashAfter((flags) => go('snapshot', 'restore', at('plain.db'), ...flags))).toBe(before);
  });

  it('age opens what a save has written to stdout, but not after a byte has changed', async () => {
    const bytes = await ours('etcdctl', 'snapshot', 'save', '-', '--encrypt', '--identity=key');
    writeFileSync(at('piped.age'), bytes);
    shell('age -d -i key piped.age | gunzip >piped.db');
    expect(go('snapshot', 'status', at('piped.db'))).toMatch(/^[\da-f]+, \d+, /);
    writeFileSync(at('piped.age'), bytes.with(1000, bytes[1000]! ^ 1));
    expect(() => shell('age -d -i key piped.age >/dev/null')).toThrow('failed to decrypt');
  });

  it.each([
    ['a plain snapshot', 'age -e -i key go.db'],
    ['a compressed snapshot', 'gzip -c go.db | age -e -i key'],
    ['an archive, for two recipients', 'tar -cz go.db | age -e -r "$(age-keygen | age-keygen -y)" -i key'],
  ])('our tools open %s that age has encrypted', async (_, encrypt) => {
    go('snapshot', 'save', at('go.db'));
    shell(`${encrypt} >theirs.age`);
    const plain = await ours('etcdutl', 'snapshot', 'status', 'go.db');
    expect(await ours('etcdutl', 'snapshot', 'status', 'theirs.age', '--identity=key')).toEqual(plain);
  });
});
