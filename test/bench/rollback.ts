import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdRelease } from '../support/binaries.ts';
import { startCluster } from '../support/etcd-server.ts';
import { standalonePath } from './contenders.ts';
import { inTurn } from './measure.ts';
import type { Report } from './report.ts';

const VALUE_BYTES = 100;

/** Brings a deleted prefix back from the history, and from an export. */
export async function rollbackBench(report: Report, release: EtcdRelease): Promise<void> {
  for (const keys of [10_000, 100_000]) {
    const directory = mkdtempSync(join(tmpdir(), 'bench-'));
    const cluster = await startCluster({ release, flags: ['--unsafe-no-fsync'] });
    try {
      const connection = [`--endpoints=${cluster.endpoints.join()}`, '--command-timeout=100s'];
      const run = (...args: string[]): string =>
        execFileSync(standalonePath('etcdctl'), [...connection, ...args], { encoding: 'utf8' });
      const file = join(directory, 'keys.jsonl');
      const pairs = Array.from({ length: keys }, (_, i) => ({ key: `/k/${keys + i}`, value: 'v'.repeat(VALUE_BYTES) }));
      writeFileSync(
        file,
        [{ etcdctl: 1 }, ...pairs, { end: keys }].map((line) => `${JSON.stringify(line)}\n`).join(''),
      );
      run('import', file);
      const { revision } = JSON.parse(run('get', 'x', '-w', 'json')).header;
      const contender = (name: string, ...args: string[]) => ({
        name,
        argv: [standalonePath('etcdctl'), ...connection, name, ...args] as const,
        prepare: () => void run('del', '/k/', '--prefix'),
        quiet: true,
      });
      report.section(`etcdctl rollback of ${keys} deleted keys`, { goal: 'no slower than import' });
      report.note(`Values have ${VALUE_BYTES} bytes.`);
      const contenders = [
        contender('import', file),
        contender('rollback', '/k/', '--prefix', `--to-rev=${revision}`, '--yes'),
      ];
      report.compare(await inTurn(contenders, 3, { warmUps: 0 }));
    } finally {
      await cluster.stop();
      rmSync(directory, { recursive: true, force: true });
    }
  }
}
