import { once } from 'node:events';
import { createServer } from 'node:http2';
import { expect, it, onTestFinished } from 'vitest';
import { portOf } from '../../../support/servers/ports.ts';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';

/** The units of the header grpc-timeout. */
const MS_PER_UNIT: Readonly<Record<string, number>> = { n: 1e-6, u: 1e-3, m: 1, S: 1000, M: 60_000, H: 3_600_000 };

// The deadline that the server receives shows which timeout applies, without measuring how long the command takes.
it('ETCDCTL_COMMAND_TIMEOUT is the deadline of a call, and ends a call that the server never answers', async () => {
  const deadlinesMs: number[] = [];
  const server = createServer().on('stream', (stream, headers) => {
    const timeout = String(headers['grpc-timeout']);
    if (headers[':path'] === '/etcdserverpb.KV/Range')
      deadlinesMs.push(Number.parseInt(timeout, 10) * MS_PER_UNIT[timeout.at(-1)!]!);
    stream.on('error', () => undefined);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const { exitCode, stderr } = await run({
    argv: [subject('etcdctl'), 'get', 'key', `--endpoints=127.0.0.1:${portOf(server)}`, '--dial-timeout=60s'],
    // This is below the default of 5 seconds, and long enough to connect on a busy machine.
    env: { PATH: process.env.PATH ?? '', ETCDCTL_COMMAND_TIMEOUT: '4s' },
  });

  expect([exitCode, stderr.toString()]).toEqual([1, expect.stringMatching(/^Error: context deadline exceeded$/m)]);
  expect(deadlinesMs).toHaveLength(1);
  expect(deadlinesMs[0]).toBeLessThanOrEqual(4000);
});
