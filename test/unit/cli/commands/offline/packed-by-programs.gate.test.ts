import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, ftruncateSync, openSync, statSync, utimesSync, writeSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { nodeFiles } from '../../../../../src/base/files/node-files.ts';
import { contentsOf } from '../../../../../src/offline/snapshot/index.ts';
import { tarOf } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
afterEach(() => void vi.unstubAllEnvs());

const snapshot = withDigest(databaseOf(someHistory()));
const verify = (argv: readonly string[], stdin?: Buffer) =>
  runOffline('etcdutl', ['snapshot', 'verify', ...argv], {
    env: { TMPDIR: scratch.directory },
    ...(stdin && { stdin }),
  });

describe.each(['xz', 'bzip2', 'lz4'])('%s', (program) => {
  const isMissing = spawnSync(program, ['--help']).error !== undefined;
  const pack = (input: Buffer): Buffer => execFileSync(program, ['-c'], { input });

  it(`a snapshot compressed with ${program} is read from a file, a tar archive, concatenated streams and stdin`, async ({
    skip,
  }) => {
    if (isMissing) skip(`${program} is not installed`);
    const inParts = Buffer.concat([pack(snapshot.subarray(0, 3000)), pack(snapshot.subarray(3000))]);
    for (const bytes of [pack(snapshot), pack(tarOf({ 'ca.crt': 'x', 's.db': snapshot })), inParts]) {
      expect((await verify([scratch.put(program, bytes)])).out).toMatch(/^sound: digest matches/);
      expect((await verify(['-'], bytes)).out).toMatch(/^sound: digest matches/);
    }
  });

  it(`a truncated ${program} file is reported as damaged`, async ({ skip }) => {
    if (isMissing) skip(`${program} is not installed`);
    const path = scratch.put(`${program}-folder/s.db`, pack(snapshot).subarray(0, -6));
    utimesSync(path, 0, 0);
    expect(await verify([scratch.path(`${program}-folder`)])).toMatchObject({
      code: 1,
      out: expect.stringContaining('damaged: the packed file is cut short or damaged'),
    });
  });
});

it('a backup is reported as unchecked if its decompressor is not installed, and the error names the program', async () => {
  vi.stubEnv('PATH', scratch.path('nothing'));
  const path = scratch.put('b.tar.xz', Buffer.from('fd377a585a000004', 'hex'));
  expect((await verify([path])).err).toMatch(
    /packed with xz, which is not installed\n.*install xz.*xz -dc '.+' >backup.tar\n$/,
  );
  const named = scratch.put('s.db.xz', Buffer.from('fd377a585a000004', 'hex'));
  expect((await verify([named, '--max-age=1h'])).out).toContain('unchecked: packed with xz, which is not installed');
});

describe.each([['--format=gnu'], ['--format=pax'], ['--format=pax', '--sparse-version=0.1']])(
  'tar -S %s %s',
  (...flags) => {
    it('a sparse file is unpacked with its holes, and the file after it is found', async ({ skip }) => {
      if (!spawnSync('tar', ['--version']).stdout.includes('GNU tar')) skip('the tar of this system is not GNU tar');
      const path = scratch.put('sparse.db', '');
      const file = openSync(path, 'w');
      // The map of so many regions needs several blocks.
      for (let region = 1; region <= 60; region++) writeSync(file, `region ${region}`, region * 16_384);
      ftruncateSync(file, 1_100_001);
      closeSync(file);
      if (statSync(path).blocks * 512 >= statSync(path).size) skip('this file system stores no holes');
      scratch.put('after', snapshot);
      const archive = execFileSync('tar', ['-S', ...flags, '-cf', '-', 'sparse.db', 'after'], {
        cwd: scratch.directory,
      });
      expect(archive.length).toBeLessThan(500_000);
      const unpack = async (bytes: Buffer): Promise<Record<string, string>> => {
        const files: Record<string, string> = {};
        const options = { files: nodeFiles };
        for await (const { names, chunks } of contentsOf(scratch.put('sparse.tar', bytes), options)) {
          files[names.join()] = '';
          for await (const chunk of chunks) files[names.join()] += Buffer.from(chunk).toString('latin1');
        }
        return files;
      };
      const files = await unpack(archive);
      expect(Object.keys(files)).toEqual(['sparse.db', 'after']);
      for (const [name, text] of Object.entries(files))
        expect(scratch.bytes(name).equals(Buffer.from(text, 'latin1'))).toBe(true);
      await expect(unpack(archive.subarray(0, 20_000))).rejects.toThrow('cut short or damaged');
    });
  },
);
