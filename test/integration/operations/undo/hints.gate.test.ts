/** Runs the commands from the hints about files and compacted revisions in a real shell. */
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { startCluster } from '../../../../src/embed/index.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { printedCommands, runPrinted } from '../../../support/printed-commands.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

it('the suggested commands recover a deleted key, even if its revision is compacted and the snapshot is damaged', async () => {
  const cluster = await startCluster({ data: { '/a b': 'kept' } });
  const cwd = temporaryFolder('hints-');
  onTestFinished(() => cluster.stop());
  const typed = (line: string) => runPrinted(line, { cwd, env: { ETCDCTL_ENDPOINTS: cluster.endpoints.join() } });
  const pasted = (line: string) => runPrinted(line, { cwd });
  const file = join(cwd, "-it's.db");
  const { header } = await cluster.client().delete().key('/a b');
  await typed(`etcdctl snapshot save "${file}" && etcdctl compaction --latest`);
  writeFileSync(file, Buffer.concat([readFileSync(file).subarray(0, -32), Buffer.alloc(32)]));

  const [fromSnapshot = ''] = printedCommands((await typed(`etcdctl rollback --undo-rev ${header.revision}`)).err);
  const [salvage = ''] = printedCommands((await pasted(fromSnapshot.replace('SNAPSHOT', `"-it's.db"`))).err);
  expect(printedCommands((await pasted(`etcdutl snapshot restore -- "-it's.db"`)).err)).toEqual([salvage]);
  await pasted(salvage);
  expect(await pasted(`${fromSnapshot.replace('SNAPSHOT', 'salvaged.db')} --yes`)).toMatchObject({ code: 0 });
  expect(await cluster.client().get('/a b').string()).toBe('kept');
});

/** Returns a function that runs etcdctl on a new cluster, in a directory for its snapshots. */
async function shellOn(data: Record<string, string>) {
  const cluster = await startCluster({ data });
  const cwd = temporaryFolder('hints-');
  onTestFinished(() => cluster.stop());
  const etcdctl = async (line: string) => {
    const io = fakeIo();
    const words = line.split(' ').map((word) => (word === 'FILE' ? join(cwd, 's.db') : word));
    const code = await main(etcdctlTree, [`--endpoints=${cluster.endpoints.join()}`, ...words], io);
    return { code, out: io.out(), err: io.err() };
  };
  return { etcdctl, client: cluster.client() };
}

it('rollback --from skips a key that was written and deleted again after the snapshot was taken', async () => {
  const { etcdctl, client } = await shellOn({ a: 'old', b: 'old' });
  const { header } = await client.delete().all();
  await etcdctl('snapshot save FILE');
  for (const value of ['1', '2']) await client.put('other').value(value);
  await client.put('a').value('new');
  await client.delete().key('a');
  const undo = (flag: string) => etcdctl(`rollback --undo-rev ${header.revision} --from FILE ${flag}`);
  const conflict = { code: 1, out: expect.stringMatching(/^! a: skipped/m) };
  expect(await undo('--dry-run')).toMatchObject({ ...conflict, err: expect.not.stringContaining('Warning') });
  await etcdctl(`compaction ${BigInt(header.revision) + 2n}`);
  expect(await undo('--yes')).toMatchObject({
    ...conflict,
    err: expect.stringContaining('deleted since the snapshot: 1'),
  });
  expect(await client.getAll().strings()).toEqual({ b: 'old', other: '2' });
});

it('if a revision is compacted in the snapshot too, rollback suggests an older snapshot or the oldest available revision', async () => {
  const { etcdctl, client } = await shellOn({ a: '2' });
  for (const value of ['3', '4']) await client.put('a').value(value);
  await etcdctl('compaction 3');
  await etcdctl('snapshot save FILE');
  const { code, err } = await etcdctl('rollback --undo-rev 3 --from FILE');
  expect([code, err]).toEqual([1, expect.stringMatching(/revision 2 has been compacted in .*begins at revision 3/s)]);
  expect(printedCommands(err)[0]).toContain('--undo-rev 3 --from=SNAPSHOT');
  const oldest = printedCommands((await etcdctl('rollback a --to-rev 2 --from FILE')).err).at(-1);
  expect(await runPrinted(`${oldest} --yes`, { cwd: tmpdir() })).toMatchObject({ code: 0 });
  expect(await client.get('a').string()).toBe('3');
});
