import { expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { FailingRequests } from '../../../support/fakes/failing-requests.ts';
import { setUp } from '../../../support/library.ts';

it.each([
  ['applied with NOSPACE', 'new', 1],
  ['applied without an answer', 'new', 1],
  ['applied, and timed out behind a proxy', 'new', 1],
  ['refused', 'old', 0],
] as const)(
  'put --ttl keeps the key, and revokes its lease only after a certain refusal: %s',
  async (fault, value, leases) => {
    const { cluster, etcd } = await setUp({ data: { k: 'old' } });
    const requests = new FailingRequests({ method: 'put', nth: 1, fault });
    const argv = [`--endpoints=${cluster.endpoints.join()}`, '--command-timeout=60s', 'put', 'k', 'new', '--ttl=600'];
    const { code, err } = await runCli(argv, async (config) => requests.wrap(await openClient(config)));
    expect({ code, keys: await cluster.dump() }).toEqual({ code: 1, keys: { k: value } });
    expect((await etcd.rpc.lease.leaseLeases({})).leases).toHaveLength(leases);
    expect(err.includes('with the key if the put was applied')).toBe(leases > 0);
  },
);
