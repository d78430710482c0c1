/** Questions about the past leave real etcd's heap small, whatever the shape of its history. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { openClient } from '../../../../src/client/index.ts';
import { findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { byDepth, seeds } from '../../../support/depth.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { Random } from '../../../support/random.ts';
import { run } from '../../../support/processes/run.ts';
import { skipped } from '../../../support/skipped.ts';
import { subject } from '../../../support/processes/subject.ts';
import { Shape } from './shapes.ts';

const MIB = 1024 * 1024;
const SEEDS = seeds(byDepth({ full: 3, soak: 30 }));
/** etcd is restarted once its heap has grown by this much. Less growth is charged to the next question too. */
const REUSED_BYTES = 15 * MIB;
const TIMEOUT_MS = 600_000;
const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();

/** The resident memory without the mapped database file. */
const heapBytes = (pid: number | undefined): number =>
  1024 * Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]);

/** The questions name only revisions that are not compacted. */
function questionsOf(shape: Shape, random: Random): string[] {
  const episodes = shape.episodes.filter(({ first, last }) => first > shape.compacted && last >= first);
  const large = episodes.findLast(({ name }) => !name.includes('writes')) ?? episodes[0]!;
  const prefix = random.pick(shape.prefixes);
  return [
    `top --by=writes --rev=${large.first} --limit=99 -w json`,
    `top /m/ --by=writes --rev=${random.pick(episodes).first} -w json`,
    `history ${prefix} --prefix --limit=5 --keys-only --managers`,
    `history /m/ --prefix --keys-only --managers --rev=${large.first}`,
    `history / --prefix --keys-only --limit=${random.pick([5, 100, 2000])}`,
    `rollback --undo-rev=${large.last} --dry-run`,
    `rollback /m/ --prefix --undo-rev=${random.pick(episodes).first} --dry-run`,
    `rollback / --prefix --to-rev=${large.first - 1n} --dry-run`,
  ];
}

const totalOf = (rows: readonly { readonly puts: number; readonly deletes: number }[]) => ({
  puts: rows.reduce((sum, { puts }) => sum + puts, 0),
  deletes: rows.reduce((sum, { deletes }) => sum + deletes, 0),
});

if (releases.length === 0) skipped("etcd's heap during questions about the past", 'needs a real etcd');

describe.each(releases.map((release) => [release.version, release] as const))('on etcd %s', (_version, release) => {
  it.each(SEEDS)(
    "questions about an uneven history grow etcd's heap by at most 100 MiB or a quarter of the database (seed %i)",
    async (seed) => {
      const flags = ['--snapshot-count=20', '--heartbeat-interval=20', '--election-timeout=200'];
      const cluster = await startCluster({ release, flags });
      onTestFinished(() => cluster.stop());
      const member = cluster.members[0]!;
      const client = await openClient({ ...defaultSettings.client, endpoints: [...cluster.endpoints] });
      const random = new Random(seed);
      const shape = new Shape(client, random);
      await shape.write().finally(() => client.close());
      const allowedBytes = Math.max(100 * MIB, statSync(join(member.dataDirectory, 'member/snap/db')).size / 4);

      const since = (revision: bigint) => shape.episodes.filter(({ first }) => first >= revision);
      let largest = { bytes: 0, text: '' };
      let before = 0;
      for (const question of questionsOf(shape, random)) {
        // The memory that etcd already has would hide what a question needs.
        if (heapBytes(member.pid) > before + REUSED_BYTES) {
          await member.stop();
          member.start();
          await cluster.waitHealthy(0);
          before = heapBytes(member.pid);
        }
        const words = [...question.split(' '), `--endpoints=${cluster.endpoints[0]}`, '--command-timeout=60s'];
        const env = { PATH: process.env['PATH'], HOME: cluster.directory };
        let peak = before;
        const measure = () => (peak = Math.max(peak, heapBytes(member.pid)));
        const sampling = setInterval(measure, 50);
        const result = await run({ argv: [subject('etcdctl'), ...words], env, timeoutMs: TIMEOUT_MS }).finally(() =>
          clearInterval(sampling),
        );
        const [out, err] = [result.stdout.toString(), result.stderr.toString()];
        const bytes = measure() - before;
        const context = `${question} after ${shape.text}: ${err}`;
        expect(bytes, context).toBeLessThanOrEqual(allowedBytes);
        expect(err, context).not.toContain('Warning');
        // A rollback fails if a later write has changed one of its keys.
        if (!out.includes('skipped')) expect(result.exitCode, context).toBe(0);
        const [, from] = /^top --by=writes --rev=(\d+)/.exec(question) ?? [];
        if (from) expect(totalOf(JSON.parse(out)), context).toEqual(totalOf(since(BigInt(from))));
        if (bytes > largest.bytes) largest = { bytes, text: `from ${Math.round(before / MIB)} MiB, for ${question}` };
      }
      console.info(`+${Math.round(largest.bytes / MIB)} MiB at most, ${largest.text} after ${shape.text}`);
    },
    TIMEOUT_MS,
  );
});
