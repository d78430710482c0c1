import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/embed/index.ts';
import { doctor } from '../../../src/library/operations/index.ts';
import { portOf } from '../../support/servers/ports.ts';

async function started() {
  const cluster = await startCluster({ size: 3, listen: { host: '127.0.0.1', port: 0 } });
  onTestFinished(() => cluster.stop());
  return { cluster, urls: cluster.members.map(({ clientUrl }) => clientUrl!) };
}

it('doctor finds no problem in an embedded cluster, and reports the skipped checks', async () => {
  const { urls } = await started();
  const report = await doctor(
    { endpoints: urls },
    { checks: ['transport', 'quota', 'disk'], skip: ['disk'], strict: true },
  );
  expect(report).toMatchObject({
    isOk: true,
    results: [
      { findings: [], skipped: [] },
      { findings: [], measured: ['m1', 'm2', 'm3'].map(() => ({ values: { quota: expect.any(Number) } })) },
      { findings: [], skipped: [{ code: 'skip-requested' }] },
    ],
  });
});

it('doctor reads the metrics at metricsUrls', async () => {
  const { cluster, urls } = await started();
  const text = await (await fetch(`${urls[1]}/metrics`)).text();
  const id = /^etcd_server_id.*/m.exec(text)?.[0];
  const server = createServer((_, answer) => answer.end(`${id}\nprocess_open_fds 99\nprocess_max_fds 100\n`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const metricsUrls = [`http://127.0.0.1:${portOf(server)}`];
  const { results } = await doctor({ endpoints: urls }, { checks: ['files'], metricsUrls });
  expect(results[0]?.findings).toMatchObject([{ code: 'many-open-files', member: cluster.members[1]?.name }]);
});

it('doctor refuses to skip a required check', async () => {
  const options = { skip: ['alarms'] } as never;
  await expect(doctor({ endpoints: 'http://127.0.0.1:1' }, options)).rejects.toThrow(
    /skip.*an array with any of members,/,
  );
});
