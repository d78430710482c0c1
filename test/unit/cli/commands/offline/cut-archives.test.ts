import { randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { tarOf, zipOf, zstdOf } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
const database = Buffer.from(databaseOf(someHistory()));
const small = Buffer.from(withDigest(database));
const large = Buffer.from(withDigest(Buffer.concat([database, randomBytes(256 * 1024)])));
const utl = (...args: string[]) => runOffline('etcdutl', args, { env: { TMPDIR: scratch.directory } });
const state = { 'cluster.rkestate': '{}' };

describe('salvage of a cut archive, by the command in the hint', () => {
  it.each([
    ['gzip without its trailer', 0, () => gzipSync(small).subarray(0, -4)],
    ['a large gzip without its trailer', 0, () => gzipSync(large).subarray(0, -4)],
    ['tar.gz without its trailer', 0, () => tarOf({ s: small }, '-z').subarray(0, -4)],
    ['zip without the end of its list', 0, () => zipOf({ ...state, s: small }).subarray(0, -30)],
    ['zip as Go writes it', 0, () => zipOf({ ...state, s: large }, { descriptors: true }).subarray(0, -30)],
    ['zip64', 0, () => zipOf({ ...state, s: small }, { zip64: true }).subarray(0, -30)],
    // A decoder cannot tell a cut from damage that has changed earlier bytes, and the snapshot's own digest is lost.
    ['zip that ends within the snapshot', 7, () => zipOf({ s: large }, { descriptors: true }).subarray(0, -5000)],
    ['zstd that ends within the snapshot', 7, () => zstdOf(large).subarray(0, -5000)],
  ])('the suggested salvage command recovers the keys from %s, with exit code %d', async (name, code, bytes) => {
    const refused = await utl('snapshot', 'verify', scratch.put(name, bytes()));
    expect(refused.code).toBe(1);
    const output = scratch.path(`${name}.db`);
    const args = printedArguments(printedCommands(refused.err)[0] ?? '');
    expect(await utl(...args.map((word) => word.replace('salvaged.db', output)))).toMatchObject({ code });
    expect((await utl('snapshot', 'get', output, 'a/1')).out).toBe('a/1\nuno\n');
  });

  it.each([
    ['gzip', () => gzipSync(small).subarray(0, 10)],
    ['zip', () => zipOf({ ...state, s: small }).subarray(0, 60)],
    ['encrypted zip', () => zipOf({ s: small }, { flags: 1 }).subarray(0, -30)],
  ])('salvage does not suggest another salvage if nothing can be recovered (%s)', async (name, bytes) => {
    const { code, err } = await utl('salvage', scratch.put(name, bytes()), `--output=${scratch.path('none.db')}`);
    expect(code).toBe(1);
    expect(err).toMatch(/cut short or damaged: .*\n {2}hint: no part of a snapshot .*: use another copy\n$/);
  });

  it.each([16, 100])('salvage names the cut of an archive whose %d bytes end within the first page', async (size) => {
    const path = scratch.put(`cut-${size}.gz`, gzipSync(small, { level: 0 }).subarray(0, size));
    const { code, err } = await utl('salvage', path, `--output=${scratch.path('none.db')}`);
    expect(code).toBe(1);
    expect(err).toMatch(/^Error: no etcd data was found in .*\n {2}.*cut short or damaged: /);
  });
});
