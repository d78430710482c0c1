/** Runs the executable for linux-x64 on the processors that QEMU emulates. */
import { describe, expect, it } from 'vitest';
import { run } from '../../../support/processes/run.ts';
import { skipped } from '../../../support/skipped.ts';
import { builtFile } from './file.ts';

const root = process.env['UNPACKED_ROOT'];

if (root === undefined) skipped('the standalone executable on old processors', 'needs UNPACKED_ROOT');
else
  describe('on an emulated processor', () => {
    const versionOn = (model: string) =>
      run({
        argv: [`${root}/usr/bin/qemu-x86_64`, '-cpu', model, builtFile(), 'version'],
        env: { LD_LIBRARY_PATH: `${root}/usr/lib/x86_64-linux-gnu:${root}/lib/x86_64-linux-gnu` },
      });

    it.each(['kvm64', 'qemu64', 'Penryn', 'Nehalem,-popcnt'])(
      'on %s, the standalone executable says what the processor lacks, and names the build for Node.js',
      async (model) => {
        const { exitCode, stderr } = await versionOn(model);
        expect([exitCode, String(stderr)]).toEqual([127, expect.stringMatching(/SSE4\.2[^]*build for Node\.js/)]);
      },
    );

    it('the standalone executable runs on Nehalem, the oldest processor that it accepts', async () => {
      expect(String((await versionOn('Nehalem')).stdout)).toMatch(/^etcdctl version: /);
    });
  });
