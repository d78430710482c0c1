import { utimesSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { nodeRecords } from '../../../../src/host/machine/examine/index.ts';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import { withText } from '../../../support/advice.ts';
import { type Changes, DockerHost } from '../../../support/host/docker-host.ts';

const find = (host: DockerHost) => findLocalMember({ env: {}, userId: 0 }, { root: host.path, member: '' });

describe("a container's runs", () => {
  const timeAt = (seconds: number): string => new Date(Date.UTC(2030, 0, 1, 0, 0, seconds)).toISOString();
  const line = (seconds: number, text: string): string =>
    `${JSON.stringify({ log: `2030-01-01 00:00:00.000000 ${text}\n`, stream: 'stderr', time: timeAt(seconds) })}\n`;
  const start = (seconds: number): string => line(seconds, 'I | etcdmain: etcd Version: 3.3.15');
  const signal = (seconds: number): string =>
    line(seconds, 'N | pkg/osutil: received terminated signal, shutting down...');

  async function recordsOf(changes: Changes, log: string, prepare = (_host: DockerHost, _id: string): unknown => 0) {
    const host = new DockerHost();
    const id = host.container('milvus-etcd', changes);
    host.put(`/var/lib/docker/containers/${id}/${id}-json.log`, log);
    prepare(host, id);
    return nodeRecords(find(host), async () => Buffer.alloc(0));
  }

  const running = { StartedAt: timeAt(200), FinishedAt: timeAt(199) };
  const ended = { Running: false, Pid: 0, StartedAt: timeAt(200), FinishedAt: timeAt(300) };
  it.each([
    ['planned restarts', { state: running }, ['planned', 'planned', undefined]],
    [
      "Docker's own restart after a signal",
      { state: running, config: { RestartCount: 1 } },
      ['planned', undefined, undefined],
    ],
    [
      'docker stop, which ended with a kill',
      { state: { ...ended, ExitCode: 137 }, config: { HasBeenManuallyStopped: true } },
      ['planned', 'planned', 'planned'],
    ],
    [
      'a kill at the limit',
      { state: { ...ended, ExitCode: 137, OOMKilled: true } },
      ['planned', 'planned', 'out-of-memory'],
    ],
    [
      'a failed start',
      { state: { ...ended, ExitCode: 128, Error: 'port is already allocated' } },
      ['planned', 'planned', undefined, 'never-started'],
    ],
  ])("Docker's records of %s give the ends of the runs", async (_, changes, ends) => {
    const { supervisor } = await recordsOf(changes, start(0) + signal(99) + start(100) + signal(198) + start(200));
    expect(supervisor?.runs.map(({ end }) => end?.kind)).toEqual(ends);
  });

  it.each([
    [0, 'out-of-memory'],
    [1, undefined],
  ])(
    "with %i kills in the present run, a running container's OOMKilled ends the previous run as %s",
    async (count, end) => {
      const changes = { state: { ...running, OOMKilled: true }, config: { RestartCount: 1 } };
      const { supervisor } = await recordsOf(changes, start(0) + start(200), (host, id) =>
        host.put(`/sys/fs/cgroup/system.slice/docker-${id}.scope/memory.events`, `oom 3\noom_kill ${count}\n`),
      );
      expect(supervisor?.runs.map((run) => run.end?.kind)).toEqual([end, undefined]);
    },
  );

  it('an exit with an error is no kill, although the kernel has killed another process of the container', async () => {
    const { supervisor } = await recordsOf({ state: { ...ended, ExitCode: 1, OOMKilled: true } }, start(200));
    expect(supervisor?.runs.at(-1)?.end).toEqual({ kind: 'exited', status: 1 });
  });

  const flagged = { HasBeenManuallyStopped: true };
  const fatal = line(299, 'C | etcdmain: open wal error: wal: file not found');
  it.each([
    ['a container that Docker has found gone', { ExitCode: 255 }, {}, '', { kind: 'reboot' }],
    ['a power loss after docker kill -s HUP', { ExitCode: 255 }, flagged, '', { kind: 'reboot' }],
    ['an exit with 255 at once', { ExitCode: 255, FinishedAt: timeAt(201) }, {}, '', { kind: 'exited', status: 255 }],
    ['an exit with 255 before a restart', { ExitCode: 255, Restarting: true }, {}, '', { kind: 'exited', status: 255 }],
    ['docker stop', { ExitCode: 0 }, flagged, signal(299), { kind: 'planned' }],
    ['a crash after docker kill -s HUP', { ExitCode: 2 }, flagged, '', { kind: 'exited', status: 2 }],
    ['a logged failure after docker kill -s HUP', { ExitCode: 0 }, flagged, fatal, { kind: 'exited', status: 0 }],
  ])("the last run's end is told from Docker's records of %s", async (_, state, config, lastLine, end) => {
    const { supervisor } = await recordsOf({ state: { ...ended, ...state }, config }, start(200) + lastLine);
    expect(supervisor?.runs.at(-1)?.end).toEqual(end);
  });

  const checkedAt = (seconds: number) => ({ Health: { Log: [{ End: timeAt(seconds) }] } });
  it.each([
    ['no other event', {}, 0, true],
    ['an earlier health check', checkedAt(980), 0, true],
    ['a health check at that time', checkedAt(1000), 0, false],
    ['a pause', { Paused: true }, 0, false],
    ["a start of Docker's daemon", {}, 998, false],
  ])(
    "with %s, a late write of the container's files counts as a new limit or not",
    async (_, state, daemon, isUpdate) => {
      const touch = (path: string, seconds: number) =>
        utimesSync(path, new Date(timeAt(seconds)), new Date(timeAt(seconds)));
      const { supervisor } = await recordsOf({ state: { ...running, ...state } }, start(200), (host, id) => {
        touch(host.at(`/var/lib/docker/containers/${id}/hostconfig.json`), 1000);
        touch(host.put('/run/docker.pid'), daemon);
      });
      expect(supervisor?.memoryLimit?.changedMs).toBe(Date.parse(timeAt(isUpdate ? 1000 : 200)));
    },
  );

  const filler = line(100, `I | etcdserver: ${'x'.repeat(1000)}`).repeat(5000);
  it.each<[string, Record<string, string | Buffer>]>([
    ['a plain file', { '.1': start(200) }],
    ['a compressed file', { '.1.gz': gzipSync(start(200)) }],
    ['a compressed file of which only the end is read', { '.1.gz': gzipSync(start(0) + filler + start(200)) }],
    ['a file that is being compressed', { '.1': start(200), '.1.gz': gzipSync(start(200)).subarray(0, 20) }],
  ])('a run goes on across a rotation of its log into %s', async (_, rotated) => {
    const { log } = await recordsOf({ state: running }, signal(300), (host, id) => {
      for (const [ending, content] of Object.entries(rotated))
        host.put(`/var/lib/docker/containers/${id}/${id}-json.log${ending}`, content);
    });
    const runs = log?.members.flatMap((member) => member.runs).filter(({ hasStart }) => hasStart);
    expect(runs).toMatchObject([{ version: '3.3.15', ending: { kind: 'signal' } }]);
  });

  it('a damaged compressed log does not hide the present log', async () => {
    const { log } = await recordsOf({ state: running }, start(200), (host, id) =>
      host.put(`/var/lib/docker/containers/${id}/${id}-json.log.1.gz`, 'no gzip'),
    );
    expect(log?.members.flatMap(({ runs }) => runs)).toMatchObject([{ version: '3.3.15' }]);
  });

  it("with another logging driver, Docker's count and limit are still known, and so is the command for the log", async () => {
    const changes = { state: running, config: { RestartCount: 8 }, hostConfig: { LogConfig: { Type: 'local' } } };
    expect(withText(await recordsOf(changes, start(0)))).toMatchObject({
      log: undefined,
      logCommand: 'docker logs --tail=200 milvus-etcd',
      supervisor: { restarts: { count: 8 }, memoryLimit: { bytes: 200 * 2 ** 20 } },
    });
  });
});
