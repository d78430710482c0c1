import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { describeReleases, findReleases } from '../../support/servers/binaries.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** A directory with tools that print the version as etcd does. */
async function toolDirectory(version: string, tools = ['etcd', 'etcdctl', 'etcdutl']): Promise<string> {
  const directory = temporaryFolder('tools-');
  for (const tool of tools) {
    await writeFile(join(directory, tool), `#!/bin/sh\nprintf 'etcd Version: ${version}\\nGo Version: go1.22\\n'\n`);
    await chmod(join(directory, tool), 0o755);
  }
  return directory;
}

describe('findReleases', () => {
  it('findReleases uses the directories in the ETCD_BIN variables', async () => {
    const env = {
      ETCD_BIN_34: await toolDirectory('3.4.23', ['etcd', 'etcdctl']),
      ETCD_BIN_35: await toolDirectory('3.5.30'),
    };
    expect(findReleases(env).map(({ series, version }) => [series, version])).toEqual([
      ['3.4', '3.4.23'],
      ['3.5', '3.5.30'],
    ]);
    expect(findReleases(env)[0]).toMatchObject({ etcdctl: join(env.ETCD_BIN_34, 'etcdctl'), etcdutl: undefined });
  });

  it('findReleases finds an etcd on PATH and reports its release series, such as 3.4', async () => {
    const releases = findReleases({ PATH: `/no-such-path:${await toolDirectory('3.4.30')}` });
    expect(releases.map(({ series }) => series)).toEqual(['3.4']);
  });

  it('findReleases prefers an ETCD_BIN variable to PATH', async () => {
    const named = await toolDirectory('3.5.31');
    const releases = findReleases({ PATH: await toolDirectory('3.5.1'), ETCD_BIN_35: named });
    expect(releases.map(({ version }) => version)).toEqual(['3.5.31']);
  });

  it('findReleases returns nothing if no etcd is installed', () => {
    expect(findReleases({ PATH: '/no-such-path' })).toEqual([]);
  });

  it('findReleases ignores an unknown release series and an incomplete installation on PATH', async () => {
    expect(findReleases({ PATH: await toolDirectory('3.2.1') })).toEqual([]);
    expect(findReleases({ PATH: await toolDirectory('3.5.1', ['etcd']) })).toEqual([]);
  });

  it.each([
    ['etcd', 'etcd Version: 3.7.1\nGo Version: node v24.0.0'],
    ['etcdctl', 'sandbox   Runs a temporary cluster'],
  ])("findReleases does not take our own %s for Go's", async (tool, output) => {
    const directory = await toolDirectory('3.7.1');
    await writeFile(join(directory, tool), `#!/bin/sh\necho '${output}'\n`);
    expect(findReleases({ PATH: `${directory}:${await toolDirectory('3.5.1')}` })).toMatchObject([{ series: '3.5' }]);
    expect(() => findReleases({ ETCD_BIN_37: directory })).toThrow('that were built with Go');
  });

  it('findReleases refuses an ETCD_BIN variable that points to the wrong etcd version or to no etcd', async () => {
    const directory = await toolDirectory('3.4.23');
    expect(() => findReleases({ ETCD_BIN_35: directory })).toThrow(/holds etcd 3\.4\.23, not 3\.5/);
    expect(() => findReleases({ ETCD_BIN_34: '/no-such-path' })).toThrow('ETCD_BIN_34=/no-such-path holds no etcd');
  });
});

describe('describeReleases', () => {
  it('describeReleases explains how to get etcd when it is missing', () => {
    expect(describeReleases({ PATH: '/no-such-path' })).toMatch(/SKIPPED.*etcd-server.*ETCD_BIN_35/);
  });

  it('describeReleases throws if etcd is required, and names the missing releases', async () => {
    const env = { ETCD_REQUIRED: '1', ETCD_BIN_35: await toolDirectory('3.5.30') };
    expect(() => describeReleases(env)).toThrow(/3\.4 \(ETCD_BIN_34/);
    expect(() => describeReleases(env)).not.toThrow(/ETCD_BIN_35/);
  });

  it('describeReleases lists the etcd releases that it found, and does not insist on all releases by default', async () => {
    expect(describeReleases({ PATH: await toolDirectory('3.5.30') })).toBe('real etcd: 3.5.30');
  });
});
