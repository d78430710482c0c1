/** The commands that `snapshot restore --replace` prints show the data that the restored member lacks. */
import { expect, it, onTestFinished } from 'vitest';
import { printedCommands, runPrinted } from '../../../support/printed-commands.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';

describeReleases([findRelease('3.3') ?? [], findReleases()].flat(), 'a restore over a killed etcd', (release) => {
  it.each([
    ['a file', 'now.db', ''],
    ['stdin', '- <now.db', ''],
    ['a file, with a separate log', 'now.db --wal-dir=log', 'mv m1.etcd/member/wal log'],
  ])('after a restore from %s, the printed commands show the last put', async (_, source, preparation) => {
    const cluster = await startCluster({ release });
    onTestFinished(() => cluster.stop());
    const [member] = cluster.members;
    const type = (command: string) => runPrinted(command, { cwd: cluster.directory });
    const put = (key: string) => cluster.gateway.call('kv/put', { key: base64(key), value: base64('v') });
    await put('saved');
    expect((await type(`etcdctl --endpoints=${cluster.endpoints[0]} snapshot save now.db`)).code).toBe(0);
    await put('last');
    await member!.kill();
    expect((await type(`mv '${member!.dataDirectory}' moved && mv moved m1.etcd\n${preparation}`)).code).toBe(0);

    const { code, out, err } = await type(`etcdutl snapshot restore ${source} --as=m1 --replace`);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toContain('the restored member has only what the snapshot holds');
    const [salvage = '', diff = ''] = printedCommands(out);
    expect((await type(salvage)).err).not.toContain('Error');
    expect(await type(diff)).toEqual({ code: 0, out: '+ last\n', err: '' });
  });
});
