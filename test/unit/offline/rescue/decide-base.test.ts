// @also mutation
import { describe, expect, it } from 'vitest';
import {
  isBaseConfirmed,
  type LogEvidence,
  type LogRelation,
  relateToLog,
  type ReplayEvidence,
} from '../../../../src/offline/rescue/salvage/decide-base.ts';

describe('relateToLog', () => {
  const FITTING: LogEvidence = {
    confirmedKeys: 3,
    contradictedKeys: 0,
    isNewestConfirmed: true,
    entry: 'fits',
    endsBeforeBackup: false,
    isRestored: false,
    isRevisionConfirmed: false,
  };

  // The last two columns are the relations to an ordinary log, and to the log of a restored cluster.
  it.each<[string, Partial<LogEvidence>, LogRelation, LogRelation]>([
    ['confirms the newest record', {}, 'confirmed', 'unconfirmed'],
    ['confirms the revision too', { isRevisionConfirmed: true }, 'confirmed', 'confirmed'],
    ['confirms only older records', { isNewestConfirmed: false }, 'unconfirmed', 'unconfirmed'],
    ['confirms no record', { confirmedKeys: 0, isNewestConfirmed: false }, 'unconfirmed', 'origin'],
    ["lacks the entry at the backup's index", { entry: 'missing' }, 'unconfirmed', 'unconfirmed'],
    ["ends before the backup's index", { entry: 'missing', endsBeforeBackup: true }, 'unconfirmed', 'origin'],
    ["has another term at the backup's index", { entry: 'other-term' }, 'foreign', 'origin'],
    ['contradicts as many keys as it confirms', { contradictedKeys: 3 }, 'confirmed', 'origin'],
    ['contradicts more keys than it confirms', { contradictedKeys: 4 }, 'foreign', 'origin'],
  ])('salvage relates a backup correctly to a log that %s', (_, evidence, ordinary, restored) => {
    expect(relateToLog({ ...FITTING, ...evidence })).toBe(ordinary);
    expect(relateToLog({ ...FITTING, ...evidence, isRestored: true })).toBe(restored);
  });
});

describe('isBaseConfirmed', () => {
  const SHARED: ReplayEvidence = {
    log: 'origin',
    hasOwner: true,
    backupRecords: 'shared',
    replayedRecords: 'shared',
    isEndHidden: false,
  };
  const NO_DATABASE = { backupRecords: 'not-shared', replayedRecords: 'not-shared' } as const;

  it.each<[string, Partial<ReplayEvidence>, boolean]>([
    ['the database has old and replayed records', {}, true],
    ['the database has old records, and the replay adds none', { replayedRecords: 'none' }, true],
    ['the database has old records, but no replayed record', { replayedRecords: 'not-shared' }, false],
    ['the database has replayed records, but no old record', { backupRecords: 'not-shared' }, false],
    ['the backup is empty, and the database has replayed records', { backupRecords: 'none' }, true],
    ['there are no records to compare', { backupRecords: 'none', replayedRecords: 'none' }, false],
    ['damage hides the records before a revision bump', { isEndHidden: true }, false],
    ['only the log confirms it', { ...NO_DATABASE, log: 'confirmed' }, true],
    ["only another member's log confirms it", { ...NO_DATABASE, log: 'confirmed', hasOwner: false }, false],
    ["the database and another member's log confirm it", { log: 'confirmed', hasOwner: false }, true],
    ['the log merely does not contradict it', { ...NO_DATABASE, log: 'unconfirmed' }, false],
    ['the cluster may have been restored from it', NO_DATABASE, false],
  ])('salvage decides correctly whether a backup is confirmed if %s', (_, evidence, isConfirmed) => {
    expect(isBaseConfirmed({ ...SHARED, ...evidence })).toBe(isConfirmed);
  });
});
