/** The hints about files and compacted revisions, pasted into a shell. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/embed/index.ts';
import { printedCommands, runPrinted } from '../../support/printed-commands.ts';

it('lead from a compacted revision and a damaged snapshot back to the deleted key', async () => {
  const cluster = await startCluster({ data: { '/a b': 'kept' } });
  const cwd = mkdtempSync(join(tmpdir(), 'hints-'));
  onTestFinished(() => (rmSync(cwd, { recursive: true }), cluster.stop()));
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
