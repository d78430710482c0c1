/** Benchmarks the commands that read the past: their own time and memory, and what they cost etcd and its other clients. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '../../src/client/index.ts';
import { forEachParallel } from '../../src/operations/keys/index.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { startCluster } from '../support/servers/etcd-server.ts';
import { at } from './bulk.ts';
import { allTools, goName } from './contenders.ts';
import type { Contender } from './measure.ts';
import type { Report } from './report.ts';
import { type Cost, costOf, reportCosts, withClient } from './server-cost.ts';

const REVISIONS = 200_000;
const VERSIONS = 5;
const VALUE_BYTES = 1500;
const WRITERS = 200;
const TURNS = 3;

/** The commands by the titles of their sections. The undone revision is 100 revisions before the last. */
export const PAST_COMMANDS = {
  'history --prefix': ['history', '/app/', '--prefix'],
  'top --by=writes': ['top', '--by=writes', '/app/'],
  'history --prefix --limit 5': ['history', '/app/', '--prefix', '--limit=5'],
  'rollback --undo-rev RECENT --dry-run': ['rollback', `--undo-rev=${REVISIONS - 100}`, '--dry-run'],
} as const;

export const pastSection = (command: string): string => `etcdctl ${command} of ${REVISIONS} revisions`;

/** All keys have the same length. */
const keyOf = (index: number): string => `/app/team-${index % 10}/item-${REVISIONS + index}`;

export async function historyBench(report: Report, release: EtcdRelease): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const output = join(directory, 'output');
  // With few entries between its snapshots, a restarted member has little of its log in memory.
  const cluster = await startCluster({ release, flags: ['--snapshot-count=5000'] });
  try {
    await withClient(cluster, writeHistory);
    const endpoint = cluster.endpoints.join();
    const allBytes = REVISIONS * (`PUT\n${keyOf(0)}\n\n`.length + VALUE_BYTES);
    const watch: Contender = {
      name: `watch of ${goName(release)}`,
      argv: [release.etcdctl, ...at(endpoint, 'watch', '/app/', '--prefix', '--rev=1')],
      output,
      until: () => statSync(output).size >= allBytes,
    };
    const commands = Object.entries(PAST_COMMANDS).map(([command, words]) => ({
      command,
      contenders: allTools([])(at(endpoint, ...words), { output }),
    }));
    const costs = new Map(
      [watch, ...commands.flatMap(({ contenders }) => contenders)].map((each) => [each, [] as Cost[]]),
    );
    // Each run adds the other client's writes to the history, so the commands for the newest revisions come first.
    const isForNewest = ({ argv }: Contender): boolean => argv.some((word) => /^--(limit|undo-rev)=/.test(word));
    for (const isFirstRound of [true, false]) {
      const round = [...costs].filter(([contender]) => isForNewest(contender) === isFirstRound);
      for (let turn = 0; turn < TURNS; turn++)
        for (const [contender, own] of round) own.push(await costOf(cluster, contender));
    }
    for (const { command, contenders } of commands) {
      const byName = [watch, ...contenders].map((each) => [each.name, costs.get(each) ?? []] as const);
      report.section(pastSection(command), {
        goal: "a quarter of the database in etcd's heap, and writes within 250 ms",
      });
      report.note(`Each revision has one put of ${VALUE_BYTES} bytes, and each key has ${VERSIONS} versions.`);
      reportCosts(report, byName);
    }
  } finally {
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

const writeHistory = ({ kv }: Client): Promise<void> =>
  forEachParallel(Array(REVISIONS).keys(), WRITERS, async (index) => {
    const key = Buffer.from(keyOf(index % (REVISIONS / VERSIONS)));
    await kv.put({ key, value: Buffer.from(randomBytes(VALUE_BYTES / 2).toString('hex')) });
  });
