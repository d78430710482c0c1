/**
 * memory-kills.jsonl is the journal of Debian 12 with Linux 6.1 and cgroup v2, without most of etcd's lines.
 * The kernel kills a container when the machine is full, and then at its limit. Then it kills etcd.service when the
 * machine is full, twice at the limit of its slice (once before etcd has logged a line), and at the unit's limit.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { nodeRecords } from '../../../../src/host/machine/examine/index.ts';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import { datedLimit, memoryKillsIn } from '../../../../src/host/machine/logs/memory-kills.ts';
import type { SystemTools } from '../../../../src/host/machine/logs/system-tools.ts';
import type { NodeRoot } from '../../../support/host/node-root.ts';
import { node } from '../../../support/host/local-node.ts';
import { DockerHost } from '../../../support/host/docker-host.ts';

type Entry = Readonly<Record<string, string>>;

const recorded: readonly Entry[] = readFileSync(
  new URL('../../../support/host/recorded-node/memory-kills.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

const isOfKernel = (entry: Entry): boolean => entry['_TRANSPORT'] === 'kernel';

const journalctl =
  (journal: readonly Entry[]): SystemTools =>
  async (_, args) => {
    const isWanted = (entry: Entry): boolean => {
      if (!args.includes('_TRANSPORT=kernel')) return !isOfKernel(entry);
      return (
        isOfKernel(entry) &&
        (args.includes('--priority=err') ? entry['PRIORITY'] === '3' : args.includes(`PRIORITY=${entry['PRIORITY']}`))
      );
    };
    return Buffer.from(
      journal
        .filter(isWanted)
        .map((entry) => `${JSON.stringify(entry)}\n`)
        .join(''),
    );
  };

/** Returns the kernel's reason for each run that has ended, or else the kind of its end. */
async function endsOn(root: NodeRoot, journal: readonly Entry[]) {
  root.put('/var/log/journal/system.journal');
  const member = findLocalMember({ env: {}, userId: 0 }, { root: root.path, member: '' });
  const { supervisor } = await nodeRecords(member, journalctl(journal));
  return supervisor?.runs
    .map(({ end }) => (end?.kind === 'out-of-memory' && end.shortage) || end?.kind)
    .filter(Boolean);
}

const withKernel = (change: (entry: Entry) => Entry): Entry[] =>
  recorded.map((entry) => (isOfKernel(entry) ? change(entry) : entry));
const replaced = (from: RegExp, to: string): Entry[] =>
  withKernel((entry) => ({ ...entry, MESSAGE: (entry['MESSAGE'] ?? '').replaceAll(from, to) }));

describe("the kernel's reason for a kill", () => {
  const slice = { cgroup: '/db.slice' };

  it("a full machine, the limit of a slice and the unit's own limit are told apart", async () => {
    expect(await endsOn(await node('debian'), recorded)).toEqual(['node', slice, slice, 'own-limit']);
  });

  it.each(['/kubepods', '/kubepods.slice', '/kubepods/burstable', '/kubelet.slice/kubelet-kubepods.slice'])(
    'the limit of %s is the memory of all pods, which an operator cannot raise',
    async (cgroup) => {
      const journal = replaced(/(?<=oom_memcg=)\/db.slice(?=,)/g, cgroup);
      expect(await endsOn(await node('debian'), journal)).toEqual(['node', 'pods', 'pods', 'own-limit']);
    },
  );

  it('a report that comes half a minute late still belongs to the run with its process ID', async () => {
    const late = withKernel((entry) => ({
      ...entry,
      __REALTIME_TIMESTAMP: String(Number(entry['__REALTIME_TIMESTAMP']) + 30e6),
    }));
    expect(await endsOn(await node('debian'), late)).toEqual(['node', slice, slice, 'own-limit']);
  });

  it("the kill of another etcd at the same time is not taken for the member's", async () => {
    const journal = replaced(/(?<=process |pid=)\d+|(?<=task_memcg=\/db.slice\/)etcd/g, '9');
    expect(await endsOn(await node('debian'), journal)).toEqual(['out-of-memory', 'killed', 'killed', 'killed']);
  });

  it.each([
    ['milvus-etcd', ['node', 'own-limit']],
    ['app-e1-1', []],
  ] as const)('the runs of the container %s get the reasons %j by their cgroup', async (name, ends) => {
    const [first = 0, second = 0] = recorded
      .filter(({ MESSAGE = '' }) => MESSAGE.includes('Killed process'))
      .map((entry) => Number(entry['__REALTIME_TIMESTAMP']) / 1000);
    const starts = [first - 60_000, first + 3000, second + 3000].map((timeMs) => new Date(timeMs).toISOString());
    const host = new DockerHost();
    const state = { StartedAt: starts[2], FinishedAt: new Date(second + 1000).toISOString() };
    const id = host.container(name, { state, config: { RestartCount: 2 } });
    const log = '2030-01-01 00:00:00.000000 I | etcdmain: etcd Version: 3.3.15\n';
    const lines = starts.map((time) => `${JSON.stringify({ log, stream: 'stderr', time })}\n`);
    host.put(`/var/lib/docker/containers/${id}/${id}-json.log`, lines.join(''));
    expect(await endsOn(host, recorded)).toEqual(ends);
  });

  it.each([
    [100, undefined],
    [200, 2001],
  ])("after a kill at 100 MiB, a container's limit of %i MiB counts from the time %s", (mib, changedMs) => {
    const lines = [
      'memory: usage 102400kB, limit 102400kB, failcnt 35',
      'Memory cgroup out of memory: Killed process 7 (etcd) total-vm:1kB',
    ];
    const kills = memoryKillsIn(lines.map((message) => ({ message, timeMs: 1900 })));
    const runs = kills.map(({ end }) => ({ startMs: 0, endMs: 2000, end }));
    const guessed = { bytes: mib * 2 ** 20, setting: '--memory', place: '', changedMs: 5, mayHaveChanged: true };
    expect(datedLimit(guessed, runs, kills)?.changedMs).toBe(changedMs);
  });

  it.each([
    ['Out of memory', 'node'],
    ['Memory cgroup out of memory', 'own-limit'],
  ])('an old kernel gives the reason "%s" in a line of its own', (reason, shortage) => {
    const lines = [
      `${reason}: Kill process 7 (etcd) score 900 or sacrifice child`,
      'Killed process 7 (etcd), UID 0, total-vm:1kB',
    ];
    expect(memoryKillsIn(lines.map((message) => ({ message, timeMs: 0 })))).toMatchObject([
      { pid: '7', end: { shortage } },
    ]);
  });
});
