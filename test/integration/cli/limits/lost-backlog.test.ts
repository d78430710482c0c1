import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readlinkSync, statSync, truncateSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { attempt } from '../../../../src/base/index.ts';
import { connect } from '../../../../src/library/index.ts';
import { subject } from '../../../support/processes/subject.ts';
import { OwnCluster } from '../../../support/servers/own-cluster.ts';
import { needs } from '../../../support/skipped.ts';

needs('Linux with Python');

const EVENT_BYTES = 1_000_000;

it('a watch whose backlog cannot be read exits with 1, although no further event arrives', async () => {
  const cluster = await OwnCluster.started({ size: 1 });
  onTestFinished(() => cluster.end());
  const etcd = await connect({ endpoints: cluster.endpoints, timeoutMs: 60_000 });
  onTestFinished(() => etcd.close());
  for (let count = 0; count < 22; count++) await etcd.put('a', 'v'.repeat(EVENT_BYTES));
  const watch = spawn(subject('etcdctl'), [`--endpoints=${cluster.endpoints.join()}`, 'watch', 'a', '--rev=1']);
  onTestFinished(() => void watch.kill('SIGKILL'));
  const [exit, err] = [once(watch, 'exit'), text(watch.stderr)];
  const folder = `/proc/${watch.pid}/fd`;
  const backlogFile = (): string | undefined =>
    readdirSync(folder)
      .map((name) => `${folder}/${name}`)
      .find((path) =>
        attempt(() => /etcdctl-.*deleted/.test(readlinkSync(path)) && statSync(path).size > 4 * EVENT_BYTES),
      );
  await expect.poll(backlogFile).toBeDefined();

  truncateSync(backlogFile() ?? '');
  watch.stdout.resume();
  expect(await exit).toEqual([1, null]);
  expect(await err).toMatch(/^Error: cannot read a temporary file in [^\n]*\n$/);
});
