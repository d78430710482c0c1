import { expect, it, onTestFinished } from 'vitest';
import { findReleases } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { serveHttp } from '../../support/servers/http-server.ts';
import { run } from '../../support/processes/run.ts';
import { AUTH, KEYS, MEMBERS } from './lines.ts';
import { readRecording, type Recorded, writeRecording } from './recording.ts';

/** `cluster-health` would bypass the recording proxy. */
const PLAIN = [...KEYS, ...MEMBERS, ...AUTH].filter((line) => /^etcdctl (?!cluster-health)[^']*$/.test(line));

const steady = ({ words, exchanges, exitCode }: Recorded) => [words, exchanges.map(({ request }) => request), exitCode];

describeReleases(findReleases(process.env, ['3.3']), 'the recorded v2 exchanges of etcdctl', (release) => {
  it("Go's etcdctl sends the recorded requests, and has the recorded exit codes", async () => {
    const cluster = await startCluster({ release });
    onTestFinished(() => cluster.stop());
    const exchanges: Recorded['exchanges'][number][] = [];
    const proxy = await serveHttp(async (request) => {
      const { method, path, body, headers } = request;
      const answer = await fetch(`http://${cluster.endpoints[0]}${path}`, { method, headers, ...(body && { body }) });
      const index = answer.headers.get('x-etcd-index');
      const reply = {
        status: answer.status,
        body: await answer.text(),
        ...(index && { headers: { 'x-etcd-index': index } }),
      };
      exchanges.push({ request, reply });
      return reply;
    });
    const all: Recorded[] = [];
    for (const words of PLAIN.map((line) => line.split(' ').slice(1))) {
      const argv = [
        release.etcdctl,
        '--no-sync',
        '--timeout=30s',
        '--total-timeout=30s',
        '-C',
        proxy.url,
        ...words,
      ] as const;
      const { stdout, stderr, exitCode } = await run({ argv });
      all.push({
        words,
        exchanges: exchanges.splice(0),
        stdout: String(stdout),
        error: String(stderr).split('\n')[0],
        exitCode,
      });
    }
    if (process.env['REWRITE_RECORDINGS'] === '1') writeRecording(all);
    expect(all.map(steady)).toEqual(readRecording().map(steady));
  });
});
