import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { startCluster } from '../support/servers/etcd-server.ts';
import { nodeTool, standalonePath } from './contenders.ts';
import { type Contender, inTurn } from './measure.ts';
import type { Report } from './report.ts';

const VALUE_BYTES = 200;
/** On a busy machine, a larger deletion exceeds etcd's own timeout. */
const DELETED_AT_ONCE = 20_000;

interface Commands {
  readonly importing: Contender;
  /** The standalone executable, and the build for Node.js. */
  readonly history: readonly Contender[];
  /** Back to the state of the cluster at the time of this call. */
  readonly rollback: () => Contender;
}

/** Measures the memory of importing a million keys, of printing their history, and of undoing their deletion. */
export async function rollbackBench(report: Report, release: EtcdRelease): Promise<void> {
  await withExport(release, 1_000_000, async ({ importing, history, rollback }) => {
    report.section('Memory for 1000000 keys', { goal: 'less than 250 MB' });
    report.note(`Values have ${VALUE_BYTES} bytes, and each revision has 128 keys.`);
    const first = await inTurn([importing, ...history], 1, { warmUps: 0 });
    report.compare(new Map([...first, ...(await inTurn([rollback()], 1, { warmUps: 0 }))]));
  });
}

async function withExport(
  release: EtcdRelease,
  keys: number,
  measure: (commands: Commands) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const cluster = await startCluster({ release, flags: ['--unsafe-no-fsync'] });
  try {
    const connection = [`--endpoints=${cluster.endpoints.join()}`, '--command-timeout=100s'];
    const run = (...args: string[]): string =>
      execFileSync(standalonePath('etcdctl'), [...connection, ...args], { encoding: 'utf8' });
    const file = join(directory, 'keys.jsonl');
    const pairs = Array.from({ length: keys }, (_, i) => ({ key: `/k/${keys + i}`, value: 'v'.repeat(VALUE_BYTES) }));
    writeFileSync(file, [{ etcdctl: 1 }, ...pairs, { end: keys }].map((line) => `${JSON.stringify(line)}\n`).join(''));
    const prepare = (): void => {
      for (let first = keys; first < 2 * keys; first += DELETED_AT_ONCE)
        run('del', `/k/${first}`, `/k/${first + DELETED_AT_ONCE}`);
    };
    const writer = (name: string, ...args: string[]): Contender => ({
      name,
      argv: [standalonePath('etcdctl'), ...connection, name, ...args],
      prepare,
      quiet: true,
    });
    const history = [...connection, 'history', '/k/', '--prefix'];
    await measure({
      importing: writer('import', file),
      history: [
        { name: 'history', argv: [standalonePath('etcdctl'), ...history] },
        { ...nodeTool(history), name: 'history, on Node' },
      ],
      rollback: () =>
        writer(
          'rollback',
          '/k/',
          '--prefix',
          `--to-rev=${JSON.parse(run('get', 'x', '-w', 'json')).header.revision}`,
          '--yes',
        ),
    });
  } finally {
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}
