/** history and rollback on random histories. The server's own `get --rev` is the reference. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { prefixEnd } from '../../../src/base/index.ts';
import { type Client, openClient } from '../../../src/client/index.ts';
import { runPatiently } from '../../support/cli.ts';
import { byDepth, seeds } from '../../support/depth.ts';
import { Random } from '../../support/random.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { wordsOf } from '../../support/words.ts';
import { describeTogether } from './harness/scenario.ts';

const SEEDS = seeds(byDepth({ gate: 1, full: 2, soak: 30 })).map((seed) => seed - 1);
const rangeOf = (prefix: string) => ({ key: Buffer.from(prefix), range_end: prefixEnd(Buffer.from(prefix)) });
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');

async function stateOf({ kv }: Client, prefix: string, revision = 0n): Promise<string[]> {
  const { kvs } = await kv.range({ ...rangeOf(prefix), revision });
  return kvs.map(({ key, value, lease }) => `${hex(key)} ${hex(value)} ${lease}`);
}

/** Writes and deletes binary keys under two prefixes. Returns the revisions, and the number of events under `<root>a`. */
async function writeHistory(client: Client, root: string, random: Random) {
  const { ID } = await client.lease.leaseGrant({ TTL: 3600n });
  const revisions: bigint[] = [];
  let events = 0;
  for (let step = 0; step < 16; step++) {
    const side = random.pick(['a', 'a', 'a', 'b']);
    const group = `${root}${side}${random.below(6)}`;
    const puts = Array.from({ length: random.pick([0, 1, 20, 128]) }, (_, i) => ({
      request_put: {
        key: Buffer.concat([Buffer.from(group), Uint8Array.of(2 * i)]),
        value: Buffer.alloc(random.below(3), step),
        lease: random.pick([0n, ID]),
      },
    }));
    const { header, responses } = await client.kv.txn({
      success: puts.length > 0 ? puts : [{ request_delete_range: rangeOf(group) }],
    });
    if (side === 'a') events += puts.length || Number(responses[0]!.response_delete_range!.deleted);
    revisions.push(header!.revision);
  }
  return { revisions, events };
}

/** A client that fails after the server has applied its first write. */
const dying: typeof openClient = async (config) => {
  const client = await openClient(config);
  const txn = client.kv.txn.bind(client.kv);
  client.kv.txn = async (request, bounds) => {
    const response = await txn(request, bounds);
    if (request.success?.length) throw new Error('killed');
    return response;
  };
  return client;
};

