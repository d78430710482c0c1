import { expect, it, vi } from 'vitest';
import type { Connection } from '../../../src/library/connection.ts';
import { EtcdError } from '../../../src/library/errors.ts';
import { ExpiringPuts } from '../../../src/library/expiring.ts';
import { Deadline } from '../../../src/base/index.ts';

it.each([
  [true, []],
  [false, [{ ID: 7n }]],
])(
  'the lease of a failed put is revoked only if the put was certainly not applied (may have been applied: %s)',
  async (mayHaveBeenApplied, revoked) => {
    const lease = { leaseGrant: async () => ({ ID: 7n }), leaseRevoke: vi.fn(async (_request: object) => ({})) };
    const connection = {
      bounds: () => ({ deadline: Deadline.never }),
      call: (_request: object, _options: object, send: (client: object) => unknown) => send({ lease }),
    } as unknown as Connection;
    const puts = new ExpiringPuts();
    puts.add({ key: Buffer.from('k') }, 60);
    const failure = new EtcdError('unavailable', 'the answer was lost', [], undefined, { mayHaveBeenApplied });
    await expect(
      puts.send(
        connection,
        {},
        () => Promise.reject(failure),
        () => [],
      ),
    ).rejects.toBe(failure);
    expect(lease.leaseRevoke.mock.calls.map(([request]) => request)).toEqual(revoked);
  },
);
