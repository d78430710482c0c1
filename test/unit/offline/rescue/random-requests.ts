import { Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import type { Random } from '../../../support/random.ts';
import type { Request } from '../../../support/offline/rescue-fixture.ts';

/** Uses few keys, values and leases, so that requests often fail or repeat an earlier write. */
export function randomRequests(random: Random, count: number, values: number): Request[] {
  const key = (): Buffer => Buffer.from(`k${random.below(10)}`);
  const lease = (): bigint => BigInt(1 + random.below(3));
  const put = (name = key()) => ({
    key: name,
    value: Buffer.from(`v${random.below(values)}`),
    lease: random.below(5) === 0 ? lease() : 0n,
  });
  return Array.from({ length: count }, (_, i) => {
    const name = key();
    const revision = BigInt(random.below(2) * random.below(2 + i / 2));
    const compare = random.pick([
      { key: name, target: Compare_CompareTarget.MOD, mod_revision: revision },
      { key: name, target: Compare_CompareTarget.VERSION, version: BigInt(random.below(3)) },
      { key: key(), target: Compare_CompareTarget.VALUE, value: put().value },
    ]);
    const branch = () =>
      random.pick([
        [],
        [{ request_put: put(name) }],
        [{ request_put: put(name) }],
        [{ request_delete_range: { key: name } }],
      ]);
    const txn = { compare: [compare], success: branch(), failure: random.below(3) === 0 ? branch() : [] };
    return random.pick<Request>([
      { put: put() },
      { put: put() },
      { txn },
      { txn },
      { txn },
      { put: { key: name, ignore_value: true } },
      { delete_range: { key: name, range_end: random.below(3) === 0 ? key() : Buffer.alloc(0) } },
      { lease_grant: { ID: lease(), TTL: 60n } },
      { lease_revoke: { ID: lease() } },
      { compaction: { revision } },
    ]);
  });
}
