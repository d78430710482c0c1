import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import type { Growth } from '../../../../../src/operations/growth/index.ts';
import { probesOf, up } from '../facts.ts';
import { describeCause } from './describe-cause.ts';
import { cluster, fails, warns } from './scenes.ts';

const MB = 1_000_000;
const MIB = 2 ** 20;

const sized = (size: number, inUse = size, changes: Partial<Facts> = {}) =>
  cluster([up(1, { dbSize: BigInt(size), dbSizeInUse: BigInt(inUse), dbSizeQuota: BigInt(2000 * MB) })], changes);

describeCause('quota-nearly-full', {
  reports: {
    '80% of the quota': [sized(1600 * MB), warns('m1', { size: 1600 * MB, quota: 2000 * MB })],
    '94% of the quota': [sized(1899 * MB), warns('m1')],
    '95% of the quota': [sized(1900 * MB), fails('m1')],
  },
  ignores: { '79% of the quota': sized(1599 * MB) },
});

describeCause('space-reclaimable', {
  reports: {
    'a file of which 45% are free': [sized(1000 * MB, 550 * MB), warns('m1', { size: 1000 * MB, free: 450 * MB })],
    'a small file in which 100 MiB are free': [sized(101 * MIB, MIB), warns('m1')],
  },
  ignores: {
    'a file of which 44% are free': sized(1000 * MB, 551 * MB),
    'a small file in which 99 MiB are free': sized(100 * MIB, MIB),
  },
});

function filledWith(holds: Growth['holds'], megabytes: number, compaction: Partial<Growth['compaction']> = {}) {
  const growth: Growth = {
    holds,
    compaction: { revision: 0n, runs: 0, isAutomatic: false, ...compaction },
    revisions: 9,
    keys: 7,
    busiest: undefined,
  };
  return sized(megabytes * MB, megabytes * MB, { probes: probesOf({ growth: async () => growth }) });
}

const compacted = { isAutomatic: true, revision: 5n, runs: 1 };
const byJob = { ...compacted, isAutomatic: false };

describeCause('keys-fill-quota', {
  reports: {
    'keys that take 80% of the quota': [filledWith('keys', 1600), warns(undefined, { in_use: 1600 * MB, keys: 7 })],
  },
  ignores: {
    'keys that take 79% of the quota': filledWith('keys', 1590),
    'a history that takes 80% of the quota': filledWith('history', 1600),
  },
});

describeCause('runaway-writer', {
  reports: {
    'a compacted history that takes half of the quota': [
      filledWith('history', 1000, compacted),
      warns(undefined, { in_use: 1000 * MB, revisions: 9 }),
    ],
  },
  ignores: {
    'a compacted history that takes 49% of the quota': filledWith('history', 990, compacted),
    'a history that waits for its first automatic compaction': filledWith('history', 1500, { isAutomatic: true }),
  },
});

describeCause('no-auto-compaction', {
  reports: {
    'a history of over 100 MiB that was never compacted': [
      filledWith('history', 105),
      warns(undefined, { in_use: 105 * MB }),
    ],
    'a history that a job compacts, but that takes half of the quota': filledWith('history', 1000, byJob),
  },
  ignores: {
    'a history of under 100 MiB that was never compacted': filledWith('history', 104),
    'a history of over 100 MiB that a job compacts': filledWith('history', 105, byJob),
    'a large history that is compacted automatically': filledWith('history', 1000, compacted),
  },
});