describeTogether('history and rollback', {}, (scene) => {
  const run = (line: string, options = {}, open = openClient) =>
    runPatiently([`--endpoints=${scene.cluster.endpoints.join()}`, ...wordsOf(line)], open, options);
  async function snapshot(): Promise<string> {
    const directory = temporaryFolder('undo-');
    await run(`snapshot save ${directory}/db`);
    return `${directory}/db`;
  }

  it.each(SEEDS)('rollback restores any revision of random history %i, even after an interruption', async (seed) => {
    const { raw } = await scene.client();
    const random = new Random(seed);
    const prefix = `/${seed}/a`;
    const { revisions, events } = await writeHistory(raw, `/${seed}/`, random);
    const file = await snapshot();
    const live = JSON.parse((await run(`history ${prefix} --prefix --diff -w json`)).out).Events;
    expect(live).toHaveLength(events);
    expect(JSON.parse((await run(`snapshot history ${file} ${prefix} --prefix --diff -w json`)).out).Events).toEqual(
      live,
    );
    const outside = (await raw.kv.range(rangeOf(`/${seed}/b`))).kvs;
    for (const mode of ['interrupted', 'file', 'undone']) {
      const revision = random.pick(revisions);
      const before = await stateOf(raw, prefix);
      const line = `rollback ${prefix} --prefix --to-rev ${revision} --yes -w json${mode === 'file' ? ` --from ${file}` : ''}`;
      if (mode === 'interrupted') await run(line, {}, dying);
      const { code, out, err } = await run(line);
      expect(code, err).toBe(0);
      expect(await stateOf(raw, prefix)).toEqual(await stateOf(raw, prefix, revision));
      if (mode !== 'undone') continue;
      const undo: string = JSON.parse(out).undo;
      if (undo !== '') await runPatiently([...undo.split(' ').slice(1), '--yes'], openClient);
      expect(await stateOf(raw, prefix)).toEqual(before);
    }
    expect((await raw.kv.range(rangeOf(`/${seed}/b`))).kvs).toEqual(outside);
  });

  it('rollback changes nothing without confirmation, or from a damaged file', async () => {
    const client = await scene.client();
    const file = await snapshot();
    const { revision } = await client.put('ask\u001b', '1');
    const line = `rollback --undo-rev ${revision}`;
    const plan = '- "ask\\x1b"\n0 to create, 0 to change, 1 to delete\n';
    expect(await run(line)).toMatchObject({ code: 1, out: plan });
    expect(await run(`${line} --dry-run --yes`)).toMatchObject({
      code: 0,
      out: `${plan}nothing was changed (--dry-run)\n`,
    });
    expect(await run(line, { tty: true, stdin: 'n\n' })).toMatchObject({ code: 1, err: expect.stringContaining(plan) });
    writeFileSync(file, Buffer.concat([readFileSync(file).subarray(0, -32), Buffer.alloc(32)]));
    expect(await run(`rollback ask --prefix --from ${file} --yes`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('was damaged'),
    });
    writeFileSync(file, readFileSync(file).subarray(0, -32));
    expect(await run(`rollback ask --prefix --from ${file} --yes`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('has no digest'),
    });
    expect(await run(`rollback ask --prefix --from ${file} --skip-hash-check --dry-run`)).toMatchObject({
      code: 0,
      out: expect.stringContaining(plan),
    });
    expect(await stateOf(client.raw, 'ask')).toHaveLength(1);
    expect(await run(line, { tty: true, stdin: 'y\n' })).toMatchObject({
      code: 0,
      out: expect.not.stringContaining('\u001b'),
    });
    expect(await stateOf(client.raw, 'ask')).toEqual([]);
  });

  it('rollback names the keys whose lease no longer exists', async () => {
    const { raw } = await scene.client();
    const { ID } = await raw.lease.leaseGrant({ TTL: 600n });
    const { header } = await raw.kv.put({ key: Buffer.from('l'), lease: ID });
    await raw.lease.leaseRevoke({ ID });
    const line = `rollback l --to-rev ${header!.revision} --yes`;
    const out = expect.stringContaining('! l: skipped, its lease is gone');
    expect(await run(line)).toMatchObject({ code: 1, out });
    expect(await run(`${line} --expired-leases=skip`)).toMatchObject({ code: 0, out });
    expect(await run(`${line} --expired-leases=permanent`)).toMatchObject({
      code: 0,
      out: expect.stringContaining('! l: becomes permanent'),
    });
    expect(await stateOf(raw, 'l')).toEqual(['6c  0']);
  });

  it('history and rollback report the revision up to which the history is compacted', async () => {
    const client = await scene.client();
    await client.put('k', 'gone');
    const { revision } = await client.put('k', 'old');
    await client.put('k', 'new');
    await client.put('other', '');
    await client.raw.kv.compact({ revision });
    const err = `the history is compacted at revision ${revision}: earlier changes may be missing, as may the deletions of that revision\n`;
    const out = `revision ${revision + 1n}: PUT k (version 3)\n  new\nrevision ${revision}: PUT k (version 2)\n  old\n`;
    expect(await run('history k')).toMatchObject({ code: 0, out, err });
    expect((await run('history k --diff --limit=1')).out).toMatch(/^revision .*\n +- ?old\n +\+ ?new\n$/);
    expect(await run('history never')).toMatchObject({ code: 0, out: '', err });
  });
});
