import { expect } from 'vitest';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import { HashKVResponse } from '../../../../../src/protocol/wire/gen/rpc/maintenance.ts';
import { memberOf, statusOf, up } from '../facts.ts';
import { describeCause } from './describe-cause.ts';
import { cluster, fails, isUnknown, warns, withThird } from './scenes.ts';

const hashed = (...hashes: readonly (readonly [hash: number, compacted: bigint])[]) =>
  cluster(undefined, {
    hashes: async () =>
      hashes.map(([hash, compact_revision], at) => ({
        member: memberOf(at + 1),
        value: HashKVResponse.fromPartial({ hash, compact_revision }),
      })),
  });

const oneRevisionBack = { header: { member_id: 3n, revision: 499n } };

describeCause('data-differ', {
  reports: {
    'different hashes of the same revisions': [
      hashed([7, 1n], [7, 1n], [8, 1n]),
      { ...fails(undefined, { revision: '500' }), check: 'hash' },
    ],
    'a lower revision after the same log, and a hash that has timed out': [
      withThird(up(3, oneRevisionBack), {
        hashes: async () => [{ member: memberOf(3), error: 'context deadline exceeded' }],
      }),
      { ...fails('m3'), check: 'hash', fix: expect.stringContaining('remove no member yet') },
    ],
    'a lower revision after the same log': [
      withThird(up(3, oneRevisionBack)),
      { ...fails('m3'), check: 'hash', fix: expect.stringContaining('again while no client writes') },
    ],
    'a lower revision after the same log, which has made that member miss a compaction': [
      withThird(up(3, oneRevisionBack), {
        hashes: async () =>
          [1, 2, 3].map((number) => ({
            member: memberOf(number),
            value: HashKVResponse.fromPartial(
              number === 3
                ? { hash: 8, ...oneRevisionBack }
                : { hash: 7, compact_revision: 500n, header: { revision: 500n } },
            ),
          })),
      }),
      {
        level: 'fail',
        check: 'hash',
        fix: expect.stringContaining('Then replace m3, which differs from the majority'),
      },
    ],
  },
  ignores: {
    'equal hashes of the same revisions': hashed([7, 1n], [7, 1n], [7, 1n]),
    'a lower revision that the next status no longer shows': withThird(up(3, oneRevisionBack), {
      statusOf: async () => statusOf(3),
    }),
  },
});

describeCause('data-differ', {
  checks: ['lag'],
  reports: { 'a lower revision after the same log, without --hash': [withThird(up(3, oneRevisionBack)), fails('m3')] },
  ignores: {
    'a lower revision after a shorter log': withThird(
      up(3, { ...oneRevisionBack, raftAppliedIndex: 9999n, leader: 0n }),
    ),
  },
});

const behindBy = (entries: bigint, changes?: Partial<Facts>) =>
  withThird(up(3, { raftAppliedIndex: 10_000n - entries }), changes);

describeCause('member-lagging', {
  reports: {
    'a member that is 1,000 entries behind': [behindBy(1000n), warns('m3', { lag: 1000 })],
    'a member that is 5,000 entries behind': [behindBy(5000n), fails('m3', { lag: 5000 })],
    'a member that cannot reach the revision of the hashes': [
      withThird(up(3, { ...oneRevisionBack, raftAppliedIndex: 9999n, leader: 0n })),
      { ...isUnknown('m3'), check: 'hash' },
    ],
  },
  ignores: {
    'a member that has caught up through a snapshot, and serves reads': behindBy(5000n, {
      reads: async () => [{ member: memberOf(3), value: 1 }],
    }),
    'a member that is 999 entries behind': behindBy(999n),
    'a member that only answered earlier than the leader': behindBy(5000n, { statusOf: async () => statusOf(3) }),
  },
});
