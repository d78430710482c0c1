import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { type EtcdCluster, startCluster } from '../support/servers/etcd-server.ts';
import { allTools, AS_GO, nodeTool } from './contenders.ts';
import { whileBusy } from './machine.ts';
import { type Contender, inTurn } from './measure.ts';
import type { Report } from './report.ts';

/** The number of turns per contender, and the number of consecutive runs in each turn. */
const TURNS = 12;
const REPEAT = 5;

/** Benchmarks short commands of the standalone executable against Go's etcdctl of each release. */
export async function standaloneBench(
  report: Report,
  release: EtcdRelease,
  releases: readonly EtcdRelease[],
): Promise<void> {
  const compare = async (title: string, words: readonly string[], withNode = false): Promise<void> => {
    const isGet = words.includes('get');
    report.section(title, { goal: isGet ? "the CPU time of Go's, at most 1.2 times" : AS_GO });
    const tools = allTools(releases, withNode);
    report.compare(await withNewCopies(tools(words, { quiet: true })));
  };
  await compare('etcdctl version', ['version']);
  await compare('etcdctl --help', ['--help']);
  for (const transport of ['plain', 'mtls'] as const) {
    await onCluster(release, transport, async (flags) => {
      const how = transport === 'plain' ? '' : ' with mutual TLS';
      await compare(`etcdctl get${how}`, [...flags, 'get', 'foo'], true);
      await whileBusy(() => compare(`etcdctl get${how}, all processors busy`, [...flags, 'get', 'foo']));
      await compare(`etcdctl put${how}`, [...flags, 'put', 'foo', 'bar']);
      await compare(`etcdctl del${how}`, [...flags, 'del', 'foo']);
      await compare(`etcdctl endpoint health${how}`, [...flags, 'endpoint', 'health']);
    });
  }
}

/**
 * Measures fresh copies of the executables, because one that is partly evicted from the page cache starts up to a fifth
 * slower.
 */
async function withNewCopies(contenders: readonly Contender[]): ReturnType<typeof inTurn> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    const copies = contenders.map(({ argv: [file, ...args], ...rest }, at): Contender => {
      const copy = file === process.execPath ? file : join(directory, `etcdctl-${at}`);
      if (copy !== file) execFileSync('cp', [file, copy]);
      return { ...rest, argv: [copy, ...args] };
    });
    return await inTurn(copies, TURNS, { repeat: REPEAT });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function onCluster(
  release: EtcdRelease,
  transport: 'plain' | 'mtls',
  work: (flags: readonly string[]) => Promise<void>,
): Promise<void> {
  const cluster = await startCluster({ release, transport });
  try {
    const flags = flagsOf(cluster);
    const put = nodeTool([...flags, 'put', 'foo', 'bar']);
    await inTurn([put], 1, { warmUps: 0 });
    await work(flags);
  } finally {
    await cluster.stop();
  }
}

function flagsOf({ endpoints, credentials }: EtcdCluster): string[] {
  if (credentials === undefined) return ['--endpoints', endpoints.join()];
  const { caFile, client } = credentials;
  return [
    `--endpoints=https://${endpoints.join()}`,
    `--cacert=${caFile}`,
    `--cert=${client.cert}`,
    `--key=${client.key}`,
  ];
}
