import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { byDepth } from '../../../support/depth.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { Scene } from './scene.ts';
import { needsWholeMachine } from '../../../support/budget/share.ts';

// Leases have to outlast the restarts of members, which take many times as long on a busy machine.
needsWholeMachine();

const SECONDS = byDepth({ full: 10, soak: 60 });

/** Both holders append to the same file when they enter and leave the critical section. */
const SECTION = 'echo "$0 in" >> "$1"; sleep 0.3; echo "$0 out" >> "$1"';

describeEtcd('two holders of one lock, over TLS, on etcd', (release) => {
  it(`two contenders never hold a lock at the same time while members are restarted in turn for ${SECONDS} s`, {
    timeout: 240_000 + SECONDS * 2000,
  }, async () => {
    const cluster = await startCluster({ release, members: 3, transport: 'tls' });
    const scene = new Scene(cluster);
    const path = join(cluster.directory, 'sections');
    const end = Date.now() + SECONDS * 1000;
    const failures: string[] = [];
    const holder = async (name: string): Promise<void> => {
      while (Date.now() < end) {
        const { exitCode, stderr } = await run({
          argv: [
            subject('etcdctl'),
            ...scene.flags(),
            '--command-timeout=60s',
            'lock',
            'one',
            // The lease has to outlast a member that stops slowly, and the election after it.
            '--ttl=30',
            '--',
            'sh',
            '-c',
            SECTION,
            name,
            path,
          ],
          env: { PATH: process.env.PATH },
          timeoutMs: 120_000,
        });
        if (exitCode !== 0 || stderr.includes('lost')) failures.push(`${name}: ${exitCode}: ${stderr.toString()}`);
      }
    };
    const restarts = async (): Promise<number> => {
      for (let count = 0; ; count += 1) {
        if (Date.now() >= end) return count;
        const index = count % 3;
        const member = cluster.members[index]!;
        await (count % 2 === 0 ? member.stop() : member.kill());
        member.start();
        await cluster.waitHealthy(index);
        await sleep(200);
      }
    };
    try {
      const [count] = await Promise.all([restarts(), holder('a'), holder('b')]);
      const lines = (await readFile(path, 'utf8')).trimEnd().split('\n');
      const entered = lines.filter((line) => line.endsWith(' in'));
      process.stdout.write(`${release.version}: ${count} restarts, ${entered.length} critical sections\n`);
      // Each "in" line must be followed by the same holder's "out" line.
      expect(lines).toEqual(entered.flatMap((line) => [line, line.replace(' in', ' out')]));
      expect(new Set(entered)).toEqual(new Set(['a in', 'b in']));
      expect(count).toBeGreaterThan(0);
      expect(failures).toEqual([]);
    } finally {
      await scene.stop();
    }
  });
});
