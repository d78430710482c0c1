/** Runs the example of docs/guides/recovery.md that copies a v2 key to v3. It needs real etcd 3.3, which serves both APIs. */
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findRelease } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { blocksOf } from './pages/blocks.ts';

const { steps } = blocksOf(readFileSync('docs/guides/recovery.md', 'utf8')).find(({ notRun }) =>
  notRun?.includes('v2-keys.test.ts'),
)!;

const example = steps.map(({ command }) => command).join('\n');

const ALIASES = [
  ['no alias', ''],
  ['an alias with a variable', 'alias etcdctl="ETCDCTL_API=3 etcdctl"'],
  ['an alias with a semicolon', 'alias etcdctl="export ETCDCTL_API=3; etcdctl"'],
];

describeReleases([findRelease('3.3') ?? []].flat(), 'etcd', (release) => {
  it.each(ALIASES)("with %s, the manual's example copies a v2 key to v3 only if it can read it", async (_, alias) => {
    const cluster = await startCluster({ release });
    onTestFinished(() => cluster.stop());
    const bin = join(cluster.directory, 'bin');
    mkdirSync(bin);
    symlinkSync(subject('etcdctl'), join(bin, 'etcdctl'));
    const env = {
      PATH: `${bin}:${process.env['PATH']}`,
      ETCDCTL_ENDPOINTS: `http://${cluster.endpoints[0]}`,
      GO: release.etcdctl,
    };
    const shell = async (script: string): Promise<string> => {
      const { stdout, stderr, exitCode } = await run({ argv: ['sh', '-ec', script], cwd: cluster.directory, env });
      expect([exitCode, stderr.toString()]).toEqual([0, '']);
      return stdout.toString();
    };

    expect(await shell(`${alias}\nexec 2>&1\n${example}`)).toContain('Key not found');
    expect(await shell('ETCDCTL_API=3 "$GO" get /app/color')).toBe('');

    await shell('"$GO" set /app/color blue');
    expect(await shell(`${alias}\n${example}`)).toBe(steps.map(({ shown }) => shown).join(''));
    expect(await shell('ETCDCTL_API=3 "$GO" get /app/color')).toBe('/app/color\nblue\n');
    expect(await shell('"$GO" get /app/color')).toBe('blue\n');
  });
});
