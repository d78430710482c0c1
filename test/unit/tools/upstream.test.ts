/** `.ci/upstream` is given a folder whose etcd only prints a version. Its npm fails, so that no suite ever starts. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { IMITATED, RELEASES } from '../../../src/base/etcd/releases.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const NPM_WAS_REACHED = 42;
const nextPatch = (version: string): string => version.replace(/\d+$/, (patch) => String(Number(patch) + 1));

function upstreamWith(version: string) {
  const folder = temporaryFolder('upstream-');
  writeFileSync(join(folder, 'etcd'), `#!/bin/sh\necho "etcd Version: ${version}"\n`, { mode: 0o755 });
  writeFileSync(join(folder, 'npm'), `#!/bin/sh\nexit ${NPM_WAS_REACHED}\n`, { mode: 0o755 });
  return spawnSync('.ci/upstream', [folder], { env: { PATH: `${folder}:${process.env.PATH}` }, encoding: 'utf8' });
}

it.each([nextPatch(RELEASES[2].newest), '3.100.0'])(
  '.ci/upstream fails for etcd %s, and says what to do',
  (version) => {
    expect(upstreamWith(version)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('docs/internals/releasing.md#a-new-release-of-etcd'),
    });
  },
);

it.each([IMITATED.newest, '3.100.0-alpha.0'])('.ci/upstream goes on to its tests for etcd %s', (version) => {
  expect(upstreamWith(version).status).toBe(NPM_WAS_REACHED);
});
