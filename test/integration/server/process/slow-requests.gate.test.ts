/** The server logs requests that take longer than the thresholds set by its flags. */
import { expect, it } from 'vitest';
import { Gateway } from '../../../support/servers/gateway.ts';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

it('the server logs requests that exceed its slow-request thresholds, without their values', async () => {
  const folder = temporaryFolder('slow-');
  const [client = 0, peer = 0] = await lastingPorts(2);
  const etcd = new OwnEtcd([
    '--name=a',
    `--data-dir=${folder}`,
    `--listen-client-urls=http://127.0.0.1:${client}`,
    `--advertise-client-urls=http://127.0.0.1:${client}`,
    `--listen-peer-urls=http://127.0.0.1:${peer}`,
    `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
    `--initial-cluster=a=http://127.0.0.1:${peer}`,
    '--warning-unary-request-duration=1ns',
    '--warning-apply-duration=1ns',
  ]);
  try {
    await etcd.says('ready to serve client requests');
    const gateway = new Gateway(`127.0.0.1:${client}`);
    await gateway.call('kv/put', { key: btoa('k'), value: btoa('hidden') });
    await gateway.call('kv/range', { key: btoa('k') });
    gateway.close();
    for (const words of ['"msg":"request stats"', '"msg":"apply request took too long"', 'value_size:6'])
      await etcd.says(words);
    await etcd.says('"prefix":"read-only range "');
    expect(etcd.log).not.toContain('hidden');
    expect(etcd.log).not.toContain('has no effect');
  } finally {
    await etcd.stop('SIGKILL');
  }
});
