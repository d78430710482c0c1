/** Interrupts imports on three real members at seeded moments, and follows the printed way back beside a second writer. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { byDepth, SEED } from '../../support/depth.ts';
import { printedArguments, printedCommands } from '../../support/printed-commands.ts';
import { run } from '../../support/processes/run.ts';
import { subject } from '../../support/processes/subject.ts';
import { Random } from '../../support/random.ts';
import { findRelease } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { base64 } from '../../support/servers/gateway.ts';
import { until } from '../../support/until.ts';

const IMPORTS = byDepth({ gate: 6, full: 50 });
const KEYS = 4000;
const MISHAPS = ['lost quorum', 'SIGKILL', 'SIGHUP'] as const;
const mapping = (name: string, count: number): string =>
  Array.from({ length: count }, (_, at) => `/app/${name}${at}: v\n`).join('');

describeReleases([findRelease('3.3') ?? []].flat(), 'interrupted imports on etcd', (release) => {
  it('the printed undo or plan leads back to the first state', { timeout: 3_600_000 }, async () => {
    const cluster = await startCluster({
      release,
      members: 3,
      flags: ['--heartbeat-interval=50', '--election-timeout=500'],
    });
    onTestFinished(() => cluster.stop());
    const random = new Random(SEED);
    const env = { PATH: process.env['PATH'], ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: cluster.endpoints[0] };
    const ours = (...words: string[]) => run({ argv: [subject('etcdctl'), ...words, '--command-timeout=60s'], env });
    const state = (): string =>
      execFileSync(release.etcdctl, ['get', '/app/', '--prefix', '--command-timeout=60s'], { env }).toString();
    const revision = async (): Promise<number> =>
      Number((await cluster.gateway.call<{ header: { revision: string } }>('maintenance/status')).header.revision);
    const file = join(cluster.directory, 'settings.yaml');
    writeFileSync(file, mapping('old', 300));
    await ours('import', file);
    writeFileSync(file, mapping('new', KEYS));
    const first = state();
    const endings = new Set<string>();

    for (let round = 0; round < IMPORTS; round++) {
      const mishap = MISHAPS[round % MISHAPS.length]!;
      const moment = (await revision()) + 1 + random.below(KEYS / 128 / 2);
      const child = spawn(subject('etcdctl'), ['import', file, '--prune=/app/', '--yes', '--command-timeout=2s'], {
        env,
      });
      const [output, closed] = [child.stderr.toArray(), once(child, 'close')];
      child.stdout.resume();
      while (child.exitCode === null && (await revision()) < moment);
      if (mishap === 'lost quorum') for (const member of cluster.members.slice(1)) member.pause();
      else child.kill(mishap);
      await closed;
      for (const member of cluster.members) member.resume();
      const theirs = { key: base64('/app/theirs'), value: base64('theirs') };
      await until(() => cluster.gateway.call('kv/put', theirs).then(Boolean, () => false));

      const err = Buffer.concat(await output).toString();
      const commands = printedCommands(err).filter((command) => command.includes(' rollback '));
      const isExact = commands.at(-1)?.includes('--undo-rev') === true;
      endings.add(`${mishap}: ${isExact ? 'undo' : 'plan'}`);
      if (commands.length > 0) {
        const words = printedArguments(commands.at(-1)!).filter((word) => word !== '--dry-run');
        expect((await ours(...words, '--yes')).exitCode, err).toBe(0);
      }
      const hasTheirs = state().includes('/app/theirs');
      expect(hasTheirs || (!isExact && err.includes("also reverts other clients' changes")), err).toBe(true);
      await cluster.gateway.call('kv/deleterange', { key: theirs.key });
      expect(state() === first, `round ${round}, ${mishap}:\n${err}`).toBe(true);
    }
    expect([...endings]).toEqual(expect.arrayContaining(['lost quorum: plan', 'SIGKILL: plan', 'SIGHUP: undo']));
  });
});
