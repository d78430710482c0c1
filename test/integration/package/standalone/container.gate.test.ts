/** The content of our image as process 1, in an empty root with its own PID namespace. Real etcd runs outside. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { linkSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findRelease } from '../../../support/servers/binaries.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { run, shellQuote } from '../../../support/processes/run.ts';
import { skipped } from '../../../support/skipped.ts';
import { until } from '../../../support/until.ts';
import { Root, rootEnv, whyNoRoot } from './root.ts';

const [old, recent] = [findRelease('3.3'), findRelease('3.5')];
const obstacle = old && recent ? whyNoRoot() : 'needs real etcd 3.3 and 3.5';
let root: Root;

async function startMember(release = old!): Promise<EtcdCluster> {
  const cluster = await startCluster({ release });
  onTestFinished(() => cluster.stop());
  await cluster.gateway.call('kv/put', { key: btoa('k'), value: btoa('precious') });
  return cluster;
}

/** Starts a container. The folder of the cluster is its volume /host. */
function start(line: string, cluster?: EtcdCluster) {
  const before = cluster ? `mount --bind ${shellQuote(cluster.directory)} "$root/host"` : 'true';
  const etcdctl = `/etcdctl --endpoints=${cluster?.endpoints[0]} --command-timeout=60s`;
  const [program, ...args] = root.command(line.replaceAll('ETCDCTL', etcdctl).split(' '), { proc: true, before });
  const child = spawn(program, ['--kill-child', ...args], { env: rootEnv });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  return {
    ended: once(child, 'close').then(([code]) => ({ code, output })),
    prints: (text: string) => until(() => output.includes(text)),
    signal: (name: string) =>
      process.kill(Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8')), name),
  };
}

if (obstacle !== undefined) skipped('the executable in a container', obstacle);
else
  describe('the executable in a container', () => {
    beforeAll(async () => {
      root = await Root.make();
      for (const tool of ['etcdutl', 'etcd']) linkSync(`${root.directory}/etcdctl`, `${root.directory}/${tool}`);
      for (const folder of ['tmp', 'host']) mkdirSync(`${root.directory}/${folder}`);
    });
    afterAll(() => root.remove());

    it.each([
      '/etcdutl defrag --data-dir=/host/m1.data --timeout=100ms',
      '/etcdctl defrag --data-dir=/host/m1.data',
      '/etcdutl compact /host/m1.data --timeout=100ms',
      '/etcdutl migrate --data-dir=/host/m1.data --target-version=3.5 --force --timeout=100ms',
      '/etcdutl snapshot restore /host/saved.db --data-dir=/host/m1.data --as=m1 --replace',
    ])('%s leaves a running member alone, and works once the member has stopped', async (line) => {
      // Like Go's, our migrate needs the data of etcd 3.5 or later.
      const cluster = await startMember(line.includes('migrate') ? recent : old);
      const member = cluster.members[0]!;
      expect(await start('ETCDCTL snapshot save /host/saved.db', cluster).ended).toMatchObject({ code: 0 });
      const files = () => [statSync(`${member.dataDirectory}/member/snap/db`).ino, readdirSync(member.dataDirectory)];
      const before = files();
      expect(await start(line, cluster).ended).toEqual({
        code: 1,
        output: expect.stringMatching(/running etcd|etcd runs/),
      });
      expect(files()).toEqual(before);

      await member.stop();
      expect(await start(line, cluster).ended).toEqual({ code: 0, output: expect.not.stringContaining('cannot lock') });
      member.start();
      await cluster.waitHealthy(0);
      expect(await cluster.gateway.call('kv/range', { key: btoa('k') })).toMatchObject({
        kvs: [{ value: btoa('precious') }],
      });
    });

    it("Go's etcdutl waits for the lock of our server, until SIGTERM has ended that server", async () => {
      const [client, peer] = (await lastingPorts(2)).map((port) => `http://127.0.0.1:${port}`);
      const server = start(
        `/etcd --data-dir=/own --listen-client-urls=${client} --advertise-client-urls=${client} --listen-peer-urls=${peer}`,
      );
      await server.prints('ready to serve client requests');
      const defrag = spawn(recent!.etcdutl!, ['defrag', `--data-dir=${root.directory}/own`]);
      const ended = once(defrag, 'close');
      expect(String(await once(defrag.stderr, 'data'))).toContain('waiting for etcd to close and release its lock');
      expect((await run({ argv: ['flock', '-n', `${root.directory}/own/member/snap/db`, 'true'] })).exitCode).toBe(1);
      server.signal('SIGTERM');
      expect([(await server.ended).code, await ended]).toEqual([0, [0, null]]);
    });

    it.each([
      ['SIGTERM', 143],
      ['SIGINT', 130],
    ])('%s ends the commands that wait, and a lock is released first', async (signal, code) => {
      const cluster = await startMember();
      await cluster.gateway.call('lease/grant', { TTL: 600, ID: 7 });
      for (const [line, text, expected] of [
        ['watch k --rev=1', 'precious', code],
        ['lease keep-alive 7', 'keepalived', code],
        ['lock l --ttl=600', 'l/', 0],
        ['lock l --ttl=600 -- ETCDCTL watch k --rev=1', 'precious', 255],
      ] as const) {
        const container = start(`ETCDCTL ${line}`, cluster);
        await container.prints(text);
        container.signal(signal);
        expect(await container.ended, line).toMatchObject({ code: expected });
      }
      expect(await cluster.gateway.call('kv/range', { key: btoa('l/'), range_end: btoa('l0') })).not.toHaveProperty(
        'kvs',
      );
    });
  });
