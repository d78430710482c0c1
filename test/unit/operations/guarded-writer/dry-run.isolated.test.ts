// @not mutation: mocha lacks vi.mock
import { expect, it, vi } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';

const viewCluster = vi.hoisted(() => vi.fn(async () => ({ states: [] })));
vi.mock('../../../../src/operations/cluster/view.ts', async (original) => ({
  ...(await original<object>()),
  viewCluster,
}));
vi.mock('../../../../src/operations/cluster/status.ts', async (original) => ({
  ...(await original<object>()),
  withSizes: async () => ({ dbSize: 1n, dbSizeQuota: 1_000_000n }),
}));

it.each(['import -', 'cp a b', 'mv a b'])('on etcd 3.3, a dry run of `%s` surveys the members once', async (line) => {
  viewCluster.mockClear();
  const { client } = new KeyStore({ a: '1' });
  const status = await client.maintenance.status({});
  const old = {
    ...client,
    maintenance: {
      ...client.maintenance,
      alarm: async () => ({ header: undefined, alarms: [] }),
      status: async () => ({ ...status, version: '3.3.15' }),
    },
  };
  const { code, err } = await runCli([...line.split(' '), '--dry-run'], old, { stdin: '{"b": "2"}' });
  expect(code, err).toBe(0);
  expect(viewCluster).toHaveBeenCalledTimes(1);
});
