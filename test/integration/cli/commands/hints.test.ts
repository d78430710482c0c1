/** Hints that depend on the answer of a server. */
import { expect, it, onTestFinished } from 'vitest';
import { type ClusterOptions, startCluster } from '../../../../src/embed/index.ts';
import { Home } from '../../../support/home.ts';
import { printedCommands, runPrinted } from '../../../support/printed-commands.ts';

async function shellFor(options: ClusterOptions) {
  const cluster = await startCluster(options);
  const home = new Home();
  onTestFinished(() => cluster.stop());
  const timeouts = { ETCDCTL_DIAL_TIMEOUT: '40s', ETCDCTL_COMMAND_TIMEOUT: '40s' };
  const env = { ETCDCTL_ENDPOINTS: cluster.endpoints.join(), ...timeouts };
  return (line: string) => runPrinted(line, { env, cwd: home.path });
}

it('--manifest at a compacted revision suggests a command that reads the objects from a backup', async () => {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
  const shell = await shellFor({ data: { '/registry/namespaces/shop': namespace } });
  await shell('etcdctl snapshot save BACKUP; etcdctl del /registry/namespaces/shop; etcdctl compaction 3');
  const { code, err } = await shell('etcdctl get --namespace shop --manifest --rev 2');
  expect([code, err.split('\n')[0]]).toEqual([1, 'Error: etcdserver: mvcc: required revision has been compacted']);
  expect((await shell(printedCommands(err)[0]!)).out).toContain('kind: Namespace');
  const late = await shell(
    'etcdctl snapshot save late.db; etcdctl snapshot get late.db --namespace shop --manifest --rev 2',
  );
  expect(late.err).toContain('look for it in an earlier backup');
});

it('if the password is given twice, the login error says so and does not show the password', async () => {
  const shell = await shellFor({ auth: { rootPassword: 's3cr3t' } });
  const { err } = await shell('ETCDCTL_PASSWORD=s3cr3t etcdctl --user root:s3cr3t get k');
  expect(err).toContain('give the password only once');
  expect(err).not.toContain('s3cr3t');
});
