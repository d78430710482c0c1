/** etcd 3.3 serves the v2 API by default, and no snapshot holds its keys. */
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { openClient } from '../../../../src/client/index.ts';
import { v2KeysWarnings } from '../../../../src/operations/backup/v2-keys.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import { findRelease } from '../../../support/servers/binaries.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';

describeReleases([findRelease('3.3') ?? []].flat(), 'the v2 keys of etcd', (release) => {
  let cluster: EtcdCluster;
  beforeEach(async () => {
    // The .snap files and the log then each have some of the keys.
    cluster = await startCluster({ release, flags: ['--snapshot-count=5'] });
    mkdirSync(join(cluster.directory, 'backups'));
  });
  afterEach(() => cluster.stop());

  const v2 = (method: string, path: string) =>
    fetch(`http://${cluster.endpoints[0]}/v2/keys/${path}`, { method, body: new URLSearchParams({ value: 'v' }) });
  async function putV2Keys(): Promise<void> {
    for (let at = 0; at < 8; at++) await v2('PUT', `over%20lay/deep/${at}`);
  }
  async function save(): Promise<{ snapshot: string; warnings: string }> {
    const argv = ['snapshot', 'save', `--dir=${cluster.directory}/backups`, `--endpoints=${cluster.endpoints[0]}`];
    const { code, out, err } = await runCli(argv, (config) => openClient(config));
    expect(code).toBe(0);
    return { snapshot: out.trim(), warnings: err };
  }
  /** Restores over a copy of the member's files. */
  function restore(snapshot: string, damage: (dataDir: string) => void = () => undefined, ...flags: string[]) {
    const dataDir = join(cluster.directory, 'copy');
    cpSync(cluster.members[0]!.dataDirectory, dataDir, { recursive: true });
    damage(dataDir);
    const as = `--as=${cluster.members[0]!.name}`;
    return runOffline('etcdutl', ['snapshot', 'restore', snapshot, as, `--data-dir=${dataDir}`, '--replace', ...flags]);
  }

  it('a save and a restore do not mention v2 keys if only their empty directory is left', async () => {
    await v2('PUT', 'old/key');
    await v2('DELETE', 'old/key');
    const { snapshot, warnings } = await save();
    expect(warnings).toBe('');
    const { code, out, err } = await restore(snapshot);
    expect([code, out + err]).toEqual([0, expect.not.stringContaining('v2 ')]);
  });

  it('snapshot save --dir warns about v2 keys', async () => {
    await putV2Keys();
    const { warnings } = await save();
    expect(warnings).toMatch(/^Warning: the cluster has keys of the v2 API, such as "\/over lay\/deep\/\d"/);
  });

  it('the search for v2 keys adds no request to the log, where it would make etcd 3.6 crash', async () => {
    await putV2Keys();
    const index = async () => (await cluster.gateway.call<{ raftIndex: string }>('maintenance/status')).raftIndex;
    const before = await index();
    const source = { inspector: createInspector(defaultSettings.client), endpoint: cluster.endpoints[0]! };
    expect(await v2KeysWarnings({ ...source, version: release.version, timeoutMs: 30_000 })).toHaveLength(1);
    expect(await index()).toBe(before);
  });

  it('a restore warns about the v2 keys of the member that it replaces, and says to keep the old data', async () => {
    await putV2Keys();
    const { snapshot } = await save();
    expect(await restore(snapshot)).toMatchObject({
      code: 0,
      out: expect.stringContaining('keep the old data: the restored member has none of its v2 keys'),
      err: expect.stringMatching(/^Warning: the member in .* has keys of the v2 API: 8, such as "\/over lay\/deep\/0"/),
    });
  });

  it('a restore finds the v2 keys of a member that has lost its database and its log', async () => {
    await putV2Keys();
    const { snapshot } = await save();
    const lose = (dataDir: string): void => {
      for (const path of ['member/snap/db', 'member/wal']) rmSync(join(dataDir, path), { recursive: true });
    };
    const { code, err } = await restore(snapshot, lose, `--wal-dir=${cluster.directory}/copy/member/wal`);
    expect([code, err]).toEqual([0, expect.stringContaining('has keys of the v2 API')]);
  });
});
