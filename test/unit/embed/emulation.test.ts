import { expect, it } from 'vitest';
import { methodsAfter } from '../../../src/embed/emulation.ts';
import { startCluster } from '../../../src/embed/index.ts';
import { auth } from '../../../src/protocol/wire/services/auth.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { maintenance } from '../../../src/protocol/wire/services/maintenance.ts';
import { until } from '../../support/until.ts';

const UNIMPLEMENTED = 12;

// Compared with etcd 3.4.23, 3.5.30 and 3.7.1.
it.each([
  { emulatedVersion: '3.4', server: '3.4.0', storage: undefined, lacks: ['auth/status', 'maintenance/downgrade'] },
  { emulatedVersion: '3.5', server: '3.5.0', storage: undefined, lacks: [] },
  { emulatedVersion: '3.6', server: '3.6.0', storage: '3.6.0', lacks: [] },
  { emulatedVersion: undefined, server: '3.7.5', storage: '3.7.0', lacks: [] },
] as const)('an embedded cluster can emulate etcd $server', async ({ emulatedVersion, server, storage, lacks }) => {
  await using cluster = await startCluster(emulatedVersion === undefined ? {} : { emulatedVersion });
  const [endpoint] = cluster.endpoints;
  const ask = async (path: string, body?: object): Promise<Record<string, unknown>> => {
    const response = await fetch(`${endpoint}/${path}`, body && { method: 'POST', body: JSON.stringify(body) });
    return Object(await response.json());
  };
  await until(async () => (await ask('version'))['etcdcluster'] !== 'not_decided');
  const clusterVersion = `${server.slice(0, 3)}.0`;
  await until(async () => storage === undefined || (await ask('version'))['storage'] === storage);
  expect(await ask('version')).toEqual({
    etcdserver: server,
    etcdcluster: clusterVersion,
    ...(storage && { storage }),
  });
  const status = await ask('v3/maintenance/status', {});
  expect([status['version'], status['storageVersion'], 'dbSizeQuota' in status]).toEqual([
    server,
    storage,
    storage !== undefined,
  ]);
  const missing: string[] = [];
  for (const path of ['auth/status', 'maintenance/downgrade', 'maintenance/hash']) {
    if ((await ask(`v3/${path}`, {}))['code'] === UNIMPLEMENTED) missing.push(path);
  }
  expect(missing).toEqual(lacks);
});

it('every RPC that is listed as missing from an emulated etcd release is a real etcd RPC', () => {
  const known = [auth.authStatus, maintenance.downgrade, kv.rangeStream].map(({ path }) => path);
  expect([...methodsAfter('3.4')]).toEqual(known);
  expect([...methodsAfter('3.6')]).toEqual([kv.rangeStream.path]);
  expect(methodsAfter('3.7').size).toBe(0);
});
